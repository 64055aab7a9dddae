/** The inbox rule for reward claims. */
import { entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";
import type { RewardClaim } from "@touchmark/state/rewards";

export function* rewardClaimEntries(
  ctx: InboxContext,
  { status, attestors, until }: RewardClaim,
): Iterable<InboxEntry> {
  if (status === "PENDING" && isMe(ctx, ...attestors))
    yield entry("reward.decide", until, "The claim lapses without payment.");
}
