/** RC-12, CN-3: the work that waits for the spreading timer. Each participant has a queue, and the queues take turns. */
import { addNanos, Duration, type Id, MILLISECOND } from "@touchmark/core";
import {
  type Context,
  chargeAcceptedWork,
  chargeBudget,
  companyBudgetOf,
  isSameId,
  SINGLETON_KEY,
  type TimerName,
} from "@touchmark/engine";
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

/** The timer's name only. The handler is in the recalls module. */
export const RECALL_SPREAD = { name: "recall.spread", fields: {} } as const satisfies TimerName;

/** Leaves execution time for transactions between two runs. */
const SPREAD_INTERVAL = Duration.of(100n * MILLISECOND);

export const TURN_STEPS_MAX = 16;

export const STEP_BYTES = 1_024;
/** Steps are paid for in advance and in bulk, so that the charge is not an exact count of other companies' records. */
const STEPS_PER_CHARGE = 64;

/** Charges for `steps` that follow `before` earlier ones. */
function chargeInBulk(
  ctx: Context,
  account: Id<"acct">,
  by: "queue" | "notices",
  before: number,
  steps: number,
): void {
  const charges = Math.ceil((before + steps) / STEPS_PER_CHARGE) - Math.ceil(before / STEPS_PER_CHARGE);
  if (charges > 0) {
    chargeBudget(ctx, companyBudgetOf(ctx, account, by), charges * STEPS_PER_CHARGE * STEP_BYTES, ctx.now);
  }
}

const EMPTY_QUEUE: SpreadQueue = {
  first: 0,
  end: 0,
  next: undefined,
  spreading: 0,
  openedAt: undefined,
  amendedSteps: 0,
  issued: 0,
};

/** The participant whose queue, budget and limits a notice uses. RC-19: a quality notice does not name it. */
export function originatorOf(ctx: Context, id: Id<"rcll">): Id<"acct"> {
  const { issuer, cause } = ctx.require(recalls, id);
  // A preview cannot read the source.
  return isQualityCause(cause) ? (ctx.get(qualitySources, id)?.originator ?? issuer) : issuer;
}

/** RC-15: a certifier can block and unblock without end, so the warnings that it starts use its queue and budget. */
export function blockerOf(ctx: Context, id: Id<"rcll">): Id<"acct"> | undefined {
  return ctx.require(recalls, id).cause === "correction" ? ctx.get(qualitySources, id)?.blocker : undefined;
}

export function queueOf(ctx: Context, account: Id<"acct">): SpreadQueue {
  return ctx.get(spreadQueues, account) ?? EMPTY_QUEUE;
}

export function changeQueue(ctx: Context, account: Id<"acct">, change: Partial<SpreadQueue>): void {
  ctx.put(spreadQueues, account, { ...queueOf(ctx, account), ...change });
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

/**
 * Queues a task that `queueWork` has already charged for. A queue holds the tasks from `first` up to `end`, and the
 * queues that have tasks form a linked list of turns. A queue's first task therefore adds a turn, and starts the
 * timer unless there is a backlog already.
 */
export function resumeWork(ctx: Context, account: Id<"acct">, task: SpreadTask): void {
  const { first, end } = queueOf(ctx, account);
  ctx.put(spreadTasks, { account, index: end }, task);
  changeQueue(ctx, account, { end: end + 1 });

  const hasTurn = first < end;
  if (hasTurn) return;
  addTurn(ctx, account);

  if (ctx.get(recallBacklog, SINGLETON_KEY) !== undefined) return;
  ctx.put(recallBacklog, SINGLETON_KEY, { since: ctx.now });
  scheduleSpread(ctx);
}

/**
 * Advances the first task of the next queue. `advance` returns the steps left, and can add tasks to that queue. A
 * queue that still has tasks goes to the back of the turns, so one participant's work cannot starve the others.
 */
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
  if (left > 0 || isPending) queueWork(ctx, owner, { kind: "recheck", unit, left });
}

type RecallTask = Extract<SpreadTask, { kind: "follow" | "jobs" }>;

function payerOfTask(task: RecallTask): Id<"acct"> | undefined {
  return task.kind === "follow" ? task.payer : undefined;
}

/** Counts a task that starts or ends. Another company's amendment must not use up the issuer's limit of recalls. */
export function countRecallTask(ctx: Context, task: RecallTask, by: 1 | -1): void {
  const { recall } = task;
  const before = ctx.get(spreadProgress, recall) ?? { tasks: 0, ownTasks: 0, steps: 0, since: ctx.now };
  const ownChange = payerOfTask(task) === undefined ? by : 0;
  const tasks = before.tasks + by;
  const ownTasks = before.ownTasks + ownChange;
  const steps = before.steps + (ownChange > 0 ? task.left : 0);

  if (tasks > 0) ctx.put(spreadProgress, recall, { ...before, tasks, ownTasks, steps });
  else ctx.remove(spreadProgress, recall);
  if (before.tasks === 0 || tasks === 0) {
    ctx.put(recalls, recall, { ...ctx.require(recalls, recall), isSpreading: tasks > 0 });
  }

  if (ownChange === 0 || (before.ownTasks > 0 && ownTasks > 0)) return;
  const originator = originatorOf(ctx, recall);
  changeQueue(ctx, originator, { spreading: queueOf(ctx, originator).spreading + by });
}

function chargeRecallTask(ctx: Context, issuer: Id<"acct">, task: RecallTask): void {
  const payer = payerOfTask(task);
  if (payer === undefined) {
    return chargeInBulk(ctx, issuer, "notices", ctx.get(spreadProgress, task.recall)?.steps ?? 0, task.left);
  }
  const by = isSameId(payer, blockerOf(ctx, task.recall)) ? "notices" : "queue";
  if (by === "queue" && ctx.via !== "timer") {
    return ctx.chargeLaterWork(payer, Math.max(task.left, TURN_STEPS_MAX) * STEP_BYTES);
  }
  // Later holders decide the number of these steps, so they must not use up the payer's reserve.
  const { amendedSteps } = queueOf(ctx, payer);
  changeQueue(ctx, payer, { amendedSteps: amendedSteps + task.left });
  chargeInBulk(ctx, payer, by, amendedSteps, task.left);
}

function chargeLabels(
  ctx: Context,
  account: Id<"acct">,
  pages: number,
  notice: Id<"rcll"> | undefined,
): void {
  const steps = pages * TURN_STEPS_MAX;
  const cause = notice && ctx.require(recalls, notice).cause;
  if (cause === "recall" || cause === "block" || cause === "failure") {
    chargeInBulk(ctx, account, "notices", 0, steps);
  }
  // No debt refuses a logger's notices, so the sender pays from the budget that limits its further loggers.
  else if (cause === "breach" || cause === "readings") {
    chargeAcceptedWork(ctx, account, steps * STEP_BYTES, ctx.now);
  } else {
    ctx.chargeLaterWork(account, steps * STEP_BYTES);
  }
}

/** Charges for the task's size, and returns the task to store. */
function chargeTask(ctx: Context, account: Id<"acct">, task: SpreadTask): SpreadTask {
  switch (task.kind) {
    case "follow":
    case "jobs":
      chargeRecallTask(ctx, account, task);
      countRecallTask(ctx, task, 1);
      return task;
    case "labels":
      chargeLabels(ctx, account, task.left, task.notice);
      return task;
    case "copy": {
      const { open = 0, isPending = true } = ctx.get(recallCounts, task.from) ?? {};
      // The final size of a pending input is not known yet.
      const paid = Math.max(open, isPending ? TURN_STEPS_MAX : 1);
      ctx.chargeLaterWork(account, paid * STEP_BYTES);
      return { ...task, paid };
    }
    case "recheck":
      ctx.chargeLaterWork(account, Math.max(task.left, 1) * STEP_BYTES);
      return task;
    // A vote queues it. The issuer pays for spreading each withdrawal.
    case "withdraw":
      return task;
  }
}

/** L-102: the only way to queue new work. The work is paid for here, and no debt delays it afterwards. */
export function queueWork(ctx: Context, account: Id<"acct">, task: SpreadTask): void {
  resumeWork(ctx, account, chargeTask(ctx, account, task));
}

/** The recall is spreading until the task ends. */
export function spreadLater(ctx: Context, task: RecallTask): void {
  queueWork(ctx, blockerOf(ctx, task.recall) ?? originatorOf(ctx, task.recall), task);
}

/** Later links need no step, because their targets inherit (RC-13). */
export function followLater(ctx: Context, recall: Id<"rcll">, from: RecallSubject, payer?: Id<"acct">): void {
  const left = ctx.get(linkCounts, from);
  if (left !== undefined) {
    spreadLater(ctx, { kind: "follow", recall, from, left, payer: payer ?? blockerOf(ctx, recall) });
  }
}
