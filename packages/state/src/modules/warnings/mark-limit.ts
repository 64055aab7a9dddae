/**
 * RC-18: limits the marks of one issuer on one record. A recall above the limit waits there and spreads no further.
 * Dropping it instead would let the issuer clear the record by withdrawing its other recalls.
 */

import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import {
  ISSUER_MARKS_MAX,
  issuerMarks,
  type RecallSubject,
  recalls,
  waitingIndexes,
  waitingRecalls,
} from "../../records/recalls.ts";
import { originatorOf } from "./spread-queue.ts";

function usageOf(ctx: Context, recall: Id<"rcll">, subject: RecallSubject) {
  const key = { subject, issuer: originatorOf(ctx, recall), cause: ctx.require(recalls, recall).cause };
  const { marks = 0, waiting = 0 } = ctx.get(issuerMarks, key) ?? {};
  return { key, marks, waiting };
}

export function isWaiting(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): boolean {
  return ctx.get(waitingIndexes, { recall, subject }) !== undefined;
}

export function isAtMarkLimit(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): boolean {
  return usageOf(ctx, recall, subject).marks >= ISSUER_MARKS_MAX;
}

/** Counts a new mark. At the limit, makes the recall wait and returns false. */
export function reserveMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): boolean {
  const { key, marks, waiting } = usageOf(ctx, recall, subject);
  if (marks < ISSUER_MARKS_MAX) {
    ctx.put(issuerMarks, key, { marks: marks + 1, waiting });
    return true;
  }
  if (isWaiting(ctx, recall, subject)) return false;
  ctx.put(issuerMarks, key, { marks, waiting: waiting + 1 });
  ctx.put(waitingRecalls, { ...key, index: waiting }, recall);
  ctx.put(waitingIndexes, { recall, subject }, waiting);
  return false;
}

/** Does nothing unless the recall is waiting. */
export function stopWaiting(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): void {
  const index = ctx.get(waitingIndexes, { recall, subject });
  if (index === undefined) return;
  const { key, marks, waiting } = usageOf(ctx, recall, subject);
  const last = { ...key, index: waiting - 1 };
  if (index < last.index) {
    const moved = ctx.require(waitingRecalls, last);
    ctx.put(waitingRecalls, { ...key, index }, moved);
    ctx.put(waitingIndexes, { recall: moved, subject }, index);
  }
  ctx.remove(waitingRecalls, last);
  ctx.remove(waitingIndexes, { recall, subject });
  ctx.put(issuerMarks, key, { marks, waiting: last.index });
}

/** Stops counting a mark. If a recall is waiting, returns it. It is then counted, and the caller must add its mark. */
export function releaseMark(
  ctx: Context,
  recall: Id<"rcll">,
  subject: RecallSubject,
): Id<"rcll"> | undefined {
  const { key, marks, waiting } = usageOf(ctx, recall, subject);
  if (waiting > 0) {
    const next = ctx.require(waitingRecalls, { ...key, index: waiting - 1 });
    stopWaiting(ctx, next, subject);
    return next;
  }
  if (marks > 1) ctx.put(issuerMarks, key, { marks: marks - 1, waiting });
  else ctx.remove(issuerMarks, key);
  return undefined;
}
