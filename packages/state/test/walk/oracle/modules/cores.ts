/** RM-5, RM-6: the oracle's model of core deposits. The whole deposit goes to the buyer or to the seller. */

import type { Named } from "../../../../src/engine/registry.ts";
import type { Op } from "../../../../src/modules/all.ts";
import type { CoreCharge } from "../../../../src/records/units.ts";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import { periodAfterDraw } from "./draws.ts";
import type { ModelDeposit } from "./later-life-model.ts";
import { addFree, checkDebit, createHold, deductFromHold, type Effect, type OpOf } from "./payments.ts";

export function noteCoreCharge({ model }: OracleContext, event: Named): void {
  const charge = event["coreCharge"] as CoreCharge | undefined;
  model.laterLife.charges.set(show(event["unit"]), charge && { ...charge, amount: BigInt(charge.amount) });
}

/** The part of `unit.accept` that holds the deposit. */
export function depositEffect(
  ctx: OracleContext,
  op: OpOf<"unit.accept">,
  seller: string | undefined,
): Effect {
  const { model, acting: buyer = "" } = ctx;
  const charge = model.laterLife.charges.get(show(op.unit));
  ctx.check(show(charge) === show(op.coreCharge), "TERMS_CHANGED");
  if (charge === undefined || seller === undefined) return undefined;
  const { currency, amount, term } = charge;
  checkDebit(ctx, buyer, currency, amount + (op.price?.currency === currency ? BigInt(op.price.amount) : 0n));
  return () => {
    const id = ctx.newId("core");
    const owner = { kind: "object", id } as const;
    const hold = createHold(ctx, { payer: buyer, currency, left: amount, owner, until: undefined });
    enter(ctx, id, { buyer, seller, hold }, "HELD", term);
  };
}

function enter(
  { model, now }: OracleContext,
  id: string,
  deposit: Omit<ModelDeposit, "status" | "until">,
  status: string,
  term: bigint,
): void {
  model.laterLife.deposits.set(id, { ...deposit, status, until: now + term });
  model.setTimer("core.depositEnds", now + term, id);
}

function end({ model }: OracleContext, id: string, deposit: ModelDeposit, isRefunded: boolean): void {
  const hold = model.holds.get(deposit.hold);
  if (hold !== undefined) {
    deductFromHold(model, deposit.hold, hold, hold.left);
    addFree(model, isRefunded ? deposit.buyer : deposit.seller, hold.currency, hold.left);
  }
  model.laterLife.deposits.set(id, { ...deposit, status: isRefunded ? "REFUNDED" : "FORFEITED" });
  model.cancelTimer("core.depositEnds", id);
}

export function expireDeposit(ctx: OracleContext, id: string, events: readonly Named[]): void {
  const deposit = ctx.model.laterLife.deposits.get(id);
  ctx.check(deposit !== undefined, "NOT_FOUND");
  if (deposit === undefined) return;
  const term = deposit.status === "DISPUTED" ? periodAfterDraw(events, "rulingTerm") : undefined;
  if (term === undefined) end(ctx, id, deposit, deposit.status !== "HELD");
  else enter(ctx, id, deposit, "DISPUTED", ctx.parameter(term));
}

const STATUSES = {
  "core.return": ["HELD"],
  "core.refund": ["HELD", "RETURNED", "DISPUTED"],
  "core.dispute": ["RETURNED"],
  "core.rule": ["DISPUTED"],
};

function isCoreOp(op: Op): op is OpOf<keyof typeof STATUSES> {
  return Object.hasOwn(STATUSES, op.kind);
}

export function coreEffect(ctx: OracleContext, op: Op): Effect | "other" {
  if (!isCoreOp(op)) return "other";
  const id = show(op.deposit);
  const deposit = ctx.model.laterLife.deposits.get(id);
  ctx.check(deposit !== undefined, "NOT_FOUND");
  if (deposit === undefined) return undefined;
  const { buyer, seller, status, until } = deposit;
  ctx.check(STATUSES[op.kind].includes(status), "WRONG_STATUS");
  ctx.check(ctx.now <= until, "DEADLINE_PASSED");
  if (op.kind === "core.rule") ctx.check(ctx.acting !== buyer && ctx.acting !== seller, "NOT_YOURS");
  else ctx.check(ctx.acting === (op.kind === "core.return" ? buyer : seller), "NOT_YOURS");
  return () => {
    if (op.kind === "core.return") enter(ctx, id, deposit, "RETURNED", ctx.parameter("coreReviewTerm"));
    else if (op.kind === "core.dispute") enter(ctx, id, deposit, "DISPUTED", ctx.parameter("caseAnswerTerm"));
    else end(ctx, id, deposit, op.kind === "core.refund" || !op.upheld);
  };
}
