/** RC-12, CN-3: the work that waits for the spreading timer. Each participant has a queue, and the queues take turns. */
import { addNanos, Duration, type Id, MILLISECOND } from "@touchmark/core";
import { chargeTimerBytes } from "../../engine/limits/budgets.ts";
import type { Context, TimerName } from "../../engine/module.ts";
import {
  isQualityCause,
  linkCounts,
  qualitySources,
  type RecallSubject,
  recallBacklog,
  recallCounts,
  recalls,
  type SpreadQueue,
  type SpreadTask,
  spreadProgress,
  spreadQueues,
  spreadTasks,
  spreadTurns,
} from "../../records/recalls.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";

/** The timer's name only. The handler is in the recalls module. */
export const RECALL_SPREAD = { name: "recall.spread", fields: {} } as const satisfies TimerName;

/** Leaves execution time for transactions between two runs. */
const SPREAD_INTERVAL = Duration.of(100n * MILLISECOND);

export const TURN_STEPS_MAX = 16;

const STEP_BYTES = 1_024;
/** Steps are paid for in advance and in bulk, so that the charge is not an exact count of other companies' records. */
const STEPS_PER_CHARGE = 64;

/** Charges for a count of steps that has risen by at most one turn. */
export function chargeSteps(ctx: Context, account: Id<"acct">, before: number, after: number): void {
  if (Math.ceil(after / STEPS_PER_CHARGE) > Math.ceil(before / STEPS_PER_CHARGE))
    chargeTimerBytes(ctx, account, STEPS_PER_CHARGE * STEP_BYTES, ctx.now);
}

const EMPTY_QUEUE: SpreadQueue = {
  first: 0,
  end: 0,
  next: undefined,
  spreading: 0,
  openedAt: undefined,
  copySteps: 0,
  issued: 0,
};

/** The participant whose queue, budget and limits a notice uses. RC-19: a quality notice does not name it. */
export function originatorOf(ctx: Context, id: Id<"rcll">): Id<"acct"> {
  const { issuer, cause } = ctx.require(recalls, id);
  // A preview cannot read the source.
  return isQualityCause(cause) ? (ctx.get(qualitySources, id)?.originator ?? issuer) : issuer;
}

export function queueOf(ctx: Context, account: Id<"acct">): SpreadQueue {
  return ctx.get(spreadQueues, account) ?? EMPTY_QUEUE;
}

export function changeQueue(ctx: Context, account: Id<"acct">, change: Partial<SpreadQueue>): void {
  ctx.put(spreadQueues, account, { ...queueOf(ctx, account), ...change });
}

/** Charges for steps that belong to no notice of the payer's. */
export function chargeCopySteps(ctx: Context, payer: Id<"acct">, count: number): void {
  const { copySteps } = queueOf(ctx, payer);
  changeQueue(ctx, payer, { copySteps: copySteps + count });
  chargeSteps(ctx, payer, copySteps, copySteps + count);
}

/** The timer is due after the end of this block, so it runs at most once per block. */
export function scheduleSpread(ctx: Context): void {
  ctx.setTimer(RECALL_SPREAD, addNanos(ctx.blockEnd, SPREAD_INTERVAL), {});
}

function addTurn(ctx: Context, account: Id<"acct">): void {
  const turns = ctx.get(spreadTurns, SINGLETON_KEY);
  if (turns !== undefined) changeQueue(ctx, turns.last, { next: account });
  ctx.put(spreadTurns, SINGLETON_KEY, { first: turns?.first ?? account, last: account });
}

export function addTask(ctx: Context, account: Id<"acct">, task: SpreadTask): void {
  const { first, end } = queueOf(ctx, account);
  ctx.put(spreadTasks, { account, index: end }, task);
  changeQueue(ctx, account, { end: end + 1 });
  if (first < end) return;
  addTurn(ctx, account);
  if (ctx.get(recallBacklog, SINGLETON_KEY) !== undefined) return;
  ctx.put(recallBacklog, SINGLETON_KEY, { since: ctx.now });
  scheduleSpread(ctx);
}

/** Advances the first task of the next queue. `advance` returns the steps left, and can add tasks to that queue. */
export function takeTurn(ctx: Context, advance: (task: SpreadTask, account: Id<"acct">) => number): void {
  const { first: account, last } = ctx.require(spreadTurns, SINGLETON_KEY);
  const { first: index, next } = queueOf(ctx, account);
  if (next === undefined) ctx.remove(spreadTurns, SINGLETON_KEY);
  else ctx.put(spreadTurns, SINGLETON_KEY, { first: next, last });
  const task = ctx.require(spreadTasks, { account, index });
  const left = advance(task, account);
  if (left > 0) ctx.put(spreadTasks, { account, index }, { ...task, left });
  else ctx.remove(spreadTasks, { account, index });
  const first = left > 0 ? index : index + 1;
  changeQueue(ctx, account, { first, next: undefined });
  if (first < queueOf(ctx, account).end) addTurn(ctx, account);
}

/** RC-5: has the timer remove the marks of the parts that have left an assembly. */
export function recheckAssemblyLater(ctx: Context, unit: Id<"unit">, owner: Id<"acct">): void {
  const { open: left = 0, isPending = false } = ctx.get(recallCounts, { kind: "unit", id: unit }) ?? {};
  if (left > 0 || isPending) addTask(ctx, owner, { kind: "recheck", unit, left });
}

export function setSpreading(ctx: Context, id: Id<"rcll">, isSpreading: boolean): void {
  ctx.put(recalls, id, { ...ctx.require(recalls, id), isSpreading });
  const originator = originatorOf(ctx, id);
  const { spreading } = queueOf(ctx, originator);
  changeQueue(ctx, originator, { spreading: spreading + (isSpreading ? 1 : -1) });
}

export type RecallTask = Extract<SpreadTask, { kind: "follow" | "jobs" }>;

/** The recall is spreading until the task ends. */
export function spreadLater(ctx: Context, task: RecallTask): void {
  const { recall } = task;
  const { tasks = 0, steps = 0 } = ctx.get(spreadProgress, recall) ?? {};
  ctx.put(spreadProgress, recall, { tasks: tasks + 1, steps });
  if (tasks === 0) setSpreading(ctx, recall, true);
  addTask(ctx, originatorOf(ctx, recall), task);
}

/** Later links need no step, because their targets inherit (RC-13). */
export function followLater(ctx: Context, recall: Id<"rcll">, from: RecallSubject, payer?: Id<"acct">): void {
  const left = ctx.get(linkCounts, from);
  if (left !== undefined) spreadLater(ctx, { kind: "follow", recall, from, left, payer });
}
