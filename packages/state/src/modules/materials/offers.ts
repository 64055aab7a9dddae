/**
 * B-3: transferring a lot to another owner, with or without payment. Money and goods change hands atomically.
 * The recipient repeats the quantity and price when accepting, so the terms cannot change unnoticed.
 */
import { addNanos, equalBytes, type Id, Nanos, Quantity } from "@touchmark/core";
import { type Context, event, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { acct, participants } from "../../records/identity.ts";
import { lotId, lots, type Price, priceSchema } from "../../records/materials.ts";
import { currencies } from "../../records/payments.ts";
import { closeObject, openObject } from "../identity/guards.ts";
import { HOLDING_CODES, transfer } from "../payments/money.ts";
import { transferred } from "../payments/transfers.ts";
import { lotRescinded, offerExpires, offerLapsed, requireLot, requireOpenLot } from "./lots.ts";

const lotOffered = event("lot.offered", 303, {
  lot: lotId,
  owner: acct,
  to: acct,
  quantity: Quantity.schema,
  price: priceSchema,
  until: Nanos.schema,
});
const lotAccepted = event("lot.accepted", 304, {
  lot: lotId,
  from: acct,
  to: acct,
  quantity: Quantity.schema,
  price: priceSchema,
});

export const offer = operation({
  name: "lot.offer",
  number: 303,
  fields: { lot: lotId, to: acct, price: priceSchema, until: Nanos.schema },
  who: "The owner",
  guard:
    "Offer an open lot to another participant, optionally for a price. The lot must have no reservations. The offer expires at until, at most deadlineMax ahead.",
  codes: ["LOT_RESERVED", "SAME_PARTY", "AMOUNT_ZERO"],
  events: [lotOffered, offerLapsed],
  objects: (fields) => [fields.lot],
  since: 1,
  run(ctx, { lot: id, to, price, until }) {
    const lot = requireOpenLot(ctx, id);
    check(lot.reserved === 0, "LOT_RESERVED");
    checkTransferOffer(ctx, to, price, until);
    ctx.setTimer(offerExpires, until, { lot: id });
    ctx.put(lots, id, { ...lot, offer: { to, price, until }, status: "OFFERED" });
    ctx.emit(lotOffered, { lot: id, owner: lot.owner, to, quantity: lot.left, price, until });
  },
});

/** The checks shared by offers of lots, designs and units. */
export function checkTransferOffer(ctx: Context, to: Id<"acct">, price: Price, until: Nanos): void {
  check(!equalBytes(to, ctx.acting), "SAME_PARTY");
  check(ctx.require(participants, to).status !== "CLOSED", "CLOSED");
  if (price !== undefined) {
    check(price.amount > 0, "AMOUNT_ZERO");
    ctx.require(currencies, price.currency);
  }
  check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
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

export const accept = operation({
  name: "lot.accept",
  number: 304,
  fields: { lot: lotId, quantity: Quantity.schema, price: priceSchema },
  who: "The recipient of the offer",
  guard:
    "Accept a lot offered to you, paying its price in the same step. The quantity and price must match the offer.",
  // A zero price was already refused by `lot.offer`.
  codes: ["TERMS_CHANGED", ...HOLDING_CODES],
  events: [lotAccepted, transferred, offerLapsed],
  objects: (fields) => [fields.lot],
  since: 1,
  run(ctx, { lot: id, quantity, price }) {
    const lot = requireLot(ctx, id);
    const { offer: terms, owner: from } = lot;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const to = ctx.acting;
    check(equalBytes(terms.to, to), "NOT_YOURS");
    check(quantity === lot.left && isSamePrice(price, terms.price), "TERMS_CHANGED");
    payPrice(ctx, from, price);
    closeObject(ctx, from);
    openObject(ctx, to);
    ctx.cancelTimer(offerExpires, terms.until, { lot: id });
    ctx.put(lots, id, { ...lot, owner: to, transferred: true, offer: undefined, status: "OPEN" });
    ctx.emit(lotAccepted, { lot: id, from, to, quantity, price });
  },
});

export const rescind = operation({
  name: "lot.rescind",
  number: 305,
  fields: { lot: lotId },
  who: "The owner or the recipient of the offer",
  guard: "Cancel or decline an offer. The lot stays with its owner.",
  events: [lotRescinded, offerLapsed],
  objects: (fields) => [fields.lot],
  since: 1,
  run(ctx, { lot: id }) {
    const lot = requireLot(ctx, id);
    const { offer: terms, owner } = lot;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const by = ctx.acting;
    check(equalBytes(owner, by) || equalBytes(terms.to, by), "NOT_YOURS");
    ctx.cancelTimer(offerExpires, terms.until, { lot: id });
    ctx.put(lots, id, { ...lot, offer: undefined, status: "OPEN" });
    ctx.emit(lotRescinded, { lot: id, by });
  },
});
