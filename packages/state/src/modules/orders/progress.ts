/**
 * What other machines tell an order: jobs, units, inspections, custody, seals. Each function does nothing where there is
 * no order, or where it is over; else it may take the order on to its next status, up to the settlement.
 */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { StateView } from "../../store/keyspace.ts";
import { jobs } from "../fabrication/records.ts";
import { forgetReceipts } from "../seals/standing.ts";
import { units } from "../units/records.ts";
import { openDispute } from "./disputes.ts";
import { payOut } from "./escrow.ts";
import { changeOrder, includesId, isOver, needOrder, withoutId } from "./lifecycle.ts";
import { ORDER_JOBS_MAX, type Order, orders } from "./records.ts";
import { arriveWhole, tender } from "./shipping.ts";

type MaybeOrder = Id<"ordr"> | undefined;

/** Whether somebody else's money may depend on what becomes of the order's units. */
export function isOrderOpen(state: StateView, id: MaybeOrder): boolean {
  const order = id === undefined ? undefined : state.get(orders, id);
  return order !== undefined && !isOver(order);
}

/** Whether its units are still in the making: they may be inspected, reworked, scrapped. */
export function isInTheMaking(state: StateView, id: MaybeOrder): boolean {
  const status = id === undefined ? undefined : state.get(orders, id)?.status;
  return status === "MAKING" || status === "READY";
}

/** The order that is told of something, where there is one that isn't over. */
function runningOrder(ctx: Context, id: MaybeOrder): Id<"ordr"> | undefined {
  return isOrderOpen(ctx, id) ? id : undefined;
}

/** How many units no job is there for. */
export function missingUnits(ctx: Context, { terms, units: made, jobs: open }: Order): number {
  const coming = open.reduce((sum, id) => {
    const job = ctx.need(jobs, id);
    return sum + job.qty - job.made;
  }, 0);
  return terms.qty - made.length - coming;
}

/**
 * The maker begins a job of so many units. Gives how many of them the order's licence has reserved already: these are the
 * job's now, and the job itself reserves the rest.
 */
export function jobOpened(ctx: Context, id: Id<"ordr">, job: Id<"job">, qty: number): number {
  const order = needOrder(ctx, id, "ACCEPTED", "MAKING");
  check(equalBytes(order.terms.maker, ctx.acting), "NOT_YOURS");
  const missing = missingUnits(ctx, order);
  if (qty > missing) refuse("QUANTITY_EXCEEDED", { missing, qty });
  check(order.jobs.length < ORDER_JOBS_MAX, "TOO_MANY_OPEN");
  const covered = Math.min(order.quota, qty);
  changeOrder(ctx, id, { jobs: [...order.jobs, job], quota: order.quota - covered, status: "MAKING" });
  return covered;
}

/**
 * A job is closed or aborted. Gives how many units of its licence the order keeps for its next job: the caller releases the
 * rest. The order may have another licence since, or its first: of that nothing was reserved for this job.
 */
export function jobEnded(ctx: Context, id: MaybeOrder, job: Id<"job">): number {
  const running = runningOrder(ctx, id);
  if (running === undefined) return 0;
  const { jobs: open, licence, quota, terms } = ctx.need(orders, running);
  const { licence: used, qty, made } = ctx.need(jobs, job);
  const isSame = licence !== undefined && used !== undefined && equalBytes(licence, used);
  const kept = isSame ? Math.min(qty - made, terms.qty - quota) : 0;
  changeOrder(ctx, running, { jobs: withoutId(open, job), quota: quota + kept });
  return kept;
}

export function unitsMade(ctx: Context, id: MaybeOrder, made: readonly Id<"unit">[]): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  const order = needOrder(ctx, running, "MAKING");
  changeOrder(ctx, running, { units: [...order.units, ...made] });
  countUnits(ctx, running);
}

/** A unit is SCRAPPED: it has to be made anew. */
export function unitScrapped(ctx: Context, id: MaybeOrder, unit: Id<"unit">): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  const order = needOrder(ctx, running, "MAKING", "READY");
  const [left, received] = [withoutId(order.units, unit), withoutId(order.received, unit)];
  changeOrder(ctx, running, { units: left, received });
  countUnits(ctx, running);
}

/** MAKING ⇄ READY, by whether all units are there. */
export function countUnits(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made } = ctx.need(orders, id);
  changeOrder(ctx, id, { status: made.length === terms.qty ? "READY" : "MAKING" });
  payInspection(ctx, id);
}

/** Once all units have a verdict, the named inspector has earned its fee, whatever the verdicts are. */
function payInspection(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made, isInspectionPaid, status } = ctx.need(orders, id);
  const { inspector: payee, inspectionFee: amount } = terms;
  if (status !== "READY" || isInspectionPaid || payee === undefined) return;
  if (made.some((unit) => ctx.need(units, unit).quality === "NONE")) return;
  changeOrder(ctx, id, { isInspectionPaid: true });
  payOut(ctx, id, { payee, amount, what: "inspection" });
}

/** Units have a verdict by this inspector. */
export function unitsInspected(ctx: Context, id: MaybeOrder, inspector: Id<"acct">): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  const named = needOrder(ctx, running, "MAKING", "READY").terms.inspector;
  if (named !== undefined && equalBytes(named, inspector)) payInspection(ctx, running);
}

/** Custody of a unit is offered. To the buyer it counts as if it was there, if whoever is to bring it offers it. */
export function custodyOffered(ctx: Context, id: MaybeOrder, unit: Id<"unit">, to: Id<"acct">): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  const { terms } = ctx.need(orders, running);
  const isBringing = equalBytes(ctx.acting, terms.carrier ?? terms.maker);
  if (isBringing && equalBytes(to, terms.buyer)) tender(ctx, running, [unit]);
}

/** A unit is in other hands: with the last one that the buyer takes, the order is DELIVERED. */
export function custodyTaken(ctx: Context, id: MaybeOrder, unit: Id<"unit">, by: Id<"acct">): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  const { status, terms, received, ruling } = ctx.need(orders, running);
  needOrder(ctx, running, status);
  // It is the maker's to keep by then: in the buyer's hands it would be scrapped.
  const isVoid = status === "RULED" && ruling !== undefined && includesId(ruling.ruling.voidUnits, unit);
  const isFirst = equalBytes(by, terms.buyer) && !includesId(received, unit);
  check(!(isVoid && isFirst), "WRONG_STATUS");
  // Wherever the buyer takes it then, it was received, unless the maker has it back.
  if (equalBytes(by, terms.maker)) {
    changeOrder(ctx, running, { received: withoutId(received, unit) });
    forgetReceipts(ctx, unit);
  }
  if (!equalBytes(by, terms.buyer) || includesId(received, unit)) return;
  changeOrder(ctx, running, { received: [...received, unit] });
  tender(ctx, running, [unit]);
  arriveWhole(ctx, running);
}

/** The buyer has a fresh proof of a seal on receiving its unit: with the last one the order may be SETTLED. */
export function sealProven(ctx: Context, id: MaybeOrder): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  needOrder(ctx, running, ctx.need(orders, running).status);
  arriveWhole(ctx, running);
}

/** somebody must look. But who has a chip in hand may open or copy it: from then on only a report with its bond counts. */
export function sealDoubted(
  ctx: Context,
  id: MaybeOrder,
  unit: Id<"unit">,
  why: "REPORTED" | "CLONED" | "TAMPERED",
): void {
  const running = runningOrder(ctx, id);
  if (running === undefined) return;
  const order = ctx.need(orders, running);
  if (order.status !== "SHIPPED" && order.status !== "DELIVERED") return;
  needOrder(ctx, running, order.status);
  if (why !== "REPORTED" && includesId(order.received, unit)) return;
  openDispute(ctx, running, { by: undefined, digest: undefined });
}
