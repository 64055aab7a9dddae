/** The price of an offer to transfer a design or a unit. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  type Context,
  check,
  currencies,
  requireNotClosed,
  requireWithin,
  transfer,
  transferred,
} from "@touchmark/engine";
import type { Price } from "../../records/materials.ts";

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
