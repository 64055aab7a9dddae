/** RC-13: an operation copies a bounded number of an input's marks, and the timer copies the rest. */
import type { Id } from "@touchmark/core";
import { type Context, isSameId } from "@touchmark/engine";
import { batches, lots } from "../../records/materials.ts";
import {
  blockWarnings,
  type ForwardLink,
  INHERITED_MARKS_MAX,
  pendingCopies,
  type RecallMark,
  type RecallSubject,
  recallCounts,
  recallMarks,
  recalls,
  type SpreadTask,
  spreadProgress,
  waitingCopies,
  waitingCopyCounts,
} from "../../records/recalls.ts";
import { installedParts, units } from "../../records/units.ts";
import { markAdded } from "./events.ts";
import {
  applyRecall,
  countsOf,
  isMarked,
  markOf,
  marksOf,
  reopenMark,
  setMayContain,
  updateUnitMark,
} from "./marks.ts";
import { openCorrectionNotice } from "./new-notice.ts";
import { followLater, queueWork, resumeWork, STEP_BYTES, TURN_STEPS_MAX } from "./spread-queue.ts";

/** After this many quota units, a transaction copies only one mark of each input. */
const COPY_COST_MAX = 500;

function marksToCopy(ctx: Context): number {
  return ctx.cost < COPY_COST_MAX ? INHERITED_MARKS_MAX : 1;
}

type Copy = Extract<SpreadTask, { kind: "copy" }>;

function waitForInput(ctx: Context, task: Copy, sender: Id<"acct">): void {
  const index = ctx.get(waitingCopyCounts, task.from) ?? 0;
  ctx.put(waitingCopies, { from: task.from, index }, { sender, task });
  ctx.put(waitingCopyCounts, task.from, index + 1);
}

/** Queues one of the copies that wait for this input. That copy's turn queues the next. */
function resumeCopy(ctx: Context, from: RecallSubject): void {
  const count = ctx.get(waitingCopyCounts, from);
  if (count === undefined) return;
  const key = { from, index: count - 1 };
  const { sender, task } = ctx.require(waitingCopies, key);
  ctx.remove(waitingCopies, key);
  if (count > 1) ctx.put(waitingCopyCounts, from, count - 1);
  else ctx.remove(waitingCopyCounts, from);
  resumeWork(ctx, sender, task);
}

/** Recomputes `isPending` of the subject and of the assemblies above it. */
export function updatePending(ctx: Context, subject: RecallSubject): void {
  const unit = subject.kind === "unit" ? ctx.require(units, subject.id) : undefined;
  const parts = subject.kind === "unit" ? installedParts(ctx, subject.id) : [];
  const isPending =
    ctx.get(pendingCopies, subject) !== undefined ||
    parts.some((it) => countsOf(ctx, { kind: "unit", id: it.unit }).isPending);
  const counts = countsOf(ctx, subject);
  if (counts.isPending === isPending) return;
  ctx.put(recallCounts, subject, { ...counts, isPending });
  if (!isPending) resumeCopy(ctx, subject);
  if (unit?.parent !== undefined) updatePending(ctx, { kind: "unit", id: unit.parent });
}

function changePendingCopies(ctx: Context, subject: RecallSubject, by: 1 | -1): void {
  const count = (ctx.get(pendingCopies, subject) ?? 0) + by;
  if (count > 0) ctx.put(pendingCopies, subject, count);
  else ctx.remove(pendingCopies, subject);
  updatePending(ctx, subject);
}

/** A copy from one unit to another is from a part to its assembly. */
function assemblyOf({ from, link: { to } }: Copy): Id<"unit"> | undefined {
  return from.kind === "unit" && to.kind === "unit" ? to.id : undefined;
}

/** An assembly gets its parts' later marks anyway (RC-5). All other inputs are older records, so no wait is circular. */
function mustWait(ctx: Context, copy: Copy): boolean {
  return assemblyOf(copy) === undefined && countsOf(ctx, copy.from).isPending;
}

function warnOfBlock(
  ctx: Context,
  block: Id<"rcll">,
  subject: RecallSubject,
  author: Id<"acct">,
  payer: Id<"acct"> | undefined,
): void {
  const key = { block, subject };
  if (isMarked(ctx, block, subject) || ctx.get(blockWarnings, key) !== undefined) return;
  const blocker = ctx.require(recalls, block).issuer;
  const warning = openCorrectionNotice(ctx, "blocked", author, subject, { blocker, payer });
  ctx.put(blockWarnings, key, warning);
  // CO-2: the warning continues the block's spreading, so it must reach the inputs that have returned meanwhile.
  const progress = payer === undefined ? ctx.get(spreadProgress, warning) : undefined;
  if (progress !== undefined) {
    ctx.put(spreadProgress, warning, { ...progress, since: ctx.require(spreadProgress, block).since });
  }
}

function isOwnFailure(ctx: Context, recall: Id<"rcll">, { kind, id }: RecallSubject): boolean {
  const batch = kind === "lot" ? ctx.require(lots, id).batch : undefined;
  return batch !== undefined && isSameId(ctx.require(batches, batch).failure, recall);
}

/**
 * RC-3, RC-15: takes a notice across one link. Returns whether the records made from its target need an update. A
 * copy crosses a link that is newer than the notice, so the link's author pays.
 */
export function passRecall(
  ctx: Context,
  recall: Id<"rcll">,
  source: RecallMark | undefined,
  { kind, to, author }: ForwardLink,
  by: "copy" | "spread",
): boolean {
  const { status, cause } = ctx.require(recalls, recall);
  if (status !== "OPEN") return applyRecall(ctx, recall, to);
  if (cause === "block" && author !== undefined) {
    warnOfBlock(ctx, recall, to, author, by === "copy" ? author : undefined);
    return false;
  }
  const mayContain = author !== undefined || source?.mayContain === true;
  const isHoldersCopy = by === "copy" && author === undefined;
  if (applyRecall(ctx, recall, to, isHoldersCopy ? "holder" : mayContain ? "nobody" : "issuer")) {
    if (mayContain) setMayContain(ctx, recall, to, true);
    return true;
  }
  // QU-6: a final copy adds no goods, so a decision about them still holds.
  if (kind === "mayContainNow") return false;
  // QU-6: without its decision, no job could use a lot of the failed batch, even with an acknowledgement.
  if (mayContain && isOwnFailure(ctx, recall, to)) return false;
  const isConfirmed = !mayContain && markOf(ctx, recall, to)?.mayContain === true;
  if (isConfirmed) setMayContain(ctx, recall, to, false);
  return reopenMark(ctx, recall, to) || isConfirmed;
}

function copyMark(ctx: Context, copy: Copy, mark: RecallMark): void {
  const { recall, isInPart } = mark;
  const assembly = assemblyOf(copy);
  if (assembly !== undefined) return updateUnitMark(ctx, recall, assembly);
  const { to, author } = copy.link;
  if (isInPart || !passRecall(ctx, recall, mark, copy.link, "copy")) return;
  // Unlike a new record, an amended job already has products.
  if (to.kind === "job" && author !== undefined) followLater(ctx, recall, to, author);
}

/** Returns the marks that it copied at once. Never refuses. It needs an acting participant, so a timer cannot call it. */
export function copyMarks(ctx: Context, from: RecallSubject, link: ForwardLink): readonly RecallMark[] {
  const { open, isPending } = countsOf(ctx, from);
  if (open === 0 && !isPending) return [];
  const copy: Copy = { kind: "copy", from, link, left: undefined };
  const max = marksToCopy(ctx);
  const marks = marksOf(ctx, from, max);
  for (const mark of marks) copyMark(ctx, copy, mark);
  if (open > max || mustWait(ctx, copy)) {
    changePendingCopies(ctx, link.to, 1);
    queueWork(ctx, ctx.acting, copy);
  } else if (isPending) updatePending(ctx, link.to);
  return marks;
}

/** RC-3: a mark that arrives during a reservation has `mayContain`. Call this when the job consumes the lot. */
export function confirmMarks(ctx: Context, lot: Id<"lot">, id: Id<"job">): void {
  const job = { kind: "job", id } as const;
  for (const { recall, mayContain } of marksOf(ctx, { kind: "lot", id: lot }, marksToCopy(ctx))) {
    if (!mayContain && markOf(ctx, recall, job)?.mayContain) setMayContain(ctx, recall, job, false);
  }
}

/** CO-2: whether the link is a final copy that is older than the notice. */
function isAfterReturn(ctx: Context, recall: Id<"rcll">, { kind, to }: ForwardLink): boolean {
  if (kind !== "mayContainNow" || to.kind !== "lot") return false;
  return ctx.require(recalls, recall).openedAt > ctx.require(lots, to.id).registeredAt;
}

/** SH-5: whether the link leads to goods that the receiver accepted, and the notice concerns only the others. */
function isAcceptedBeforeNotice(ctx: Context, recall: Id<"rcll">, { to }: ForwardLink): boolean {
  const { cause, as, openedAt } = ctx.require(recalls, recall);
  if (cause !== "readings" || as !== "receiver" || to.kind !== "lot") return false;
  return ctx.require(lots, to.id).registeredAt === openedAt;
}

function copyStep(ctx: Context, copy: Copy, index: number): void {
  const mark = ctx.get(recallMarks, { subject: copy.from, index });
  if (mark === undefined) return;
  const { status } = ctx.require(recalls, mark.recall);
  // Removing a mark here would stop its withdrawal from following the record's links.
  if (status !== "OPEN" || isAfterReturn(ctx, mark.recall, copy.link)) return;
  if (!isAcceptedBeforeNotice(ctx, mark.recall, copy.link)) copyMark(ctx, copy, mark);
}

/** Takes one turn. An unfinished copy moves to the end of the queue, so that the sender's own recalls can pass it. */
export function advanceCopy(ctx: Context, copy: Copy, sender: Id<"acct">): void {
  if (mustWait(ctx, copy)) return waitForInput(ctx, copy, sender);
  resumeCopy(ctx, copy.from);
  const end = copy.left ?? countsOf(ctx, copy.from).open;
  // The input can have gained marks since the copy was queued.
  const unpaid = copy.left === undefined ? end - (copy.paid ?? 0) : 0;
  if (unpaid > 0) ctx.chargeLaterWork(sender, unpaid * STEP_BYTES);
  const left = Math.max(0, end - TURN_STEPS_MAX);
  for (let index = end - 1; index >= left; index--) copyStep(ctx, copy, index);
  if (left > 0) resumeWork(ctx, sender, { ...copy, left });
  else changePendingCopies(ctx, copy.link.to, -1);
}

/** RC-2: a new owner could not read the earlier events of these marks. */
export function reportMarks(ctx: Context, subject: RecallSubject, owner: Id<"acct">): void {
  for (const mark of marksOf(ctx, subject, marksToCopy(ctx))) {
    ctx.emit(markAdded, {
      recall: mark.recall,
      isInPart: mark.isInPart,
      cause: ctx.require(recalls, mark.recall).cause,
      subject,
      owner,
      custodian: undefined,
    });
  }
}
