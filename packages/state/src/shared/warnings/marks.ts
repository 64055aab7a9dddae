/** RC-2, RC-5: adds and removes marks, and reports each change to the holders. */

import { type Id, must } from "@touchmark/core";
import type { Context, StateView } from "@touchmark/engine";
import { jobs } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import {
  INHERITED_MARKS_MAX,
  isResolved,
  type MarkCounts,
  type MarkDecision,
  type RecallMark,
  type RecallSubject,
  recallCounts,
  recallMarkIndexes,
  recallMarks,
  recalls,
  remedies,
} from "../../records/recalls.ts";
import { holdersOf, installedParts, units } from "../../records/units.ts";
import { markAdded, markCleared } from "./events.ts";
import { type ExcessPayer, releaseMark, reserveMark, stopWaiting } from "./mark-limit.ts";
import { followLater } from "./spread-queue.ts";

export function countsOf(state: StateView, subject: RecallSubject): MarkCounts {
  return state.get(recallCounts, subject) ?? { open: 0, blocks: 0, added: 0, isPending: false };
}

/** The first `max` marks, without those that a withdrawal has yet to remove. */
export function marksOf(
  state: StateView,
  subject: RecallSubject,
  max = INHERITED_MARKS_MAX,
): readonly RecallMark[] {
  const length = Math.min(countsOf(state, subject).open, max);
  const marks = Array.from({ length }, (_, index) =>
    must(state.get(recallMarks, { subject, index }), "a mark"),
  );
  return marks.filter((it) => state.get(recalls, it.recall)?.status === "OPEN");
}

export function isMarked(state: StateView, recall: Id<"rcll">, subject: RecallSubject): boolean {
  return state.get(recallMarkIndexes, { recall, subject }) !== undefined;
}

export function markOf(state: StateView, recall: Id<"rcll">, subject: RecallSubject): RecallMark | undefined {
  const index = state.get(recallMarkIndexes, { recall, subject });
  return index === undefined ? undefined : state.get(recallMarks, { subject, index });
}

export function isRepaired(state: StateView, recall: Id<"rcll">, unit: Id<"unit">): boolean {
  return state.get(remedies, { recall, unit })?.kind === "repair";
}

function holdersOfSubject(ctx: Context, { kind, id }: RecallSubject) {
  if (kind === "unit") return holdersOf(ctx, ctx.require(units, id));
  if (kind === "lot") return { owner: ctx.require(lots, id).owner, custodian: undefined };
  return kind === "job" ? { owner: ctx.require(jobs, id).maker, custodian: undefined } : undefined;
}

/** Returns the length of the list before the change. */
function changeCounts(ctx: Context, recall: Id<"rcll">, subject: RecallSubject, by: 1 | -1): number {
  const { open, blocks, added, ...others } = countsOf(ctx, subject);
  ctx.put(recallCounts, subject, {
    open: open + by,
    blocks: ctx.require(recalls, recall).cause === "block" ? blocks + by : blocks,
    added: by > 0 ? added + 1 : added,
    ...others,
  });
  return open;
}

function putMark(ctx: Context, subject: RecallSubject, index: number, mark: RecallMark): void {
  ctx.put(recallMarks, { subject, index }, mark);
  ctx.put(recallMarkIndexes, { recall: mark.recall, subject }, index);
}

/** RC-3: does nothing unless the subject has the mark. */
export function setMayContain(
  ctx: Context,
  recall: Id<"rcll">,
  subject: RecallSubject,
  mayContain: boolean,
): void {
  const mark = markOf(ctx, recall, subject);
  if (mark === undefined) return;
  const index = ctx.require(recallMarkIndexes, { recall, subject });
  putMark(ctx, subject, index, { ...mark, mayContain: mayContain || undefined });
}

/** QU-3: does nothing unless the subject has the mark. Returns whether the decision changed. */
export function setDecision(
  ctx: Context,
  recall: Id<"rcll">,
  subject: RecallSubject,
  decision: MarkDecision | undefined,
): boolean {
  const mark = markOf(ctx, recall, subject);
  if (mark === undefined || mark.decision === decision) return false;
  putMark(ctx, subject, ctx.require(recallMarkIndexes, { recall, subject }), { ...mark, decision });
  const counts = countsOf(ctx, subject);
  const resolved = (counts.resolved ?? 0) + Number(isResolved(decision)) - Number(isResolved(mark.decision));
  ctx.put(recallCounts, subject, { ...counts, resolved: resolved || undefined });
  return true;
}

/** QU-6: the failure has arrived again, with goods that the decision did not cover. Returns whether there was one. */
export function reopenMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): boolean {
  if (!setDecision(ctx, recall, subject, undefined)) return false;
  // RC-6: an earlier acknowledgement relied on the decision.
  const counts = countsOf(ctx, subject);
  ctx.put(recallCounts, subject, { ...counts, added: counts.added + 1 });
  const holders = holdersOfSubject(ctx, subject);
  if (holders !== undefined) {
    ctx.emit(markAdded, { recall, subject, ...holders, isInPart: false, cause: "failure" });
  }
  return true;
}

/** I-32: a version's marks apply to its units even without a copy (RC-4), so copying one has no effect. */
function reportMark(ctx: Context, recall: Id<"rcll">, { kind, id }: RecallSubject): void {
  if (
    kind === "lot" ||
    (kind === "unit" && !isMarked(ctx, recall, { kind: "version", id: ctx.require(units, id).version }))
  ) {
    ctx.reportGoods({ kind: "mark", id });
  }
}

function addMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject, isInPart: boolean): boolean {
  if (markOf(ctx, recall, subject)?.isInPart === isInPart) return false;
  if (ctx.isLimited && !isInPart) reportMark(ctx, recall, subject);
  const existing = ctx.get(recallMarkIndexes, { recall, subject });
  putMark(ctx, subject, existing ?? changeCounts(ctx, recall, subject, 1), { recall, isInPart });
  const holders = holdersOfSubject(ctx, subject);
  const { cause } = ctx.require(recalls, recall);
  if (holders !== undefined) ctx.emit(markAdded, { recall, subject, ...holders, isInPart, cause });
  return true;
}

function removeMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): boolean {
  const index = ctx.get(recallMarkIndexes, { recall, subject });
  if (index === undefined) return false;
  const last = { subject, index: changeCounts(ctx, recall, subject, -1) - 1 };
  if (index < last.index) putMark(ctx, subject, index, ctx.require(recallMarks, last));
  ctx.remove(recallMarks, last);
  ctx.remove(recallMarkIndexes, { recall, subject });
  const holders = holdersOfSubject(ctx, subject);
  if (holders !== undefined) ctx.emit(markCleared, { recall, subject, ...holders });
  return true;
}

function updateParent(ctx: Context, recall: Id<"rcll">, { kind, id }: RecallSubject): void {
  const parent = kind === "unit" ? ctx.require(units, id).parent : undefined;
  if (parent !== undefined) updateUnitMark(ctx, recall, parent);
}

/** RC-18: a waiting recall may have been withdrawn. Its withdrawal has then yet to arrive, and will remove the mark. */
function passMarkOn(ctx: Context, from: Id<"rcll">, subject: RecallSubject): void {
  const next = releaseMark(ctx, from, subject);
  if (next === undefined) return;
  addMark(ctx, next, subject, false);
  if (ctx.require(recalls, next).status !== "OPEN") return;
  updateParent(ctx, next, subject);
  followLater(ctx, next, subject);
}

function hasMarkedPart(ctx: Context, recall: Id<"rcll">, { kind, id }: RecallSubject): boolean {
  return (
    kind === "unit" && installedParts(ctx, id).some((it) => isMarked(ctx, recall, { kind, id: it.unit }))
  );
}

/**
 * Recomputes one recall's mark on a subject and on the assemblies above it. Returns whether the subject's changed.
 * `payer` is present if the recall has just reached the subject.
 */
function updateMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject, payer?: ExcessPayer): boolean {
  const { status, cause } = ctx.require(recalls, recall);
  const isOpen = status === "OPEN";
  if (!isOpen && cause === "failure") setDecision(ctx, recall, subject, undefined);
  const canApply = isOpen && !(subject.kind === "unit" && isRepaired(ctx, recall, subject.id));
  const wasOwn = markOf(ctx, recall, subject)?.isInPart === false;
  const isOwn = canApply && (wasOwn || (payer !== undefined && reserveMark(ctx, recall, subject, payer)));
  const applies = isOwn || (isOpen && hasMarkedPart(ctx, recall, subject));
  const isChanged = applies ? addMark(ctx, recall, subject, !isOwn) : removeMark(ctx, recall, subject);
  if (isChanged) updateParent(ctx, recall, subject);
  if (wasOwn && !isOwn) passMarkOn(ctx, recall, subject);
  else if (!canApply) stopWaiting(ctx, recall, subject);
  return isChanged;
}

/** Call this after a repair of the unit, or after a change of its parts or of their marks. */
export function updateUnitMark(ctx: Context, recall: Id<"rcll">, id: Id<"unit">): void {
  updateMark(ctx, recall, { kind: "unit", id });
}

/** Marks the subject if the recall is open, and clears it otherwise. Returns whether its mark changed. */
export function applyRecall(
  ctx: Context,
  recall: Id<"rcll">,
  subject: RecallSubject,
  payer: ExcessPayer = "nobody",
): boolean {
  return updateMark(ctx, recall, subject, payer);
}
