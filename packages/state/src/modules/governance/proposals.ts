/**
 * G-1: proposals and voting. Votes belong to participants, not keys, and are counted against the current
 * validator set at each vote, at `closesAt` and again at `executesAt`. Validators can change their votes
 * until execution.
 *
 * The action is validated when the proposal opens and again at execution. A junk proposal cannot block its
 * kind and target for long: the vote that rejects it and the right proposal fit in one transaction.
 */
import { addNanos, boolean, bytesToKey, equalBytes, type Id, idSchema, Nanos, text } from "@touchmark/core";
import { type Context, event, fromNow, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { type Member, readMembers, readValidatorSet } from "../../engine/validators.ts";
import {
  ACTION_RULES,
  actionSchema,
  memberVotes,
  openProposalKey,
  openProposals,
  type Proposal,
  proposals,
  type Vote,
} from "../../records/governance.ts";
import { acct, participants } from "../../records/identity.ts";
import type { StateView } from "../../store/keyspace.ts";
import { closeObject, openObject } from "../identity/guards.ts";
import { EXECUTION_CODES, EXECUTION_EVENTS, execute } from "./execution.ts";

const proposalId = idSchema("prop");

const proposalOpened = event("proposal.opened", 1000, {
  proposal: proposalId,
  action: actionSchema,
  proposer: acct,
  closesAt: Nanos.schema,
});
const proposalVoted = event("proposal.voted", 1001, { proposal: proposalId, by: acct, approves: boolean });
const memberVoted = event("proposal.memberVoted", 1002, {
  proposal: proposalId,
  by: acct,
  approves: boolean,
});
const proposalPassed = event("proposal.passed", 1003, { proposal: proposalId, executesAt: Nanos.schema });
const proposalRejected = event("proposal.rejected", 1004, { proposal: proposalId });
const proposalVetoed = event("proposal.vetoed", 1005, { proposal: proposalId });
const proposalExecuted = event("proposal.executed", 1006, { proposal: proposalId });
/** The proposal passed but its action was refused. `code` is the name of the refusal code. */
const proposalFailed = event("proposal.failed", 1007, { proposal: proposalId, code: text(1, 64) });

type ProposalId = Id<"prop">;

/** Actions without a delay still run from a timer, one nanosecond later, so that no participant is acting. */
const MIN_DELAY = Nanos.of(1n);

function requireVoter(ctx: Context): void {
  const isVoter = votersOf(ctx).some((it) => equalBytes(it.participant, ctx.acting));
  check(isVoter, "NOT_A_VALIDATOR");
}

function finishProposal(ctx: Context, id: ProposalId, proposal: Proposal, status: Proposal["status"]): void {
  ctx.put(proposals, id, { ...proposal, status });
  ctx.remove(openProposals, openProposalKey(proposal.action));
  closeObject(ctx, proposal.proposer);
}

/** Stores the proposal after a vote or at `closesAt`, passing or rejecting it once that is decided. */
function settle(ctx: Context, id: ProposalId, proposal: Proposal, isClosing: boolean): void {
  const { isPassed, cannotPass } = tallyOf(ctx, proposal);
  if (isPassed) {
    const { delay } = ACTION_RULES[proposal.action.kind];
    const executesAt = addNanos(ctx.now, delay === undefined ? MIN_DELAY : ctx.parameter(delay));
    ctx.put(proposals, id, { ...proposal, status: "PASSED", executesAt });
    ctx.cancelTimer(proposalCloses, proposal.closesAt, { proposal: id });
    ctx.setTimer(proposalExecutes, executesAt, { proposal: id });
    ctx.emit(proposalPassed, { proposal: id, executesAt });
    return;
  }
  if (!cannotPass && !isClosing) {
    ctx.put(proposals, id, proposal);
    return;
  }
  ctx.cancelTimer(proposalCloses, proposal.closesAt, { proposal: id });
  finishProposal(ctx, id, proposal, "REJECTED");
  ctx.emit(proposalRejected, { proposal: id });
}

export const proposalCloses = timer({
  name: "proposal.closes",
  number: 1000,
  fields: { proposal: proposalId },
  guard:
    "Count the votes at the closing time against the current validator set. The proposal passes or is rejected.",
  events: [proposalPassed, proposalRejected],
  run(ctx, { proposal: id }) {
    settle(ctx, id, ctx.require(proposals, id), true);
  },
});

export const proposalExecutes = timer({
  name: "proposal.executes",
  number: 1001,
  fields: { proposal: proposalId },
  guard:
    "Execute a passed proposal. Nothing changes if members vetoed it, it no longer has enough votes, or its action is now refused.",
  events: [...EXECUTION_EVENTS, proposalExecuted, proposalFailed, proposalVetoed],
  run(ctx, { proposal: id }) {
    const proposal = ctx.require(proposals, id);
    if (isVetoed(proposal)) {
      finishProposal(ctx, id, proposal, "VETOED");
      ctx.emit(proposalVetoed, { proposal: id });
      return;
    }
    const refusal = ctx.attempt(() => {
      check(tallyOf(ctx, proposal).isPassed, "NOT_ENOUGH_VOTES");
      execute(ctx, proposal.action);
    }, "apply");
    finishProposal(ctx, id, proposal, refusal === undefined ? "EXECUTED" : "FAILED");
    if (refusal === undefined) ctx.emit(proposalExecuted, { proposal: id });
    else ctx.emit(proposalFailed, { proposal: id, code: refusal.code });
  },
});

export const openProposal = operation({
  name: "proposal.open",
  number: 1000,
  fields: { action: actionSchema, closesAt: Nanos.schema },
  who: "A current validator that is not suspended for misbehaviour",
  guard:
    "Open a proposal and vote for it. Its action must be valid now, closesAt must be within proposalTerm, and no open proposal may have the same kind and target.",
  codes: ["NOT_A_VALIDATOR", ...EXECUTION_CODES],
  events: [proposalOpened, proposalVoted, proposalPassed, proposalRejected],
  alwaysAllowed: true,
  by: ["key"],
  since: 1,
  run(ctx, { action, closesAt }) {
    requireVoter(ctx);
    const indexKey = openProposalKey(action);
    check(ctx.get(openProposals, indexKey) === undefined, "DUPLICATE");
    check(closesAt > ctx.now, "DEADLINE_PASSED");
    check(closesAt <= fromNow(ctx, "proposalTerm"), "DEADLINE_OUT_OF_BOUNDS");
    const refusal = ctx.attempt(() => execute(ctx, action), "dryRun");
    if (refusal !== undefined) refuse(refusal.code, refusal.data);
    const proposer = ctx.acting;
    openObject(ctx, proposer);
    const id = ctx.newId("prop");
    ctx.put(openProposals, indexKey, id);
    ctx.setTimer(proposalCloses, closesAt, { proposal: id });
    ctx.emit(proposalOpened, { proposal: id, action, proposer, closesAt });
    ctx.emit(proposalVoted, { proposal: id, by: proposer, approves: true });
    const votes = [{ participant: proposer, approves: true }];
    const proposal: Proposal = {
      action,
      proposer,
      closesAt,
      executesAt: undefined,
      votes,
      membersFor: 0,
      membersAgainst: 0,
      status: "OPEN",
      openedAt: ctx.now,
    };
    settle(ctx, id, proposal, false);
  },
});

/** Drops votes of former validators, so the list never grows beyond the size of the set. */
function withVote(ctx: Context, votes: readonly Vote[], newVote: Vote): readonly Vote[] {
  const oldVote = votes.find((it) => equalBytes(it.participant, newVote.participant));
  check(oldVote?.approves !== newVote.approves, "DUPLICATE");
  return [...countedVotes(ctx, votes).filter((it) => it !== oldVote), newVote];
}

function requireVotable(ctx: Context, id: ProposalId): Proposal {
  const proposal = ctx.require(proposals, id);
  const { status, closesAt, executesAt } = proposal;
  const until = status === "OPEN" ? closesAt : executesAt;
  check((status === "OPEN" || status === "PASSED") && until !== undefined, "WRONG_STATUS");
  check(ctx.now <= until, "DEADLINE_PASSED");
  return proposal;
}

export const vote = operation({
  name: "proposal.vote",
  number: 1001,
  fields: { proposal: proposalId, approves: boolean },
  who: "A current validator that is not suspended for misbehaviour",
  guard:
    "Vote on a proposal, or change your vote. Voting is open until the proposal closes or, if it has passed, until it executes.",
  codes: ["NOT_A_VALIDATOR"],
  events: [proposalVoted, proposalPassed, proposalRejected],
  alwaysAllowed: true,
  by: ["key"],
  since: 1,
  run(ctx, { proposal: id, approves }) {
    requireVoter(ctx);
    const proposal = requireVotable(ctx, id);
    const votes = withVote(ctx, proposal.votes, { participant: ctx.acting, approves });
    ctx.emit(proposalVoted, { proposal: id, by: ctx.acting, approves });
    const next = { ...proposal, votes };
    // A passed proposal stays passed until the recount at execution.
    if (proposal.status === "PASSED") ctx.put(proposals, id, next);
    else settle(ctx, id, next, false);
  },
});

export const memberVote = operation({
  name: "proposal.memberVote",
  number: 1002,
  fields: { proposal: proposalId, approves: boolean },
  who: "A participant verified before the proposal opened, once per legal entity",
  guard:
    "Vote as a member on a proposal about the community fund or the arbiter roster. More votes against than for will veto it.",
  codes: ["NOT_VETOABLE", "MEMBER_TOO_NEW"],
  events: [memberVoted],
  // Otherwise members could be suspended to prevent a veto.
  alwaysAllowed: true,
  by: ["key"],
  since: 1,
  run(ctx, { proposal: id, approves }) {
    const { legalDigest, memberSince } = ctx.require(participants, ctx.acting);
    check(memberSince !== undefined, "NOT_VERIFIED");
    const proposal = requireVotable(ctx, id);
    check(ACTION_RULES[proposal.action.kind].veto, "NOT_VETOABLE");
    // G-3: otherwise a registrar could create enough members to swing the vote.
    check(memberSince < proposal.openedAt, "MEMBER_TOO_NEW");
    const voteKey = { proposal: id, legalDigest };
    check(ctx.get(memberVotes, voteKey) === undefined, "DUPLICATE");
    ctx.put(memberVotes, voteKey, approves);
    const { membersFor, membersAgainst } = proposal;
    const counts = approves ? { membersFor: membersFor + 1 } : { membersAgainst: membersAgainst + 1 };
    ctx.put(proposals, id, { ...proposal, ...counts });
    ctx.emit(memberVoted, { proposal: id, by: ctx.acting, approves });
  },
});

// G-2: vote counting. Only current validators that are not suspended by evidence have a vote. The threshold
// is computed over the whole set, so with f of n suspended the rest still form a quorum.

/** ⌈(n + f + 1) / 2⌉, the same quorum as in consensus. */
export function quorumOf(n: number): number {
  const faulty = Math.floor((n - 1) / 3);
  return Math.ceil((n + faulty + 1) / 2);
}

export function majorityOf(n: number): number {
  return Math.floor(n / 2) + 1;
}

/** The current validator set, including suspended validators. */
function currentValidators(state: StateView): readonly Member[] {
  const current = new Set(readValidatorSet(state).current.map(bytesToKey));
  return readMembers(state).filter((it) => current.has(bytesToKey(it.key)));
}

function votersOf(state: StateView): readonly Member[] {
  return currentValidators(state).filter((it) => it.suspendedAt === undefined);
}

/** The votes cast by participants that can still vote. */
function countedVotes(state: StateView, votes: readonly Vote[]): readonly Vote[] {
  const voters = new Set(votersOf(state).map((it) => bytesToKey(it.participant)));
  return votes.filter((it) => voters.has(bytesToKey(it.participant)));
}

interface Tally {
  readonly isPassed: boolean;
  /** The proposal cannot pass even if all remaining validators approve. */
  readonly cannotPass: boolean;
}

export function tallyOf(state: StateView, { action, votes }: Pick<Proposal, "action" | "votes">): Tally {
  const n = currentValidators(state).length;
  const needed = ACTION_RULES[action.kind].threshold === "quorum" ? quorumOf(n) : majorityOf(n);
  const counted = countedVotes(state, votes);
  const against = counted.filter((it) => !it.approves).length;
  return {
    isPassed: counted.length - against >= needed,
    cannotPass: n - against < needed,
  };
}

/** G-3: whether more members voted against the proposal than for it. */
export function isVetoed({ action, membersFor, membersAgainst }: Proposal): boolean {
  return ACTION_RULES[action.kind].veto && membersAgainst > membersFor;
}
