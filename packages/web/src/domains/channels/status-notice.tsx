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
  const { name, status, closesAt, closure } = record;
  const now = useClient().now();
  const relay = <code>touchmark channel relay {name}</code>;
  if (status === "PROPOSED") {
    return (
      <Notice title={`Waiting for ${countOf(unclaimed.length, "founding member")}`}>
        The channel opens when each has run <code>touchmark channel join {name}</code>.
      </Notice>
    );
  }
  if (status === "CLOSING" && closesAt !== undefined) {
    return (
      <Notice tone="warning" title="A member has requested the closure">
        Deposits have stopped. The channel closes on <Time value={closesAt} />, unless {relay} anchors a
        recent block first.
      </Notice>
    );
  }
  if (closure !== undefined && status === "SETTLED") {
    return (
      <Notice title={CLOSURE_REASONS[closure.reason]}>Its pool has been paid out on the main chain.</Notice>
    );
  }
  if (closure !== undefined) {
    return (
      <Notice tone="warning" title={CLOSURE_REASONS[closure.reason]}>
        The members can agree how to divide the pool. From <Time value={closure.agreeBy} />, the arbiter can
        divide it. On <Time value={closure.ruleBy} />, it is divided by any claimed balances, or else by net
        deposits.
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
