/** RC-3, RC-12: starts a recall or its withdrawal, and follows the forward links in bounded steps. */

import { assert, DAY, equalBytes, HOUR, type Id, must } from "@touchmark/core";
import {
  budgetLevel,
  type Context,
  check,
  companyBudgetOf,
  fundAccount,
  isSameId,
  withoutId,
} from "@touchmark/engine";
import { designs, designVersions } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { batchDetails, batches, lots, WARNED_LOTS_MAX, warnedLots } from "../../records/materials.ts";
import {
  blockWarnings,
  ISSUER_MARKS_MAX,
  isQualityCause,
  jobPeriods,
  type QualitySource,
  qualitySources,
  type Recall,
  type RecallSource,
  type RecallSubject,
  recallConsents,
  recallMarks,
  recallSources,
  recalls,
  type SpreadTask,
  subjectsOfSource,
} from "../../records/recalls.ts";
import { recallOpened, recallWithdrawn } from "./events.ts";
import { passRecycling, reachOfFailure } from "./inspection-reach.ts";
import { currentLink, isClosedTo } from "./links.ts";
import { advanceCopy, passRecall, updatePending } from "./mark-copies.ts";
import { isAtMarkLimit, isWaiting, releaseMark, reserveMark } from "./mark-limit.ts";
import { applyRecall, countsOf, isRepaired, markOf, updateUnitMark } from "./marks.ts";
import { addNotice } from "./new-notice.ts";
import { advanceLabels, showLotOnLabels } from "./piece-labels.ts";
import {
  blockerOf,
  changeQueue,
  countRecallTask,
  followLater,
  originatorOf,
  queueOf,
  spreadLater,
  TURN_STEPS_MAX,
} from "./spread-queue.ts";

const SPREADING_RECALLS_MAX = 64;
/** Opening is essential (L-57), so without this limit an issuer could add debt without end. */
const DEBT_LIMIT = { level: DAY, interval: HOUR, wasted: 16 } as const;

/** CO-2: the maker could otherwise return a marked lot's inputs through an unmarked lot of the same batch. */
function recordWarnedLot(ctx: Context, lot: Id<"lot">): void {
  // A preview cannot read a lot that has been sold.
  const { batch, owner } = ctx.get(lots, lot) ?? {};
  if (batch === undefined || equalBytes(batch, lot) || !isSameId(ctx.require(batches, batch).maker, owner)) {
    return;
  }
  const others = withoutId(ctx.get(warnedLots, batch) ?? [], lot).filter(
    (id) => countsOf(ctx, { kind: "lot", id }).open > 0,
  );
  ctx.put(warnedLots, batch, [...others, lot].slice(0, WARNED_LOTS_MAX));
}

/** OP-7: a recall of one delivery also starts at the first delivery of its outside batch. */
function firstDeliveries(
  ctx: Context,
  recall: Id<"rcll">,
  subjects: readonly RecallSubject[],
): readonly RecallSubject[] {
  return subjects.flatMap((it) => {
    const id = it.kind === "lot" ? ctx.get(batchDetails, it.id)?.firstDelivery : undefined;
    return id && ctx.require(recalls, recall).cause === "recall" ? [{ kind: "lot", id } as const] : [];
  });
}

function spreadFrom(
  ctx: Context,
  recall: Id<"rcll">,
  subjects: readonly RecallSubject[],
  labelPayer?: Id<"acct">,
): void {
  for (const subject of [...subjects, ...firstDeliveries(ctx, recall, subjects)]) {
    if (subject.kind !== "machine") applyRecall(ctx, recall, subject, "issuer");
    // A machine has no marks, but its recalls have the same limit.
    else if (ctx.require(recalls, recall).status === "OPEN") reserveMark(ctx, recall, subject, "nobody");
    else releaseMark(ctx, recall, subject);
    if (isWaiting(ctx, recall, subject)) countWastedNotice(ctx, recall);
    const { status, cause } = ctx.require(recalls, recall);
    // SH-5: the only earlier link of a shipped lot leads to its accepted goods, which only their owner can mark.
    if (status !== "OPEN" || cause !== "readings") followLater(ctx, recall, subject);
    if (subject.kind !== "lot" || status !== "OPEN") continue;
    recordWarnedLot(ctx, subject.id);
    showLotOnLabels(ctx, subject.id, labelPayer ?? originatorOf(ctx, recall), recall);
  }
}

/** RC-30: marking all the listed jobs at once would exceed the cost of a transaction or of a timer's run. */
function spreadFromSource(ctx: Context, recall: Id<"rcll">, source: RecallSource): void {
  if (source.kind === "jobs") spreadLater(ctx, { kind: "jobs", recall, left: source.ids.length });
  else spreadFrom(ctx, recall, subjectsOfSource(source));
}

function isInDebt(ctx: Context, issuer: Id<"acct">): boolean {
  return budgetLevel(ctx, companyBudgetOf(ctx, issuer, "notices"), ctx.now) > DEBT_LIMIT.level;
}

/**
 * RC-12: slows an issuer that is at a limit. Rivals add to its work, so it can still open one notice per hour. RC-18
 * limits its open notices on each record, but notices that are withdrawn, or that wait there, could add debt without end.
 */
export function countOpening(ctx: Context, issuer: Id<"acct">): void {
  const { spreading, openedAt, wastedInDebt = 0 } = queueOf(ctx, issuer);
  const hasDebt = isInDebt(ctx, issuer);
  changeQueue(ctx, issuer, { openedAt: ctx.now, ...(!hasDebt && { wastedInDebt: undefined }) });
  check(!hasDebt || wastedInDebt < DEBT_LIMIT.wasted, "RECALL_LIMIT", {
    reason: `${wastedInDebt} of your notices were withdrawn or had no place during your debt, so wait until it falls`,
  });
  if (openedAt === undefined || ctx.now - openedAt >= DEBT_LIMIT.interval) return;
  check(spreading < SPREADING_RECALLS_MAX, "RECALL_LIMIT", {
    reason: `${SPREADING_RECALLS_MAX} of your recalls are still spreading`,
  });
  check(!hasDebt, "RECALL_LIMIT", { reason: "your debt for spreading notices allows one per hour" });
}

/** RC-12: counts a notice that is withdrawn, or waits at its source. Other parties control the remaining causes. */
function countWastedNotice(ctx: Context, recall: Id<"rcll">): void {
  const { cause } = ctx.require(recalls, recall);
  const issuer = originatorOf(ctx, recall);
  if ((cause === "recall" || cause === "block" || cause === "failure") && isInDebt(ctx, issuer)) {
    changeQueue(ctx, issuer, { wastedInDebt: (queueOf(ctx, issuer).wastedInDebt ?? 0) + 1 });
  }
}

/** QU-2: the owner's earlier jobs and splits are linked from the inspected lot, which may have no mark. */
function followInspectedLot(
  ctx: Context,
  recall: Id<"rcll">,
  { subjects, inspected }: Pick<QualitySource, "subjects" | "inspected">,
): void {
  if (inspected !== undefined && !subjects.some((it) => equalBytes(it.id, inspected.lot))) {
    followLater(ctx, recall, { kind: "lot", id: inspected.lot });
  }
}

const QUALITY_REASONS = {
  failure: "These goods, or their material, failed an inspection or a test",
  breach: "These goods, or their material, were outside their transport limits",
  seal: "A seal of these goods, or of their material, was opened, cloned or reported by its issuer",
  readings:
    "A despatch of these goods, or of their material, was reversed or not accepted, and its logger can still report a breach",
} as const;

/**
 * RC-19: the acting participant is the author. The notice shows only its role, because a customer must not learn who
 * ships to its supplier. Emits `markAdded`. No limit refuses it, or a party could prevent the warning by reaching one.
 */
export function openQualityNotice(
  ctx: Context,
  cause: keyof typeof QUALITY_REASONS,
  as: Recall["as"],
  subjects: readonly RecallSubject[],
  {
    labelPayer,
    ...finding
  }: Pick<QualitySource, "standard" | "inspected" | "seal"> & { readonly labelPayer?: Id<"acct"> } = {},
): Id<"rcll"> {
  const originator = ctx.acting;
  const recall = addNotice(ctx, originator, {
    issuer: fundAccount(ctx),
    as,
    cause,
    version: undefined,
    reason: QUALITY_REASONS[cause],
    notice: undefined,
  });
  ctx.put(qualitySources, recall, { originator, subjects, ...finding });
  spreadFrom(ctx, recall, subjects, labelPayer);
  followInspectedLot(ctx, recall, { subjects, ...finding });
  return recall;
}

/** The acting participant is the issuer. Emits `recallOpened` and `markAdded`. */
export function openRecall(
  ctx: Context,
  source: RecallSource,
  notice: Pick<Recall, "as" | "cause" | "version" | "reason" | "notice" | "isByOtherMaker">,
): Id<"rcll"> {
  const issuer = ctx.acting;
  countOpening(ctx, issuer);
  const recall = addNotice(ctx, issuer, { ...notice, issuer });
  ctx.put(recallSources, recall, source);
  ctx.emit(recallOpened, { recall, issuer, version: notice.version, reason: notice.reason });
  for (const subject of subjectsOfSource(source)) {
    check(!isAtMarkLimit(ctx, recall, subject), "RECALL_LIMIT", {
      reason: `${ISSUER_MARKS_MAX} of your recalls already apply to this ${subject.kind}`,
    });
  }
  spreadFromSource(ctx, recall, source);
  return recall;
}

/** RC-7: emits `recallWithdrawn` and MARK_EVENTS. No limit refuses a withdrawal. */
export function endRecall(ctx: Context, recall: Id<"rcll">, by: Id<"acct"> | undefined): void {
  ctx.put(recalls, recall, { ...ctx.require(recalls, recall), status: "WITHDRAWN" });
  ctx.emit(recallWithdrawn, { recall, by });
  countWastedNotice(ctx, recall);
  if (!isQualityCause(ctx.require(recalls, recall).cause)) {
    return spreadFromSource(ctx, recall, ctx.require(recallSources, recall));
  }
  // A preview cannot read the source.
  const { subjects = [], inspected } = ctx.get(qualitySources, recall) ?? {};
  spreadFrom(ctx, recall, subjects);
  followInspectedLot(ctx, recall, { subjects, inspected });
  if (subjects[0]?.kind === "lot") clearVerdict(ctx, recall, subjects[0].id);
}

/** RC-19: without its marks, a failed batch could be sold with no warning although no job can use it. */
function clearVerdict(ctx: Context, failure: Id<"rcll">, id: Id<"lot">): void {
  const batch = ctx.get(batches, id);
  if (batch?.failure !== undefined && equalBytes(batch.failure, failure)) {
    ctx.put(batches, id, { ...batch, verdict: "NONE", failure: undefined });
  }
}

function machineRecallCovers(ctx: Context, recall: Id<"rcll">, job: Id<"job">): boolean {
  const { issuer, as } = ctx.require(recalls, recall);
  const source = ctx.require(recallSources, recall);
  const { maker, status } = ctx.require(jobs, job);
  const period = ctx.get(jobPeriods, job);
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

type Follow = Extract<SpreadTask, { kind: "follow" }>;

function endBlockWarning(ctx: Context, block: Id<"rcll">, subject: RecallSubject): void {
  const warning = ctx.get(blockWarnings, { block, subject });
  if (warning === undefined) return;
  ctx.remove(blockWarnings, { block, subject });
  if (ctx.require(recalls, warning).status === "OPEN") endRecall(ctx, warning, undefined);
}

function followLink(ctx: Context, { recall, from, payer }: Follow, index: number): void {
  const link = currentLink(ctx, from, index);
  const { to } = link;
  const { status, cause } = ctx.require(recalls, recall);
  const isOpen = status === "OPEN";
  const reach = cause === "failure" ? reachOfFailure(ctx, recall, from, index) : "target";
  if (reach === "returns") followLater(ctx, recall, to, payer);
  if (isOpen && reach !== "target") return;
  const isFromAmendment = payer !== undefined && !isSameId(payer, blockerOf(ctx, recall));
  if (isOpen && isClosedTo(ctx, recall, link, isFromAmendment)) return;
  if (!isOpen && cause === "block") endBlockWarning(ctx, recall, to);
  if (isOpen && to.kind === "unit" && isRepaired(ctx, recall, to.id)) return;
  if (isOpen && from.kind === "machine" && to.kind === "job" && !machineRecallCovers(ctx, recall, to.id)) {
    return;
  }
  // A version's marks apply to new units without a copy (RC-4), so its recall only passes through its jobs.
  const isNew =
    (from.kind === "version" && to.kind === "job") ||
    passRecall(ctx, recall, markOf(ctx, recall, from), link, "spread");
  // PC-9: none of the earlier lots of returned pieces gets this mark, or the warning that replaces a block.
  if (isOpen && (isNew || cause === "block") && link.kind === "mayContainNow" && to.kind === "lot") {
    showLotOnLabels(ctx, to.id, must(link.author, "the author of a correction"));
  }
  const isNewlyRecycled = cause === "failure" && passRecycling(ctx, recall, from, to);
  // A unit's mark also changes with its parts and its version, so it does not show that the links were followed.
  const isIncomplete = isNewlyRecycled || to.kind === "unit";
  if (isNew || (isIncomplete && !isWaiting(ctx, recall, to))) followLater(ctx, recall, to, payer);
}

/** RC-30: the jobs can have several products, and the issuer may write only on the pages of its own. */
function markOwnProduct(ctx: Context, recall: Id<"rcll">, job: Id<"job">): void {
  const { issuer, status } = ctx.require(recalls, recall);
  const { version, made } = ctx.require(jobs, job);
  const { owner } = ctx.require(designs, ctx.require(designVersions, version).design);
  if (status !== "OPEN" || (made > 0 && equalBytes(owner, issuer))) {
    applyRecall(ctx, recall, { kind: "product", id: version });
  }
}

function advanceJobs(ctx: Context, task: Extract<SpreadTask, { kind: "jobs" }>): number {
  const { recall } = task;
  const left = Math.max(0, task.left - TURN_STEPS_MAX);
  const source = ctx.require(recallSources, recall);
  assert(source.kind === "jobs", "the task belongs to a recall of jobs");
  for (const id of source.ids.slice(left, task.left)) {
    const job = { kind: "job", id } as const;
    if (applyRecall(ctx, recall, job, "issuer")) followLater(ctx, recall, job);
    markOwnProduct(ctx, recall, id);
  }
  if (left === 0) countRecallTask(ctx, task, -1);
  return left;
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
  if (task.kind === "jobs") return advanceJobs(ctx, task);
  if (task.kind === "labels") return advanceLabels(ctx, task);
  if (task.kind === "copy") {
    advanceCopy(ctx, task, account);
    return 0;
  }
  const left = Math.max(0, task.left - TURN_STEPS_MAX);
  for (let index = task.left - 1; index >= left; index--) {
    if (task.kind === "follow") followLink(ctx, task, index);
    else recheckMark(ctx, task.unit, index);
  }
  if (task.kind === "recheck") updatePending(ctx, { kind: "unit", id: task.unit });
  else if (left === 0) countRecallTask(ctx, task, -1);
  return left;
}
