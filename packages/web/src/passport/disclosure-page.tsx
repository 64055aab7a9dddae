/** The passport of a record that a private channel has disclosed. */
import { ApiError, ClientError, InputError, LightApi } from "@touchmark/client";
import {
  type DisclosureReport,
  LightClient,
  NodePassportSource,
  parseDisclosureId,
  type ReportSection,
  readDisclosure,
  reportOf,
  type TrustPoint,
  type VerifiedDisclosure,
  verifyDisclosureProof,
  withCurrentStatus,
} from "@touchmark/client/light";
import { equalBytes } from "@touchmark/core";
import { isEventName } from "@touchmark/state";
import { History, Landmark, QrCode, Signature } from "lucide-preact";
import { useEffect } from "preact/hooks";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { Time } from "../ui/time.tsx";
import { Banner, Checking, Note, UnreadableResult, WARNINGS, Warning } from "./result.tsx";
import type { Site } from "./site.ts";
import { Timeline } from "./timeline.tsx";
import { SiteTrust } from "./trust.tsx";
import { useResolved } from "./use-resolved.ts";

interface DisclosurePageProps {
  readonly site: Site;
  /** The id in the page's address, or an empty string. */
  readonly id: string;
  /** Main-chain nodes, which are tried in order. */
  readonly nodes: readonly string[];
  /** The parsed proof file, if the reader has chosen one. */
  readonly proof: { readonly json: unknown } | undefined;
}

function sourceOf(trusted: TrustPoint, url: string): NodePassportSource {
  const api = new LightApi({ url });
  return new NodePassportSource(api, new LightClient(api, trusted));
}

async function openProof({ site, id, nodes: [node] }: DisclosurePageProps, json: unknown) {
  const verified = await verifyDisclosureProof(site.trusted, json);
  const expected = parseDisclosureId(id);
  // A channel can give its record any id, including that of a main-chain unit.
  if (id !== "" && (expected === undefined || !equalBytes(expected, verified.id))) {
    throw new InputError(
      "the proof file is for another id than this link",
      "Ask for the proof of this item.",
    );
  }
  return node === undefined ? verified : await withCurrentStatus(sourceOf(site.trusted, node), verified);
}

async function open(props: DisclosurePageProps): Promise<VerifiedDisclosure> {
  if (props.proof !== undefined) return await openProof(props, props.proof.json);
  const id = parseDisclosureId(props.id);
  let failure: Error = new InputError("this page does not know a node", "Enter a node's address below.");
  for (const url of props.nodes) {
    try {
      if (id !== undefined) return await readDisclosure(sourceOf(props.site.trusted, url), id);
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof ApiError)) throw error;
      failure = error;
    }
  }
  throw failure;
}

export function DisclosurePage(props: DisclosurePageProps) {
  const state = useResolved(() => open(props), [props.id, props.nodes, props.proof]);
  const disclosure = state?.status === "done" ? state.value : undefined;
  const report = disclosure && reportOf(disclosure);
  useEffect(() => {
    document.title = `${report?.name ?? "Disclosure"} · Product passport`;
  }, [report?.name]);
  return (
    <div class="stack passport-page">
      <div aria-live="polite">
        {state === undefined && <Checking />}
        {state?.status === "failed" && <UnreadableResult error={state.error} />}
        {disclosure && report && <Result disclosure={disclosure} report={report} />}
      </div>
      {disclosure && report && <Records site={props.site} disclosure={disclosure} report={report} />}
    </div>
  );
}

interface ResultProps {
  readonly disclosure: VerifiedDisclosure;
  readonly report: DisclosureReport;
}

const VERDICTS = {
  ...WARNINGS,
  "not valid": ["Certificate not valid", "Do not rely on this certificate."],
  unverified: ["Not verified", "Do not rely on this passport."],
} as const;

function Verdict({ report: { result, reasons, vouchers } }: Pick<ResultProps, "report">) {
  if (result === "vouched") {
    return (
      <Banner tone="info" icon={Signature} title="Vouched for by a private channel">
        <p>
          <strong>
            <bdi>{vouchers}</bdi>
          </strong>{" "}
          signed this record. Your browser verified the signatures and the records below.
        </p>
      </Banner>
    );
  }
  const [title, advice] = VERDICTS[result];
  return (
    <Warning result={result} title={title} advice={advice}>
      <ul class="small">
        {reasons.map((it) => (
          <li>{it}</li>
        ))}
      </ul>
    </Warning>
  );
}

function Result({ disclosure: { time, subject }, report }: ResultProps) {
  return (
    <section class="result" aria-label="Authenticity">
      <Verdict report={report} />
      <Note icon={Landmark} title="This is not a record of the main chain">
        It comes from the channel <bdi>{report.channel}</bdi>. The main chain proves who signed it, and cannot
        check that they followed its rules. Rely on it as far as you trust <bdi>{report.vouchers}</bdi>.
      </Note>
      {time !== undefined && (
        <Note
          icon={History}
          title={
            <>
              State as of <Time value={time} />
            </>
          }
        >
          A later recall or report appears only if a member discloses the record again.
        </Note>
      )}
      {subject.kind === "unit" && (
        <Note icon={QrCode} title="The item itself was not checked">
          A link or a file shows only the record, and anyone can copy it for a fake.
        </Note>
      )}
      <details class="result-scope small">
        <summary>What was not checked</summary>
        <ul>
          {report.notChecked.map((it) => (
            <li>{it}</li>
          ))}
        </ul>
      </details>
    </section>
  );
}

function Section({ section: { title, rows } }: { readonly section: ReportSection }) {
  const items = rows.map(
    ([label, value]) =>
      [label, typeof value === "string" ? <bdi>{value}</bdi> : <Time value={value} />] as const,
  );
  return (
    <Card title={title}>
      <Details items={items} />
    </Card>
  );
}

/** The timeline shows this many of the latest events. */
const EVENTS_SHOWN_MAX = 200;

function Records({ site, disclosure, report }: ResultProps & { readonly site: Site }) {
  const events = (disclosure.contents.thread ?? [])
    .filter((it) => !isEventName(it.kind, "meter.read"))
    .slice(-EVENTS_SHOWN_MAX)
    .map(({ kind, time, height, disclosed }) => {
      const texts = Object.entries(disclosed?.event ?? {}).flatMap(([name, value]) =>
        typeof value === "string" ? [[name, value] as const] : [],
      );
      return { kind, time, height, fields: disclosed && Object.fromEntries(texts) };
    });
  return (
    <>
      {report.warnings.map((it) => (
        <Notice tone="warning" title={it} />
      ))}
      <div class="passport-columns">
        <div class="stack">
          {report.sections.map((it) => (
            <Section section={it} />
          ))}
        </div>
        <div class="stack">
          <Section section={report.origin} />
          {events.length > 0 && <Timeline events={events} />}
        </div>
      </div>
      <Card title="How far you can trust this page">
        <div class="stack-tight small">
          <p>
            Your browser checks the channel's signatures against the main chain{" "}
            <code>{site.trusted.chainId}</code>. The organisations have the names that they registered there.
          </p>
          <SiteTrust site={site} />
        </div>
      </Card>
    </>
  );
}
