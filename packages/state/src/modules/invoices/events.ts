/** The events of invoices, receivables and advances. No event that a debtor can read names a later holder. */
import { Amount, boolean, digestSchema, Nanos, optional } from "@touchmark/core";
import { acct, choice, event, moneyFields, named, readersOf } from "@touchmark/engine";
import {
  advanceId,
  invoiceId,
  invoiceOrigin,
  invoices,
  receivableId,
  receivableTermsFields,
} from "../../records/finance.ts";
import { orderId, orders } from "../../records/orders.ts";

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

const part = { invoice: invoiceId, receivable: receivableId } as const;
const deal = { ...part, from: acct, to: acct, currency: moneyFields.currency, ...receivableTermsFields };

/** `receivable` is new, and took `amount` from `source`. */
export const receivableSplit = event(
  "receivable.split",
  1610,
  { ...part, source: receivableId, holder: acct, ...moneyFields },
  named("holder"),
);
export const receivableOffered = event(
  "receivable.offered",
  1611,
  { ...deal, until: Nanos.schema },
  named("from", "to"),
);
export const receivableRescinded = event(
  "receivable.rescinded",
  1612,
  { ...part, from: acct, to: acct },
  named("from", "to"),
);
export const receivableSold = event("receivable.sold", 1613, deal, named("from", "to"));
export const receivablePledged = event("receivable.pledged", 1614, deal, named("from", "to"));
export const receivableRedeemed = event(
  "receivable.redeemed",
  1615,
  { ...part, holder: acct, financier: acct, ...moneyFields },
  named("holder", "financier"),
);
export const receivablePaid = event(
  "receivable.paid",
  1616,
  { ...part, payee: acct, holder: acct, ...moneyFields },
  named("payee", "holder"),
);
/** `claim` is the new invoice against `seller`, which is the receivable's unencumbered holder again. */
export const receivableReturned = event(
  "receivable.returned",
  1617,
  { ...part, by: acct, seller: acct, claim: invoiceId },
  named("by", "seller"),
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

const loan = { advance: advanceId, order: orderId, maker: acct, financier: acct } as const;
const loanParties = named("maker", "financier");

export const advanceRequested = event(
  "advance.requested",
  1630,
  { ...loan, ...moneyFields, repayment: Amount.schema },
  loanParties,
);
export const advanceCancelled = event("advance.cancelled", 1631, loan, loanParties);
export const advanceFunded = event("advance.funded", 1632, { ...loan, ...moneyFields }, loanParties);
export const advanceConsented = event(
  "advance.consented",
  1633,
  { order: orderId, digest: digestSchema },
  readersOf(orders, "order"),
);
/** `amount` was repaid. `shortfall` is the invoice for the rest. */
export const advanceEnded = event(
  "advance.ended",
  1634,
  { ...loan, ...moneyFields, shortfall: optional(invoiceId) },
  loanParties,
);

/** The events that the end of an order can cause. */
export const ORDER_FINANCE_EVENTS = [invoiceIssued, advanceCancelled, advanceEnded] as const;
