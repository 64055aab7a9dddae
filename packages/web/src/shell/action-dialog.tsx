/** Shows the task that `useAction` runs. */

import { TransactionError } from "@touchmark/client";
import type { Op } from "@touchmark/state";
import type { Progress } from "@touchmark/tasks";
import { KeyRound } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useMe, useWorkplace } from "../account/account.ts";
import { type ActionStep, closeAction, reportInterruptedAction, shownAction } from "../account/action.tsx";
import { SignedOperations, SummaryView } from "../account/summary-view.tsx";
import type { PassphraseReason, Review } from "../account/task-signer.ts";
import { useUnlockFields } from "../account/unlock-fields.tsx";
import { chainText, savedChannels } from "../network/chains.ts";
import { FixButton } from "../tasks/suggestions.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Checkbox } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { Notice } from "../ui/notice.tsx";
import { ErrorNotice, Spinner } from "../ui/states.tsx";
import { countOf } from "../ui/text.ts";
import "./action-dialog.css";

const PASSPHRASE_REASONS: Readonly<Record<PassphraseReason, string>> = {
  noSession: "It unlocks your own key for this task only.",
  outOfScope: "This task needs your own key, which is unlocked for this task only.",
  overLimit:
    "This is above your session's spending limit, so nothing was paid. Your participant key can sign it.",
};

const SIGNERS: Readonly<Record<Review["signedBy"], string>> = {
  session: "this browser's session key",
  participant: "your own key",
  machine: "the machine's key",
};

/** Each step replaces the control that had the focus, so the focus moves to the new step. */
function Focused({ children }: { readonly children: ComponentChildren }) {
  const ref = useRef<HTMLDivElement>(null);
  useEffect(() => (ref.current?.querySelector("input") ?? ref.current)?.focus(), []);
  return (
    <div ref={ref} class="stack" tabIndex={-1}>
      {children}
    </div>
  );
}

interface SignedDetailsProps {
  readonly label: string;
  readonly ops: readonly Op[];
  readonly children?: ComponentChildren;
}

/** The ledger's view of a task. */
function SignedDetails({ label, ops, children }: SignedDetailsProps) {
  if (ops.length === 0) return null;
  return (
    <Disclosure class="signed-operations" summary="Details">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard user must be able to scroll a long list */}
      <section class="stack" aria-label={label} tabIndex={0}>
        <p class="muted small">
          {label}: {countOf(ops.length, "operation")}. {children}
        </p>
        <SignedOperations ops={ops} />
      </section>
    </Disclosure>
  );
}

function ReviewStep({
  review,
  described,
  chain,
  answer,
  actor,
  title,
}: Extract<ActionStep, { readonly kind: "review" }> & { readonly actor: string; readonly title: string }) {
  const { summaries, ops, planned, signedBy, passphrase } = review;
  const isVerified = useMe()?.isVerified ?? false;
  const isStaff = useWorkplace()?.company.record.name === actor;
  const unlocking = useUnlockFields(passphrase?.methods, passphrase && PASSPHRASE_REASONS[passphrase.reason]);
  const hasWarnings = summaries.some((it) => it.needsAcknowledgement);
  const [isAcknowledged, setIsAcknowledged] = useState(false);

  const sign = async () => {
    await passphrase?.unlock(unlocking.passphrase);
    answer(true);
  };

  return (
    <Form
      submitLabel="Sign"
      busyLabel={passphrase ? "Unlocking…" : "Sign"}
      variant={hasWarnings ? "danger" : undefined}
      onSubmit={sign}
      onCancel={() => answer(false)}
    >
      {summaries.map((summary) => (
        <SummaryView summary={summary} />
      ))}
      {isVerified &&
        described.map((summary, at) => (
          <SummaryView summary={summary} under={at === 0 ? title : undefined} />
        ))}
      {hasWarnings && (
        <Checkbox
          required
          label="Use these goods despite the warnings"
          value={isAcknowledged}
          onChange={setIsAcknowledged}
        />
      )}
      <SignedDetails label="What you sign" ops={[...ops, ...planned]}>
        The signature is made with {SIGNERS[signedBy]}.
      </SignedDetails>
      {unlocking.fields}
      <p class="with-icon muted small">
        <KeyRound size={16} />
        <span>
          {isStaff ? "You sign with your own account, for" : "You sign as"}{" "}
          <strong>
            <bdi>{actor}</bdi>
          </strong>
          {chain.channel !== undefined && ` in ${chainText(chain)}`}
          {chain.channel === undefined && savedChannels().length > 0 && " on the main chain"}. You are asked
          again only if a later step moves money or needs your key.
        </span>
      </p>
    </Form>
  );
}

function ProgressView({ progress: { message, done, total } }: { readonly progress: Progress }) {
  return (
    <div class="stack-tight">
      <p class="row" role="status">
        <Spinner /> {message}
      </p>
      {done !== undefined && total !== undefined && (
        <progress aria-label={message} value={done} max={total} />
      )}
    </div>
  );
}

/** A new review must not inherit the form state of the previous one. */
function keyOf(step: ActionStep): unknown {
  return step.kind === "review" ? step.review : step.kind;
}

export function ActionDialog() {
  useEffect(reportInterruptedAction, []);
  if (shownAction.value === undefined) return null;
  const { title, actor, step, signed } = shownAction.value;
  const dismiss = (): void => {
    if (step.kind === "review") step.answer(false);
    else if (step.kind !== "working") closeAction();
  };
  return (
    <Dialog class="action-dialog" title={title} onClose={dismiss}>
      <Focused key={keyOf(step)}>
        {step.kind === "review" ? (
          <ReviewStep {...step} actor={actor} title={title} />
        ) : (
          <>
            {step.kind === "working" && <ProgressView progress={step.progress} />}
            {step.kind === "resumed" && (
              <Notice tone="warning" title="This finished your earlier attempt">
                You had already signed this task before an interruption. It has taken effect once. To do it a
                second time, start it again.
              </Notice>
            )}
            {step.kind === "requested" && <Notice title="Sent for approval">{step.advice}</Notice>}
            {step.kind === "failed" && <ErrorNotice error={step.error} />}
            {step.kind === "failed" &&
              step.error instanceof TransactionError &&
              step.error.outcome.kind === "failed" && (
                <p class="muted small">
                  {step.error.outcome.txid === undefined
                    ? "The last step was not signed, and moved no money."
                    : "The last step had no effect, and moved no money."}
                </p>
              )}
            <SignedDetails label="Signed so far" ops={signed} />
            <div class="dialog-actions">
              {step.kind === "failed" && <FixButton error={step.error} />}
              {step.kind === "working" ? (
                <Button onClick={step.stop}>Stop</Button>
              ) : (
                <Button onClick={dismiss}>Close</Button>
              )}
            </div>
          </>
        )}
      </Focused>
    </Dialog>
  );
}
