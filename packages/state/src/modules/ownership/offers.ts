/** The price of an offer to transfer a design or a unit. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { requireWithin } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import type { Price } from "../../records/materials.ts";
import { currencies } from "../../records/payments.ts";
import { requireNotClosed } from "../identity/guards.ts";
import { transfer } from "../payments/money.ts";
import { transferred } from "../payments/transfers.ts";

/** The checks shared by offers of designs and units. */
export function checkTransferOffer(ctx: Context, to: Id<"acct">, price: Price, until: Nanos): void {
  check(!equalBytes(to, ctx.acting), "SAME_PARTY");
  requireNotClosed(ctx, to);
  if (price !== undefined) {
    check(price.amount > 0, "AMOUNT_ZERO");
    ctx.require(currencies, price.currency);
  }
  requireWithin(ctx, until, "deadlineMax");
}

/** Pays an offer's price, if any, from the acting participant. Emits `transferred`. */
export function payPrice(ctx: Context, seller: Id<"acct">, price: Price): void {
  if (price === undefined) return;
  const payment = { ...price, from: ctx.acting, to: seller };
  transfer(ctx, payment);
  ctx.emit(transferred, payment);
}

export function isSamePrice(a: Price, b: Price): boolean {
  return a?.currency === b?.currency && a?.amount === b?.amount;
}
