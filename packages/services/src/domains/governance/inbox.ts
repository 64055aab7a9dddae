/** Inbox rules for proposals. */
import type { Id } from "@touchmark/core";
import {
  actionRuleOf,
  isLimitRequest,
  memberVotes,
  type Proposal,
  participants,
  proposals,
  votersOf,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { EVERYONE, type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* proposalEntries(ctx: InboxContext, proposal: Proposal, id: Id<"prop">): Iterable<InboxEntry> {
  const { status, votes, closesAt, executesAt, action, openedAt } = proposal;
  if (votersOf(ctx).some((it) => isMe(ctx, it.participant))) {
    const kind = isLimitRequest(action, proposal.proposer) ? "proposal.limitRequest" : "proposal.vote";
    if (votes.some((it) => isMe(ctx, it.participant))) return;
    if (status === "OPEN") {
      yield entry(kind, closesAt, "Without enough votes, the proposal is rejected.");
    }
    // G-1: otherwise a validator could hide the proposal with an approval, and withdraw that at the last moment.
    else if (status === "PASSED") {
      yield entry(kind, executesAt, "The proposal takes effect only if it still has enough votes.");
    }
    return;
  }
  const { memberSince, legalDigest, status: standing } = ctx.require(participants, ctx.acting);
  const isMember = standing !== "FUND" && memberSince !== undefined && memberSince < openedAt;
  const hasVoted = ctx.get(memberVotes, { proposal: id, legalDigest }) !== undefined;
  if (!actionRuleOf(action).veto || !isMember || hasVoted) return;
  if (status === "OPEN") yield entry("proposal.memberVote", closesAt, "The validators' vote ends.");
  if (status === "PASSED") {
    yield entry("proposal.memberVote", executesAt, "Without a veto, the proposal takes effect.");
  }
}

function isUndecided({ status }: Proposal): boolean {
  return status === "OPEN" || status === "PASSED";
}

export const GOVERNANCE_INBOX: readonly InboxSource[] = [
  recordSource("prop", proposals, {
    name: "proposal",
    parties: {
      // Any business can request limits, so those requests must not displace a validator's proposal.
      proposals: (it) => (isUndecided(it) && !isLimitRequest(it.action, it.proposer) ? [EVERYONE] : []),
      public: (it) => (isUndecided(it) ? [EVERYONE] : []),
    },
    deadline: ({ status, closesAt, executesAt }) => (status === "PASSED" ? executesAt : closesAt),
    readsFor: () => [EVERYONE],
    entries: proposalEntries,
  }),
];
