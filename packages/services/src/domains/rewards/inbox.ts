/** The inbox rule for reward claims. */
import { type RewardClaim, rewardClaims } from "@touchmark/state/rewards";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* rewardClaimEntries(
  ctx: InboxContext,
  { status, attestors, until }: RewardClaim,
): Iterable<InboxEntry> {
  if (status === "PENDING" && isMe(ctx, ...attestors)) {
    yield entry("reward.decide", until, "The claim lapses without payment.");
  }
}

export const REWARD_INBOX: readonly InboxSource[] = [
  recordSource("rwcl", rewardClaims, {
    name: "rewardClaim",
    // A funder can name any participant as an attestor without asking it.
    parties: { addressed: ({ status, attestors }) => (status === "PENDING" ? attestors : []) },
    deadline: (it) => it.until,
    entries: rewardClaimEntries,
  }),
];
