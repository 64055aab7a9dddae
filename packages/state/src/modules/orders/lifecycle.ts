/**
 * The life of an order.
 *
 *   place → PLACED → accept → ACCEPTED → (job.open) MAKING ⇄ (all units made, one scrapped) READY
 *   READY → ship → SHIPPED → (the buyer has all, or deliver) DELIVERED → confirm · evidence · ⏱ → SETTLED*
 *   SHIPPED, DELIVERED → dispute · a seal in doubt → DISPUTED → rule → RULED → ⏱ → SETTLED*
 *   PLACED → decline · withdraw · ⏱ → CANCELLED*;  ACCEPTED, MAKING, READY → cancelled by both · ⏱ → CANCELLED*
 *
 * Every status but the last two ends by itself, at `until`: so there is one timer at a time, and no money that waits for
 * ever. A record is always read anew and changed by `changeOrder`, which keeps the timer in step.
 */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context, TimerName } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { abortJobs } from "../fabrication/abort.ts";
import { closeObject, openObject, tie, untie } from "../identity/guards.ts";
import { releaseQuota } from "../licences/quota.ts";
import { moved } from "./events.ts";
import { type Order, orderId, orders, type Terms } from "./records.ts";

const fields = { order: orderId } as const;
/** What ends a status, at the order's `until`. What each does stands with what it is about. */
export const TIMERS = {
  acceptanceEnds: { name: "order.acceptanceEnds", fields },
  productionEnds: { name: "order.productionEnds", fields },
  windowEnds: { name: "order.windowEnds", fields },
  rulingTermEnds: { name: "order.rulingTermEnds", fields },
  rulingTakesEffect: { name: "order.rulingTakesEffect", fields },
} as const;

const TIMER_OF = {
  PLACED: TIMERS.acceptanceEnds,
  ACCEPTED: TIMERS.productionEnds,
  MAKING: TIMERS.productionEnds,
  READY: TIMERS.productionEnds,
  SHIPPED: TIMERS.productionEnds,
  DELIVERED: TIMERS.windowEnds,
  DISPUTED: TIMERS.rulingTermEnds,
  RULED: TIMERS.rulingTakesEffect,
  SETTLED: undefined,
  CANCELLED: undefined,
} as const satisfies Readonly<Record<Order["status"], TimerName<typeof fields> | undefined>>;

export function isOver({ status }: Pick<Order, "status">): boolean {
  return status === "SETTLED" || status === "CANCELLED";
}

/**
 * The order, in one of these statuses; else WRONG_STATUS. Where its time is up, its timer may still wait for the next
 * block (L-11): then nothing happens to it any more before that has run.
 */
export function needOrder(ctx: Context, id: Id<"ordr">, ...statuses: readonly Order["status"][]): Order {
  const order = ctx.need(orders, id);
  if (!statuses.includes(order.status)) refuse("WRONG_STATUS", { status: order.status });
  check(order.until === undefined || ctx.now <= order.until, "DEADLINE_PASSED");
  return order;
}

/** A new order. Its buyer has it open; whom it pays or relies on can't close meanwhile (I-12). */
export function addOrder(ctx: Context, id: Id<"ordr">, order: Order): void {
  openObject(ctx, order.terms.buyer);
  tieParties(ctx, order.terms);
  ctx.put(orders, id, order);
  setTimer(ctx, id, order);
}

/** Whom terms name beside the buyer; in a request for quotes there is no maker yet. */
type Named = Pick<Terms, "arbiter" | "backupArbiter" | "inspector" | "carrier" | "lines"> & {
  readonly maker?: Id<"acct">;
};

function partiesOf({
  maker,
  arbiter,
  backupArbiter,
  inspector,
  carrier,
  lines,
}: Named): readonly Id<"acct">[] {
  const named = [maker, inspector, carrier].filter((it) => it !== undefined);
  return [arbiter, backupArbiter, ...named, ...lines.map((it) => it.payee)];
}

export function tieParties(ctx: Context, terms: Named): void {
  for (const party of partiesOf(terms)) tie(ctx, party);
}

export function untieParties(ctx: Context, terms: Named): void {
  for (const party of partiesOf(terms)) untie(ctx, party);
}

function setTimer(ctx: Context, id: Id<"ordr">, { status, until }: Order): void {
  const timer = TIMER_OF[status];
  if (timer !== undefined && until !== undefined) ctx.setTimer(timer, until, { order: id });
}

/** What a transition may change; the terms by amendment only. */
type Change = Partial<Omit<Order, "terms" | "proposal">>;

/** The order as it is now, changed. What was proposed before lapses with a transition. */
export function changeOrder(ctx: Context, id: Id<"ordr">, change: Change): Order {
  const before = ctx.need(orders, id);
  const isSame = (change.status ?? before.status) === before.status;
  return replaceOrder(ctx, id, { ...before, ...change, proposal: isSame ? before.proposal : undefined });
}

export function replaceOrder(ctx: Context, id: Id<"ordr">, after: Order): Order {
  const before = ctx.need(orders, id);
  const [last, next] = [TIMER_OF[before.status], TIMER_OF[after.status]];
  ctx.put(orders, id, after);
  if (last !== next || before.until !== after.until) {
    if (last !== undefined && before.until !== undefined) ctx.cancelTimer(last, before.until, { order: id });
    setTimer(ctx, id, after);
  }
  if (before.status !== after.status) {
    const { buyer, maker } = after.terms;
    ctx.emit(moved, { order: id, buyer, maker, status: after.status, until: after.until });
  }
  return after;
}

/** After an amendment: whom it pays may be others. */
export function retie(ctx: Context, before: Terms, after: Terms): void {
  tieParties(ctx, after);
  untieParties(ctx, before);
}

/**
 * It is over; what is still held for it the caller pays out, from the order that this gives back as
 * it was.
 */
export function endOrder(ctx: Context, id: Id<"ordr">, status: "SETTLED" | "CANCELLED"): Order {
  const before = ctx.need(orders, id);
  const { terms, licence, quota, jobs } = before;
  const none = { escrow: undefined, reserve: undefined, bond: undefined, until: undefined };
  changeOrder(ctx, id, { ...none, status, jobs: [], quota: 0 });
  if (licence !== undefined && quota > 0) releaseQuota(ctx, licence, { units: quota, test: false });
  // What is settled was all made: its jobs have nothing open but their closing.
  if (status === "CANCELLED") abortJobs(ctx, jobs);
  closeObject(ctx, terms.buyer);
  untieParties(ctx, terms);
  return before;
}

/** Whether the list has this id. */
export function includesId(ids: readonly Uint8Array[], id: Uint8Array): boolean {
  return ids.some((it) => equalBytes(it, id));
}

export function withoutId<T extends Uint8Array>(ids: readonly T[], id: T): readonly T[] {
  return ids.filter((it) => !equalBytes(it, id));
}
