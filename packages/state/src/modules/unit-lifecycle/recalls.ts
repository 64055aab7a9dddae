/** What a recall means for a unit when it is sold, installed or removed. See docs/spec/modules/recalls.md. */
import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  type AffectedParts,
  MARKS_CHECKED_MAX,
  type RecallSubject,
  recallCounts,
  recalledParts,
  recallMarkIndexes,
  recallMarks,
  recalls,
  remedies,
  subjectsOfUnit,
} from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";
import { emitUnitEvent } from "./digital-thread.ts";
import { partRecalled, recallAcknowledged } from "./recall-events.ts";

const NO_AFFECTED_PARTS: AffectedParts = { count: 0, isCounted: false };

function affectedPartsOf(state: StateView, id: Id<"unit">): AffectedParts {
  return state.get(recalledParts, id) ?? NO_AFFECTED_PARTS;
}

function subjectsOf(state: StateView, id: Id<"unit">): readonly RecallSubject[] {
  const unit = state.get(units, id);
  return unit === undefined ? [] : subjectsOfUnit(id, unit);
}

export function isMarked(state: StateView, recall: Id<"rcll">, subject: RecallSubject): boolean {
  return state.get(recallMarkIndexes, { recall, subject }) !== undefined;
}

/** Whether the recall has marked the unit, its job or its version. */
export function hasReachedUnit(state: StateView, recall: Id<"rcll">, unit: Id<"unit">): boolean {
  return subjectsOf(state, unit).some((it) => isMarked(state, recall, it));
}

function hasOpenMark(state: StateView, subject: RecallSubject, unit: Id<"unit">): boolean {
  const count = state.get(recallCounts, subject) ?? 0;
  // Assuming the worst costs only an acknowledgement, and keeps a flood of marks from hiding an open recall.
  if (count > MARKS_CHECKED_MAX) return true;
  for (let index = 0; index < count; index++) {
    const recall = state.get(recallMarks, { subject, index });
    const isOpen = recall !== undefined && state.get(recalls, recall)?.status === "OPEN";
    if (isOpen && state.get(remedies, { recall, unit })?.kind !== "repair") return true;
  }
  return false;
}

/** RC-4: whether an open recall applies to the unit, or the unit counts an affected part. */
export function isAffected(state: StateView, id: Id<"unit">): boolean {
  if (affectedPartsOf(state, id).count > 0) return true;
  return subjectsOf(state, id).some((it) => hasOpenMark(state, it, id));
}

/** RC-6: the marks of the unit, its job and its version, plus its affected parts. */
export function markCountOf(state: StateView, id: Id<"unit">): number {
  return subjectsOf(state, id).reduce(
    (sum, it) => sum + (state.get(recallCounts, it) ?? 0),
    affectedPartsOf(state, id).count,
  );
}

/**
 * RC-6: refuses an affected unit unless the acting participant has acknowledged its marks. A further mark changes
 * their number, so an acknowledgement does not cover a recall that arrives after it was signed.
 */
export function requireAcknowledged(ctx: Context, id: Id<"unit">, acknowledged: number | undefined): void {
  if (!isAffected(ctx, id)) return;
  const marks = markCountOf(ctx, id);
  check(acknowledged === marks, "RECALL_UNACKNOWLEDGED", { marks });
  emitUnitEvent(ctx, recallAcknowledged, { unit: id, by: ctx.acting });
}

function putAffectedParts(ctx: Context, id: Id<"unit">, parts: AffectedParts): void {
  if (parts.count === 0 && !parts.isCounted) ctx.remove(recalledParts, id);
  else ctx.put(recalledParts, id, parts);
}

/** Returns whether the assembly's count changed. */
function setCounted(ctx: Context, part: Id<"unit">, assembly: Id<"unit">, isCounted: boolean): boolean {
  const before = affectedPartsOf(ctx, part);
  if (before.isCounted === isCounted) return false;
  putAffectedParts(ctx, part, { ...before, isCounted });
  const parts = affectedPartsOf(ctx, assembly);
  putAffectedParts(ctx, assembly, { ...parts, count: parts.count + (isCounted ? 1 : -1) });
  return true;
}

/** Whether `updateAssemblies` would change anything. */
export function isCountStale(state: StateView, id: Id<"unit">): boolean {
  const isInstalled = state.get(units, id)?.parent !== undefined;
  return isInstalled && affectedPartsOf(state, id).isCounted !== isAffected(state, id);
}

/** RC-5: brings the counts of the assemblies above a unit up to date. There are at most ASSEMBLY_DEPTH_MAX. */
export function updateAssemblies(ctx: Context, part: Id<"unit">): void {
  const { parent } = ctx.require(units, part);
  if (parent === undefined) return;
  const affected = isAffected(ctx, part);
  if (!setCounted(ctx, part, parent, affected)) return;
  emitUnitEvent(ctx, partRecalled, { unit: parent, part, isAffected: affected });
  updateAssemblies(ctx, parent);
}

/** RC-5: parts leave only top-level assemblies, so no higher count changes. */
export function uncountRemovedPart(ctx: Context, part: Id<"unit">, from: Id<"unit">): void {
  setCounted(ctx, part, from, false);
}
