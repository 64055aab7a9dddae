/** PO-2, RT-8: what an order or a credit counts against the limits of the key that signs it. */
import { Amount } from "@touchmark/core";
import { type Context, check, currencies, requireOwnKey, staffOf } from "@touchmark/engine";
import { countLateInterest, requireNoDefault } from "../invoices/issuing.ts";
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
  if (payment.kind === "invoice") {
    countLateInterest(ctx, { debtor: buyer, currency, amount: Amount.of(amount) }, payment.terms);
  }
  if (amount === 0) return;
  requireOwnKeyOrStaff(ctx);
  requireNoDefault(ctx, buyer);
  ctx.spend(currency, amount);
}

/** I-32: staff can ship the lines of an order, so the supplier's consent to a change promises goods. */
export function promiseGoods(ctx: Context): void {
  ctx.countTrade();
  ctx.reportGoods({ kind: "effect", effect: "transfer" });
}
