/** RC-3, RC-12: starts a recall or its withdrawal, and follows the forward links in bounded steps. */

import { DAY, equalBytes, HOUR, type Id } from "@touchmark/core";
import { budgetLevel, budgetOf } from "../../engine/limits/budgets.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { jobs } from "../../records/fabrication.ts";
import {
  forwardLinks,
  ISSUER_MARKS_MAX,
  issuedRecalls,
  jobPeriods,
  type Recall,
  type RecallSource,
  type RecallSubject,
  recallConsents,
  recallMarks,
  recallSources,
  recalls,
  type SpreadTask,
  spreadProgress,
  subjectsOfSource,
} from "../../records/recalls.ts";
import { advanceLabels, showLotOnLabels } from "./piece-labels.ts";
import { isWaiting, releaseMark, reserveMark } from "./recall-cap.ts";
import { advanceCopy, updatePending } from "./recall-copies.ts";
import { recallOpened, recallWithdrawn } from "./recall-events.ts";
import { applyRecall, isRepaired, updateUnitMark } from "./recall-marks.ts";
import {
  changeQueue,
  chargeSteps,
  followLater,
  queueOf,
  setSpreading,
  TURN_STEPS_MAX,
} from "./recall-queue.ts";

const SPREADING_RECALLS_MAX = 64;
/** Opening is essential (L-57), so without this limit an issuer could add debt without end. */
const DEBT_LIMIT = { level: DAY, interval: HOUR } as const;

function spreadFrom(ctx: Context, recall: Id<"rcll">, source: RecallSource): void {
  for (const subject of subjectsOfSource(source)) {
    if (subject.kind !== "machine") applyRecall(ctx, recall, subject);
    // A machine has no marks, but its recalls have the same limit.
    else if (ctx.require(recalls, recall).status === "OPEN") reserveMark(ctx, recall, subject);
    else releaseMark(ctx, recall, subject);
    followLater(ctx, recall, subject);
    if (subject.kind === "lot" && ctx.require(recalls, recall).status === "OPEN")
      showLotOnLabels(ctx, subject.id);
  }
}

function requireWithinLimits(ctx: Context, issuer: Id<"acct">): void {
  const { spreading, openedAt } = queueOf(ctx, issuer);
  check(spreading < SPREADING_RECALLS_MAX, "RECALL_LIMIT", {
    reason: `${SPREADING_RECALLS_MAX} of your recalls are still spreading`,
  });
  if (openedAt === undefined || ctx.now - openedAt >= DEBT_LIMIT.interval) return;
  const level = budgetLevel(ctx, budgetOf(ctx, { account: issuer, by: "key" }), ctx.now);
  check(level <= DEBT_LIMIT.level, "RECALL_LIMIT", {
    reason: "your storage debt allows one recall per hour",
  });
}

/** The acting participant is the issuer. Emits `recallOpened` and `markAdded`. */
export function openRecall(
  ctx: Context,
  source: RecallSource,
  notice: Pick<Recall, "as" | "isBlock" | "version" | "reason" | "notice">,
): Id<"rcll"> {
  const [recall, issuer, openedAt] = [ctx.newId("rcll"), ctx.acting, ctx.now];
  requireWithinLimits(ctx, issuer);
  const { issued } = queueOf(ctx, issuer);
  changeQueue(ctx, issuer, { openedAt, issued: issued + 1 });
  ctx.put(issuedRecalls, { issuer, index: issued }, recall);
  ctx.put(recalls, recall, { ...notice, issuer, openedAt, isSpreading: false, status: "OPEN" });
  ctx.put(recallSources, recall, source);
  ctx.emit(recallOpened, { recall, issuer, version: notice.version, reason: notice.reason });
  spreadFrom(ctx, recall, source);
  for (const subject of subjectsOfSource(source))
    check(!isWaiting(ctx, recall, subject), "RECALL_LIMIT", {
      reason: `${ISSUER_MARKS_MAX} of your recalls already apply to this ${subject.kind}`,
    });
  return recall;
}

/** RC-7: emits `recallWithdrawn` and MARK_EVENTS. No limit refuses a withdrawal. */
export function endRecall(ctx: Context, recall: Id<"rcll">, by: Id<"acct"> | undefined): void {
  ctx.put(recalls, recall, { ...ctx.require(recalls, recall), status: "WITHDRAWN" });
  ctx.emit(recallWithdrawn, { recall, by });
  spreadFrom(ctx, recall, ctx.require(recallSources, recall));
}

function machineRecallCovers(ctx: Context, recall: Id<"rcll">, job: Id<"job">): boolean {
  const [{ issuer, as }, source] = [ctx.require(recalls, recall), ctx.require(recallSources, recall)];
  const [{ maker, status }, period] = [ctx.require(jobs, job), ctx.get(jobPeriods, job)];
  // Buying a used machine gives no right to recall what its previous owner made.
  if (as === "producer" && !equalBytes(issuer, maker)) return false;
  if (source.kind !== "machine" || period === undefined) return false;
  if (as === "certifier") {
    const subject = { kind: "machine", id: source.id } as const;
    const consent = ctx.get(recallConsents, { subject, producer: maker, certifier: issuer });
    if (consent === undefined || period.from > (consent.until ?? period.from)) return false;
  }
  return period.from <= source.to && (status === "RUNNING" || period.to >= source.from);
}

function followLink(ctx: Context, recall: Id<"rcll">, from: RecallSubject, index: number): void {
  const to = ctx.require(forwardLinks, { from, index });
  const isOpen = ctx.require(recalls, recall).status === "OPEN";
  if (isOpen && to.kind === "unit" && isRepaired(ctx, recall, to.id)) return;
  if (isOpen && from.kind === "machine" && to.kind === "job" && !machineRecallCovers(ctx, recall, to.id))
    return;
  // A version's marks apply to new units without a copy (RC-4), so its recall only passes through its jobs.
  const isNew = (from.kind === "version" && to.kind === "job") || applyRecall(ctx, recall, to);
  // A unit's mark also changes with its parts and its version, so it does not show that the links were followed.
  if (isNew || (to.kind === "unit" && !isWaiting(ctx, recall, to))) followLater(ctx, recall, to);
}

function recordSteps(ctx: Context, recall: Id<"rcll">, count: number, isTaskDone: boolean): void {
  const before = ctx.require(spreadProgress, recall);
  const [tasks, steps] = [before.tasks - Number(isTaskDone), before.steps + count];
  chargeSteps(ctx, ctx.require(recalls, recall).issuer, before.steps, steps);
  if (tasks > 0) return ctx.put(spreadProgress, recall, { tasks, steps });
  ctx.remove(spreadProgress, recall);
  setSpreading(ctx, recall, false);
}

function recheckMark(ctx: Context, id: Id<"unit">, index: number): void {
  const mark = ctx.get(recallMarks, { subject: { kind: "unit", id }, index });
  if (mark !== undefined) updateUnitMark(ctx, mark.recall, id);
}

/** Counts down, so that a mark that moves to a lower index meanwhile is not missed. */
export function advanceMarks(
  ctx: Context,
  task: Exclude<SpreadTask, { kind: "withdraw" }>,
  account: Id<"acct">,
): number {
  if (task.kind === "labels") return advanceLabels(ctx, task.lot, task.left, account);
  if (task.kind === "copy") {
    advanceCopy(ctx, task, account);
    return 0;
  }
  const left = Math.max(0, task.left - TURN_STEPS_MAX);
  for (let index = task.left - 1; index >= left; index--) {
    if (task.kind === "follow") followLink(ctx, task.recall, task.from, index);
    else recheckMark(ctx, task.unit, index);
  }
  if (task.kind === "follow") recordSteps(ctx, task.recall, task.left - left, left === 0);
  else updatePending(ctx, { kind: "unit", id: task.unit });
  return left;
}
