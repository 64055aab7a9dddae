/** The inbox rule for reward claims. */
import { type RewardClaim, rewardClaims } from "@touchmark/state/rewards";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

function* rewardClaimEntries(
  ctx: InboxContext,
  { status, attestors, until }: RewardClaim,
): Iterable<InboxEntry> {
  if (status === "PENDING" && isMe(ctx, ...attestors))
    yield entry("reward.decide", until, "The claim lapses without payment.");
}

export const REWARD_INBOX: InboxStages = {
  async open(inbox) {
    // A funder can name any participant as an attestor without asking it.
    const undecided = { party: inbox.ctx.acting, roles: ["attestors"], statuses: ["PENDING"] };
    await inbox.apply("rwcl", rewardClaims, undecided, rewardClaimEntries);
  },
};
