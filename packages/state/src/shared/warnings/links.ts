/** Links goods to the records that they were made from. See docs/spec/manufacturing/modules/recalls.md. */

import { bytesToKey, equalBytes, type Id, must } from "@touchmark/core";
import { type Context, includesId } from "@touchmark/engine";
import { jobCorrections, jobs } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import {
  type ForwardLink,
  forwardLinks,
  isResolved,
  linkCounts,
  type MarkDecision,
  type RecallMark,
  type RecallSubject,
  spreadProgress,
  VERSION_MARKS_MAX,
} from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { copyMarks, updatePending } from "./mark-copies.ts";
import { applyRecall, countsOf, marksOf, setDecision, updateUnitMark } from "./marks.ts";
import { recheckAssemblyLater } from "./spread-queue.ts";
import { acknowledgeMarks, requireUsableLot } from "./usable-lots.ts";

/** A unit first takes the marks of its version that have not reached it. */
function inheritMarks(ctx: Context, from: RecallSubject, across: ForwardLink): readonly RecallMark[] {
  if (from.kind === "unit") {
    copyMarks(
      ctx,
      { kind: "version", id: ctx.require(units, from.id).version },
      { kind: "contains", to: from },
    );
  }
  return copyMarks(ctx, from, across);
}

/**
 * RC-3, RC-13: the only writer of links. It gives `to` the marks of `from`, and returns those that it copied at once.
 *
 * - `contains`: the goods were made from `from`. Every notice crosses the link.
 * - `mayContain`: the acting participant's statement. A block crosses it as that participant's warning (RC-15).
 * - `mayContainNow`: the same, but only for the present notices (CO-2). `to` must be a new lot.
 */
export function link(
  ctx: Context,
  kind: ForwardLink["kind"],
  from: RecallSubject,
  to: RecallSubject,
): readonly RecallMark[] {
  const index = ctx.get(linkCounts, from) ?? 0;
  const record = { kind, to, author: kind === "contains" ? undefined : ctx.acting };
  ctx.put(forwardLinks, { from, index }, record);
  ctx.put(linkCounts, from, index + 1);
  // A machine has no marks, and those of a version apply to a job's units without a copy (RC-4).
  return to.kind === "job" && from.kind !== "lot" ? [] : inheritMarks(ctx, from, record);
}

/**
 * RC-3: a job only "may contain" a lot of which it has consumed nothing or returned everything, or which it first
 * consumed after its first output.
 */
export function currentLink(ctx: Context, from: RecallSubject, index: number): ForwardLink {
  const stored = ctx.require(forwardLinks, { from, index });
  if (from.kind !== "lot" || stored.to.kind !== "job") return stored;

  const job = ctx.require(jobs, stored.to.id);
  const { consumed = 0, isLateInput } = job.lots.find((it) => equalBytes(it.lot, from.id)) ?? {};
  const isOriginal = !includesId(ctx.get(jobCorrections, stored.to.id)?.linked ?? [], from.id);
  const isContained = isOriginal && consumed > 0 && !isLateInput;
  return isContained ? stored : { ...stored, kind: "mayContain", author: job.maker };
}

/**
 * CO-2: only a notice that has been spreading ever since the return completes a final copy. An amendment can start an
 * old notice again, and could otherwise mark the goods long after their sale.
 */
export function isClosedTo(
  ctx: Context,
  recall: Id<"rcll">,
  { kind, to }: ForwardLink,
  isFromAmendment: boolean,
): boolean {
  if (kind !== "mayContainNow" || to.kind !== "lot") return false;
  const { since } = ctx.require(spreadProgress, recall);
  const { registeredAt } = ctx.require(lots, to.id);
  // CO-8: the inputs that an amendment returns never met the lots that it adds.
  return isFromAmendment ? since >= registeredAt : since > registeredAt;
}

/** QU-6: a mixture is only as good as its worst input. */
function commonDecision(a: MarkDecision | undefined, b: MarkDecision | undefined): MarkDecision | undefined {
  if (a === b) return a;
  return isResolved(a) && isResolved(b) ? "accepted" : undefined;
}

/** QU-6: links a record that consists of the inputs' present goods, and so keeps their decisions. */
export function linkGoods(ctx: Context, inputs: readonly RecallSubject[], to: RecallSubject): void {
  const marks = inputs.flatMap((from) => link(ctx, "contains", from, to));
  if (marks.every((it) => it.decision === undefined) || countsOf(ctx, to).isPending) return;
  // The order is that of the inputs and their marks, so it is deterministic.
  for (const copies of Map.groupBy(marks, (it) => bytesToKey(it.recall)).values()) {
    const decision = copies.map((it) => it.decision).reduce(commonDecision);
    if (to.kind === "lot" || isResolved(decision)) {
      setDecision(ctx, must(copies[0], "a mark").recall, to, decision);
    }
  }
}

/** Checks the lots of a new job, and links the job to them, to its version and to its machine. */
export function linkJob(ctx: Context, id: Id<"job">, acknowledged: number | undefined): void {
  const { lots: reserved, version, machine } = ctx.require(jobs, id);
  const job = { kind: "job", id } as const;
  if (acknowledged !== undefined) acknowledgeMarks(ctx, id, acknowledged);
  for (const { lot } of reserved) requireUsableLot(ctx, id, lot);
  const inputs = reserved.map(({ lot }) => ({ kind: "lot", id: lot }) as const);
  linkGoods(ctx, inputs, job);
  link(ctx, "contains", { kind: "version", id: version }, job);
  if (machine !== undefined) link(ctx, "contains", { kind: "machine", id: machine }, job);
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
  inheritMarks(ctx, { kind: "unit", id: part }, { kind: "contains", to: { kind: "unit", id: assembly } });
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
