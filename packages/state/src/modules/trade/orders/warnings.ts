/** how the warnings of an order's units affect its payment. */

import { bytesToKey, equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { Context } from "../../../engine/module.ts";
import { jobs } from "../../../records/fabrication.ts";
import type { AcknowledgedUnits, Order } from "../../../records/orders.ts";
import {
  jobAcknowledgements,
  qualitySources,
  type RecallSubject,
  recalls,
  subjectsOfUnit,
} from "../../../records/recalls.ts";
import { installedParts, type Unit, unitEvents, units } from "../../../records/units.ts";
import { isImpartial } from "../../identity/guards.ts";
import { hasFailedInspection, isAffected, requireAcknowledged } from "../../unit-lifecycle/unit-warnings.ts";
import { isMarked, isRepaired, marksOf } from "../../warnings/marks.ts";
import { originatorOf } from "../../warnings/spread-queue.ts";

/** SE-4: a chip's result after shipping opens its own dispute. A buyer must not withhold a payment by opening the goods. */
export function hasWarnings(ctx: Context, order: Order): boolean {
  const { shippedAt = ctx.now } = order;
  const counts = (recall: Id<"rcll">) => {
    const { cause, openedAt } = ctx.require(recalls, recall);
    return cause !== "seal" || openedAt <= shippedAt || ctx.get(qualitySources, recall)?.seal === undefined;
  };
  return order.units.some((id) => {
    const unit = ctx.require(units, id);
    return hasMakersFault(unit) || hasFailedInspection(ctx, unit) || isAffected(ctx, id, unit, counts);
  });
}

/** A damage report or a reading costs nothing, so a receiver's own must not replace the dispute that the buyer can open. */
export function hasMakersFault({ isUnserviceable, hasOnlyReceiverFaults }: Unit): boolean {
  return isUnserviceable === true && !hasOnlyReceiverFaults;
}

/** Any damage keeps the review window open, so that the buyer can still dispute what a carrier has reported. */
export function needsReview(ctx: Context, order: Order): boolean {
  return order.units.some((id) => ctx.require(units, id).isUnserviceable) || hasWarnings(ctx, order);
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

interface UsedInput {
  readonly subject: RecallSubject;
  readonly usedAt: Nanos;
}

/** The unit's parts and lots whose warnings the maker acknowledged. */
function acknowledgedInputs(ctx: Context, unit: Id<"unit">, job: Id<"job">): readonly UsedInput[] {
  const inputs: UsedInput[] = [];
  for (const { unit: id } of installedParts(ctx, unit)) {
    const usedAt = ctx.require(units, id).acknowledgedAt;
    if (usedAt !== undefined) inputs.push({ subject: { kind: "unit", id }, usedAt });
  }
  for (const { lot } of ctx.require(jobs, job).lots) {
    if (ctx.get(jobAcknowledgements, { job, lot }) === undefined) continue;
    // Only its first event has the exact time at which the unit was made.
    const usedAt = ctx.require(unitEvents, { unit, seq: 0 }).time;
    inputs.push({ subject: { kind: "lot", id: lot }, usedAt });
  }
  return inputs;
}

/**
 * Whether a mark voids the unit when no arbiter rules. The buyer or its accomplice can own the design or supply the
 * material, so another party's mark counts only if the maker knowingly used material or a part that already had it.
 */
export function isVoidedByMark(ctx: Context, { terms }: Order, unit: Id<"unit">): boolean {
  const record = ctx.require(units, unit);
  const marks = subjectsOfUnit(unit, record).flatMap((it) => marksOf(ctx, it));
  if (marks.length === 0) return false;
  const inputs = acknowledgedInputs(ctx, unit, record.job);
  return marks.some(({ recall, isInPart }) => {
    if (!isInPart && isRepaired(ctx, recall, unit)) return false;
    const originator = originatorOf(ctx, recall);
    if (equalBytes(originator, terms.maker)) return true;
    const { openedAt } = ctx.require(recalls, recall);
    const wasKnown = inputs.some((it) => openedAt < it.usedAt && isMarked(ctx, recall, it.subject));
    return wasKnown && isImpartial(ctx, terms.buyer, originator, ctx.now);
  });
}
