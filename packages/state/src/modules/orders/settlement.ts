/**
 * settlement pays everyone in one step. The escrow pays the fund's share, the royalties, the kit fee and
 * the maker. The remainder is refunded to the buyer, so the holds always end empty.
 */

import { Amount, bytesToKey, type Digest, digestSchema, type Id, type Nanos } from "@touchmark/core";
import { type Context, fromNow, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { type Order, orderId, orders, type Ruling, ruling as rulingSchema } from "../../records/orders.ts";
import type { Side } from "../../records/reputation.ts";
import { units } from "../../records/units.ts";
import { postRoyalties } from "../designs/royalty-split.ts";
import { includesId, requireActing } from "../identity/guards.ts";
import { postKitFee } from "../kits/module.ts";
import { fundAccount } from "../payments/money.ts";
import { recordOrderOutcome } from "../reputation/counters.ts";
import { payUnits, voidUnit } from "../unit-lifecycle/transitions.ts";
import {
  CANCELLATION_EVENTS,
  changeOrder,
  disputed,
  endOrder,
  holdBalance,
  paid,
  payFromHold,
  refundHold,
  requireOrder,
  ruled,
  SETTLEMENT_EVENTS,
  settled,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import { isBlockedByThirdParty, shippingObstacles } from "./release-conditions.ts";
import { bpsOf, type Division, dividePayment } from "./terms.ts";

/** The default outcome: every unit is paid for and the maker receives its full share. */
export const PAY_IN_FULL: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

/** a third party blocked shipping, so no late penalty applies. */
function wasShippingBlocked({ dispute, shippedAt }: Order): boolean {
  return dispute !== undefined && shippedAt === undefined;
}

/** When the last of these units was tendered, or undefined if any has not been. */
function lastTenderTime({ tendered }: Order, units: Order["units"]): Nanos | undefined {
  const wanted = new Set(units.map(bytesToKey));
  // `tendered` is in chronological order.
  const matching = tendered.filter(({ unit }) => wanted.has(bytesToKey(unit)));
  return matching.length < units.length ? undefined : matching.at(-1)?.at;
}

/** Never refuses, because the terms were validated at placement. */
export function settle(ctx: Context, id: Id<"ordr">, ruling: Ruling): void {
  const order = endOrder(ctx, id, "SETTLED");
  const { terms, units } = order;
  const { voidUnits } = ruling;
  const payable = units.filter((unit) => !includesId(voidUnits, unit));
  // Void units do not make the others late. If all units are void, lateness is measured on all of them.
  const measured = payable.length === 0 ? units : payable;
  const tenderedAt = lastTenderTime(order, measured) ?? (wasShippingBlocked(order) ? terms.dueAt : ctx.now);
  const division = dividePayment(terms, { units: payable.length, tenderedAt }, ruling);
  payEscrow(ctx, order, division, payable.length);
  const forfeited = payBond(ctx, id, order, ruling);
  payUnits(ctx, payable, terms.buyer);
  // Void units that the buyer received are scrapped. The maker keeps the others and can regularise and sell
  // them.
  for (const unit of voidUnits) if (includesId(order.received, unit)) voidUnit(ctx, unit);
  const { buyer, maker, currency } = terms;
  recordOrderOutcome(ctx, {
    maker,
    buyer,
    value: terms.qty * terms.unitPrice,
    isSettled: payable.length > 0,
    onTime: tenderedAt <= terms.dueAt,
    disputed: order.dispute !== undefined,
    ruledAgainst: loserOf(order),
  });
  const counts = { units: payable.length, voided: voidUnits.length };
  ctx.emit(settled, { order: id, buyer, maker, currency, ...counts, ...division, forfeited });
}

function payEscrow(ctx: Context, { terms, escrow }: Order, division: Division, units: number): void {
  const { table, kit, fee, maker } = terms;
  if (escrow === undefined) return;
  payFromHold(ctx, escrow, fundAccount(ctx), division.fund);
  postRoyalties(ctx, escrow, table, units);
  if (kit !== undefined) postKitFee(ctx, escrow, kit, fee, units);
  payFromHold(ctx, escrow, maker, division.earned);
  refundHold(ctx, escrow);
}

/** Pays an arbiter that ruled, even if the parties then agreed otherwise. Returns the forfeited bond. */
function payBond(ctx: Context, id: Id<"ordr">, order: Order, { feeOnBuyerBps, bondBps }: Ruling): Amount {
  const { terms, reserve, bond, ruling } = order;
  if (ruling !== undefined) {
    const { arbiterFee: amount, currency } = terms;
    const buyerPart = bpsOf(amount, feeOnBuyerBps);
    payFromHold(ctx, reserve, ruling.by, buyerPart);
    payFromHold(ctx, bond, ruling.by, Amount.of(amount - buyerPart));
    if (amount > 0) ctx.emit(paid, { order: id, payee: ruling.by, currency, amount, what: "arbiter" });
  }
  const forfeited = bpsOf(holdBalance(ctx, bond), bondBps);
  payFromHold(ctx, bond, terms.buyer, forfeited);
  refundHold(ctx, reserve);
  refundHold(ctx, bond);
  return forfeited;
}

/** The side that lost the ruling. A buyer cannot lose a dispute that it did not open. */
function loserOf(order: Order): Side | "nobody" | undefined {
  const { dispute, ruling } = order;
  if (ruling === undefined) return undefined;
  const { voidUnits, buyerBps, bondBps } = ruling.ruling;
  const isVoid = voidUnits.length > 0 && !wasShippingBlocked(order);
  if (isVoid || buyerBps > 0 || bondBps > 0) return "maker";
  return dispute?.by === undefined ? "nobody" : "buyer";
}

// Disputes, rulings and missed deadlines. The arbiter has one term to rule, then the backup
// arbiter has another. If neither rules, the order settles for the acceptable units that the buyer has
// received.
//
// A ruling affects only the void units, the maker's share and the bond. It takes effect after
// `settlementDelay`, which gives buyer and maker time to agree on something else.

interface Complaint {
  /** Absent if a seal or a deadline triggered the dispute. */
  readonly by: Id<"acct"> | undefined;
  readonly digest: Digest | undefined;
}

/** The caller must declare the events `statusChanged` and `disputed`. */
export function openDispute(ctx: Context, id: Id<"ordr">, { by, digest }: Complaint): void {
  changeOrder(ctx, id, {
    dispute: { by, at: ctx.now, isBackup: false },
    until: fromNow(ctx, "rulingTerm"),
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
    requireActing(ctx, terms.buyer);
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
      const until = fromNow(ctx, "rulingTerm");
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
    requireActing(ctx, currentArbiter);
    checkVoidUnits(order, ruling);
    const until = fromNow(ctx, "settlementDelay");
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
