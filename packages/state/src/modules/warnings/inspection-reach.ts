/** QU-2, Q-5: a company that has its own lot tested cannot warn everyone to whom it ever passed such goods. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import { foundStock, type Lot, lotAcquisitions, lots } from "../../records/materials.ts";
import { deliveredLots, outsideDeliveries } from "../../records/partners.ts";
import {
  failedSplits,
  forwardLinks,
  qualitySources,
  type RecallSubject,
  recalls,
} from "../../records/recalls.ts";
import { unitDepartures, unitEvents, units } from "../../records/units.ts";
import { isMarked } from "./marks.ts";
import { showLotOnLabels } from "./piece-labels.ts";

/** What a failure marks at the target of a link. `descendants` skips the target, and looks for the owner's goods after it. */
type Reach = "target" | "descendants" | "nothing";

/** The splits that are followed from an inspected lot to its receipt. */
const RECEIPT_SPLITS_MAX = 16;

/** An owner's failed inspection. */
interface Failure {
  readonly recall: Id<"rcll">;
  readonly company: Id<"acct">;
  readonly openedAt: Nanos;
  readonly inspected: Lot;
  readonly receipt: Id<"lot"> | undefined;
}

function isAtOutsideCustomer(ctx: Context, lot: Id<"lot">, company: Id<"acct">): boolean {
  const index = ctx.get(deliveredLots, { company, lot })?.index;
  return index !== undefined && ctx.require(outsideDeliveries, { company, index }).token !== undefined;
}

/** The lots from which the acting company split this one, nearest first. A return is a new receipt. */
function ownAncestors(ctx: Context, id: Id<"lot">, splits = 0): readonly Id<"lot">[] {
  // A preview cannot read a lot that has been sold.
  const { parents: [parent, ...others] = [], transferred } = ctx.get(lots, id) ?? {};
  if (parent === undefined || others.length > 0 || splits === RECEIPT_SPLITS_MAX) return [];
  const isReceived =
    ctx.get(lotAcquisitions, id) !== undefined ||
    (transferred && !isSameId(ctx.get(lots, parent)?.owner, ctx.acting)) ||
    isAtOutsideCustomer(ctx, parent, ctx.acting);
  return isReceived ? [] : [parent, ...ownAncestors(ctx, parent, splits + 1)];
}

/**
 * The receipt for which a failure of this lot stands. There is none if the owner can fail an earlier lot instead, or
 * has done so, because it must be able to fail a few damaged pieces alone.
 */
export function receiptOf(ctx: Context, id: Id<"lot">): Id<"lot"> | undefined {
  const ancestors = ownAncestors(ctx, id);
  const hasOwnInspection = (lot: Id<"lot">) => {
    const { owner, left = 0 } = ctx.get(lots, lot) ?? {};
    const isInStock = left > 0 && isSameId(owner, ctx.acting);
    return isInStock || ctx.get(failedSplits, { owner: ctx.acting, lot }) !== undefined;
  };
  return ancestors.some(hasOwnInspection) ? undefined : ancestors.at(-1);
}

/** Only a unit's first event has its exact time. */
function creationOf(ctx: Context, { kind, id }: RecallSubject): Nanos {
  if (kind === "unit") return ctx.require(unitEvents, { unit: id, seq: 0 }).time;
  return kind === "lot" ? ctx.require(lots, id).registeredAt : ctx.now;
}

function isAcquiredSince(ctx: Context, id: Id<"lot">, time: Nanos): boolean {
  return (ctx.get(lotAcquisitions, id) ?? 0n) >= time;
}

/** Whether a marked lot holds the inspected goods, and not something made from them. */
function isUnchanged(ctx: Context, id: Id<"lot">, { company, openedAt, inspected }: Failure): boolean {
  const lot = ctx.require(lots, id);
  if (inspected.batch !== undefined) return isSameId(lot.batch, inspected.batch);
  const isRecycled = lot.recycledFrom !== undefined || lot.recycledBps !== inspected.recycledBps;
  const wasOwn = equalBytes(lot.owner, company) || isAcquiredSince(ctx, id, openedAt);
  return lot.batch === undefined && !isRecycled && wasOwn;
}

/** Whether the company has owned the unit since the failure, or has made an assembly that contains it. */
function isOwnUnit(ctx: Context, id: Id<"unit">, failure: Failure): boolean {
  const [{ owner, parent }, { company, openedAt }] = [ctx.require(units, id), failure];
  if ((ctx.get(unitDepartures, { unit: id, owner: company }) ?? 0n) >= openedAt) return true;
  if (parent === undefined) return isSameId(owner, company);
  return equalBytes(ctx.require(units, parent).maker, company) || isOwnUnit(ctx, parent, failure);
}

/** A lot has only one such link, so the search through unmarked lots visits none twice. */
function isSplitFrom(ctx: Context, to: RecallSubject, from: Id<"lot">): boolean {
  const parents = to.kind === "lot" ? ctx.require(lots, to.id).parents : [];
  return parents.length === 1 && isSameId(parents[0], from);
}

/** `isPassedOn` means that the link starts at goods that the company had passed on before the failure. */
function isOwnLot(ctx: Context, id: Id<"lot">, { company, openedAt }: Failure, isPassedOn: boolean): boolean {
  const { owner, parents, registeredAt } = ctx.require(lots, id);
  if (!isPassedOn && registeredAt >= openedAt) return true;
  // BA-4: the next batch with the same number is another receipt.
  if (parents.length === 0 && ctx.get(foundStock, id) === undefined) return false;
  if (equalBytes(owner, company)) return !isAtOutsideCustomer(ctx, id, company);
  return !isPassedOn && isAcquiredSince(ctx, id, openedAt);
}

/** QU-2: the owner's failure reaches what the owner has kept or made. A sale after the failure cannot outrun it. */
function reachOfOwner(
  ctx: Context,
  failure: Failure,
  from: Id<"lot">,
  to: RecallSubject,
  isPassedOn: boolean,
): Reach {
  const { recall, company, openedAt } = failure;
  if (to.kind === "unit") {
    const isLater = !isPassedOn && creationOf(ctx, to) >= openedAt;
    return isLater || isOwnUnit(ctx, to.id, failure) ? "target" : "nothing";
  }
  if (to.kind !== "lot") return "target";
  if (!isOwnLot(ctx, to.id, failure, isPassedOn))
    return isSplitFrom(ctx, to, from) ? "descendants" : "nothing";
  // PC-9: the lot's other pieces may have been sold.
  showLotOnLabels(ctx, to.id, company, recall, ctx.require(lots, to.id).positions ?? []);
  return "target";
}

/** Whether the job is the company's, or that of a buyer that got the marked lot after the failure. */
function isOwnOrLaterJob(ctx: Context, failure: Failure, job: Id<"job">, from: Id<"lot">): boolean {
  const { recall, company, openedAt } = failure;
  if (equalBytes(ctx.require(jobs, job).maker, company)) return true;
  const isLater = isAcquiredSince(ctx, from, openedAt) || ctx.require(lots, from).registeredAt >= openedAt;
  return isLater && isMarked(ctx, recall, { kind: "lot", id: from });
}

/** The link starts at a lot other than the inspected one. Only the receipt and passed-on lots have no mark. */
function reachOfOtherLot(ctx: Context, failure: Failure, from: Id<"lot">, to: RecallSubject): Reach {
  const hasMark = isMarked(ctx, failure.recall, { kind: "lot", id: from });
  if (hasMark && !isUnchanged(ctx, from, failure)) return "target";
  if (to.kind === "job") return isOwnOrLaterJob(ctx, failure, to.id, from) ? "target" : "nothing";
  return reachOfOwner(ctx, failure, from, to, !hasMark && !isSameId(failure.receipt, from));
}

/** Also updates the labels of the target's pieces where they would show the wrong marks. */
export function reachOfFailure(ctx: Context, recall: Id<"rcll">, from: RecallSubject, index: number): Reach {
  const { originator, subjects, inspected } = ctx.require(qualitySources, recall);
  if (inspected === undefined || from.kind !== "lot") return "target";
  const [lot, { to }] = [ctx.require(lots, inspected.lot), ctx.require(forwardLinks, { from, index })];
  const [{ since, receipt }, { openedAt, status }] = [inspected, ctx.require(recalls, recall)];
  // The inspected lot has a task of its own.
  if (equalBytes(inspected.lot, to.id)) return "nothing";
  // Owners may have changed, so a withdrawal searches every split that has no mark.
  if (status !== "OPEN")
    return since === undefined && isSplitFrom(ctx, to, from.id) && !isMarked(ctx, recall, to)
      ? "descendants"
      : "target";
  const failure = { recall, company: originator, openedAt, inspected: lot, receipt };
  if (!equalBytes(inspected.lot, from.id))
    return since === undefined ? reachOfOtherLot(ctx, failure, from.id, to) : "target";
  if (index >= inspected.links)
    return subjects.some((it) => equalBytes(it.id, from.id)) ? "target" : "nothing";
  const holder = since === undefined ? originator : lot.owner;
  if (to.kind === "job") return equalBytes(ctx.require(jobs, to.id).maker, holder) ? "target" : "nothing";
  if (since === undefined) return reachOfOwner(ctx, failure, from.id, to, false);
  // a laboratory's failure reaches the goods that have left since its appointment.
  if (creationOf(ctx, to) >= since) return "target";
  // PC-9: the labels of these pieces would otherwise show the failed lot.
  if (to.kind === "lot") showLotOnLabels(ctx, to.id, originator, recall);
  return "nothing";
}
