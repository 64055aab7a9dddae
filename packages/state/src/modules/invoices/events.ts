/** The events of invoices, receivables and advances. No event that a debtor can read names a later holder. */
import { boolean, Nanos, optional } from "@touchmark/core";
import { acct, choice, event, moneyFields, named, readersOf } from "@touchmark/engine";
import { advanceId, invoiceId, invoiceOrigin, invoices, receivableId } from "../../records/finance.ts";
import { orderId } from "../../records/orders.ts";

const debt = { invoice: invoiceId, debtor: acct } as const;
const invoiceReaders = readersOf(invoices, "invoice");

export const invoiceIssued = event(
  "invoice.issued",
  1600,
  {
    ...debt,
    creditor: acct,
    receivable: receivableId,
    origin: invoiceOrigin,
    order: optional(orderId),
    ...moneyFields,
    dueAt: Nanos.schema,
  },
  named("debtor", "creditor"),
);
/** The debtor's money entered the pool, by `invoice.pay` or by the direct debit at maturity. */
export const invoiceFunded = event("invoice.funded", 1601, { ...debt, ...moneyFields }, invoiceReaders);
/** The pool was paid out. A `receivable.paid` event follows for each payee. */
export const invoiceDistributed = event(
  "invoice.distributed",
  1602,
  { ...debt, ...moneyFields },
  invoiceReaders,
);
export const invoicePostponed = event(
  "invoice.postponed",
  1603,
  { ...debt, dueAt: Nanos.schema },
  invoiceReaders,
);
export const invoiceDefaulted = event("invoice.defaulted", 1604, { ...debt, ...moneyFields }, invoiceReaders);
export const invoiceClosed = event(
  "invoice.closed",
  1605,
  { ...debt, status: choice(["PAID", "WAIVED"]) },
  invoiceReaders,
);

export const part = { invoice: invoiceId, receivable: receivableId } as const;

export const receivablePaid = event(
  "receivable.paid",
  1616,
  { ...part, payee: acct, holder: acct, ...moneyFields },
  named("payee", "holder"),
);
/** `by` is the holder, or the financier of a pledge. */
export const receivableWaived = event(
  "receivable.waived",
  1618,
  { ...part, by: acct, holder: acct, ...moneyFields, isPledge: boolean },
  named("by", "holder"),
);
export const recourseEnded = event(
  "receivable.recourseEnded",
  1619,
  { ...part, holder: acct, seller: optional(acct), financier: optional(acct) },
  named("holder", "seller", "financier"),
);

export const loan = { advance: advanceId, order: orderId, maker: acct, financier: acct } as const;
export const loanParties = named("maker", "financier");

export const advanceCancelled = event("advance.cancelled", 1631, loan, loanParties);
/** `amount` was repaid. `shortfall` is the invoice for the rest. */
export const advanceEnded = event(
  "advance.ended",
  1634,
  { ...loan, ...moneyFields, shortfall: optional(invoiceId) },
  loanParties,
);

/** The events that the end of an order can cause. */
export const ORDER_FINANCE_EVENTS = [invoiceIssued, advanceCancelled, advanceEnded] as const;
