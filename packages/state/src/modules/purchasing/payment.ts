/** The buyer commits to an amount when it orders (PO-2), and pays when it receives (PO-5). */
import { Amount, Duration, type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import type { Invoice, LateInterest, PaymentTerms } from "../../records/finance.ts";
import { currencies } from "../../records/payments.ts";
import { staffOf } from "../../records/staff.ts";
import { requireOwnKey } from "../identity/guards.ts";
import { countLateInterest, issueInvoice, requireNoDefault } from "../invoice-lifecycle/transitions.ts";
import { payCommitment } from "../payments/money.ts";
import { transferred } from "../payments/transfers.ts";
import type { LineTerms, PurchaseOrder } from "./records.ts";

interface PricedLines {
  readonly currency: string;
  readonly lines: readonly Pick<LineTerms, "price">[];
}

function countOutsidePayment(ctx: Context, { currency, lines }: PricedLines, amount: number): void {
  const isMeasured =
    ctx.get(currencies, currency) !== undefined && lines.every((it) => it.price !== undefined);
  ctx.countTrade(isMeasured ? { currency, amount: Amount.of(amount) } : undefined);
}

function requireOwnKeyOrStaff(ctx: Context): void {
  const isStaff = ctx.delegate !== undefined && staffOf(ctx, ctx.acting, ctx.delegate, ctx.now) !== undefined;
  if (!isStaff) requireOwnKey(ctx);
}

/** RT-8: the acting supplier gives up `amount`. A default does not prevent it, because the buyer only gains. */
export function commitSupplier(
  ctx: Context,
  terms: PricedLines & Pick<PurchaseOrder, "payment">,
  amount: number,
): void {
  if (terms.payment.kind === "outside") countOutsidePayment(ctx, terms, amount);
  else if (amount > 0) {
    requireOwnKeyOrStaff(ctx);
    ctx.spend(terms.currency, amount);
  }
}

/** PO-2, FI-3: the acting buyer commits to `amount` more. No limit applies when it is paid. */
export function commitBuyer(
  ctx: Context,
  { buyer, currency, payment, lines }: PurchaseOrder,
  amount: number,
): void {
  check(Amount.is(amount), "OVERFLOW");
  if (payment.kind === "outside") {
    countOutsidePayment(ctx, { currency, lines }, amount);
    return;
  }
  if (payment.kind === "invoice")
    countLateInterest(ctx, { debtor: buyer, currency, amount: Amount.of(amount) }, payment.terms);
  if (amount === 0) return;
  requireOwnKeyOrStaff(ctx);
  requireNoDefault(ctx, buyer);
  ctx.spend(currency, amount);
}

export const NO_INTEREST: LateInterest = { bpsPerYear: 0, capBps: 0 };
/** A timer must be due after the transaction that sets it. */
const DUE_AT_ONCE: PaymentTerms = { period: Duration.of(1n), lateInterest: NO_INTEREST };

/** PO-5: pays for one receipt, or returns its invoice. `version` gives the invoice its title. */
export function payForReceipt(
  ctx: Context,
  receipt: Pick<Invoice, "purchaseOrder" | "shipment" | "version">,
  order: PurchaseOrder,
  amount: Amount,
): Id<"inv"> | undefined {
  const { buyer, currency, payment } = order;
  if (payment.kind === "outside" || amount === 0) return undefined;
  const supplier = must(order.supplier, "the supplier of an order that is paid on the ledger");
  if (payment.kind === "receipt" && payCommitment(ctx, supplier, currency, amount)) {
    ctx.emit(transferred, { from: buyer, to: supplier, currency, amount });
    return undefined;
  }
  const { period, lateInterest } = payment.kind === "invoice" ? payment.terms : DUE_AT_ONCE;
  const source = { origin: "purchase", order: undefined, ...receipt } as const;
  return issueInvoice(
    ctx,
    { ...source, debtor: buyer, creditor: supplier, currency, amount, lateInterest },
    period,
  );
}
