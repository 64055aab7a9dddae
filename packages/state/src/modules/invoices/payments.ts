/**
 * FI-7 to FI-9: paying an invoice. The debtor pays into one pool and never deals with the holders. The pool is
 * paid out as soon as it covers the invoice, at maturity, and after every payment of an invoice in default.
 */

import { Amount, addNanos, DAY, Duration, type Id, must, type Nanos } from "@touchmark/core";
import {
  balanceOf,
  bpsOf,
  businessTime,
  type Context,
  check,
  creditHold,
  currencies,
  DEBIT_CODES,
  debit,
  fromNow,
  holdReleased,
  operation,
  passOnHold,
  refundHold,
  removeDependent,
  requireActing,
  split,
  timer,
} from "@touchmark/engine";
import {
  creditRecords,
  type Invoice,
  invoiceId,
  invoices,
  NO_DEFAULTS,
  type Receivable,
  receivables,
} from "../../records/finance.ts";
import {
  invoiceClosed,
  invoiceDefaulted,
  invoiceDistributed,
  invoiceFunded,
  invoicePostponed,
  receivablePaid,
  recourseEnded,
} from "./events.ts";
import { accruedInterest, amountDue } from "./interest.ts";
import { MATURITY_TIMER, putReceivable } from "./issuing.ts";

/** FI-8: how far maturity moves if the currency is paused. */
const PAUSE_EXTENSION = Duration.of(DAY);

export const PAYMENT_EVENTS = [invoiceFunded, invoiceDistributed, receivablePaid, invoiceClosed] as const;

interface Part {
  readonly id: Id<"rcv">;
  readonly record: Receivable;
}

function partsOf(ctx: Context, invoice: Invoice): readonly Part[] {
  return invoice.receivables.map((id) => ({ id, record: ctx.require(receivables, id) }));
}

function changeInvoice(ctx: Context, id: Id<"inv">, change: Partial<Invoice>): void {
  ctx.put(invoices, id, { ...ctx.require(invoices, id), ...change });
}

function lesserOf(a: number, b: number): Amount {
  return Amount.of(Math.min(a, b));
}

/** FI-9: assigns interest to each receivable when it is charged, so the sizes of payments cannot skew it. */
export function chargeInterest(ctx: Context, id: Id<"inv">): void {
  const invoice = ctx.require(invoices, id);
  const { days, amount } = accruedInterest(invoice, businessTime(ctx, ctx.now));
  if (days === invoice.interestDays) return;
  const shares = partsOf(ctx, invoice).map((it) => ({ name: it, weight: it.record.unpaid }));
  for (const { name: part, amount: share } of split(amount, shares)) {
    if (share > 0) {
      putReceivable(ctx, part.id, { ...part.record, interest: Amount.of(part.record.interest + share) });
    }
  }
  changeInvoice(ctx, id, {
    interest: Amount.of(invoice.interest + amount),
    interestLeft: Amount.of(invoice.interestLeft - amount),
    interestDays: days,
  });
}

function fundPool(ctx: Context, id: Id<"inv">, payer: Id<"acct">, amount: Amount): void {
  const { debtor, currency, pool: existing, pooled } = ctx.require(invoices, id);
  debit(ctx, payer, currency, amount);
  const pool = creditHold(
    ctx,
    currency,
    amount,
    existing ?? { payer: debtor, owner: { kind: "object", id } },
  );
  changeInvoice(ctx, id, { pool, pooled: Amount.of(pooled + amount) });
  ctx.emit(invoiceFunded, { invoice: id, debtor, currency, amount });
}

/** FI-7: divides the pool in proportion to what each receivable is owed. No share exceeds that amount. */
export function distributePool(ctx: Context, id: Id<"inv">): void {
  const invoice = ctx.require(invoices, id);
  const { debtor, currency, pool, pooled } = invoice;
  if (pool === undefined) return;
  ctx.emit(invoiceDistributed, { invoice: id, debtor, currency, amount: pooled });

  const shares = partsOf(ctx, invoice).map((it) => ({
    name: it,
    weight: it.record.unpaid + it.record.interest,
  }));
  let interestPaid = 0;
  for (const { name: part, amount } of split(pooled, shares)) {
    if (amount > 0) interestPaid += payReceivable(ctx, pool, part, amount);
  }

  changeInvoice(ctx, id, {
    pool: undefined,
    pooled: Amount.of(0),
    interest: Amount.of(invoice.interest - interestPaid),
    unpaid: Amount.of(invoice.unpaid - (pooled - interestPaid)),
    paid: Amount.of(invoice.paid + pooled),
  });
  closeIfNothingOwed(ctx, id);
}

/** FI-6: pays the financier of a pledge first. Returns the part of `amount` that was interest. */
function payReceivable(ctx: Context, pool: Id<"hold">, { id, record }: Part, amount: Amount): Amount {
  const { invoice, holder, currency, pledge } = record;
  const toFinancier = lesserOf(amount, pledge?.owed ?? 0);
  const pay = (payee: Id<"acct">, share: Amount) => {
    if (share === 0) return;
    passOnHold(ctx, pool, payee, share);
    ctx.emit(receivablePaid, { invoice, receivable: id, payee, holder, currency, amount: share });
  };

  if (pledge !== undefined) pay(pledge.financier, toFinancier);
  pay(holder, Amount.of(amount - toFinancier));

  const interestPaid = lesserOf(amount, record.interest);
  const unpaid = Amount.of(record.unpaid - (amount - interestPaid));
  const owed = Amount.of((pledge?.owed ?? 0) - toFinancier);
  putReceivable(ctx, id, {
    ...record,
    unpaid,
    interest: Amount.of(record.interest - interestPaid),
    paid: Amount.of(record.paid + amount),
    pledge: pledge !== undefined && owed > 0 ? { ...pledge, owed } : undefined,
    ...(unpaid === 0 && { status: "PAID", offer: undefined, recourse: undefined }),
  });
  return interestPaid;
}

/** Interest is paid before the face value, so an invoice with no unpaid face value has no interest left. */
export function closeIfNothingOwed(ctx: Context, id: Id<"inv">): void {
  const invoice = ctx.require(invoices, id);
  const { debtor, unpaid, dueAt, recourseUntil } = invoice;
  if (unpaid > 0) return;
  const status = partsOf(ctx, invoice).some((it) => it.record.status === "WAIVED") ? "WAIVED" : "PAID";
  changeInvoice(ctx, id, { status, recourseUntil: undefined });
  ctx.cancelTimer(MATURITY_TIMER, dueAt, { invoice: id });
  if (recourseUntil !== undefined) ctx.cancelTimer(recourseEnds, recourseUntil, { invoice: id });
  if (invoice.status === "DEFAULTED") {
    const { defaults, overdue } = must(ctx.get(creditRecords, debtor), "the credit record of a defaulter");
    ctx.put(creditRecords, debtor, { defaults, overdue: overdue - 1 });
  }
  removeDependent(ctx, debtor);
  ctx.emit(invoiceClosed, { invoice: id, debtor, status });
}

/** The acting participant pays `max`, or what is due if that is less. Returns what it paid. */
export function payInvoice(ctx: Context, id: Id<"inv">, max: number): Amount {
  const invoice = ctx.require(invoices, id);
  const due = amountDue(invoice, businessTime(ctx, ctx.now));
  const amount = lesserOf(max, due);
  if (amount === 0) return amount;
  chargeInterest(ctx, id);
  fundPool(ctx, id, ctx.acting, amount);
  if (invoice.status === "DEFAULTED" || amount === due) distributePool(ctx, id);
  return amount;
}

export const pay = operation({
  name: "invoice.pay",
  number: 1600,
  fields: { invoice: invoiceId, amount: Amount.schema },
  who: "The invoice's debtor",
  rights: { staff: ["finance", "integration"], session: "daily", essential: true },
  staffCost: { counted: "The amount paid" },
  description:
    "Pay `amount` towards an invoice, or what is due if that is less. Before maturity, a partial payment waits in the invoice's pool. Any other payment reaches the holders at once.",
  codes: DEBIT_CODES,
  events: PAYMENT_EVENTS,
  alwaysAllowed: true,
  objects: (fields) => [fields.invoice],
  run(ctx, { invoice: id, amount }) {
    const { debtor, status } = ctx.require(invoices, id);
    requireActing(ctx, debtor);
    check(status === "OPEN" || status === "DEFAULTED", "WRONG_STATUS", { status });
    check(amount > 0, "AMOUNT_ZERO");
    payInvoice(ctx, id, amount);
  },
});

function deferMaturity(ctx: Context, id: Id<"inv">, dueAt: Nanos): void {
  changeInvoice(ctx, id, { dueAt });
  ctx.setTimer(MATURITY_TIMER, dueAt, { invoice: id });
  ctx.emit(invoicePostponed, { invoice: id, debtor: ctx.require(invoices, id).debtor, dueAt });
}

export const matures = timer({
  ...MATURITY_TIMER,
  number: 1600,
  description:
    "Debit what is due from the debtor's free balance, as far as it reaches, and pay the pool to the holders. If anything remains unpaid, record a default. While the currency is paused, postpone maturity by a day instead.",
  events: [...PAYMENT_EVENTS, invoicePostponed, invoiceDefaulted, holdReleased],
  run(ctx, { invoice: id }) {
    const invoice = ctx.require(invoices, id);
    const { debtor, currency } = invoice;
    // FI-8: nobody can pay in a paused currency, so a pause must not put every debtor in default.
    if (ctx.require(currencies, currency).paused) {
      deferMaturity(ctx, id, addNanos(ctx.now, PAUSE_EXTENSION));
      return;
    }
    const { free, frozen } = balanceOf(ctx, debtor, currency);
    const collected = lesserOf(
      amountDue(invoice, businessTime(ctx, ctx.now)),
      frozen === undefined ? free : 0,
    );
    if (collected > 0) fundPool(ctx, id, debtor, collected);
    distributePool(ctx, id);
    if (ctx.require(invoices, id).status === "OPEN") recordDefault(ctx, id);
  },
  postpone(ctx, { invoice: id }, by) {
    const dueAt = addNanos(ctx.require(invoices, id).dueAt, by);
    changeInvoice(ctx, id, { dueAt });
    return dueAt;
  },
  // The debt remains, so the invoice matures again later.
  refund(ctx, { invoice: id }) {
    const { pool } = ctx.require(invoices, id);
    if (pool !== undefined) refundHold(ctx, pool);
    changeInvoice(ctx, id, { pool: undefined, pooled: Amount.of(0) });
    deferMaturity(ctx, id, fromNow(ctx, "repaymentTerm"));
  },
});

/**
 * FI-8: unlike reputation (RP-1), this counts for every creditor. Otherwise a debtor could sell an invoice
 * through a friend and then affiliate with that friend to keep a clean record.
 */
function recordDefault(ctx: Context, id: Id<"inv">): void {
  const { debtor, currency, amount, unpaid, lateInterest } = ctx.require(invoices, id);
  // The second limit keeps the face value plus all interest within the range of an amount.
  const interestLeft = lesserOf(bpsOf(unpaid, lateInterest.capBps), Amount.max - amount);
  const recourseUntil = fromNow(ctx, "recourseTerm");
  const pausedBefore = businessTime(ctx, ctx.now).paused;
  changeInvoice(ctx, id, { status: "DEFAULTED", interestLeft, pausedBefore, recourseUntil });
  ctx.setTimer(recourseEnds, recourseUntil, { invoice: id });
  const { defaults, overdue } = ctx.get(creditRecords, debtor) ?? NO_DEFAULTS;
  ctx.put(creditRecords, debtor, { defaults: defaults + 1, overdue: overdue + 1 });
  ctx.emit(invoiceDefaulted, { invoice: id, debtor, currency, amount: unpaid });
}

export const recourseEnds = timer({
  name: "invoice.recourseEnds",
  number: 1601,
  fields: { invoice: invoiceId },
  description: "End the recourse that the holders of an invoice in default have not claimed.",
  events: [recourseEnded],
  run(ctx, { invoice }) {
    changeInvoice(ctx, invoice, { recourseUntil: undefined });
    for (const { id, record } of partsOf(ctx, ctx.require(invoices, invoice))) {
      const { holder, recourse: seller, pledge } = record;
      const financier = pledge?.hasRecourse === true ? pledge.financier : undefined;
      if (seller === undefined && financier === undefined) continue;
      putReceivable(ctx, id, {
        ...record,
        recourse: undefined,
        pledge: pledge && { ...pledge, hasRecourse: false },
      });
      ctx.emit(recourseEnded, { invoice, receivable: id, holder, seller, financier });
    }
  },
  postpone(ctx, { invoice: id }, by) {
    const recourseUntil = addNanos(must(ctx.require(invoices, id).recourseUntil, "the end of recourse"), by);
    changeInvoice(ctx, id, { recourseUntil });
    return recourseUntil;
  },
});
