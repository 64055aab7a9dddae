/**
 * Governance proposals. Each carries one action, such as setting a parameter, which validators vote on. Some
 * actions can also be vetoed by a "member vote", in which each verified legal entity has one vote.
 */

import {
  Amount,
  addNanos,
  boolean,
  bytesToKey,
  DAY,
  Duration,
  digestSchema,
  durationToText,
  equalBytes,
  type Id,
  idSchema,
  integer,
  must,
  Nanos,
  text,
} from "@touchmark/core";
import { requireDomain, requireWithin, withoutId } from "../../execution/checks.ts";
import { raisedLimits } from "../../execution/limits/budgets.ts";
import { type Context, event, operation, timer } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import { recordPause } from "../../execution/timers/outages.ts";
import { type Member, quorumOf, readMembers, readValidatorSet } from "../../execution/validators.ts";
import { blockWaivers, isWithdrawn, withdrawn } from "../../execution/versions.ts";
import { findParameterConflict, type ParameterName, type RefusalCode } from "../../records/catalog.ts";
import { channelLink } from "../../records/channel-link.ts";
import { enabledDomains } from "../../records/enabled-domains.ts";
import { currencyCode } from "../../records/fields.ts";
import {
  type Action,
  actionRuleOf,
  actionSchema,
  isApprovedBy,
  isChainAction,
  isLimitRequest,
  isSameAction,
  isUpgradeAction,
  isVetoed,
  memberVotes,
  openProposalKey,
  openProposals,
  type Proposal,
  proposals,
  RIVAL_PROPOSALS_MAX,
  removedValidatorOf,
  rivalKeysOf,
  type Vote,
} from "../../records/governance.ts";
import { acct, participants } from "../../records/identity.ts";
import {
  parameterValueSchema,
  RAISED_LIMIT_FIELDS,
  type StoredParameter,
} from "../../records/parameter-definitions.ts";
import { hasFastPeriods, isParameterValue, parameters } from "../../records/parameters.ts";
import { SINGLETON_KEY, type StateView } from "../../store/keyspace.ts";
import {
  closeObject,
  ESSENTIAL_OBJECTS,
  openObject,
  requireVerified,
  updateParticipant,
} from "../identity/guards.ts";
import { recoveryStopped, stopRecovery } from "../identity/participant-keys.ts";
import {
  confirmSuspension,
  endSuspension,
  executeRoleGrant,
  executeRoleWithdraw,
  participantRegistered,
  participantReinstated,
  participantSuspended,
  roleGranted,
  roleWithdrawn,
} from "../identity/participants.ts";
import {
  currencyLicensed,
  currencyPaused,
  currencyResumed,
  licenseCurrency,
  pauseCurrency,
  resumeCurrency,
} from "../payments/currency.ts";
import { DEBIT_CODES, fundAccount, transfer } from "../payments/money.ts";
import { redemptionRefunded, releaseRedemption } from "../payments/redemptions.ts";
import { holdReleased } from "../payments/transfers.ts";
import { addArbiter, arbiterAdded, arbiterRemoved, removeArbiter } from "./arbiters.ts";
import { addFollower, followerAdded, followerRemoved, removeFollower } from "./followers.ts";
import { executeOperatorAdd } from "./operators.ts";
import { refundTimer, retryTimers } from "./parked-timers.ts";
import { cancelUpgrade, scheduleUpgrade, upgradeCancelled, upgradeScheduled } from "./upgrades.ts";
import {
  executeValidatorAdd,
  executeValidatorRemove,
  validatorAdmitted,
  validatorDropped,
  validatorLeaving,
} from "./validators.ts";

// G-5: executes the action of a passed proposal, validating it against the state at execution time.

const parameterSet = event(
  "parameter.set",
  1020,
  { parameter: integer(1, 65_535), value: parameterValueSchema },
  "public",
);
const kindWithdrawn = event("kind.withdrawn", 1022, { operation: integer(1, 65_535) }, "public");
const kindRestored = event("kind.restored", 1023, { operation: integer(1, 65_535) }, "public");
const fundSpent = event(
  "fund.spent",
  1024,
  { currency: currencyCode, amount: Amount.schema, to: acct, digest: digestSchema },
  "members",
);
const limitsSet = event("limits.set", 1039, { participant: acct, ...RAISED_LIMIT_FIELDS }, "members");

function putParameter(ctx: Context, name: ParameterName, value: StoredParameter): void {
  check(isParameterValue(ctx.catalog.parameter(name), value, hasFastPeriods(ctx)), "PARAMETER_OUT_OF_BOUNDS");
  const { number } = ctx.catalog.parameter(name);
  ctx.put(parameters, number, value);
  const conflict = findParameterConflict(ctx.catalog, (it) => ctx.parameter(it));
  if (conflict !== undefined) refuse("PARAMETERS_CONFLICT", { constraint: conflict.name });
  ctx.emit(parameterSet, { parameter: number, value });
}

/** Executes `params.set`. Refuses parameters that are fixed at genesis or have their own kind of proposal. */
function setParameter(ctx: Context, number: number, value: StoredParameter): void {
  const name = ctx.parameterNameOf(number) ?? refuse("NOT_FOUND");
  check(ctx.catalog.parameter(name).by === "params.set", "PARAMETER_NOT_SETTABLE");
  putParameter(ctx, name, value);
}

function withdrawKind(ctx: Context, number: number): void {
  const target = ctx.operationOf(number) ?? refuse("NOT_FOUND");
  check(target.alwaysAllowed !== true, "NOT_WITHDRAWABLE");
  check(!isWithdrawn(ctx, number), "WRONG_STATUS", { reason: "the operation is already disabled" });
  const numbers = [...(ctx.get(withdrawn, SINGLETON_KEY) ?? []), number].sort((a, b) => a - b);
  ctx.put(withdrawn, SINGLETON_KEY, numbers);
  ctx.emit(kindWithdrawn, { operation: number });
}

function restoreKind(ctx: Context, number: number): void {
  check(isWithdrawn(ctx, number), "WRONG_STATUS", { reason: "the operation is not disabled" });
  const numbers = (ctx.get(withdrawn, SINGLETON_KEY) ?? []).filter((it) => it !== number);
  if (numbers.length === 0) ctx.remove(withdrawn, SINGLETON_KEY);
  else ctx.put(withdrawn, SINGLETON_KEY, numbers);
  ctx.emit(kindRestored, { operation: number });
}

/** L-60: a domain's optional dependencies must be enabled first. */
function enableDomain(ctx: Context, name: string): void {
  const { dependsOn } = ctx.optionalDomain(name) ?? refuse("NOT_FOUND", { record: "optional domain" });
  const enabled = ctx.require(enabledDomains, SINGLETON_KEY);
  check(!enabled.includes(name), "WRONG_STATUS", { reason: "the domain is already enabled" });
  for (const it of dependsOn) if (ctx.optionalDomain(it) !== undefined) requireDomain(ctx, it);
  ctx.put(enabledDomains, SINGLETON_KEY, [...enabled, name]);
}

function spendFund(
  ctx: Context,
  { to, currency, amount, digest }: Extract<Action, { kind: "fund.spend" }>,
): void {
  const fund = fundAccount(ctx);
  check(!equalBytes(fund, to), "SAME_PARTY");
  transfer(ctx, { from: fund, to, currency, amount });
  ctx.emit(fundSpent, { to, currency, amount, digest });
}

/** L-9, L-55, L-56: replaces a participant's raised limits. */
function setLimits(
  ctx: Context,
  {
    participant,
    dailyBudgetMiB,
    stateQuotaMiB,
    quotaOps,
    openObjectsMax,
  }: Extract<Action, { kind: "limits.set" }>,
): void {
  const limits = { dailyBudgetMiB, stateQuotaMiB, quotaOps, openObjectsMax };
  const isRaised = Object.values(limits).some((it) => it > 0);
  updateParticipant(ctx, participant, { hasRaisedLimits: isRaised ? true : undefined });
  if (isRaised) ctx.put(raisedLimits, participant, limits);
  else ctx.remove(raisedLimits, participant);
  ctx.emit(limitsSet, { participant, ...limits });
}

/** A pause cannot be ended early, so one mistaken vote must not hold everyone's money for long. */
const PAUSE_MAX = Duration.of(30n * DAY);

/** L-58: the engine then moves the timers, as after an outage. */
function pauseDeadlines(ctx: Context, duration: Duration): void {
  check(duration > 0n && duration <= PAUSE_MAX, "DEADLINE_OUT_OF_BOUNDS", {
    field: "duration",
    max: durationToText(PAUSE_MAX),
  });
  recordPause(ctx, "business", ctx.now, addNanos(ctx.now, duration));
}

const EXECUTION_EVENTS = [
  validatorAdmitted,
  validatorLeaving,
  validatorDropped,
  followerAdded,
  followerRemoved,
  parameterSet,
  limitsSet,
  upgradeScheduled,
  upgradeCancelled,
  kindWithdrawn,
  kindRestored,
  fundSpent,
  arbiterAdded,
  arbiterRemoved,
  roleGranted,
  roleWithdrawn,
  participantSuspended,
  participantReinstated,
  recoveryStopped,
  currencyLicensed,
  currencyPaused,
  currencyResumed,
  redemptionRefunded,
  holdReleased,
  participantRegistered,
] as const;

const EXECUTION_CODES: readonly RefusalCode[] = [
  ...DEBIT_CODES,
  "SAME_PARTY",
  "ROLE_NOT_GRANTABLE",
  "ALREADY_VALIDATOR",
  "LAST_VALIDATOR",
  "PARAMETER_OUT_OF_BOUNDS",
  "PARAMETERS_CONFLICT",
  "PARAMETER_NOT_SETTABLE",
  "VERSION_ORDER",
  "NOTICE_TOO_SHORT",
  "WAIVER_BLOCKED",
  "NOT_WITHDRAWABLE",
  "CHANNEL_ONLY",
  "MAIN_CHAIN_ONLY",
  "KEY_MISMATCH",
  "HOLD_OWNED",
  "REDEMPTION_NOT_LOCKED",
  "LOCK_TOO_RECENT",
];

function execute(ctx: Context, action: Action, openedAt: Nanos): void {
  if (!isChainAction(action)) return ctx.runAction(action);
  switch (action.kind) {
    case "validator.add":
      return executeValidatorAdd(ctx, action);
    case "validator.remove":
      return executeValidatorRemove(ctx, action.participant);
    case "operator.add":
      return executeOperatorAdd(ctx, action);
    case "follower.add":
      return addFollower(ctx, action);
    case "follower.remove":
      return removeFollower(ctx, action.key);
    case "params.set":
      return setParameter(ctx, action.parameter, action.value);
    case "limits.set":
      return setLimits(ctx, action);
    case "role.grant":
      return executeRoleGrant(ctx, action);
    case "role.withdraw":
      return executeRoleWithdraw(ctx, action.participant, action.role);
    case "currency.license":
      return licenseCurrency(ctx, { ...action, code: action.currency });
    case "currency.pause":
      return pauseCurrency(ctx, action.currency);
    case "currency.resume":
      return resumeCurrency(ctx, action.currency);
    case "redemption.release":
      return releaseRedemption(ctx, action.hold);
    case "participant.suspend":
      return confirmSuspension(ctx, action.participant);
    case "participant.reinstate":
      return endSuspension(ctx, action.participant);
    case "recovery.stop":
      return stopRecovery(ctx, action.participant);
    case "version.activate":
    case "module.activate":
      return scheduleUpgrade(ctx, action, openedAt);
    case "upgrade.cancel":
      return cancelUpgrade(ctx);
    case "kind.withdraw":
      return withdrawKind(ctx, action.operation);
    case "kind.restore":
      return restoreKind(ctx, action.operation);
    case "domain.enable":
      return enableDomain(ctx, action.domain);
    case "fund.spend":
      return spendFund(ctx, action);
    case "fundBps":
      return putParameter(ctx, "fundBps", { kind: "number", value: action.bps });
    case "arbiter.add":
      return addArbiter(ctx, action.participant);
    case "arbiter.remove":
      return removeArbiter(ctx, action.participant);
    case "timer.pause":
      return pauseDeadlines(ctx, action.duration);
    case "timer.retry":
      return retryTimers(ctx);
    case "timer.refund":
      return refundTimer(ctx, action.parked);
  }
}

// G-1: proposals and voting. Votes belong to participants, not keys. They are counted against the current
// validator set at each vote, at `closesAt` and at `executesAt`, and can be changed until execution.
//
// The action is validated when the proposal opens and again at execution. Proposals with the same kind of action
// and target (the item it affects) are rivals. Each proposer can have one, so that none can block another's.
// The first to execute rejects its rivals.

const proposalId = idSchema("prop");

const proposalOpened = event(
  "proposal.opened",
  1000,
  { proposal: proposalId, action: actionSchema, proposer: acct, closesAt: Nanos.schema },
  "members",
);
const proposalVoted = event(
  "proposal.voted",
  1001,
  { proposal: proposalId, by: acct, approves: boolean },
  "members",
);
const memberVoted = event(
  "proposal.memberVoted",
  1002,
  { proposal: proposalId, by: acct, approves: boolean },
  "members",
);
const proposalPassed = event(
  "proposal.passed",
  1003,
  { proposal: proposalId, executesAt: Nanos.schema },
  "members",
);
const proposalReopened = event(
  "proposal.reopened",
  1008,
  { proposal: proposalId, closesAt: Nanos.schema },
  "members",
);
const proposalRejected = event("proposal.rejected", 1004, { proposal: proposalId }, "members");
const proposalVetoed = event("proposal.vetoed", 1005, { proposal: proposalId }, "members");
const proposalExecuted = event("proposal.executed", 1006, { proposal: proposalId }, "members");
/** The proposal passed but its action was refused. `code` is the name of the refusal code. */
const proposalFailed = event("proposal.failed", 1007, { proposal: proposalId, code: text(1, 64) }, "members");

type ProposalId = Id<"prop">;

/** Even an immediate action runs from a timer, so that it is not attributed to the last voter's account. */
const MIN_DELAY = Duration.of(1n);

function isVoter(ctx: Context): boolean {
  return votersOf(ctx).some((it) => equalBytes(it.participant, ctx.acting));
}

function requireLimitRequest(ctx: Context, action: Action, closesAt: Nanos): void {
  check(isLimitRequest(action, ctx.acting), "NOT_A_VALIDATOR");
  requireVerified(ctx, ctx.acting);
  // Otherwise one business could fill the list of proposals with requests that close at once.
  check(2n * (closesAt - ctx.now) >= ctx.parameter("proposalTerm"), "DEADLINE_OUT_OF_BOUNDS", {
    reason: "a request must stay open for at least half of proposalTerm",
  });
}

function finishProposal(ctx: Context, id: ProposalId, proposal: Proposal, status: Proposal["status"]): void {
  ctx.put(proposals, id, { ...proposal, status });
  const key = openProposalKey(proposal.action);
  const others = withoutId(ctx.require(openProposals, key), id);
  if (others.length === 0) ctx.remove(openProposals, key);
  else ctx.put(openProposals, key, others);
  closeObject(ctx, proposal.proposer);
}

/** Stores the proposal after a vote or at `closesAt`, passing or rejecting it once that is decided. */
function updateOutcome(ctx: Context, id: ProposalId, proposal: Proposal, isClosing: boolean): void {
  const { isPassed, cannotPass } = tallyOf(ctx, proposal);
  if (isPassed) {
    const { delay } = actionRuleOf(proposal.action);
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
  rejectProposal(ctx, id, proposal);
}

function rejectProposal(ctx: Context, id: ProposalId, proposal: Proposal): void {
  if (proposal.executesAt === undefined) ctx.cancelTimer(proposalCloses, proposal.closesAt, { proposal: id });
  else ctx.cancelTimer(proposalExecutes, proposal.executesAt, { proposal: id });
  finishProposal(ctx, id, proposal, "REJECTED");
  ctx.emit(proposalRejected, { proposal: id });
}

function rivalsOf(
  ctx: Context,
  id: ProposalId,
  action: Action,
): readonly (readonly [ProposalId, Proposal])[] {
  const pending = rivalKeysOf(action).flatMap((key) => ctx.get(openProposals, key) ?? []);
  return withoutId(pending, id).map((it) => [it, ctx.require(proposals, it)]);
}

/** Otherwise one validator could end the vote early, by casting the deciding approval and taking it back. */
function reopenProposal(ctx: Context, id: ProposalId, proposal: Proposal): void {
  ctx.setTimer(proposalCloses, proposal.closesAt, { proposal: id });
  ctx.emit(proposalReopened, { proposal: id, closesAt: proposal.closesAt });
  ctx.put(proposals, id, { ...proposal, status: "OPEN", executesAt: undefined });
}

function removesWithoutConsent(ctx: Context, { action, votes }: Proposal): boolean {
  const removed = removedValidatorOf(action);
  if (removed === undefined) return false;
  const isRemoved = (it: Member | Vote) => equalBytes(it.participant, removed);
  return votersOf(ctx).some(isRemoved) && votes.find(isRemoved)?.approves !== true;
}

export const proposalCloses = timer({
  name: "proposal.closes",
  number: 1000,
  fields: { proposal: proposalId },
  description:
    "Count the votes at the closing time against the current validator set. The proposal passes or is rejected.",
  events: [proposalPassed, proposalRejected],
  run(ctx, { proposal: id }) {
    updateOutcome(ctx, id, ctx.require(proposals, id), true);
  },
  postpone(ctx, { proposal: id }, by) {
    const proposal = ctx.require(proposals, id);
    const closesAt = addNanos(proposal.closesAt, by);
    ctx.put(proposals, id, { ...proposal, closesAt });
    return closesAt;
  },
});

export const proposalExecutes = timer({
  name: "proposal.executes",
  number: 1001,
  fields: { proposal: proposalId },
  description:
    "Execute a passed proposal. Nothing changes if the member vote vetoed it, it no longer has enough validator votes, or its action is now refused. A proposal that has lost votes reopens if it can still pass. An executed proposal rejects its rivals.",
  events: [
    ...EXECUTION_EVENTS,
    proposalExecuted,
    proposalFailed,
    proposalVetoed,
    proposalRejected,
    proposalReopened,
  ],
  run(ctx, { proposal: id }) {
    const proposal = ctx.require(proposals, id);
    const { isPassed, cannotPass } = tallyOf(ctx, proposal);
    if (!isPassed && !cannotPass && ctx.now < proposal.closesAt) {
      reopenProposal(ctx, id, proposal);
      return;
    }
    if (isVetoed(proposal)) {
      finishProposal(ctx, id, proposal, "VETOED");
      ctx.emit(proposalVetoed, { proposal: id });
      return;
    }
    const refusal = ctx.attempt(() => {
      check(isPassed, "NOT_ENOUGH_VOTES");
      if (removesWithoutConsent(ctx, proposal)) blockWaivers(ctx, ctx.now, ctx.parameter("versionDelay"));
      execute(ctx, proposal.action, proposal.openedAt);
      // L-1003: their votes were cast with the earlier state in mind, and a copy must not execute again.
      for (const rival of rivalsOf(ctx, id, proposal.action)) rejectProposal(ctx, ...rival);
    }, "apply");
    finishProposal(ctx, id, proposal, refusal === undefined ? "EXECUTED" : "FAILED");
    if (refusal === undefined) ctx.emit(proposalExecuted, { proposal: id });
    else ctx.emit(proposalFailed, { proposal: id, code: refusal.code });
  },
  postpone(ctx, { proposal: id }, by) {
    const proposal = ctx.require(proposals, id);
    const executesAt = addNanos(must(proposal.executesAt, "the execution time of a passed proposal"), by);
    ctx.put(proposals, id, { ...proposal, executesAt, closesAt: addNanos(proposal.closesAt, by) });
    return executesAt;
  },
});

export const openProposal = operation({
  name: "proposal.open",
  number: 1000,
  fields: { action: actionSchema, closesAt: Nanos.schema },
  who: "A current validator that is not suspended for misbehaviour, or a verified participant that requests limits for itself",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Open a proposal and, as a validator, vote for it. Its action must be valid now, and you must have no pending proposal that applies the same kind of action to the same item. Voting ends at `closesAt`. The `proposalTerm` parameter limits how far ahead that can be.",
  codes: ["NOT_A_VALIDATOR", ...EXECUTION_CODES],
  events: [proposalOpened, proposalVoted, proposalPassed, proposalRejected],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { action, closesAt }) {
    const hasVote = isVoter(ctx);
    if (!hasVote) requireLimitRequest(ctx, action, closesAt);

    const indexKey = openProposalKey(action);
    const pending = ctx.get(openProposals, indexKey) ?? [];
    const hasOwnPending = pending.some((it) => equalBytes(ctx.require(proposals, it).proposer, ctx.acting));
    check(!hasOwnPending, "DUPLICATE");
    check(pending.length < RIVAL_PROPOSALS_MAX, "TOO_MANY_OPEN");
    check(closesAt > ctx.now, "DEADLINE_PASSED");
    requireWithin(ctx, closesAt, "proposalTerm");

    const refusal = ctx.attempt(() => execute(ctx, action, ctx.now), "dryRun");
    if (refusal !== undefined) refuse(refusal.code, refusal.data);

    const proposer = ctx.acting;
    // L-17: a lowered `openObjectsMax` must not block its own reversal. The number of parameters bounds these.
    openObject(ctx, proposer, action.kind === "params.set" ? Number.POSITIVE_INFINITY : ESSENTIAL_OBJECTS);
    const id = ctx.newId("prop");
    ctx.put(openProposals, indexKey, [...pending, id]);
    ctx.setTimer(proposalCloses, closesAt, { proposal: id });
    ctx.emit(proposalOpened, { proposal: id, action, proposer, closesAt });

    const proposal: Proposal = {
      action,
      proposer,
      closesAt,
      executesAt: undefined,
      votes: [],
      membersFor: 0,
      membersAgainst: 0,
      status: "OPEN",
      openedAt: ctx.now,
    };
    if (hasVote) castVote(ctx, id, proposal, true);
    else ctx.put(proposals, id, proposal);
  },
});

/** Drops votes of former validators, so the list never grows beyond the size of the set. */
function withVote(ctx: Context, votes: readonly Vote[], newVote: Vote): readonly Vote[] {
  const oldVote = votes.find((it) => equalBytes(it.participant, newVote.participant));
  check(oldVote?.approves !== newVote.approves, "DUPLICATE");
  return [...countedVotes(ctx, votes).filter((it) => it !== oldVote), newVote];
}

function castVote(ctx: Context, id: ProposalId, proposal: Proposal, approves: boolean): void {
  const next = { ...proposal, votes: withVote(ctx, proposal.votes, { participant: ctx.acting, approves }) };
  ctx.emit(proposalVoted, { proposal: id, by: ctx.acting, approves });
  // A passed proposal stays passed until the recount at execution.
  if (proposal.status === "PASSED") ctx.put(proposals, id, next);
  else updateOutcome(ctx, id, next, false);
  if (!approves) return;
  // Otherwise one validator could complete an abandoned rival, whose execution would reject this proposal.
  for (const [rivalId, rival] of rivalsOf(ctx, id, proposal.action)) {
    if (isApprovedBy(rival, ctx.acting) && !isSameAction(rival.action, proposal.action)) {
      castVote(ctx, rivalId, rival, false);
    }
  }
}

function requireVotable(ctx: Context, id: ProposalId, isValidatorApproval = false): Proposal {
  const proposal = ctx.require(proposals, id);
  const { status, closesAt, executesAt } = proposal;
  const until = status === "OPEN" ? closesAt : executesAt;
  check((status === "OPEN" || status === "PASSED") && until !== undefined, "WRONG_STATUS", {
    reason: "voting on the proposal has ended",
  });
  // L-11: a backlog of timers can delay the reopening of a proposal that has lost an approval.
  const isNeeded = () => isValidatorApproval && ctx.now <= closesAt && !tallyOf(ctx, proposal).isPassed;
  check(ctx.now <= until || isNeeded(), "DEADLINE_PASSED");
  return proposal;
}

export const vote = operation({
  name: "proposal.vote",
  number: 1001,
  fields: { proposal: proposalId, approves: boolean },
  who: "A current validator that is not suspended for misbehaviour",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Vote on a proposal, or change your vote. Voting is open until the proposal closes or, if it has passed, until it executes. An approval changes your approval of any rival with a different action into a vote against.",
  codes: ["NOT_A_VALIDATOR"],
  events: [proposalVoted, proposalPassed, proposalRejected],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { proposal: id, approves }) {
    check(isVoter(ctx), "NOT_A_VALIDATOR");
    castVote(ctx, id, requireVotable(ctx, id, approves), approves);
  },
});

export const memberVote = operation({
  name: "proposal.memberVote",
  number: 1002,
  fields: { proposal: proposalId, approves: boolean },
  who: "A participant verified before the proposal opened, once per legal entity",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Vote as a verified participant on a proposal about the community fund or the list of arbiters. The proposal is vetoed if the votes against it outnumber both the votes for it and half of the approving validators.",
  codes: ["NOT_VETOABLE", "MEMBER_TOO_NEW"],
  events: [memberVoted],
  // Otherwise voters could be suspended to prevent a veto.
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { proposal: id, approves }) {
    const { legalDigest, memberSince } = ctx.require(participants, ctx.acting);
    check(memberSince !== undefined, "NOT_VERIFIED");
    const proposal = requireVotable(ctx, id);
    check(actionRuleOf(proposal.action).veto, "NOT_VETOABLE");
    // G-3: otherwise a registrar could register enough new participants to swing the vote.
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

// G-2: vote counting. Validators suspended for misbehaviour cannot vote, but the threshold is still computed
// over all n validators. With up to f suspended, the rest can still reach a quorum.

export function majorityOf(n: number): number {
  return Math.floor(n / 2) + 1;
}

interface Electorate {
  /** The number of validators. */
  readonly size: number;
  /** The number of validators that are not suspended. */
  readonly voters: number;
  readonly isChannel: boolean;
}

export function votesNeeded(action: Action, { size, voters, isChannel }: Electorate): number {
  // L-1001: a waiver needs every validator that can vote.
  if (needsAllVotes(action)) return Math.max(voters, quorumOf(size));

  // H-18: only a quorum is trusted with a channel's pool.
  const needsQuorum =
    (isChannel && reachesMembersMoney(action)) || actionRuleOf(action).threshold === "quorum";
  return needsQuorum ? quorumOf(size) : majorityOf(size);
}

/** Two registrars can recover any account, and a majority can spend the fund's share of every order. */
function reachesMembersMoney(action: Action): boolean {
  return action.kind === "fundBps" || (action.kind === "role.grant" && action.role === "registrar");
}

function needsAllVotes(action: Action): boolean {
  return isUpgradeAction(action) && action.waivesDelay;
}

/** The current validator set, including suspended validators. */
export function currentValidators(state: StateView): readonly Member[] {
  const current = new Set(readValidatorSet(state).current.map(bytesToKey));
  return readMembers(state).filter((it) => current.has(bytesToKey(it.key)));
}

export function votersOf(state: StateView): readonly Member[] {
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
  const current = currentValidators(state);
  const n = current.length;
  const voters = current.filter((it) => it.suspendedAt === undefined).length;
  const isChannel = state.get(channelLink, SINGLETON_KEY) !== undefined;
  const needed = votesNeeded(action, { size: n, voters, isChannel });

  const counted = countedVotes(state, votes);
  const against = counted.filter((it) => !it.approves).length;
  return {
    isPassed: counted.length - against >= needed,
    cannotPass: needsAllVotes(action) ? against > 0 : n - against < needed,
  };
}
