/** What marks mean when a record is created, used, sold or installed. See docs/spec/modules/recalls.md. */
import type { Id } from "@touchmark/core";
import { includesId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { jobs } from "../../records/fabrication.ts";
import {
  coversIssuer,
  DESIGNER_MARKS_MAX,
  forwardLinks,
  INHERITED_MARKS_MAX,
  jobAcknowledgements,
  linkCounts,
  type Recall,
  type RecallMark,
  type RecallSubject,
  recallCounts,
  recalls,
  subjectsOfUnit,
} from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";
import { emitUnitEvent } from "./digital-thread.ts";
import { recallAcknowledged } from "./recall-events.ts";
import { applyRecall, isRepaired, markOf, marksOf, openMarkCount, updateUnitMark } from "./recall-marks.ts";
import { recheckAssemblyLater } from "./recall-queue.ts";

function subjectsOf(state: StateView, id: Id<"unit">): readonly RecallSubject[] {
  const unit = state.get(units, id);
  return unit === undefined ? [] : subjectsOfUnit(id, unit);
}

/** Whether the recall has marked the unit itself or its version. */
export function hasReachedUnit(state: StateView, recall: Id<"rcll">, unit: Id<"unit">): boolean {
  return subjectsOf(state, unit).some((it) => markOf(state, recall, it)?.isInPart === false);
}

/** RC-4: whether an open recall applies to the unit or to one of its parts. */
export function isAffected(state: StateView, id: Id<"unit">): boolean {
  return subjectsOf(state, id).some(
    (subject) =>
      // Assuming the worst costs only an acknowledgement, and keeps a flood of marks from hiding an open recall.
      openMarkCount(state, subject) > INHERITED_MARKS_MAX ||
      marksOf(state, subject).some((it) => it.isInPart || !isRepaired(state, it.recall, id)),
  );
}

/** RC-6: the number of marks that the unit and its version have ever had. */
export function markCountOf(state: StateView, id: Id<"unit">): number {
  return subjectsOf(state, id).reduce((sum, it) => sum + (state.get(recallCounts, it)?.added ?? 0), 0);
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

/** RC-13: only one issuer's excess can be omitted. Omitting other marks would let junk hide a real recall. */
function requireFewMarks(ctx: Context, subject: RecallSubject): readonly RecallMark[] {
  const { open = 0, excessIssuer } = ctx.get(recallCounts, subject) ?? {};
  check(open <= INHERITED_MARKS_MAX || excessIssuer !== undefined, "TOO_MANY_RECALLS", {
    max: INHERITED_MARKS_MAX,
  });
  return marksOf(ctx, subject);
}

/** A unit first takes the marks of its version that have not reached it. */
function marksToInherit(ctx: Context, from: RecallSubject): readonly RecallMark[] {
  if (from.kind === "unit") {
    const version = { kind: "version", id: ctx.require(units, from.id).version } as const;
    for (const { recall } of requireFewMarks(ctx, version)) applyRecall(ctx, recall, from);
  }
  return requireFewMarks(ctx, from);
}

function addLink(ctx: Context, from: RecallSubject, to: RecallSubject): void {
  const index = ctx.get(linkCounts, from) ?? 0;
  ctx.put(forwardLinks, { from, index }, to);
  ctx.put(linkCounts, from, index + 1);
}

/** RC-3, RC-13: records that the new record `to` was made from `from`, and gives it the marks of `from`. */
export function linkInput(ctx: Context, from: RecallSubject, to: RecallSubject): void {
  addLink(ctx, from, to);
  const marks = marksToInherit(ctx, from).filter((it) => !it.isInPart);
  for (const { recall } of marks) applyRecall(ctx, recall, to);
  if (marks.length > 0) requireFewMarks(ctx, to);
}

export const MARKED_LOT_CODES = ["LOT_RECALLED", "LOT_BLOCKED", "TOO_MANY_RECALLS"] as const;

/** RC-14: refuses a lot with a block, or with a recall that the job's maker has not acknowledged. */
export function requireUsableLot(ctx: Context, job: Id<"job">, lot: Id<"lot">): void {
  let notices: readonly (Recall | undefined)[] | undefined;
  for (const { recall } of requireFewMarks(ctx, { kind: "lot", id: lot })) {
    const { isBlock, issuer } = ctx.require(recalls, recall);
    check(!isBlock, "LOT_BLOCKED", { lot });
    const acknowledged = ctx.get(jobAcknowledgements, job) ?? [];
    if (includesId(acknowledged, recall)) continue;
    notices ??= acknowledged.map((it) => ctx.get(recalls, it));
    check(coversIssuer(notices, issuer), "LOT_RECALLED", { lot, recall });
  }
}

/** Checks the lots of a new job, and links the job to them, to its version and to its machine. */
export function linkJob(ctx: Context, id: Id<"job">, acknowledged: readonly Id<"rcll">[] | undefined): void {
  const { lots, version, machine } = ctx.require(jobs, id);
  const job = { kind: "job", id } as const;
  if (acknowledged !== undefined) ctx.put(jobAcknowledgements, id, acknowledged);
  for (const { lot } of lots) {
    requireUsableLot(ctx, id, lot);
    linkInput(ctx, { kind: "lot", id: lot }, job);
  }
  addLink(ctx, { kind: "version", id: version }, job);
  if (machine !== undefined) addLink(ctx, { kind: "machine", id: machine }, job);
}

/** The marks of a version apply even without a copy (RC-4), so their number never stops production. */
export function linkNewUnit(ctx: Context, id: Id<"unit">, job: Id<"job">, version: Id<"vers">): void {
  const unit = { kind: "unit", id } as const;
  linkInput(ctx, { kind: "job", id: job }, unit);
  const marks = marksOf(ctx, { kind: "version", id: version }).slice(0, DESIGNER_MARKS_MAX);
  for (const { recall } of marks) applyRecall(ctx, recall, unit);
}

/** RC-5: call after installing the part. */
export function markAssembly(ctx: Context, assembly: Id<"unit">, part: Id<"unit">): void {
  for (const { recall } of marksToInherit(ctx, { kind: "unit", id: part }))
    updateUnitMark(ctx, recall, assembly);
}

/** RC-5: call after removing a part. No number of marks prevents a removal. */
export function recheckAssembly(ctx: Context, id: Id<"unit">, part: Id<"unit">, owner: Id<"acct">): void {
  const subject = { kind: "unit", id: part } as const;
  const count = openMarkCount(ctx, subject);
  const marks = marksOf(ctx, subject);
  for (const { recall } of marks) updateUnitMark(ctx, recall, id);
  if (marks.length < count) recheckAssemblyLater(ctx, id, owner);
}
