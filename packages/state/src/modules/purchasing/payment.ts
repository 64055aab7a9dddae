/** The buyer commits to an amount when it orders (PO-2), and pays when it receives (PO-5). */
import { Amount, Duration, type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import type { PaymentTerms } from "../../records/finance.ts";
import { currencies } from "../../records/payments.ts";
import { staffOf } from "../../records/staff.ts";
import { requireOwnKey } from "../identity/guards.ts";
import { countLateInterest, issueInvoice, requireNoDefault } from "../invoice-lifecycle/transitions.ts";
import { payCommitment } from "../payments/money.ts";
import { transferred } from "../payments/transfers.ts";
import type { PurchaseOrder } from "./records.ts";

/** PO-2, FI-3: the acting buyer commits to `amount` more. No limit applies when it is paid. */
export function commitBuyer(
  ctx: Context,
  { buyer, currency, payment, lines }: PurchaseOrder,
  amount: number,
): void {
  if (payment.kind === "outside") {
    const isMeasured =
      ctx.get(currencies, currency) !== undefined && lines.every((it) => it.price !== undefined);
    ctx.countTrade(isMeasured ? { currency, amount: Amount.of(amount) } : undefined);
    return;
  }
  if (payment.kind === "invoice")
    countLateInterest(ctx, { debtor: buyer, currency, amount: Amount.of(amount) }, payment.terms);
  if (amount === 0) return;
  const isStaff = ctx.delegate !== undefined && staffOf(ctx, buyer, ctx.delegate, ctx.now) !== undefined;
  if (!isStaff) requireOwnKey(ctx);
  requireNoDefault(ctx, buyer);
  ctx.spend(currency, amount);
}

/** A timer must be due after the transaction that sets it. */
const DUE_AT_ONCE: PaymentTerms = { period: Duration.of(1n), lateInterest: { bpsPerYear: 0, capBps: 0 } };

/** PO-5: pays for one receipt, or invoices it. `version` gives the invoice its title. */
export function payForReceipt(
  ctx: Context,
  id: Id<"pord">,
  version: Id<"vers">,
  order: PurchaseOrder,
  amount: Amount,
): void {
  const { buyer, currency, payment } = order;
  if (payment.kind === "outside" || amount === 0) return;
  const supplier = must(order.supplier, "the supplier of an order that is paid on the ledger");
  if (payment.kind === "receipt" && payCommitment(ctx, supplier, currency, amount)) {
    ctx.emit(transferred, { from: buyer, to: supplier, currency, amount });
    return;
  }
  const { period, lateInterest } = payment.kind === "invoice" ? payment.terms : DUE_AT_ONCE;
  const source = { origin: "purchase", order: undefined, purchaseOrder: id, version } as const;
  issueInvoice(ctx, { ...source, debtor: buyer, creditor: supplier, currency, amount, lateInterest }, period);
}
