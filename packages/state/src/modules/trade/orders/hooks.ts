/**
 * Hooks through which the fabrication, units and seals modules update an order. A hook may advance the
 * order's status, but never moves money. Hooks that take an optional order do nothing if it is absent or has
 * ended.
 *
 * A handover by buyer or maker also invalidates every signature on an earlier proposal to settle or cancel.
 */

import { Amount, equalBytes, type Id } from "@touchmark/core";
import {
  type Context,
  check,
  includesId,
  isSameId,
  refuse,
  type StateView,
  withoutId,
} from "@touchmark/engine";
import { jobs } from "../../../records/fabrication.ts";
import {
  isOrderEnded,
  ORDER_JOBS_MAX,
  type Order,
  orderProposals,
  orders,
  type Ruling,
} from "../../../records/orders.ts";
import { countReturn } from "./concessions.ts";
import { needsConsent } from "./financing.ts";
import { changeOrder, replaceOrder, requireOrder, unplannedUnits } from "./lifecycle.ts";
import { requireStep } from "./next-steps.ts";
import { outcomeWithoutRuling, pendingOutcome, settlementOf } from "./outcome.ts";
import { raisePartQuota } from "./part-licences.ts";
import { advanceDelivery, recordTender } from "./shipping.ts";

type OptionalOrderId = Id<"ordr"> | undefined;

export function isOrderOpen(state: StateView, id: OptionalOrderId): boolean {
  const order = id === undefined ? undefined : state.get(orders, id);
  return order !== undefined && !isOrderEnded(order);
}

/** Whether the order has shipped or is disputed, and has not ended. Its units must then not be modified. */
export function isInDelivery(state: StateView, id: OptionalOrderId): boolean {
  const order = id === undefined ? undefined : state.get(orders, id);
  return order !== undefined && !isOrderEnded(order) && order.status !== "MAKING" && order.status !== "READY";
}

/**
 * adds a job to the order. Returns how much of the order's reserved licence quota passes to the job. The
 * caller must reserve any further quota that the job needs.
 */
export function jobOpened(ctx: Context, id: Id<"ordr">, job: Id<"job">, quantity: number): number {
  const order = requireStep(ctx, id, "make");
  const missing = unplannedUnits(ctx, order);
  if (quantity > missing) refuse("QUANTITY_EXCEEDED", { missing, quantity });
  check(order.jobs.length < ORDER_JOBS_MAX, "TOO_MANY_OPEN");
  const covered = Math.min(order.quota, quantity);
  changeOrder(ctx, id, { jobs: [...order.jobs, job], quota: order.quota - covered, status: "MAKING" });
  return covered;
}

/**
 * Removes a job from the order. Returns how much of the job's unused licence quota moves back to the order.
 * The caller must release the rest. Nothing moves back if the order has switched to another licence.
 */
export function jobEnded(ctx: Context, id: OptionalOrderId, job: Id<"job">): number {
  if (id === undefined || !isOrderOpen(ctx, id)) return 0;
  const order = ctx.require(orders, id);
  const { jobs: open, licence, quota, terms } = order;
  const { licence: used, quantity, made } = ctx.require(jobs, job);
  const returned = isSameId(licence, used) ? Math.min(quantity - made, terms.quantity - quota) : 0;
  changeOrder(ctx, id, { jobs: withoutId(open, job), quota: quota + returned });
  return returned;
}

export function unitsMade(ctx: Context, id: OptionalOrderId, made: readonly Id<"unit">[]): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const order = requireOrder(ctx, id, "MAKING");
  changeOrder(ctx, id, { units: [...order.units, ...made] });
  updateProductionStatus(ctx, id);
}

/** A scrapped unit has to be made again. */
export function unitScrapped(ctx: Context, id: OptionalOrderId, unit: Id<"unit">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const order = requireOrder(ctx, id, "MAKING", "READY");
  const left = withoutId(order.units, unit);
  const received = withoutId(order.received, unit);
  changeOrder(ctx, id, { units: left, received });
  raisePartQuota(ctx, order);
  updateProductionStatus(ctx, id);
}

export function updateProductionStatus(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made } = ctx.require(orders, id);
  changeOrder(ctx, id, { status: made.length === terms.quantity ? "READY" : "MAKING" });
}

/** the named inspector earns an equal part of its fee for each unit that lacked a verdict. */
export function unitInspected(ctx: Context, id: OptionalOrderId, isFirst: boolean): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { terms, inspectionEarned } = requireOrder(ctx, id, "MAKING", "READY");
  const earned = inspectionEarned + Math.ceil(terms.inspectionFee / terms.quantity);
  if (isFirst) changeOrder(ctx, id, { inspectionEarned: Amount.of(Math.min(earned, terms.inspectionFee)) });
}

/** a proposal states this count, so a party cannot repeat an earlier one to use an approval that is already signed. */
function countHandover(ctx: Context, id: Id<"ordr">): Order {
  const { handovers = 0 } = ctx.require(orders, id);
  return changeOrder(ctx, id, { handovers: handovers + 1 });
}

/**
 * call when a unit is taken, refused or given up. One side could otherwise approve a payment for goods that the
 * buyer has since given up, or a refund for goods that it has since taken. Third parties cannot end a proposal.
 */
function recordHandover(ctx: Context, id: OptionalOrderId): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { buyer, maker } = ctx.require(orders, id).terms;
  const isParty = includesId([buyer, maker], ctx.acting);
  if (!isParty) return;

  const order = countHandover(ctx, id);
  const kind = ctx.get(orderProposals, id)?.kind;
  if (kind === "settle" || kind === "cancel") replaceOrder(ctx, id, { ...order, proposal: undefined });
}

/**
 * offering the unit to the buyer stops its late penalty. The offer must come from the carrier or, if the
 * order has no carrier, from the maker. A-6: it does not count during a notice, which the buyer has already read.
 */
export function custodyOffered(ctx: Context, id: OptionalOrderId, unit: Id<"unit">, to: Id<"acct">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { terms, status } = ctx.require(orders, id);
  if (equalBytes(ctx.acting, terms.buyer)) recordHandover(ctx, id);
  const isTender = equalBytes(to, terms.buyer) && equalBytes(ctx.acting, terms.carrier ?? terms.maker);
  if (isTender && status !== "DELIVERED" && status !== "OVERDUE") recordTender(ctx, id, [unit]);
}

/** a buyer that refuses a unit before the notice does not pay for it, unless the maker disputes. */
export function custodyRefused(ctx: Context, id: OptionalOrderId, unit: Id<"unit">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { terms, status, received } = ctx.require(orders, id);
  const isRefusal = equalBytes(ctx.acting, terms.buyer) && !includesId(received, unit);
  if (isRefusal && status === "SHIPPED") dropDelivery(ctx, id, unit);
  recordHandover(ctx, id);
}

function dropDelivery(ctx: Context, id: Id<"ordr">, unit: Id<"unit">): void {
  const order = ctx.require(orders, id);
  const tendered = order.tendered.filter((it) => !equalBytes(it.unit, unit));
  changeOrder(ctx, id, { tendered, received: withoutId(order.received, unit) });
}

function earningsUnder(ctx: Context, order: Order, outcome: Ruling): Amount {
  return settlementOf(order, outcome, ctx.now).division.earned;
}

/**
 * FI-13: a return at the end of a notice would leave the financier no time to dispute it, and one during a dispute
 * can void a unit that the arbiter means the buyer to pay for.
 */
function requireAdvanceCovered(ctx: Context, before: Order, after: Order): void {
  const { status } = before;
  if (status !== "DELIVERED" && status !== "OVERDUE" && status !== "DISPUTED") return;

  // The pending outcome counts during a dispute too, or the maker could dispute and then take back tendered units.
  const outcomes = status === "DISPUTED" ? [pendingOutcome, outcomeWithoutRuling] : [pendingOutcome];
  for (const outcomeOf of outcomes) {
    const left = earningsUnder(ctx, after, outcomeOf(after));
    const isReduced = left < earningsUnder(ctx, before, outcomeOf(before));
    check(!isReduced || !needsConsent(ctx, after, left), "CONSENT_MISSING");
  }
}

/** FI-13: whether the financier has consented to a settlement that voids the unit, and pays no more than is left. */
function isConsentedReturn(
  ctx: Context,
  id: Id<"ordr">,
  before: Order,
  after: Order,
  unit: Id<"unit">,
): boolean {
  const proposal = after.proposal?.hasConsent === true ? ctx.get(orderProposals, id) : undefined;
  if (proposal?.kind !== "settle" || !includesId(proposal.ruling.voidUnits, unit)) return false;

  // The outcome without a ruling pays only for received units, so no other return can reduce it.
  const reducesFallback = before.status === "DISPUTED" && includesId(before.received, unit);
  const left = reducesFallback ? outcomeWithoutRuling(after) : pendingOutcome(after);
  return earningsUnder(ctx, after, proposal.ruling) <= earningsUnder(ctx, after, left);
}

/** Tracks which units the buyer has received. The last one makes the order DELIVERED. */
export function custodyTaken(ctx: Context, id: OptionalOrderId, unit: Id<"unit">, by: Id<"acct">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const before = ctx.require(orders, id);
  const { status, terms, received, ruling } = before;
  requireOrder(ctx, id, status);
  // The maker keeps units that the ruling voids. If the buyer accepted one now, settlement would scrap it.
  const isVoid = status === "RULED" && ruling !== undefined && includesId(ruling.ruling.voidUnits, unit);
  const isNewReceipt = equalBytes(by, terms.buyer) && !includesId(received, unit);
  check(!(isVoid && isNewReceipt), "WRONG_STATUS", { reason: "the unit was voided" });
  // A unit still counts as received if the buyer passes it on, unless it goes back to the maker.
  if (equalBytes(by, terms.maker)) {
    check(status !== "RULED" || isVoid, "WRONG_STATUS", { reason: "the buyer must pay for the unit" });
    dropDelivery(ctx, id, unit);

    const after = ctx.require(orders, id);
    countReturn(ctx, id, before, after);
    // The proposal stays, because its consent must also cover the other units that it voids.
    if (isConsentedReturn(ctx, id, before, after, unit)) {
      countHandover(ctx, id);
      return;
    }
    requireAdvanceCovered(ctx, before, after);
  }
  recordHandover(ctx, id);
  if (!isNewReceipt) return;
  changeOrder(ctx, id, { received: [...received, unit] });
  recordTender(ctx, id, [unit]);
  advanceDelivery(ctx, id);
}
