/**
 * Reward programmes. See docs/spec/manufacturing/modules/rewards.md.
 *
 *   reward: open → OPEN → ends → ENDED
 *   claim:  claim → PENDING → approve → PAID, reject → REJECTED, or no decision → LAPSED
 */
import { Amount, addNanos, bytesToKey, type Id, Nanos, optional, type TupleOf, text } from "@touchmark/core";
import {
  acct,
  addAmounts,
  type Context,
  check,
  choice,
  closeObject,
  event,
  HOLDING_CODES,
  type Module,
  moneyFields,
  openObject,
  operation,
  participants,
  postHold,
  postponeUntil,
  readersOf,
  releaseHold,
  requireActing,
  requireDistinct,
  requireDomain,
  requireIndependent,
  requireVerified,
  requireWithin,
  takeHold,
  timer,
} from "@touchmark/engine";
import { designs } from "../../records/designs.ts";
import { serviceId } from "../../records/meters.ts";
import { requireEligibleWork } from "./eligibility.ts";
import {
  claimedWork,
  type RewardClaim,
  rewardAttestors,
  rewardClaimId,
  rewardClaims,
  rewardId,
  rewards,
  rewardTermsFields,
  rewardTotals,
  rewardWork,
} from "./records.ts";

const opened = event(
  "reward.opened",
  1700,
  { reward: rewardId, funder: acct, ...moneyFields, attestors: rewardAttestors, until: Nanos.schema },
  readersOf(rewards, "reward"),
);
/** `amount` is the unclaimed budget, which returned to the funder. */
const ended = event(
  "reward.ended",
  1701,
  { reward: rewardId, funder: acct, ...moneyFields },
  readersOf(rewards, "reward"),
);

const claimFields = {
  claim: rewardClaimId,
  reward: rewardId,
  funder: acct,
  claimant: acct,
  ...moneyFields,
} as const;
const claimed = event(
  "reward.claimed",
  1702,
  { ...claimFields, work: rewardWork, attestors: rewardAttestors, until: Nanos.schema },
  readersOf(rewardClaims, "claim"),
);
const paid = event("reward.paid", 1703, { ...claimFields, by: acct }, readersOf(rewardClaims, "claim"));
/** The claim ended without payment. `by` is the attestor that rejected it. */
const denied = event(
  "reward.denied",
  1704,
  { ...claimFields, status: choice(["REJECTED", "LAPSED"]), by: optional(acct) },
  readersOf(rewardClaims, "claim"),
);

// RW-1: opening and ending a programme. The funder cannot withdraw the budget early, so claimants can rely on it.

function checkTerms({ rates, cap, budget, regions, reviewTerm }: TupleOf<typeof rewardTermsFields>): void {
  check(reviewTerm > 0n, "REWARD_TERMS_INVALID", { reason: "the review term must not be zero" });
  const isPayable = rates.every(({ amount }) => amount > 0 && amount <= cap) && cap <= budget;
  check(isPayable, "REWARD_TERMS_INVALID", {
    reason: "each rate must be positive and at most the cap, and the cap at most the budget",
  });
  const hasProduction = rates.some((it) => it.activity === "production");
  check(hasProduction === regions.length > 0, "REWARD_TERMS_INVALID", {
    reason: "a rate for production needs regions, and regions need a rate for production",
  });
  requireDistinct(rates.map((it) => it.activity));
}

const open = operation({
  name: "reward.open",
  number: 1700,
  fields: rewardTermsFields,
  who: "Any verified participant, as the funder",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Open a reward programme and put its budget on hold until `until`. The terms cannot change. The attestors must be verified participants. A rate for local production needs at least one region.",
  codes: [...HOLDING_CODES, "REWARD_TERMS_INVALID"],
  events: [opened],
  run(ctx, fields) {
    const { name, currency, budget, rates, cap, attestors, regions, until, reviewTerm } = fields;
    const funder = ctx.acting;
    checkTerms(fields);
    // L-60: otherwise the budget would be held for work that nobody can record.
    if (rates.some((it) => it.activity === "remanufacture" || it.activity === "recycling")) {
      requireDomain(ctx, "remanufacture");
    }
    requireDistinct(attestors.map(bytesToKey));
    for (const party of [funder, ...attestors]) requireVerified(ctx, party);
    for (const design of fields.designs) ctx.require(designs, design);
    requireWithin(ctx, addNanos(until, reviewTerm), "deadlineMax");

    openObject(ctx, funder);
    const id = ctx.newId("rwrd");
    const hold = takeHold(ctx, { payer: funder, currency, amount: budget, owner: { kind: "object", id } });
    const terms = { name, currency, budget, rates, cap, attestors, regions, until, reviewTerm };
    const money = { hold, available: budget, reserved: Amount.of(0), paid: Amount.of(0) };
    ctx.put(rewards, id, {
      funder,
      ...terms,
      designs: fields.designs,
      ...money,
      openedAt: ctx.now,
      status: "OPEN",
    });

    ctx.setTimer(ends, until, { reward: id });
    ctx.emit(opened, { reward: id, funder, currency, amount: budget, attestors, until });
  },
});

const ends = timer({
  name: "reward.ends",
  number: 1700,
  fields: { reward: rewardId },
  description:
    "End a reward programme and return its unclaimed budget to the funder. Pending claims can still be decided.",
  events: [ended],
  run: (ctx, { reward }) => endReward(ctx, reward),
  refund: (ctx, { reward }) => endReward(ctx, reward),
  postpone: (ctx, { reward }, by) => postponeUntil(ctx, rewards, reward, by),
});

function endReward(ctx: Context, id: Id<"rwrd">): void {
  const reward = ctx.require(rewards, id);
  const { funder, currency, hold, available } = reward;
  releaseHold(ctx, hold, available);
  closeObject(ctx, funder);
  ctx.put(rewards, id, { ...reward, available: Amount.of(0), status: "ENDED" });
  ctx.emit(ended, { reward: id, funder, currency, amount: available });
}

// RW-2: a claim reserves its amount, so an approval never fails for lack of money.

const claim = operation({
  name: "reward.claim",
  number: 1701,
  fields: { reward: rewardId, work: rewardWork, service: optional(serviceId) },
  who: "The verified participant that did the work, if it is independent of every attestor",
  rights: { staff: [], session: "daily", essential: false },
  description:
    "Claim a reward for work that the ledger recorded since the programme opened. The amount is reserved until an attestor decides or the programme's `reviewTerm` ends. Each unit or kit can be claimed once per activity, up to the cap for your legal entity. For a repair, `service` can name the service record that proves it.",
  codes: [
    "WORK_NOT_RECORDED",
    "WORK_NOT_ELIGIBLE",
    "REWARD_CLAIMED",
    "REWARD_CAP_REACHED",
    "REWARD_EXHAUSTED",
  ],
  events: [claimed],
  objects: ({ reward, work }) => [reward, work.id],
  run(ctx, { reward: id, work, service }) {
    const claimant = ctx.acting;
    const reward = ctx.require(rewards, id);
    const { funder, currency, attestors, cap, available } = reward;
    check(ctx.now <= reward.until, "DEADLINE_PASSED");

    // RW-5: only a registrar's verification ties an account to a legal entity.
    const { legalDigest } = requireVerified(ctx, claimant);
    for (const attestor of attestors) requireIndependent(ctx, claimant, attestor);
    const amount = requireEligibleWork(ctx, reward, { work, service });
    check(ctx.get(claimedWork, { reward: id, work }) === undefined, "REWARD_CLAIMED");

    const total = ctx.get(rewardTotals, { reward: id, legalDigest }) ?? 0;
    check(amount <= cap - total, "REWARD_CAP_REACHED", { amount, left: cap - total, currency });
    check(amount <= available, "REWARD_EXHAUSTED", { amount, left: available, currency });

    openObject(ctx, claimant);
    const claimId = ctx.newId("rwcl");
    const until = addNanos(ctx.now, reward.reviewTerm);
    const common = { reward: id, claimant, work, amount, attestors, until };
    const undecided = { decidedBy: undefined, reason: undefined, status: "PENDING" } as const;
    ctx.put(rewardClaims, claimId, { ...common, service, claimedAt: ctx.now, ...undecided });
    ctx.put(claimedWork, { reward: id, work }, claimId);

    ctx.put(rewardTotals, { reward: id, legalDigest }, addAmounts(total, amount));
    const reserved = addAmounts(reward.reserved, amount);
    ctx.put(rewards, id, { ...reward, available: Amount.of(available - amount), reserved });

    ctx.setTimer(claimLapses, until, { claim: claimId });
    ctx.emit(claimed, { claim: claimId, ...common, funder, currency });
  },
});

// RW-6: deciding a claim.

function requireClaimToDecide(ctx: Context, id: Id<"rwcl">): RewardClaim {
  const record = ctx.require(rewardClaims, id);
  requireActing(ctx, ...record.attestors);
  check(record.status === "PENDING", "WRONG_STATUS", { expected: "PENDING" });
  check(ctx.now <= record.until, "DEADLINE_PASSED");
  return record;
}

type Decision = Pick<RewardClaim, "decidedBy" | "reason" | "status">;

/** Returns the fields that the claim's events share. The caller must move the reserved amount. */
function endClaim(ctx: Context, id: Id<"rwcl">, decision: Decision) {
  const record = ctx.require(rewardClaims, id);
  const { reward, claimant, amount, until } = record;
  ctx.put(rewardClaims, id, { ...record, ...decision });
  ctx.cancelTimer(claimLapses, until, { claim: id });
  closeObject(ctx, claimant);
  const { funder, currency } = ctx.require(rewards, reward);
  return { claim: id, reward, funder, claimant, currency, amount };
}

const approve = operation({
  name: "reward.approve",
  number: 1702,
  fields: { claim: rewardClaimId },
  who: "One of the programme's attestors",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Approve a pending claim before its deadline, which pays the claimant. The claimant must still be verified and independent of you.",
  events: [paid],
  objects: (fields) => [fields.claim],
  run(ctx, { claim: id }) {
    const by = ctx.acting;
    const { reward: rewardKey, claimant, amount } = requireClaimToDecide(ctx, id);
    requireVerified(ctx, claimant);
    requireIndependent(ctx, claimant, by);
    const reward = ctx.require(rewards, rewardKey);
    postHold(ctx, reward.hold, claimant, amount);
    const reserved = Amount.of(reward.reserved - amount);
    ctx.put(rewards, rewardKey, { ...reward, reserved, paid: addAmounts(reward.paid, amount) });
    ctx.emit(paid, { ...endClaim(ctx, id, { decidedBy: by, reason: undefined, status: "PAID" }), by });
  },
});

/** Frees the claim's part of the cap. Its amount returns to the budget or, after the end, to the funder. */
function deny(
  ctx: Context,
  id: Id<"rwcl">,
  decision: Decision & { readonly status: "REJECTED" | "LAPSED" },
): void {
  const fields = endClaim(ctx, id, decision);
  const { amount } = fields;

  const reward = ctx.require(rewards, fields.reward);
  const isOpen = reward.status === "OPEN";
  if (!isOpen) releaseHold(ctx, reward.hold, amount);
  const available = isOpen ? addAmounts(reward.available, amount) : reward.available;
  ctx.put(rewards, fields.reward, { ...reward, available, reserved: Amount.of(reward.reserved - amount) });

  const key = { reward: fields.reward, legalDigest: ctx.require(participants, fields.claimant).legalDigest };
  const total = Amount.of(ctx.require(rewardTotals, key) - amount);
  if (total === 0) ctx.remove(rewardTotals, key);
  else ctx.put(rewardTotals, key, total);

  ctx.emit(denied, { ...fields, status: decision.status, by: decision.decidedBy });
}

const reject = operation({
  name: "reward.reject",
  number: 1703,
  fields: { claim: rewardClaimId, reason: text(1, 256) },
  who: "One of the programme's attestors",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Reject a pending claim before its deadline. Its amount is no longer reserved. The same work cannot be claimed again from this programme.",
  events: [denied],
  objects: (fields) => [fields.claim],
  run(ctx, { claim: id, reason }) {
    requireClaimToDecide(ctx, id);
    deny(ctx, id, { decidedBy: ctx.acting, reason, status: "REJECTED" });
  },
});

const claimLapses = timer({
  name: "reward.claimLapses",
  number: 1701,
  fields: { claim: rewardClaimId },
  description:
    "End a claim that no attestor decided in time, without payment. The work can be claimed again while the programme is open.",
  events: [denied],
  run: (ctx, { claim: id }) => lapse(ctx, id),
  refund: (ctx, { claim: id }) => lapse(ctx, id),
  postpone: (ctx, { claim: id }, by) => postponeUntil(ctx, rewardClaims, id, by),
});

function lapse(ctx: Context, id: Id<"rwcl">): void {
  const { reward, work } = ctx.require(rewardClaims, id);
  ctx.remove(claimedWork, { reward, work });
  deny(ctx, id, { decidedBy: undefined, reason: undefined, status: "LAPSED" });
}

export const rewardsModule = {
  name: "rewards",
  operations: {
    "reward.open": open,
    "reward.claim": claim,
    "reward.approve": approve,
    "reward.reject": reject,
  },
  timers: [ends, claimLapses],
} as const satisfies Module;
