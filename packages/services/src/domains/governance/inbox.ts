/** Inbox rules for proposals. */
import { bytesToKey, type Id } from "@touchmark/core";
import {
  actionRuleOf,
  isLimitRequest,
  memberVotes,
  type Proposal,
  participants,
  proposals,
  votersOf,
} from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

function* proposalEntries(ctx: InboxContext, proposal: Proposal, id: Id<"prop">): Iterable<InboxEntry> {
  const { status, votes, closesAt, executesAt, action, openedAt } = proposal;
  if (votersOf(ctx).some((it) => isMe(ctx, it.participant))) {
    const kind = isLimitRequest(action, proposal.proposer) ? "proposal.limitRequest" : "proposal.vote";
    if (votes.some((it) => isMe(ctx, it.participant))) return;
    if (status === "OPEN") yield entry(kind, closesAt, "Without enough votes, the proposal is rejected.");
    // G-1: otherwise a validator could hide the proposal with an approval, and withdraw that at the last moment.
    else if (status === "PASSED")
      yield entry(kind, executesAt, "The proposal takes effect only if it still has enough votes.");
    return;
  }
  const { memberSince, legalDigest, status: standing } = ctx.require(participants, ctx.acting);
  const isMember = standing !== "FUND" && memberSince !== undefined && memberSince < openedAt;
  const hasVoted = ctx.get(memberVotes, { proposal: id, legalDigest }) !== undefined;
  if (!actionRuleOf(action).veto || !isMember || hasVoted) return;
  if (status === "OPEN") yield entry("proposal.memberVote", closesAt, "The validators' vote ends.");
  if (status === "PASSED")
    yield entry("proposal.memberVote", executesAt, "Without a veto, the proposal takes effect.");
}

export const GOVERNANCE_INBOX: InboxStages = {
  async open(inbox) {
    const statuses = ["OPEN", "PASSED"];
    const found = await inbox.find("prop", proposals, { statuses });
    // One validator's proposals, or many requests for limits, could otherwise hide another validator's.
    if (found.length > 0)
      for (const { participant: party } of votersOf(inbox.ctx))
        found.unshift(...(await inbox.find("prop", proposals, { party, roles: ["proposer"], statuses })));
    for (const { id, record } of new Map(found.map((it) => [bytesToKey(it.id), it])).values())
      inbox.add("prop", id, proposalEntries(inbox.ctx, record, id));
  },
};
