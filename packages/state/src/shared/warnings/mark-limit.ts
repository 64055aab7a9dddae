/**
 * RC-18: limits the marks of one issuer on one record. A notice above the limit needs a payer. Otherwise it waits there
 * and spreads no further. Dropping it instead would let the issuer clear the record by withdrawing its other notices.
 */

import { DAY, HOUR, type Id } from "@touchmark/core";
import { budgetLevel, type Context, chargeBudget, companyBudgetOf } from "@touchmark/engine";
import {
  ISSUER_MARKS_MAX,
  issuerMarks,
  type RecallSubject,
  recalls,
  spreadProgress,
  waitingIndexes,
  waitingRecalls,
} from "../../records/recalls.ts";
import { originatorOf } from "./spread-queue.ts";

/** What one notice above the limit takes from its issuer's budget, and the level up to which the issuer can pay that. */
const SURCHARGE = { price: HOUR, levelMax: DAY } as const;

/**
 * Who pays if a mark exceeds the limit. A holder pays for the copies that it makes (RC-13). Nobody can pay for a mere
 * statement, or a maker could bring any number of old notices to goods that it has sold.
 */
export type ExcessPayer = "holder" | "issuer" | "nobody";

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

/** Charges once for all the records that the notice reaches, so that a holder cannot multiply the price. */
function paySurcharge(ctx: Context, recall: Id<"rcll">): boolean {
  const progress = ctx.get(spreadProgress, recall);
  if (progress?.hasPaidSurcharge) return true;
  const budget = companyBudgetOf(ctx, originatorOf(ctx, recall), "notices");
  if (budgetLevel(ctx, budget, ctx.now) + SURCHARGE.price > SURCHARGE.levelMax) return false;
  chargeBudget(ctx, budget, Number((BigInt(budget.bytesPerDay) * SURCHARGE.price) / DAY), ctx.now);
  if (progress !== undefined) ctx.put(spreadProgress, recall, { ...progress, hasPaidSurcharge: true });
  return true;
}

function mayExceedLimit(ctx: Context, recall: Id<"rcll">, payer: ExcessPayer): boolean {
  const { cause } = ctx.require(recalls, recall);
  // A further notice of any other cause only repeats the earlier ones.
  if (cause !== "recall" && cause !== "block" && cause !== "failure") return false;
  return payer === "holder" || (payer === "issuer" && paySurcharge(ctx, recall));
}

/** Counts a new mark. If it cannot exceed the limit, makes the recall wait and returns false. */
export function reserveMark(
  ctx: Context,
  recall: Id<"rcll">,
  subject: RecallSubject,
  payer: ExcessPayer,
): boolean {
  const { key, marks, waiting } = usageOf(ctx, recall, subject);
  if (marks < ISSUER_MARKS_MAX || mayExceedLimit(ctx, recall, payer)) {
    ctx.put(issuerMarks, key, { marks: marks + 1, waiting });
    if (waiting > 0) stopWaiting(ctx, recall, subject);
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
