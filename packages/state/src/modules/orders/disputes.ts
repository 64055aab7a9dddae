/**
 * Disputes, rulings and missed deadlines. The arbiter has one term to rule, then the backup
 * arbiter has another. If neither rules, the order settles for the acceptable units that the buyer has
 * received.
 *
 * A ruling affects only the void units, the maker's share and the bond. It takes effect after
 * `settlementDelay`, which gives buyer and maker time to agree on something else.
 */
import { addNanos, type Digest, digestSchema, equalBytes, type Id } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { type Order, orderId, orders, type Ruling, ruling as rulingSchema } from "../../records/orders.ts";
import { units } from "../../records/units.ts";
import { recordOrderOutcome } from "../reputation/counters.ts";
import { CANCELLATION_EVENTS, disputed, ruled, SETTLEMENT_EVENTS, statusChanged } from "./events.ts";
import {
  changeOrder,
  endOrder,
  holdBalance,
  includesId,
  payFromHold,
  refundHold,
  requireOrder,
  TIMERS,
} from "./lifecycle.ts";
import { isBlockedByThirdParty, shippingObstacles } from "./release-conditions.ts";
import { PAY_IN_FULL, settle } from "./settlement.ts";

interface Complaint {
  /** Absent if a seal or a deadline triggered the dispute. */
  readonly by: Id<"acct"> | undefined;
  readonly digest: Digest | undefined;
}

/** The caller must declare the events `statusChanged` and `disputed`. */
export function openDispute(ctx: Context, id: Id<"ordr">, { by, digest }: Complaint): void {
  changeOrder(ctx, id, {
    dispute: { by, at: ctx.now, isBackup: false },
    until: addNanos(ctx.now, ctx.parameter("rulingTerm")),
    status: "DISPUTED",
  });
  ctx.emit(disputed, { order: id, by, digest });
}

export const dispute = operation({
  name: "order.dispute",
  number: 617,
  fields: { order: orderId, digest: digestSchema },
  who: "The order's buyer",
  guard: "Dispute a delivered order within its review window. The arbiter then has rulingTerm to rule.",
  events: [statusChanged, disputed],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, digest }) {
    const { terms } = requireOrder(ctx, id, "DELIVERED");
    check(equalBytes(terms.buyer, ctx.acting), "NOT_YOURS");
    openDispute(ctx, id, { by: ctx.acting, digest });
  },
});

export const rulingTermEnds = timer({
  ...TIMERS.rulingTermEnds,
  number: 613,
  guard:
    "Pass an undecided dispute to the backup arbiter. If the backup's term also ends, settle the order, voiding units that are not received, failed inspection or lack a required inspection.",
  events: SETTLEMENT_EVENTS,
  run(ctx, { order: id }) {
    const order = ctx.require(orders, id);
    const { dispute: current } = order;
    if (current !== undefined && !current.isBackup) {
      const until = addNanos(ctx.now, ctx.parameter("rulingTerm"));
      changeOrder(ctx, id, { dispute: { ...current, isBackup: true }, until });
      return;
    }
    const voidUnits = order.units.filter((unit) => !isPayableByDefault(ctx, order, unit));
    settle(ctx, id, { ...PAY_IN_FULL, voidUnits });
  },
});

/** Whether the buyer pays for this unit when no arbiter rules. */
function isPayableByDefault(ctx: Context, { terms, received }: Order, unit: Id<"unit">): boolean {
  const { quality } = ctx.require(units, unit);
  const lacksInspection = quality === "NONE" && terms.releaseInspection;
  return includesId(received, unit) && quality !== "FAIL" && !lacksInspection;
}

/** Requires the void units to be distinct units of this order. */
export function checkVoidUnits(order: Order, { voidUnits }: Ruling): void {
  for (const [i, unit] of voidUnits.entries()) {
    const isValid = includesId(order.units, unit) && !includesId(voidUnits.slice(0, i), unit);
    check(isValid, "INVALID_VOID_UNITS", { unit });
  }
}

export const rule = operation({
  name: "order.rule",
  number: 618,
  fields: { order: orderId, ruling: rulingSchema, digest: digestSchema },
  who: "The order's arbiter, or only the backup arbiter once rulingTerm has passed",
  guard:
    "Rule on a disputed order by naming the void units and dividing the maker's share, the bond and the arbiter's fee. The ruling cannot be replaced and takes effect after settlementDelay.",
  codes: ["INVALID_VOID_UNITS"],
  events: [statusChanged, ruled],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, ruling, digest }) {
    const order = requireOrder(ctx, id, "DISPUTED");
    const { arbiter, backupArbiter } = order.terms;
    const currentArbiter = order.dispute?.isBackup === true ? backupArbiter : arbiter;
    check(equalBytes(currentArbiter, ctx.acting), "NOT_YOURS");
    checkVoidUnits(order, ruling);
    const until = addNanos(ctx.now, ctx.parameter("settlementDelay"));
    changeOrder(ctx, id, { ruling: { by: currentArbiter, at: ctx.now, ruling }, until, status: "RULED" });
    const { voidUnits, buyerBps } = ruling;
    ctx.emit(ruled, { order: id, by: currentArbiter, voided: voidUnits.length, buyerBps, digest });
  },
});

export const rulingTakesEffect = timer({
  ...TIMERS.rulingTakesEffect,
  number: 614,
  guard: "Settle the order according to the ruling.",
  events: SETTLEMENT_EVENTS,
  run(ctx, { order: id }) {
    const { ruling } = ctx.require(orders, id);
    if (ruling !== undefined) settle(ctx, id, ruling.ruling);
  },
});

export const productionEnds = timer({
  ...TIMERS.productionEnds,
  number: 611,
  guard:
    "Cancel an order that is not shipped by dueAt plus lateMax, refund the buyer and pay it the bond. If the order is in transit or was blocked by a third party, open a dispute instead.",
  events: [...CANCELLATION_EVENTS, disputed],
  run(ctx, { order: id }) {
    const order = ctx.require(orders, id);
    const isBlocked = order.status === "READY" && isBlockedByThirdParty(shippingObstacles(ctx, order));
    if (order.status === "SHIPPED" || isBlocked) openDispute(ctx, id, { by: undefined, digest: undefined });
    else cancelForDefault(ctx, id);
  },
});

/** the maker forfeits its bond. It keeps the units it made, with their royalties still due. */
function cancelForDefault(ctx: Context, id: Id<"ordr">): void {
  const { terms, escrow, reserve, bond } = endOrder(ctx, id, "CANCELLED");
  refundHold(ctx, escrow);
  refundHold(ctx, reserve);
  payFromHold(ctx, bond, terms.buyer, holdBalance(ctx, bond));
  const { maker, buyer, qty, unitPrice } = terms;
  const value = qty * unitPrice;
  recordOrderOutcome(ctx, { maker, buyer, value, isSettled: false, onTime: false, disputed: false });
}
