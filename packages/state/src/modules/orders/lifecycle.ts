/**
 * The order state machine. docs/spec/modules/orders.md has the diagram.
 *
 * Every status except SETTLED and CANCELLED expires at `until`, so an open order has exactly one timer and
 * funds are never locked indefinitely. All updates go through `changeOrder` or `replaceOrder`, which keep
 * that timer in sync.
 */
import { Amount, equalBytes, type Id, must } from "@touchmark/core";
import type { Context, TimerName } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { jobs } from "../../records/fabrication.ts";
import { type Order, orderId, orders, type Terms } from "../../records/orders.ts";
import { holds } from "../../records/payments.ts";
import { addDependent, closeObject, openObject, removeDependent } from "../identity/guards.ts";
import { abortJobs } from "../job-lifecycle/transitions.ts";
import { releaseQuota } from "../licences/quota.ts";
import { moveHold, postHold, releaseHold, takeHold } from "../payments/money.ts";
import { paid, statusChanged } from "./events.ts";

const fields = { order: orderId } as const;
/** Timer names only. The handlers are defined next to the related operations. */
export const TIMERS = {
  acceptanceEnds: { name: "order.acceptanceEnds", fields },
  productionEnds: { name: "order.productionEnds", fields },
  windowEnds: { name: "order.windowEnds", fields },
  rulingTermEnds: { name: "order.rulingTermEnds", fields },
  rulingTakesEffect: { name: "order.rulingTakesEffect", fields },
} as const;

const TIMER_BY_STATUS = {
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

export function isOrderEnded({ status }: Pick<Order, "status">): boolean {
  return status === "SETTLED" || status === "CANCELLED";
}

/** An order past its deadline is refused even if its timer is still queued (L-11). */
export function requireOrder(ctx: Context, id: Id<"ordr">, ...statuses: readonly Order["status"][]): Order {
  const order = ctx.require(orders, id);
  if (!statuses.includes(order.status)) refuse("WRONG_STATUS", { status: order.status });
  check(order.until === undefined || ctx.now <= order.until, "DEADLINE_PASSED");
  return order;
}

/** Stores a new order. Its parties cannot close their accounts while it is open (I-12). */
export function addOrder(ctx: Context, id: Id<"ordr">, order: Order): void {
  openObject(ctx, order.terms.buyer);
  tieParties(ctx, order.terms);
  ctx.put(orders, id, order);
  setTimer(ctx, id, order);
}

/** The parties other than the buyer. An RFQ has no maker yet. */
type NamedParties = Pick<Terms, "arbiter" | "backupArbiter" | "inspector" | "carrier" | "lines"> & {
  readonly maker?: Id<"acct">;
};

function partiesOf(terms: NamedParties): readonly Id<"acct">[] {
  const { maker, arbiter, backupArbiter, inspector, carrier, lines } = terms;
  const named = [maker, inspector, carrier].filter((it) => it !== undefined);
  return [arbiter, backupArbiter, ...named, ...lines.map((it) => it.payee)];
}

export function tieParties(ctx: Context, terms: NamedParties): void {
  for (const party of partiesOf(terms)) addDependent(ctx, party);
}

export function untieParties(ctx: Context, terms: NamedParties): void {
  for (const party of partiesOf(terms)) removeDependent(ctx, party);
}

function setTimer(ctx: Context, id: Id<"ordr">, { status, until }: Order): void {
  const timer = TIMER_BY_STATUS[status];
  if (timer !== undefined && until !== undefined) ctx.setTimer(timer, until, { order: id });
}

/** Terms change only by amendment. */
type Change = Partial<Omit<Order, "terms" | "proposal">>;

/** Applies a change to the stored order. A status change discards the pending proposal. */
export function changeOrder(ctx: Context, id: Id<"ordr">, change: Change): Order {
  const before = ctx.require(orders, id);
  const isSameStatus = (change.status ?? before.status) === before.status;
  return replaceOrder(ctx, id, {
    ...before,
    ...change,
    proposal: isSameStatus ? before.proposal : undefined,
  });
}

export function replaceOrder(ctx: Context, id: Id<"ordr">, after: Order): Order {
  const before = ctx.require(orders, id);
  const [last, next] = [TIMER_BY_STATUS[before.status], TIMER_BY_STATUS[after.status]];
  ctx.put(orders, id, after);
  if (last !== next || before.until !== after.until) {
    if (last !== undefined && before.until !== undefined) ctx.cancelTimer(last, before.until, { order: id });
    setTimer(ctx, id, after);
  }
  if (before.status !== after.status) {
    const { buyer, maker } = after.terms;
    ctx.emit(statusChanged, { order: id, buyer, maker, status: after.status, until: after.until });
  }
  return after;
}

export function retie(ctx: Context, before: Terms, after: Terms): void {
  tieParties(ctx, after);
  untieParties(ctx, before);
}

/** Closes the order and returns its previous record, from which the caller must pay out the holds. */
export function endOrder(ctx: Context, id: Id<"ordr">, status: "SETTLED" | "CANCELLED"): Order {
  const before = ctx.require(orders, id);
  const { terms, licence, quota } = before;
  const cleared = { escrow: undefined, reserve: undefined, bond: undefined, until: undefined };
  changeOrder(ctx, id, { ...cleared, status, jobs: [], quota: 0 });
  if (licence !== undefined && quota > 0) releaseQuota(ctx, licence, { units: quota, test: false });
  // Jobs of a settled order have made all their units and are left to close normally.
  if (status === "CANCELLED") abortJobs(ctx, before.jobs);
  closeObject(ctx, terms.buyer);
  untieParties(ctx, terms);
  return before;
}

export function includesId(ids: readonly Uint8Array[], id: Uint8Array): boolean {
  return ids.some((it) => equalBytes(it, id));
}

export function withoutId<T extends Uint8Array>(ids: readonly T[], id: T): readonly T[] {
  return ids.filter((it) => !equalBytes(it, id));
}

/** The number of ordered units that are neither made nor planned by an open job. */
export function unplannedUnits(ctx: Context, { terms, units: made, jobs: open }: Order): number {
  const planned = open.reduce((sum, id) => {
    const job = ctx.require(jobs, id);
    return sum + job.qty - job.made;
  }, 0);
  return terms.qty - made.length - planned;
}

// Helpers for an order's three holds: the escrow, the buyer's reserve for the arbiter's fee, and the maker's
// bond. A hold with no money does not exist, so each helper accepts an absent hold.

interface OrderHold {
  readonly payer: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
  /** An existing hold of the same payer to draw from. If absent, the payer's free balance is debited. */
  readonly from: Id<"hold"> | undefined;
}

export function holdForOrder(
  ctx: Context,
  id: Id<"ordr">,
  { payer, currency, amount, from }: OrderHold,
): Id<"hold"> | undefined {
  if (amount === 0) return undefined;
  const owner = { kind: "object", id } as const;
  return from === undefined
    ? takeHold(ctx, { payer, currency, amount, owner })
    : moveHold(ctx, from, amount, { payer, owner });
}

export function holdBalance(ctx: Context, hold: Id<"hold"> | undefined): Amount {
  return (hold === undefined ? undefined : ctx.get(holds, hold)?.left) ?? Amount.of(0);
}

export function payFromHold(
  ctx: Context,
  hold: Id<"hold"> | undefined,
  to: Id<"acct">,
  amount: Amount,
): void {
  if (amount > 0) postHold(ctx, must(hold, "the hold for a non-zero payment"), to, amount);
}

/** Returns the remaining balance to the hold's payer. */
export function refundHold(ctx: Context, hold: Id<"hold"> | undefined): void {
  if (hold !== undefined && holdBalance(ctx, hold) > 0) releaseHold(ctx, hold);
}

interface Payment {
  readonly payee: Id<"acct">;
  readonly amount: Amount;
  readonly what: "inspection" | "line";
}

/** Pays a third party from the escrow of an open order. */
export function payThirdParty(ctx: Context, id: Id<"ordr">, { payee, amount, what }: Payment): Order {
  const order = ctx.require(orders, id);
  if (amount === 0) return order;
  const { escrow, terms } = order;
  payFromHold(ctx, escrow, payee, amount);
  ctx.emit(paid, { order: id, payee, currency: terms.currency, amount, what });
  return holdBalance(ctx, escrow) > 0 ? order : changeOrder(ctx, id, { escrow: undefined });
}
