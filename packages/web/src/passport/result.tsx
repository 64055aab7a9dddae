/** The passport's authenticity result. It is green only if the item's chip passed a check. */
import { ApiError, ClientError, InputError } from "@touchmark/client";
import {
  type Authenticity,
  describeFurtherSeal,
  isOnlyUnavailable,
  isOnlyUnpaid,
  isOnlyUnsealed,
  isTap,
  isUnavailableError,
  type NodeFailure,
} from "@touchmark/client/light";
import { shortIdText } from "@touchmark/client/text";
import {
  History,
  type LucideIcon,
  Nfc,
  QrCode,
  ShieldAlert,
  ShieldCheck,
  ShieldQuestionMark,
} from "lucide-preact";
import type { ComponentChildren } from "preact";
import { ButtonLink } from "../ui/button.tsx";
import { Spinner } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";

export const WARNINGS = {
  "suspected clone": [
    "Suspected clone",
    "Do not buy, accept or use this item. Its seal was copied or reported, so the item may be a counterfeit.",
  ],
  tampered: [
    "Seal tampered with",
    "Do not accept this item. Its seal was opened, so its contents or parts may have been changed.",
  ],
  stolen: ["Reported stolen or lost", "Do not buy this item. Contact the police or its maker."],
  recalled: ["Recalled", "Stop using this item, and follow the instructions of the recall."],
  "blocked material": ["Made from blocked material", "Do not use this item until you have asked its maker."],
  "quality warning": ["Quality warning", "Ask the seller or the maker whether this item is fit for use."],
} as const;

const NOT_VERIFIED = [
  "Not verified",
  "Do not rely on this passport to show that the item is genuine.",
] as const;
const REPLAYED = ["Replayed link", "This link does not show that the item is genuine."] as const;
const UNPAID = ["Designer not paid", "Do not buy this item as genuine unless you ordered it."] as const;

const UNPROVEN = "The records failed verification, so this page shows none of them.";
const NO_ANSWER = "The node did not supply the records. Check your connection, and reload the page.";
const FAILURES: Readonly<Record<string, string>> = {
  UNPROVEN,
  FILE_CORRUPT: UNPROVEN,
  RESPONSE_MALFORMED: UNPROVEN,
  CLIENT_OUTDATED:
    "This page is too old to read these records. Reload it, or ask its publisher for a new page.",
  CHAIN_OUTDATED: "This page is newer than the network. It works once the network has been upgraded.",
  PIECE_NOT_FOUND: "The node knows no piece with this label.",
  STALE: "The node's records are out of date, or the clock of this device is wrong.",
  TRUST_EXPIRED:
    "This page's list of validators has expired, so the page cannot check any item. Ask its publisher for a new page, and check the date on this device.",
  WITNESSES_DISAGREE:
    "Too few independent nodes confirm the validators. Check your connection, and reload the page.",
  SIGNERS_RETIRED:
    "The records are signed by former validators, and this page could not confirm them. Try again later, get a new proof, or check the item online.",
  CHANNEL_SIGNERS_RETIRED:
    "The record is signed by former validators of the channel. Ask the sender to publish it, or for a new file.",
  TRUST_STORE_DAMAGED: "The saved list of validators is damaged. Clear this site's data in your browser.",
  TRUST_CONFLICT: "The records contradict those that this browser has verified before. Do not rely on them.",
};

interface BannerProps {
  readonly tone: "success" | "info" | "warning" | "alarm" | "neutral";
  readonly icon: LucideIcon;
  readonly title: string;
  readonly children: ComponentChildren;
}

export function Banner({ tone, icon: Icon, title, children }: BannerProps) {
  return (
    <div class={`result-banner result-${tone} tone-${tone}`} role={tone === "alarm" ? "alert" : undefined}>
      <Icon size={40} strokeWidth={1.75} />
      <div class="stack-tight">
        <h1>{title}</h1>
        {children}
      </div>
    </div>
  );
}

/** For an item that is not verified, or that has a proven problem. */
export function Warning(
  props: Pick<BannerProps, "title" | "children"> & Readonly<Record<"result" | "advice", string>>,
) {
  const [tone, icon] =
    props.result === "unverified"
      ? (["warning", ShieldQuestionMark] as const)
      : (["alarm", ShieldAlert] as const);
  return (
    <Banner tone={tone} icon={icon} title={props.title}>
      <p>
        <strong>{props.advice}</strong>
      </p>
      {props.children}
    </Banner>
  );
}

/** Collapsed, because a node chooses part of this text. */
function TechnicalDetails({ text }: { readonly text: string }) {
  return (
    <details class="small">
      <summary>Technical details</summary>
      <code>{text}</code>
    </details>
  );
}

function Unavailable({ failure }: { readonly failure: NodeFailure }) {
  return (
    <Warning
      result="unverified"
      title="Records unavailable"
      advice="Check this item with another node before you accept it."
    >
      <p>This node lacks some of the records, so it cannot show whether the item is genuine.</p>
      <TechnicalDetails text={failure.message} />
    </Warning>
  );
}

export function Checking() {
  return (
    <div class="result">
      <div class="result-banner result-checking" aria-busy="true">
        <Spinner />
        <p>Verifying this product's records in your browser…</p>
      </div>
    </div>
  );
}

/** For a proof file that does not verify, or a static passport without a source. */
export function UnreadableResult({ error }: { readonly error: unknown }) {
  if (error instanceof ApiError && isUnavailableError(error)) {
    return (
      <div class="result">
        <Unavailable failure={error} />
      </div>
    );
  }
  const message = capitalize(error instanceof Error ? error.message : String(error));
  const explanation = error instanceof ClientError ? (FAILURES[error.code] ?? NO_ANSWER) : UNPROVEN;
  return (
    <div class="result">
      <Banner tone="warning" icon={ShieldQuestionMark} title="Not verified">
        <p>{error instanceof InputError ? `${message}. ${error.advice}` : explanation}</p>
        {!(error instanceof InputError) && <TechnicalDetails text={message} />}
      </Banner>
    </div>
  );
}

interface ResultProps {
  readonly authenticity: Authenticity;
  readonly failure: NodeFailure | undefined;
  readonly isFromFile: boolean;
  /** The page of the app that challenges this unit's chip. */
  readonly checkHref: string | undefined;
  /** Further notes. */
  readonly children?: ComponentChildren;
}

export function Result(props: ResultProps) {
  const { authenticity, isFromFile } = props;
  const { time } = authenticity;
  return (
    <section class="result" aria-label="Authenticity">
      <Verdict {...props} />
      {isFromFile && time !== undefined && (
        <Note
          icon={History}
          title={
            <>
              This proof dates from <Time value={time} relative />
            </>
          }
        >
          It shows the ledger on <Time value={time} />. The item may have been cloned, opened or stolen since
          then. Use a node to see its present state.
        </Note>
      )}
      {authenticity.isPresent && !isTap(authenticity.challenge) && (
        <Note icon={Nfc} title="The chip answered your challenge">
          The item that you just scanned carries this unit's seal. A link to this page shows only the record.
        </Note>
      )}
      {authenticity.backlogSince !== undefined && (
        <Note icon={History} title="Recalls are still spreading">
          The network has been passing on recalls since <Time value={authenticity.backlogSince} />. They may
          concern other products only. Check again later.
        </Note>
      )}
      {props.children}
      <Scope authenticity={authenticity} />
    </section>
  );
}

function Verdict(props: ResultProps) {
  const { authenticity, failure } = props;
  const { result } = authenticity;
  if (result === "genuine" || (failure === undefined && isOnlyUnsealed(authenticity))) {
    return <SoundRecords {...props} />;
  }
  if (failure !== undefined && isOnlyUnavailable(authenticity)) return <Unavailable failure={failure} />;
  const otherwise = isOnlyUnpaid(authenticity) ? UNPAID : NOT_VERIFIED;
  const unverified = authenticity.challenge?.kind === "replayed" ? REPLAYED : otherwise;
  const [title, advice] = result === "unverified" ? unverified : WARNINGS[result];
  const reasons = authenticity.reasons.filter((it) => it.code !== "NOT_PROVEN");
  return (
    <Warning result={result} title={title} advice={advice}>
      {failure && <p>{FAILURES[failure.code] ?? NO_ANSWER}</p>}
      {reasons.length > 0 && (
        <ul class="small">
          {reasons.map(({ message, subject }) => (
            <li>
              {message} <code>{shortIdText(subject)}</code>
            </li>
          ))}
        </ul>
      )}
      {failure && <TechnicalDetails text={failure.message} />}
    </Warning>
  );
}

function SoundRecords({ authenticity, checkHref, isFromFile }: ResultProps) {
  const findings = (
    <>
      <p class="small">
        The records show no cloned or opened seal, theft report, recall or blocked material.
      </p>
      {authenticity.unitRecord?.quality === "FAIL" && (
        <p>
          <strong>This unit failed its inspection.</strong>
        </p>
      )}
    </>
  );
  if (authenticity.isPresent) {
    return (
      <Banner tone="success" icon={ShieldCheck} title="Genuine item">
        {findings}
      </Banner>
    );
  }
  return (
    <Banner
      tone="neutral"
      icon={QrCode}
      title={`Records verified${isFromFile ? " when saved" : ""}, item not checked`}
    >
      <p>
        Anyone can copy {isFromFile ? "a proof file" : "a QR code or link"} for a fake.{" "}
        {isOnlyUnsealed(authenticity)
          ? "This product has no chip, so this page cannot show that your item is genuine."
          : "Only a check of its chip shows that your item is genuine."}
      </p>
      {authenticity.furtherSeal && (
        <p>
          <strong>{describeFurtherSeal(authenticity.furtherSeal)}</strong>
        </p>
      )}
      {findings}
      {checkHref && (
        <div class="screen-only">
          <ButtonLink href={checkHref} icon={Nfc}>
            Check the chip
          </ButtonLink>
        </div>
      )}
    </Banner>
  );
}

interface NoteProps {
  readonly icon: LucideIcon;
  readonly title: ComponentChildren;
  readonly action?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Note({ icon: Icon, title, action, children }: NoteProps) {
  return (
    <div class="result-note">
      <Icon size={22} />
      <div class="row-between">
        <div>
          <strong>{title}</strong>
          <p class="muted small">{children}</p>
        </div>
        {action && <div class="screen-only">{action}</div>}
      </div>
    </div>
  );
}

function Scope({ authenticity: { checked, notChecked } }: Pick<ResultProps, "authenticity">) {
  const lists = (
    <div class="columns">
      <ScopeList title="Checked" items={checked} />
      <ScopeList title="Not part of this result" items={notChecked} />
    </div>
  );
  return (
    <>
      <details class="result-scope small screen-only">
        <summary>What was checked, and what was not</summary>
        {lists}
      </details>
      <div class="result-scope small print-only">{lists}</div>
    </>
  );
}

function ScopeList({ title, items }: { readonly title: string; readonly items: readonly string[] }) {
  return (
    <div>
      <strong>{title}</strong>
      <ul>{items.length === 0 ? <li>Nothing</li> : items.map((it) => <li>{it}</li>)}</ul>
    </div>
  );
}
