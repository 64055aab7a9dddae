/** Issuing invoices and storing receivables. Orders, advances and recourse claims all create invoices. */
import { Amount, addNanos, Duration, durationToText, type Id } from "@touchmark/core";
import {
  addDependent,
  bpsOf,
  type Context,
  check,
  includesId,
  removeDependent,
  requireOwnKey,
} from "@touchmark/engine";
import {
  creditRecords,
  INVOICE_PARTS_MAX,
  type Invoice,
  invoiceId,
  invoices,
  type PaymentTerms,
  type Receivable,
  receivables,
} from "../../records/finance.ts";
import { invoiceIssued } from "./events.ts";

/** The timer's name only. Its handler is in the finance module. */
export const MATURITY_TIMER = { name: "invoice.matures", fields: { invoice: invoiceId } } as const;

const ZERO = Amount.of(0);

type Debt = Pick<
  Invoice,
  | "debtor"
  | "creditor"
  | "origin"
  | "order"
  | "purchaseOrder"
  | "shipment"
  | "version"
  | "currency"
  | "amount"
  | "lateInterest"
>;

/**
 * FI-2: creates an invoice that is due after `period`, with one receivable. Never refuses, provided that the
 * caller has kept the accounts of debtor and creditor open. Emits `invoiceIssued`.
 */
export function issueInvoice(ctx: Context, debt: Debt, period: Duration): Id<"inv"> {
  const { debtor, creditor, origin, order, currency, amount } = debt;
  // PO-2: a purchase order has been counted already.
  if (origin !== "purchase") ctx.countOutflow(debtor, currency, amount);
  const invoice = ctx.newId("inv");
  const receivable = ctx.newId("rcv");
  const dueAt = addNanos(ctx.now, period);
  const balance = { unpaid: amount, interest: ZERO, paid: ZERO, status: "OPEN" } as const;
  ctx.put(invoices, invoice, {
    ...debt,
    ...balance,
    issuedAt: ctx.now,
    dueAt,
    pool: undefined,
    pooled: ZERO,
    interestDays: 0,
    interestLeft: ZERO,
    pausedBefore: Duration.of(0n),
    recourseUntil: undefined,
    receivables: [receivable],
  });
  putReceivable(ctx, receivable, {
    ...balance,
    invoice,
    holder: creditor,
    currency,
    amount,
    partsMax: INVOICE_PARTS_MAX,
    recourse: undefined,
    offer: undefined,
    pledge: undefined,
  });
  addDependent(ctx, debtor);
  ctx.setTimer(MATURITY_TIMER, dueAt, { invoice });
  ctx.emit(invoiceIssued, { invoice, debtor, creditor, receivable, origin, order, currency, amount, dueAt });
  return invoice;
}

/** The participants that an open receivable pays or binds, each listed once. */
function partiesOf(it: Receivable | undefined): readonly Id<"acct">[] {
  if (it?.status !== "OPEN") return [];
  const all = [it.holder, it.pledge?.financier, it.recourse].filter((party) => party !== undefined);
  return all.filter((party, i) => !includesId(all.slice(0, i), party));
}

/** FI-11: every write of a receivable goes through here, so that the accounts of its parties stay open. */
export function putReceivable(ctx: Context, id: Id<"rcv">, receivable: Receivable): void {
  const before = partiesOf(ctx.get(receivables, id));
  const after = partiesOf(receivable);
  for (const party of after) if (!includesId(before, party)) addDependent(ctx, party);
  for (const party of before) if (!includesId(after, party)) removeDependent(ctx, party);
  ctx.put(receivables, id, receivable);
}

/**
 * FI-3: the acting participant takes on a debt. An invoice debits its debtor at maturity, when no spending limit
 * applies, so a session or delegate must not create one. Callers declare IN_DEFAULT.
 */
export function requireCreditworthy(ctx: Context): void {
  requireOwnKey(ctx);
  requireNoDefault(ctx, ctx.acting);
}

export function checkPaymentTerms(ctx: Context, { period }: PaymentTerms): void {
  const max = ctx.parameter("paymentPeriodMax");
  check(period > 0n && period <= max, "DEADLINE_OUT_OF_BOUNDS", {
    field: "paymentTerms",
    max: durationToText(max),
  });
}

/** I-21: no limit applies when late interest is collected, so the most that a new debt can earn counts now. */
export function countLateInterest(
  ctx: Context,
  { debtor, currency, amount }: Pick<Debt, "debtor" | "currency" | "amount">,
  { lateInterest }: PaymentTerms,
): void {
  if (lateInterest.bpsPerYear > 0) ctx.countOutflow(debtor, currency, bpsOf(amount, lateInterest.capBps));
}

export function requireNoDefault(ctx: Context, debtor: Id<"acct">): void {
  const overdue = ctx.get(creditRecords, debtor)?.overdue ?? 0;
  check(overdue === 0, "IN_DEFAULT", { overdue });
}
