/** Inbox rules for participants, delegations, holds and proposals. */
import type { Id } from "@touchmark/core";
import {
  ACTION_RULES,
  delegations,
  type Hold,
  isIndependent,
  memberVotes,
  type Participant,
  type Proposal,
  participants,
  votersOf,
} from "@touchmark/state";
import { type InboxContext, isMe, type Task, task } from "./rule.ts";

/** For the participant's own record. */
export function* accountTasks({ recovery, pendingRecoveryKey }: Participant): Iterable<Task> {
  if (recovery !== undefined && !recovery.objected)
    yield task("participant.object", recovery.due, "A registrar's new key replaces yours.");
  else if (pendingRecoveryKey !== undefined)
    yield task("participant.object", pendingRecoveryKey.due, "The new recovery key takes effect.");
}

export function* delegationTasks(ctx: InboxContext, from: Id<"acct">): Iterable<Task> {
  const delegation = ctx.get(delegations, { from, to: ctx.acting });
  if (delegation?.accepted === false) yield task("delegation.accept", delegation.until, "The offer expires.");
}

/** For a registrar. */
export function* applicantTasks(ctx: InboxContext, { status }: Participant, id: Id<"acct">): Iterable<Task> {
  if (status === "UNVERIFIED" && isIndependent(ctx, ctx.acting, id, ctx.now))
    yield task("participant.verify", undefined, "The participant cannot trade.");
}

export function* holdTasks(ctx: InboxContext, { owner, until }: Hold): Iterable<Task> {
  if (owner.kind === "parties" && isMe(ctx, owner.releaser))
    yield task("hold.post", until, "The money returns to the payer.");
  if (owner.kind === "redemption" && isMe(ctx, owner.issuer))
    yield task("hold.honour", until, "The money returns to the holder, and your default is recorded.");
}

export function* proposalTasks(ctx: InboxContext, proposal: Proposal, id: Id<"prop">): Iterable<Task> {
  const { status, votes, closesAt, executesAt, action, openedAt } = proposal;
  if (votersOf(ctx).some((it) => isMe(ctx, it.participant))) {
    if (status === "OPEN" && !votes.some((it) => isMe(ctx, it.participant)))
      yield task("proposal.vote", closesAt, "Without enough votes, the proposal is rejected.");
    return;
  }
  const { memberSince, legalDigest, status: standing } = ctx.require(participants, ctx.acting);
  const isMember = standing !== "FUND" && memberSince !== undefined && memberSince < openedAt;
  const hasVoted = ctx.get(memberVotes, { proposal: id, legalDigest }) !== undefined;
  if (!ACTION_RULES[action.kind].veto || !isMember || hasVoted) return;
  if (status === "OPEN") yield task("proposal.memberVote", closesAt, "The validators' vote ends.");
  if (status === "PASSED")
    yield task("proposal.memberVote", executesAt, "Without a veto, the proposal takes effect.");
}
