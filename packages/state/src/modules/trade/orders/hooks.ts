/**
 * Hooks through which the fabrication, units and seals modules update an order. A hook may advance the
 * order's status, as far as settlement. Hooks that take an optional order do nothing if it is absent or has
 * ended.
 */

import { equalBytes, type Id } from "@touchmark/core";
import { includesId, isSameId, requireActing, withoutId } from "../../../engine/checks.ts";
import type { Context } from "../../../engine/module.ts";
import { check, refuse } from "../../../engine/refusal.ts";
import { jobs } from "../../../records/fabrication.ts";
import { licences } from "../../../records/licences.ts";
import { ORDER_JOBS_MAX, orderProposals, orders } from "../../../records/orders.ts";
import { units } from "../../../records/units.ts";
import type { StateView } from "../../../store/keyspace.ts";
import { clearReceiptProofs } from "../../unit-lifecycle/transitions.ts";
import {
  changeOrder,
  isOrderEnded,
  payThirdParty,
  replaceOrder,
  requireOrder,
  unplannedUnits,
} from "./lifecycle.ts";
import { raisePartQuota } from "./part-licences.ts";
import { openDispute, SHIPPING_TIME_MIN, usesLostLot } from "./settlement.ts";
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
  const order = requireOrder(ctx, id, "ACCEPTED", "MAKING");
  requireActing(ctx, order.terms.maker);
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
  if (
    used !== undefined &&
    !isSameId(licence, used) &&
    made < quantity &&
    ctx.require(licences, used).stoppedBy
  )
    changeOrder(ctx, id, { hadStoppedJob: true });
  if (made < quantity && usesLostLot(ctx, order, [job])) changeOrder(ctx, id, { hadLostLot: true });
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
  const [left, received] = [withoutId(order.units, unit), withoutId(order.received, unit)];
  changeOrder(ctx, id, { units: left, received });
  raisePartQuota(ctx, order, 1);
  updateProductionStatus(ctx, id);
}

export function updateProductionStatus(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made } = ctx.require(orders, id);
  changeOrder(ctx, id, { status: made.length === terms.quantity ? "READY" : "MAKING" });
  payInspection(ctx, id);
}

/** Pays the named inspector once every unit has a verdict, regardless of the verdicts. */
function payInspection(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made, isInspectionPaid, status } = ctx.require(orders, id);
  const { inspector: payee, inspectionFee: amount } = terms;
  if (status !== "READY" || isInspectionPaid || payee === undefined) return;
  if (made.some((unit) => ctx.require(units, unit).quality === "NONE")) return;
  changeOrder(ctx, id, { isInspectionPaid: true });
  payThirdParty(ctx, id, { payee, amount, what: "inspection" });
}

export function unitsInspected(ctx: Context, id: OptionalOrderId, inspector: Id<"acct">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const named = requireOrder(ctx, id, "MAKING", "READY").terms.inspector;
  if (!isSameId(named, inspector)) return;
  payInspection(ctx, id);
  inspectorActed(ctx, id);
}

/** a third party could otherwise give the bond to the buyer by blocking shipping until just before the deadline. */
export function obstacleEnded(ctx: Context, id: OptionalOrderId): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { status, until } = ctx.require(orders, id);
  if (status === "READY" && until !== undefined && ctx.now + SHIPPING_TIME_MIN > until)
    changeOrder(ctx, id, { wasUnblockedLate: true });
}

export function inspectorActed(ctx: Context, id: OptionalOrderId): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  if (isSameId(ctx.require(orders, id).terms.inspector, ctx.acting)) obstacleEnded(ctx, id);
}

/**
 * call when a unit is taken, refused or given up. One side could otherwise approve a payment for goods that the
 * buyer has since given up, or a refund for goods that it has since taken. Third parties cannot end a proposal.
 */
export function dropSettlementProposal(ctx: Context, id: OptionalOrderId): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const order = ctx.require(orders, id);
  const isParty = includesId([order.terms.buyer, order.terms.maker], ctx.acting);
  if (isParty && ctx.get(orderProposals, id)?.kind === "settle")
    replaceOrder(ctx, id, { ...order, proposal: undefined });
}

/**
 * offering the unit to the buyer stops its late penalty. The offer must come from the carrier or, if the
 * order has no carrier, from the maker.
 */
export function custodyOffered(ctx: Context, id: OptionalOrderId, unit: Id<"unit">, to: Id<"acct">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { terms, purchase, status, received } = ctx.require(orders, id);
  if ([terms.inspector, terms.carrier].some((it) => isSameId(it, ctx.acting)) && !isInDelivery(ctx, id)) {
    // any other holder could keep the unit from shipping, and the maker would lose its bond.
    check(equalBytes(to, terms.maker), "WRONG_STATUS", {
      reason: "before shipping, an inspector or carrier can only hand the unit back",
    });
    obstacleEnded(ctx, id);
  }
  if (equalBytes(ctx.acting, terms.buyer)) dropSettlementProposal(ctx, id);
  if (!equalBytes(to, terms.buyer)) return;
  if (equalBytes(ctx.acting, terms.carrier ?? terms.maker)) recordTender(ctx, id, [unit]);
  // shipping made the first offer, so the buyer has refused or returned the unit. It must not count as silent.
  if (purchase !== undefined && status === "SHIPPED" && !includesId(received, unit)) openDispute(ctx, id);
}

/** Tracks which units the buyer has received. The last one makes the order DELIVERED. */
export function custodyTaken(ctx: Context, id: OptionalOrderId, unit: Id<"unit">, by: Id<"acct">): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const { status, terms, received, ruling, dispute } = ctx.require(orders, id);
  requireOrder(ctx, id, status);
  // The maker keeps units that the ruling voids. If the buyer accepted one now, settlement would scrap it.
  const isVoid = status === "RULED" && ruling !== undefined && includesId(ruling.ruling.voidUnits, unit);
  const isNewReceipt = equalBytes(by, terms.buyer) && !includesId(received, unit);
  check(!(isVoid && isNewReceipt), "WRONG_STATUS", { reason: "the unit was voided" });
  // A unit still counts as received if the buyer passes it on, unless it goes back to the maker (ADR 16).
  if (equalBytes(by, terms.maker)) {
    const isOwed = status === "RULED" ? !isVoid : dispute?.isPenaltyOnly === true;
    check(!isOwed, "WRONG_STATUS", { reason: "the buyer must pay for the unit, so settle the order first" });
    const isReturn = status === "DELIVERED" || (status === "SHIPPED" && includesId(received, unit));
    changeOrder(ctx, id, { received: withoutId(received, unit), ...(isReturn && { hadReturn: true }) });
    clearReceiptProofs(ctx, unit);
  }
  dropSettlementProposal(ctx, id);
  if (!isNewReceipt) return;
  changeOrder(ctx, id, { received: [...received, unit] });
  recordTender(ctx, id, [unit]);
  advanceDelivery(ctx, id);
}

/** Called when the buyer proves receipt with a unit's seal. The last such proof may settle the order. */
export function sealProven(ctx: Context, id: OptionalOrderId): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  requireOrder(ctx, id, ctx.require(orders, id).status);
  advanceDelivery(ctx, id);
}

/**
 * a suspect seal opens a dispute. A buyer that already has the unit could clone or tamper with the chip
 * itself. So once the buyer has received the unit, a cloned or tampered chip does not open a dispute by
 * itself. Someone must send `seal.report`, which puts the reporter's bond at risk (ADR 30).
 */
export function sealSuspected(
  ctx: Context,
  id: OptionalOrderId,
  unit: Id<"unit">,
  reason: "REPORTED" | "CLONED" | "TAMPERED",
): void {
  if (id === undefined || !isOrderOpen(ctx, id)) return;
  const order = ctx.require(orders, id);
  if (order.status !== "SHIPPED" && order.status !== "DELIVERED") return;
  requireOrder(ctx, id, order.status);
  if (reason !== "REPORTED" && includesId(order.received, unit)) return;
  openDispute(ctx, id);
}
