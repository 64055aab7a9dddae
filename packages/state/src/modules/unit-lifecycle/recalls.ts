/** What marks mean when a record is created, used, sold or installed. See docs/spec/modules/recalls.md. */

import { bytesToKey, type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { jobs } from "../../records/fabrication.ts";
import { batches } from "../../records/materials.ts";
import {
  forwardLinks,
  INHERITED_MARKS_MAX,
  isResolved,
  jobAcknowledgements,
  linkCounts,
  type MarkDecision,
  type RecallSubject,
  recallCounts,
  refusalOfMarks,
  subjectsOfUnit,
  VERSION_MARKS_MAX,
} from "../../records/recalls.ts";
import { type PublicUnit, units } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";
import { emitUnitEvent } from "./digital-thread.ts";
import { copyMarks, updatePending } from "./recall-copies.ts";
import { recallAcknowledged } from "./recall-events.ts";
import {
  applyRecall,
  countsOf,
  isRepaired,
  markOf,
  marksOf,
  setDecision,
  updateUnitMark,
} from "./recall-marks.ts";
import { recheckAssemblyLater } from "./recall-queue.ts";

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
  if (unit.quality === "FAIL" || unit.isReworked || unit.partProblems.includes("INSPECTION_FAILED"))
    return true;
  // The mark of the batch's failure may not have arrived yet.
  return unit.batch !== undefined && state.get(batches, unit.batch)?.verdict === "FAIL";
}

/**
 * RC-6: the number that acknowledges a unit's warnings, if it has any. It counts the marks that the unit and its
 * version have ever had, and one for a failed inspection.
 */
export function acknowledgementOfUnit(
  state: StateView,
  id: Id<"unit">,
  unit: KnownUnit = state.get(units, id),
): number | undefined {
  const hasFailed = hasFailedInspection(state, unit);
  if (!hasFailed && !isAffected(state, id, unit)) return undefined;
  return subjectsOf(id, unit).reduce((sum, it) => sum + countsOf(state, it).added, Number(hasFailed));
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

/** A unit first takes the marks of its version that have not reached it. */
function inheritMarks(ctx: Context, from: RecallSubject, to: RecallSubject): void {
  if (from.kind === "unit")
    copyMarks(ctx, { kind: "version", id: ctx.require(units, from.id).version }, from);
  copyMarks(ctx, from, to);
}

function addLink(ctx: Context, from: RecallSubject, to: RecallSubject): void {
  const index = ctx.get(linkCounts, from) ?? 0;
  ctx.put(forwardLinks, { from, index }, to);
  ctx.put(linkCounts, from, index + 1);
}

/** RC-3, RC-13: records that the new record `to` was made from `from`, and gives it the marks of `from`. */
export function linkInput(ctx: Context, from: RecallSubject, to: RecallSubject): void {
  addLink(ctx, from, to);
  inheritMarks(ctx, from, to);
}

/** QU-6: a mixture is only as good as its worst input. */
function commonDecision(a: MarkDecision | undefined, b: MarkDecision | undefined): MarkDecision | undefined {
  if (a === b) return a;
  return isResolved(a) && isResolved(b) ? "accepted" : undefined;
}

/** QU-6: like `linkInput`, for a record that consists of the inputs' present goods, and so keeps their decisions. */
export function linkGoods(ctx: Context, inputs: readonly RecallSubject[], to: RecallSubject): void {
  const marks = inputs.flatMap((from) => {
    addLink(ctx, from, to);
    return copyMarks(ctx, from, to);
  });
  if (marks.every((it) => it.decision === undefined) || countsOf(ctx, to).isPending) return;
  // The order is that of the inputs and their marks, so it is deterministic.
  for (const copies of Map.groupBy(marks, (it) => bytesToKey(it.recall)).values()) {
    const decision = copies.map((it) => it.decision).reduce(commonDecision);
    if (to.kind === "lot" || isResolved(decision))
      setDecision(ctx, must(copies[0], "a mark").recall, to, decision);
  }
}

export const MARKED_LOT_CODES = ["LOT_RECALLED", "LOT_BLOCKED", "RECALLS_PENDING"] as const;

/** RC-14: refuses a lot with a block, or with a recall that the job's maker has not acknowledged. */
export function requireUsableLot(ctx: Context, job: Id<"job">, lot: Id<"lot">): void {
  const counts = ctx.get(recallCounts, { kind: "lot", id: lot });
  const code = counts && refusalOfMarks(counts, ctx.get(jobAcknowledgements, { job, lot }));
  if (code !== undefined) refuse(code, { lot });
}

/** RC-14: no lot's count ever falls, so an equal total shows that no mark has arrived since the maker read them. */
export function acknowledgeMarks(ctx: Context, job: Id<"job">, acknowledged: number): void {
  let marks = 0;
  for (const { lot } of ctx.require(jobs, job).lots) {
    const { open, added } = countsOf(ctx, { kind: "lot", id: lot });
    if (open > 0) ctx.put(jobAcknowledgements, { job, lot }, added);
    marks += added;
  }
  check(acknowledged === marks, "LOT_RECALLED", { marks });
}

/** Checks the lots of a new job, and links the job to them, to its version and to its machine. */
export function linkJob(ctx: Context, id: Id<"job">, acknowledged: number | undefined): void {
  const { lots, version, machine } = ctx.require(jobs, id);
  const job = { kind: "job", id } as const;
  if (acknowledged !== undefined) acknowledgeMarks(ctx, id, acknowledged);
  for (const { lot } of lots) requireUsableLot(ctx, id, lot);
  const inputs = lots.map(({ lot }) => ({ kind: "lot", id: lot }) as const);
  linkGoods(ctx, inputs, job);
  addLink(ctx, { kind: "version", id: version }, job);
  if (machine !== undefined) addLink(ctx, { kind: "machine", id: machine }, job);
}

/** The marks of a version apply even without a copy (RC-4), so their number never stops production. */
export function linkNewUnit(ctx: Context, id: Id<"unit">, job: Id<"job">, version: Id<"vers">): void {
  const unit = { kind: "unit", id } as const;
  linkGoods(ctx, [{ kind: "job", id: job }], unit);
  const marks = marksOf(ctx, { kind: "version", id: version }, VERSION_MARKS_MAX);
  for (const { recall } of marks) applyRecall(ctx, recall, unit);
}

/** RC-5: call after installing the part. */
export function markAssembly(ctx: Context, assembly: Id<"unit">, part: Id<"unit">): void {
  inheritMarks(ctx, { kind: "unit", id: part }, { kind: "unit", id: assembly });
}

/** RC-5: call after removing a part. No number of marks prevents a removal. */
export function recheckAssembly(ctx: Context, id: Id<"unit">, part: Id<"unit">, owner: Id<"acct">): void {
  const subject = { kind: "unit", id: part } as const;
  const { open, isPending } = countsOf(ctx, subject);
  if (isPending) updatePending(ctx, { kind: "unit", id });
  const marks = marksOf(ctx, subject);
  for (const { recall } of marks) updateUnitMark(ctx, recall, id);
  if (marks.length < open) recheckAssemblyLater(ctx, id, owner);
}
