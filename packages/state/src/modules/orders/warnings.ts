/** how the warnings of an order's units affect its payment. */

import { bytesToKey, equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import type { AcknowledgedUnits, Order } from "../../records/orders.ts";
import { jobPeriods, recalls, subjectsOfUnit } from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { isImpartial } from "../identity/guards.ts";
import { isMarked, isRepaired, marksOf } from "../unit-lifecycle/recall-marks.ts";
import { originatorOf } from "../unit-lifecycle/recall-queue.ts";
import { acknowledgementOfUnit, requireAcknowledged } from "../unit-lifecycle/recalls.ts";

export function hasWarnings(ctx: Context, order: Order): boolean {
  return order.units.some((unit) => acknowledgementOfUnit(ctx, unit) !== undefined);
}

/** Refuses unless the list has the current number of each of these units that has a warning. */
export function requireUnitsAcknowledged(
  ctx: Context,
  paid: Order["units"],
  acknowledged: AcknowledgedUnits = [],
): void {
  const marks = new Map(acknowledged.map((it) => [bytesToKey(it.unit), it.marks]));
  for (const unit of paid) requireAcknowledged(ctx, unit, marks.get(bytesToKey(unit)));
}

function madeAt(ctx: Context, job: Id<"job">): Nanos {
  return ctx.get(jobPeriods, job)?.to ?? ctx.require(jobs, job).openedAt;
}

/**
 * Whether a mark voids the unit when no arbiter rules. The buyer or its accomplice can own the design or supply the
 * material, so another party's mark counts only if the maker used material or a part that already had it.
 */
export function isVoidedByMark(ctx: Context, { terms }: Order, unit: Id<"unit">): boolean {
  const record = ctx.require(units, unit);
  const marks = subjectsOfUnit(unit, record).flatMap((it) => marksOf(ctx, it));
  return marks.some(({ recall, isInPart }) => {
    if (!isInPart && isRepaired(ctx, recall, unit)) return false;
    const originator = originatorOf(ctx, recall);
    if (equalBytes(originator, terms.maker)) return true;
    const isFromInput = isInPart || isMarked(ctx, recall, { kind: "job", id: record.job });
    const wasKnown = isFromInput && ctx.require(recalls, recall).openedAt < madeAt(ctx, record.job);
    return wasKnown && isImpartial(ctx, terms.buyer, originator, ctx.now);
  });
}
