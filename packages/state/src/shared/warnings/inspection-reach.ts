/** QU-2: a company that inspects its own lot cannot warn everyone to whom it ever passed such goods. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, isSameId } from "@touchmark/engine";
import { foundStock, type Lot, lotAcquisitions, lots } from "../../records/materials.ts";
import { deliveredLots, outsideDeliveries } from "../../records/partners.ts";
import {
  forwardLinks,
  qualitySources,
  type RecallSubject,
  recalls,
  recycledFailures,
} from "../../records/recalls.ts";
import { unitDepartures, unitEvents, units } from "../../records/units.ts";
import { isMarked } from "./marks.ts";
import { showLotOnLabels } from "./piece-labels.ts";

/** What a failure marks at the target of a link. `returns` skips a delivered lot, and marks what came back from it. */
type Reach = "target" | "returns" | "nothing";

/** An owner's failed inspection. */
interface Failure {
  readonly recall: Id<"rcll">;
  readonly company: Id<"acct">;
  readonly openedAt: Nanos;
}

function isAtOutsideCustomer(ctx: Context, lot: Id<"lot">, company: Id<"acct">): boolean {
  const index = ctx.get(deliveredLots, { company, lot })?.index;
  return index !== undefined && ctx.require(outsideDeliveries, { company, index }).token !== undefined;
}

/** Only a unit's first event has its exact time. */
function creationOf(ctx: Context, { kind, id }: RecallSubject): Nanos {
  if (kind === "unit") return ctx.require(unitEvents, { unit: id, seq: 0 }).time;
  return kind === "lot" ? ctx.require(lots, id).registeredAt : ctx.now;
}

function isRecycled(ctx: Context, recall: Id<"rcll">, lot: Id<"lot">): boolean {
  return ctx.get(recycledFailures, { recall, lot }) !== undefined;
}

/**
 * Records that a failure reaches `to` through a recycled product, and returns whether that is new. A blend can
 * already have the mark from another source. Its links must then be followed a second time, but never a third.
 */
export function passRecycling(
  ctx: Context,
  recall: Id<"rcll">,
  from: RecallSubject,
  to: RecallSubject,
): boolean {
  if (to.kind !== "lot") return false;
  const isOpen = ctx.require(recalls, recall).status === "OPEN";
  if (isRecycled(ctx, recall, to.id)) {
    if (!isOpen) ctx.remove(recycledFailures, { recall, lot: to.id });
    return false;
  }
  const isNew = isOpen && (from.kind === "lot" ? isRecycled(ctx, recall, from.id) : from.kind === "unit");
  if (isNew) ctx.put(recycledFailures, { recall, lot: to.id }, true);
  return isNew;
}

/** Whether the lot is the company's and holds the inspected goods, and not something made from them. */
function isOwnUnchanged(ctx: Context, { recall, company }: Failure, id: Id<"lot">, inspected: Lot): boolean {
  const lot = ctx.require(lots, id);
  if (!equalBytes(lot.owner, company)) return false;
  if (inspected.batch !== undefined) return isSameId(lot.batch, inspected.batch);
  return lot.batch === undefined && !isRecycled(ctx, recall, id);
}

/** Whether the company has owned the unit since the failure, or has made an assembly that contains it. */
function isOwnUnit(ctx: Context, id: Id<"unit">, failure: Failure): boolean {
  const { owner, parent } = ctx.require(units, id);
  const { company, openedAt } = failure;
  if ((ctx.get(unitDepartures, { unit: id, owner: company }) ?? 0n) >= openedAt) return true;
  if (parent === undefined) return isSameId(owner, company);
  return equalBytes(ctx.require(units, parent).maker, company) || isOwnUnit(ctx, parent, failure);
}

/** Whether the company has held the lot since the failure. A lot changes its owner at most once, on its receipt. */
function isOwnLot(ctx: Context, id: Id<"lot">, { company, openedAt }: Failure): boolean {
  const { owner, parents } = ctx.require(lots, id);
  // BA-4: the next batch with the same number is another receipt.
  if (parents.length === 0 && ctx.get(foundStock, id) === undefined) return false;
  return equalBytes(owner, company) || (ctx.get(lotAcquisitions, id) ?? 0n) >= openedAt;
}

/** PC-9: updates the labels of the failed pieces of a lot that the failure has reached. */
function showFailureOnLabels(ctx: Context, { recall, company }: Failure, id: Id<"lot">): void {
  const lot = ctx.require(lots, id);

  // A buyer may have split the lot already, and the failure changes no label beyond it.
  if (!equalBytes(lot.owner, company)) return showLotOnLabels(ctx, id, company, recall);

  // Pieces that have left the company's lot may have been sold. A delivered lot is empty, and its delivery lists its pieces.
  const { positions = [] } = ctx.get(deliveredLots, { company, lot: id }) ?? lot;
  showLotOnLabels(ctx, id, company, recall, positions);
}

/** QU-2: the owner's failure reaches what the owner has kept or made. A sale after the failure cannot outrun it. */
function reachOfOwner(ctx: Context, failure: Failure, to: RecallSubject): Reach {
  const { company, openedAt } = failure;
  const isLater = creationOf(ctx, to) >= openedAt;
  if (to.kind === "unit") return isLater || isOwnUnit(ctx, to.id, failure) ? "target" : "nothing";
  if (to.kind !== "lot") return "target";
  if (!isLater && isAtOutsideCustomer(ctx, to.id, company)) return "returns";
  if (!isLater && !isOwnLot(ctx, to.id, failure)) return "nothing";

  showFailureOnLabels(ctx, failure, to.id);
  return "target";
}

/** Also updates the labels of the target's pieces where they would show the wrong marks. */
export function reachOfFailure(ctx: Context, recall: Id<"rcll">, from: RecallSubject, index: number): Reach {
  const { originator: company, subjects, inspected } = ctx.require(qualitySources, recall);
  if (inspected === undefined || from.kind !== "lot") return "target";

  // a laboratory's failure spreads like a recall. Ledger version 1 stored `inspected` for it too.
  const { as, openedAt, status } = ctx.require(recalls, recall);
  if (as === "laboratory") return "target";

  const { to } = ctx.require(forwardLinks, { from, index });
  if (status !== "OPEN") {
    const isSkipped =
      to.kind === "lot" && isAtOutsideCustomer(ctx, to.id, company) && !isMarked(ctx, recall, to);
    return isSkipped ? "returns" : "target";
  }

  const isInspected = equalBytes(inspected.lot, from.id);
  // The lot to which the goods moved has a task of its own. Marking it again would undo the owner's decision.
  if (isInspected && index >= inspected.links) {
    return subjects.some((it) => equalBytes(it.id, from.id)) ? "target" : "nothing";
  }

  const failure = { recall, company, openedAt };
  const isUnchanged = isOwnUnchanged(ctx, failure, from.id, ctx.require(lots, inspected.lot));
  return isInspected || isUnchanged ? reachOfOwner(ctx, failure, to) : "target";
}
