/** What a unit's marks mean when it is sold or installed. See docs/spec/manufacturing/modules/recalls.md. */

import type { Id } from "@touchmark/core";
import { type Context, check, type StateView } from "@touchmark/engine";
import { batches } from "../../records/materials.ts";
import { INHERITED_MARKS_MAX, type RecallSubject, subjectsOfUnit } from "../../records/recalls.ts";
import { type PublicUnit, units } from "../../records/units.ts";
import { countsOf, isRepaired, markOf, marksOf } from "../warnings/marks.ts";
import { recallAcknowledged } from "./recall-events.ts";
import { emitUnitEvent } from "./unit-writer.ts";

/** A client passes the unit's passport, because the receiver of a shipment cannot read its full record. */
type KnownUnit = PublicUnit | undefined;

function subjectsOf(id: Id<"unit">, unit: KnownUnit): readonly RecallSubject[] {
  return unit === undefined ? [] : subjectsOfUnit(id, unit);
}

/** Whether the recall has marked the unit itself or its version. */
export function hasReachedUnit(state: StateView, recall: Id<"rcll">, unit: Id<"unit">): boolean {
  return subjectsOf(unit, state.get(units, unit)).some((it) => markOf(state, recall, it)?.isInPart === false);
}

/** RC-4: whether an open recall applies to the unit or to one of its parts. */
export function isAffected(
  state: StateView,
  id: Id<"unit">,
  unit: KnownUnit = state.get(units, id),
): boolean {
  return subjectsOf(id, unit).some((subject) => {
    const { open, isPending } = countsOf(state, subject);
    // Assuming the worst costs only an acknowledgement, and keeps a flood of marks from hiding an open recall.
    if (isPending || open > INHERITED_MARKS_MAX) return true;
    return marksOf(state, subject).some((it) => it.isInPart || !isRepaired(state, it.recall, id));
  });
}

/** U-4: whether the unit, its batch or one of its parts has failed an inspection, and has not passed one since. */
export function hasFailedInspection(state: StateView, unit: KnownUnit): boolean {
  if (unit === undefined) return false;
  if (unit.quality === "FAIL" || unit.isReworked || unit.partProblems.includes("INSPECTION_FAILED")) {
    return true;
  }
  // The mark of the batch's failure may not have arrived yet.
  return unit.batch !== undefined && state.get(batches, unit.batch)?.verdict === "FAIL";
}

/** It is large, so that acknowledged damage cannot be exchanged for a recall or a failure. */
const UNSERVICEABLE_WEIGHT = 1_000_000;

/**
 * RC-6: the number that acknowledges a unit's warnings, if it has any. It counts the marks that the unit and its
 * version have ever had, one for a failed inspection, and `UNSERVICEABLE_WEIGHT` for each of its `faultChanges`
 * while it has a fault of MT-8.
 */
export function acknowledgementOfUnit(
  state: StateView,
  id: Id<"unit">,
  unit: KnownUnit = state.get(units, id),
): number | undefined {
  const faults = unit?.isUnserviceable ? (unit.faultChanges ?? 0) : 0;
  const defects = Number(hasFailedInspection(state, unit)) + faults * UNSERVICEABLE_WEIGHT;
  if (defects === 0 && !isAffected(state, id, unit)) return undefined;
  return subjectsOf(id, unit).reduce((sum, it) => sum + countsOf(state, it).added, defects);
}

/**
 * RC-6: refuses an affected unit unless the acting participant has acknowledged its marks. A further mark changes
 * their number, so an acknowledgement does not cover a recall that arrives after it was signed.
 */
export function requireAcknowledged(ctx: Context, id: Id<"unit">, acknowledged: number | undefined): void {
  const marks = acknowledgementOfUnit(ctx, id);
  if (marks === undefined) return;
  check(acknowledged === marks, "WARNING_UNACKNOWLEDGED", { marks });
  emitUnitEvent(ctx, recallAcknowledged, { unit: id, by: ctx.acting });
}
