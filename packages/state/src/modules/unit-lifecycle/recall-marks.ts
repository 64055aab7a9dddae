/** RC-2, RC-5: adds and removes marks, and reports each change to the holders. */
import { type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import {
  INHERITED_MARKS_MAX,
  type MarkCounts,
  type RecallMark,
  type RecallSubject,
  recallCounts,
  recallMarkIndexes,
  recallMarks,
  recalls,
  remedies,
} from "../../records/recalls.ts";
import { installedParts, units } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";
import { markAdded, markCleared } from "./recall-events.ts";
import { holdersOf } from "./transitions.ts";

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
  const { open, blocks, added, isPending } = countsOf(ctx, subject);
  ctx.put(recallCounts, subject, {
    open: open + by,
    blocks: ctx.require(recalls, recall).isBlock ? blocks + by : blocks,
    added: by > 0 ? added + 1 : added,
    isPending,
  });
  return open;
}

function putMark(ctx: Context, subject: RecallSubject, index: number, mark: RecallMark): void {
  ctx.put(recallMarks, { subject, index }, mark);
  ctx.put(recallMarkIndexes, { recall: mark.recall, subject }, index);
}

function addMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject, isInPart: boolean): boolean {
  if (markOf(ctx, recall, subject)?.isInPart === isInPart) return false;
  const existing = ctx.get(recallMarkIndexes, { recall, subject });
  const index = existing ?? changeCounts(ctx, recall, subject, 1);
  putMark(ctx, subject, index, { recall, isInPart });
  const holders = holdersOfSubject(ctx, subject);
  if (holders !== undefined) ctx.emit(markAdded, { recall, subject, ...holders, isInPart });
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

/** Recomputes one recall's mark on a unit and on the assemblies above it. Returns whether the unit's changed. */
export function updateUnitMark(ctx: Context, recall: Id<"rcll">, id: Id<"unit">, isReached = false): boolean {
  const subject = { kind: "unit", id } as const;
  const { parent } = ctx.require(units, id);
  const isOwn =
    (isReached || markOf(ctx, recall, subject)?.isInPart === false) && !isRepaired(ctx, recall, id);
  const applies =
    ctx.require(recalls, recall).status === "OPEN" &&
    (isOwn || installedParts(ctx, id).some((it) => isMarked(ctx, recall, { kind: "unit", id: it.unit })));
  const isChanged = applies ? addMark(ctx, recall, subject, !isOwn) : removeMark(ctx, recall, subject);
  if (isChanged && parent !== undefined) updateUnitMark(ctx, recall, parent);
  return isChanged;
}

/** Marks the subject if the recall is open, and clears it otherwise. Returns whether that changed anything. */
export function applyRecall(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): boolean {
  if (subject.kind === "unit") return updateUnitMark(ctx, recall, subject.id, true);
  const isOpen = ctx.require(recalls, recall).status === "OPEN";
  return isOpen ? addMark(ctx, recall, subject, false) : removeMark(ctx, recall, subject);
}
