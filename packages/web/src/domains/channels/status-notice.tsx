import { channelRulingStep, nextChannelStep } from "@touchmark/api/channels";
import type { Channel } from "@touchmark/state";
import type { ChannelSummary } from "@touchmark/tasks/internal/channels";
import { useClient } from "../../account/account.ts";
import { Notice } from "../../ui/notice.tsx";
import { countOf } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";

const CLOSURE_REASONS: Readonly<Record<NonNullable<Channel["closure"]>["reason"], string>> = {
  agreement: "The members agreed to close this channel",
  timeout: "This channel was closed because it stopped anchoring",
  fork: "This channel was closed because its validators signed conflicting blocks",
};

/** Explains any status that needs a member's attention. */
export function StatusNotice({ summary }: { readonly summary: ChannelSummary }) {
  const { record, unclaimed, anchorExpiry } = summary;
  const { name, status, closure } = record;
  const now = useClient().now();
  const step = nextChannelStep(record, now);
  const relay = <code>touchmark channel relay {name}</code>;

  if (status === "PROPOSED") {
    return (
      <Notice title={`Waiting for ${countOf(unclaimed.length, "founding member")}`}>
        The channel opens when each has run <code>touchmark channel join {name}</code>.
      </Notice>
    );
  }

  if (step?.action === "anchor") {
    return (
      <Notice tone="warning" title="A member has requested the closure">
        Deposits have stopped. The channel closes on <Time value={step.until} />, unless {relay} anchors a
        recent block first.
      </Notice>
    );
  }

  if (closure !== undefined && status === "SETTLED") {
    return (
      <Notice title={CLOSURE_REASONS[closure.reason]}>Its pool has been paid out on the main chain.</Notice>
    );
  }

  const ruling = channelRulingStep(record);
  if (closure !== undefined && step !== undefined && ruling !== undefined) {
    return (
      <Notice tone="warning" title={CLOSURE_REASONS[closure.reason]}>
        The members can agree how to divide the pool. The arbiter can rule{" "}
        {step.by === "arbiter" ? (
          "now"
        ) : (
          <>
            after <Time value={step.until} />
          </>
        )}
        . Without an agreement or a ruling by <Time value={ruling.until} />: {ruling.otherwise}
      </Notice>
    );
  }

  if (now <= anchorExpiry) return null;
  return (
    <Notice tone="warning" title="The anchor is overdue">
      Any member can now request the channel's closure. Run {relay} to anchor a recent block.
    </Notice>
  );
}
