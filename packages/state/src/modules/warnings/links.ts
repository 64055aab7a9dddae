/** Links goods to the records that they were made from. See docs/spec/modules/recalls.md. */

import { bytesToKey, type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import {
  forwardLinks,
  isResolved,
  linkCounts,
  type MarkDecision,
  type RecallSubject,
  VERSION_MARKS_MAX,
} from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { copyMarks, updatePending } from "./mark-copies.ts";
import { applyRecall, countsOf, marksOf, setDecision, updateUnitMark } from "./marks.ts";
import { recheckAssemblyLater } from "./spread-queue.ts";
import { acknowledgeMarks, requireUsableLot } from "./usable-lots.ts";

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
