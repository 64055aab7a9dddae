/** The inbox rule for reward claims. */
import type { RewardClaim } from "@touchmark/state";
import { type InboxContext, isMe, type Task, task } from "./rule.ts";

export function* rewardClaimTasks(
  ctx: InboxContext,
  { status, attestors, until }: RewardClaim,
): Iterable<Task> {
  if (status === "PENDING" && isMe(ctx, ...attestors))
    yield task("reward.decide", until, "The claim lapses without payment.");
}
