/** L-102: the budgets for work that runs after its transaction. All keys of a company share them. */
import { DAY, type Id, type Nanos, SECOND } from "@touchmark/core";
import type { StateView } from "../../store/keyspace.ts";
import type { Context, Operation } from "../module.ts";
import { Refusal } from "../refusal.ts";
import type { StateWriter } from "../validators.ts";
import { type Budget, budgetLevel, chargeBudget, LEVEL_MAX, storageLimitOf } from "./budgets.ts";

const QUEUE_RESERVE_LEVEL_MAX = DAY;

/** A suspension does not shrink these budgets, because the debt would last long after it. */
export function companyBudgetOf(
  state: StateView,
  account: Id<"acct">,
  by: "queue" | "notices",
  isReserve = false,
): Budget {
  return {
    id: { payer: { account, by }, isReserve, key: undefined },
    bytesPerDay: storageLimitOf(state, account, "dailyBudgetMiB"),
  };
}

/** Never refuses. Once the queue's budget is used up, the reserve pays. */
export function chargeAcceptedWork(state: StateWriter, account: Id<"acct">, bytes: number, now: Nanos): void {
  const regular = companyBudgetOf(state, account, "queue");
  const isFull = budgetLevel(state, regular, now) > LEVEL_MAX;
  chargeBudget(state, isFull ? companyBudgetOf(state, account, "queue", true) : regular, bytes, now);
}

/** Charges for the work that an operation has queued, or refuses it. The size of that work never refuses it. */
export function admitQueuedWork(
  ctx: Context,
  { rights, usesQueueReserve }: Operation,
  bytes: number,
): Refusal | undefined {
  const { acting, now } = ctx;
  const levelOf = (isReserve: boolean) =>
    budgetLevel(ctx, companyBudgetOf(ctx, acting, "queue", isReserve), now);
  let wait = levelOf(false) - LEVEL_MAX;
  if (rights.essential !== false || usesQueueReserve) {
    const reserveWait = levelOf(true) - QUEUE_RESERVE_LEVEL_MAX;
    if (reserveWait < wait) wait = reserveWait;
  }
  if (wait > 0n) return new Refusal("QUEUE_FULL", { waitSeconds: Number(wait / SECOND) + 1 });
  chargeAcceptedWork(ctx, acting, bytes, now);
  return undefined;
}
