/** Inbox rules for proposals. */
import { nextProposalStep } from "@touchmark/api";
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
  const { status, votes, action, openedAt } = proposal;
  const step = nextProposalStep(proposal);
  if (step === undefined) return;

  if (votersOf(ctx).some((it) => isMe(ctx, it.participant))) {
    const kind = isLimitRequest(action, proposal.proposer) ? "proposal.limitRequest" : "proposal.vote";
    // G-1: a proposal that has passed stays in the inbox. Otherwise a validator could hide it with an approval,
    // and withdraw that at the last moment.
    if (!votes.some((it) => isMe(ctx, it.participant))) yield entry(kind, step.until, step.otherwise);
    return;
  }

  const { memberSince, legalDigest, status: standing } = ctx.require(participants, ctx.acting);
  const isMember = standing !== "FUND" && memberSince !== undefined && memberSince < openedAt;
  const hasVoted = ctx.get(memberVotes, { proposal: id, legalDigest }) !== undefined;
  if (!actionRuleOf(action).veto || !isMember || hasVoted) return;

  const otherwise =
    status === "OPEN" ? "The validators' vote ends." : "Without a veto, the proposal takes effect.";
  yield entry("proposal.memberVote", step.until, otherwise);
}

function isUndecided(proposal: Proposal): boolean {
  return nextProposalStep(proposal) !== undefined;
}

export const GOVERNANCE_INBOX: readonly InboxSource[] = [
  recordSource("prop", proposals, {
    name: "proposal",
    parties: {
      // Any business can request limits, so those requests must not displace a validator's proposal.
      proposals: (it) => (isUndecided(it) && !isLimitRequest(it.action, it.proposer) ? [EVERYONE] : []),
      public: (it) => (isUndecided(it) ? [EVERYONE] : []),
    },
    deadline: (it) => nextProposalStep(it)?.until,
    readsFor: () => [EVERYONE],
    entries: proposalEntries,
  }),
];
