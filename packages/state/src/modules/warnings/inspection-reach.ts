/** QU-2, Q-5: a company that has its own lot tested cannot warn everyone to whom it ever passed such goods. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import { foundStock, type Lot, lots } from "../../records/materials.ts";
import { deliveredLots, outsideDeliveries } from "../../records/partners.ts";
import { forwardLinks, qualitySources, type RecallSubject, recalls } from "../../records/recalls.ts";
import { unitEvents, units } from "../../records/units.ts";
import { showLotOnLabels } from "./piece-labels.ts";

/** What a failure marks at the target of a link. `returns` marks only the goods that came back from a customer. */
type Reach = "target" | "returns" | "nothing";

/** Only a unit's first event has its exact time. */
function creationOf(ctx: Context, { kind, id }: RecallSubject): Nanos {
  if (kind === "unit") return ctx.require(unitEvents, { unit: id, seq: 0 }).time;
  return kind === "lot" ? ctx.require(lots, id).registeredAt : ctx.now;
}

/** Whether a lot that the failure has reached holds the inspected goods, and not something made from them. */
function isUnchanged(lot: Lot, inspected: Lot, company: Id<"acct">): boolean {
  if (inspected.batch !== undefined) return isSameId(lot.batch, inspected.batch);
  const isRecycled = lot.recycledFrom !== undefined || lot.recycledBps !== inspected.recycledBps;
  return lot.batch === undefined && !isRecycled && equalBytes(lot.owner, company);
}

/** Whether the company owns the unit, or has made an assembly that contains it. */
function isOwnUnit(ctx: Context, id: Id<"unit">, company: Id<"acct">): boolean {
  const { owner, parent } = ctx.require(units, id);
  if (parent === undefined) return isSameId(owner, company);
  return equalBytes(ctx.require(units, parent).maker, company) || isOwnUnit(ctx, parent, company);
}

function reachOfLot(ctx: Context, id: Id<"lot">, company: Id<"acct">): Reach {
  const { owner, parents } = ctx.require(lots, id);
  // BA-4: the next batch with the same number is another receipt.
  const isOtherReceipt = parents.length === 0 && ctx.get(foundStock, id) === undefined;
  if (isOtherReceipt || !equalBytes(owner, company)) return "nothing";
  const index = ctx.get(deliveredLots, { company, lot: id })?.index;
  const link = index === undefined ? undefined : ctx.require(outsideDeliveries, { company, index }).token;
  return link === undefined ? "target" : "returns";
}

/** QU-2: the owner's failure reaches what the owner has kept or made. A sale after the failure cannot outrun it. */
function reachOfOwner(ctx: Context, recall: Id<"rcll">, to: RecallSubject, company: Id<"acct">): Reach {
  const { openedAt, status } = ctx.require(recalls, recall);
  const isLater = creationOf(ctx, to) >= openedAt;
  if (to.kind === "unit") return isLater || isOwnUnit(ctx, to.id, company) ? "target" : "nothing";
  if (to.kind !== "lot") return "target";
  const reach = isLater ? "target" : reachOfLot(ctx, to.id, company);
  // PC-9: the lot's other pieces may have been sold.
  if (reach === "target" && status === "OPEN")
    showLotOnLabels(ctx, to.id, company, recall, ctx.require(lots, to.id).positions ?? []);
  return reach;
}

/** Also updates the labels of the target's pieces where they would show the wrong marks. */
export function reachOfFailure(ctx: Context, recall: Id<"rcll">, from: RecallSubject, index: number): Reach {
  const { originator, subjects, inspected } = ctx.require(qualitySources, recall);
  if (inspected === undefined || from.kind !== "lot") return "target";
  const [lot, { to }] = [ctx.require(lots, inspected.lot), ctx.require(forwardLinks, { from, index })];
  const { since } = inspected;
  if (!equalBytes(inspected.lot, from.id))
    return since === undefined && isUnchanged(ctx.require(lots, from.id), lot, originator)
      ? reachOfOwner(ctx, recall, to, originator)
      : "target";
  if (index >= inspected.links)
    return subjects.some((it) => equalBytes(it.id, from.id)) ? "target" : "nothing";
  const holder = since === undefined ? originator : lot.owner;
  if (to.kind === "job") return equalBytes(ctx.require(jobs, to.id).maker, holder) ? "target" : "nothing";
  if (since === undefined) return reachOfOwner(ctx, recall, to, originator);
  // a laboratory's failure reaches the goods that have left since its appointment.
  if (creationOf(ctx, to) >= since) return "target";
  // PC-9: the labels of these pieces would otherwise show the failed lot.
  if (to.kind === "lot" && ctx.require(recalls, recall).status === "OPEN")
    showLotOnLabels(ctx, to.id, originator, recall);
  return "nothing";
}
