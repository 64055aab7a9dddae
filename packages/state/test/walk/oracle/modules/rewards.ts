/**
 * RW-1, RW-2, RW-4 to RW-6: the oracle's model of reward budgets and claims. It recomputes every total from the
 * list of claims. The invariant checks cover the records that prove the work.
 */
import type { Op } from "../../../../src/modules/all.ts";
import { participants } from "../../../../src/records/identity.ts";
import { show } from "../encoding.ts";
import type { Model, ModelReward, ModelRewardClaim, OracleContext, StateEntries } from "../model.ts";
import { findById } from "../stakes.ts";
import {
  addFree,
  checkDebit,
  checkHoldOverflow,
  checkNotClosed,
  createHold,
  deductFromHold,
  type Effect,
  type OpOf,
} from "./payments.ts";

function claimsOn(model: Model, reward: string): readonly ModelRewardClaim[] {
  return [...model.rewardClaims.values()].filter((it) => it.reward === reward);
}

/** The total of the pending and paid claims. */
function committed(claims: readonly ModelRewardClaim[]): bigint {
  return claims.reduce(
    (sum, it) => (it.status === "PENDING" || it.status === "PAID" ? sum + it.amount : sum),
    0n,
  );
}

function payFromBudget(model: Model, { hold, currency }: ModelReward, payee: string, amount: bigint): void {
  const holdRecord = model.holds.get(hold);
  if (holdRecord === undefined || amount === 0n) return;
  deductFromHold(model, hold, holdRecord, amount);
  addFree(model, payee, currency, amount);
}

function open(ctx: OracleContext, op: OpOf<"reward.open">): Effect {
  const { model, now, acting: funder = "" } = ctx;
  const { currency, until, reviewTerm } = op;
  const [budget, cap, attestors] = [BigInt(op.budget), BigInt(op.cap), op.attestors.map(show)];
  const rates = new Map(op.rates.map((it) => [it.activity, BigInt(it.amount)]));
  checkNotClosed(ctx);
  ctx.check(
    op.rates.every((it) => it.amount >= 1 && it.amount <= op.cap),
    "REWARD_TERMS_INVALID",
  );
  ctx.check(cap <= budget && reviewTerm !== 0n, "REWARD_TERMS_INVALID");
  ctx.check(
    rates.has("production") ? op.regions.length > 0 : op.regions.length === 0,
    "REWARD_TERMS_INVALID",
  );
  ctx.check(rates.size === op.rates.length && new Set(attestors).size === attestors.length, "DUPLICATE");
  ctx.check(until > now, "DEADLINE_PASSED");
  ctx.check(until + reviewTerm <= now + ctx.parameter("deadlineMax"), "DEADLINE_OUT_OF_BOUNDS");
  checkDebit(ctx, funder, currency, budget);
  checkHoldOverflow(ctx, funder, currency, budget);
  return () => {
    const id = ctx.newId("rwrd");
    const hold = createHold(ctx, {
      payer: funder,
      currency,
      left: budget,
      owner: { kind: "object", id },
      until: undefined,
    });
    model.rewards.set(id, {
      funder,
      currency,
      budget,
      cap,
      rates,
      attestors,
      until,
      reviewTerm,
      hold,
      isEnded: false,
    });
    model.setTimer("reward.ends", until, id);
    ctx.emit("reward.opened", { reward: id, funder, currency, amount: budget, attestors, until });
  };
}

function claim(ctx: OracleContext, op: OpOf<"reward.claim">, state: StateEntries): Effect {
  const { model, now, acting: claimant = "" } = ctx;
  const [id, work] = [show(op.reward), show(op.work)];
  const reward = model.rewards.get(id);
  ctx.check(reward !== undefined, "NOT_FOUND");
  if (reward === undefined) return undefined;
  const { funder, currency, attestors } = reward;
  const amount = reward.rates.get(op.work.kind) ?? 0n;
  const entity = show(findById(state.all(participants), claimant)?.legalDigest);
  const earlier = claimsOn(model, id);
  ctx.check(now <= reward.until, "DEADLINE_PASSED");
  ctx.check(!attestors.includes(claimant), "NOT_INDEPENDENT");
  ctx.check(amount > 0n, "WORK_NOT_ELIGIBLE");
  ctx.check(!earlier.some((it) => it.work === work && it.status !== "LAPSED"), "REWARD_CLAIMED");
  ctx.check(
    committed(earlier.filter((it) => it.entity === entity)) + amount <= reward.cap,
    "REWARD_CAP_REACHED",
  );
  ctx.check(committed(earlier) + amount <= reward.budget, "REWARD_EXHAUSTED");
  return () => {
    const [claimId, until] = [ctx.newId("rwcl"), now + reward.reviewTerm];
    model.rewardClaims.set(claimId, { reward: id, claimant, entity, work, amount, until, status: "PENDING" });
    model.setTimer("reward.claimLapses", until, claimId);
    const parties = { claim: claimId, reward: id, funder, claimant };
    ctx.emit("reward.claimed", { ...parties, currency, amount, work: op.work, attestors, until });
  };
}

/** Ends a pending claim. Money that nobody can claim any more returns to the funder. */
export function endRewardClaim(ctx: OracleContext, id: string, status: "PAID" | "REJECTED" | "LAPSED"): void {
  const { model, acting: by } = ctx;
  const record = model.rewardClaims.get(id);
  const reward = model.rewards.get(record?.reward ?? "");
  ctx.check(record !== undefined && reward !== undefined, "NOT_FOUND");
  if (record === undefined || reward === undefined) return;
  const [{ claimant, amount }, { funder, currency }] = [record, reward];
  model.rewardClaims.set(id, { ...record, status });
  model.cancelTimer("reward.claimLapses", id);
  const fields = { claim: id, reward: record.reward, funder, claimant, currency, amount, by };
  if (status === "PAID" || reward.isEnded)
    payFromBudget(model, reward, status === "PAID" ? claimant : funder, amount);
  if (status === "PAID") ctx.emit("reward.paid", fields);
  else ctx.emit("reward.denied", { ...fields, status });
}

function decide(ctx: OracleContext, id: string, status: "PAID" | "REJECTED"): Effect {
  const record = ctx.model.rewardClaims.get(id);
  ctx.check(record !== undefined, "NOT_FOUND");
  if (record === undefined) return undefined;
  ctx.check(ctx.model.rewards.get(record.reward)?.attestors.includes(ctx.acting ?? "") === true, "NOT_YOURS");
  ctx.check(record.status === "PENDING", "WRONG_STATUS");
  ctx.check(ctx.now <= record.until, "DEADLINE_PASSED");
  return () => endRewardClaim(ctx, id, status);
}

export function endReward(ctx: OracleContext, id: string): void {
  const { model } = ctx;
  const reward = model.rewards.get(id);
  ctx.check(reward !== undefined, "NOT_FOUND");
  if (reward === undefined) return;
  const { funder, currency } = reward;
  const amount = reward.budget - committed(claimsOn(model, id));
  payFromBudget(model, reward, funder, amount);
  model.rewards.set(id, { ...reward, isEnded: true });
  ctx.emit("reward.ended", { reward: id, funder, currency, amount });
}

export function rewardEffect(ctx: OracleContext, op: Op, state: StateEntries): Effect | "other" {
  switch (op.kind) {
    case "reward.open":
      return open(ctx, op);
    case "reward.claim":
      return claim(ctx, op, state);
    case "reward.approve":
      return decide(ctx, show(op.claim), "PAID");
    case "reward.reject":
      return decide(ctx, show(op.claim), "REJECTED");
    default:
      return "other";
  }
}
