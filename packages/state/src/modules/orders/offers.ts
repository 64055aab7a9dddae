/**
 * offers of makers to everybody. A firm one binds the maker: who takes it has an order that is accepted, with the maker's
 * bond. So what an offer costs the maker must not change behind its back: it is good for the prices that it was made at.
 *
 *   publish → OPEN → withdraw · ⏱until · all taken → CLOSED*
 */
import {
  Amount,
  addNanos,
  boolean,
  digestSchema,
  equalBytes,
  type Id,
  integer,
  Nanos,
  optional,
  text,
} from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { closeObject, needOwnKey, needRole, openObject } from "../identity/guards.ts";
import { kitId } from "../kits/records.ts";
import { licenceId } from "../licences/records.ts";
import { PLACEMENT_CODES, PRICE_CODES, TAKING_CODES } from "./codes.ts";
import { offerClosed, placed, published } from "./events.ts";
import { checkPlacement, checkTerms, openOrder, priceOf } from "./placement.ts";
import { type Offer, ORDER_UNITS_MAX, offerId, offers, standingSchema, type Terms } from "./records.ts";

const QTY_MAX = 1_000_000;

/** Closed for good: nobody takes what is left. */
function close(ctx: Context, id: Id<"offr">, offer: Offer): void {
  ctx.put(offers, id, { ...offer, status: "CLOSED" });
  closeObject(ctx, offer.maker);
  ctx.emit(offerClosed, { offer: id, maker: offer.maker, left: offer.qtyLeft });
}

export const offerEnds = timer({
  name: "offer.ends",
  number: 600,
  fields: { offer: offerId },
  guard: "OPEN → CLOSED",
  codes: [],
  events: [offerClosed],
  run(ctx, { offer: id }) {
    close(ctx, id, ctx.need(offers, id));
  },
});

/** What an order of one unit on it would say, for whoever is the buyer. */
function termsOf(
  ctx: Context,
  { maker, agreement, kit, unitPrice, leadTime, firm, until }: Omit<Offer, "priceSeq" | "feeSeq">,
  order: Pick<Terms, "buyer" | "qty" | "configDigest">,
): Terms {
  const dueAt = addNanos(ctx.now, leadTime);
  // A firm order needs no word of the maker any more; for another the maker has as long as the offer stands.
  const last = until < dueAt ? until : dueAt;
  const acceptBy = firm ? ctx.now : last;
  const price = priceOf(ctx, { ...agreement, kit });
  return { ...agreement, ...price, ...order, maker, unitPrice, acceptBy, dueAt };
}

export const publish = operation({
  name: "offer.publish",
  number: 600,
  fields: {
    agreement: standingSchema,
    kit: optional(kitId),
    licence: optional(licenceId),
    machineModel: text(1, 64),
    region: text(0, 32),
    unitPrice: Amount.schema,
    leadTime: Nanos.schema,
    qty: integer(1, QTY_MAX),
    firm: boolean,
    until: Nanos.schema,
  },
  who: "maker",
  guard:
    "terms that an order could have; a firm one with a bond by the maker's own key only; now < until ≤ now + deadlineMax → OPEN at the version's price and the kit's fee of now; ⏱until",
  codes: [...PLACEMENT_CODES, ...PRICE_CODES],
  events: [published],
  since: 1,
  run(ctx, fields) {
    const maker = ctx.acting;
    needRole(ctx, maker, "maker");
    const { agreement, kit, licence, machineModel, region, unitPrice, leadTime, qty, firm, until } = fields;
    // Whoever takes it has the bond taken from the maker's free money.
    if (firm && agreement.bond > 0) needOwnKey(ctx);
    const said = { agreement, kit, licence, machineModel, region, unitPrice, leadTime, firm, until };
    const offer = { ...said, maker, qtyLeft: qty, status: "OPEN" } as const;
    const terms = termsOf(ctx, offer, { buyer: maker, qty: 1, configDigest: undefined });
    checkTerms(ctx, terms);
    const { version, currency } = agreement;
    check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
    openObject(ctx, maker);
    const id = ctx.newId("offr");
    ctx.put(offers, id, { ...offer, priceSeq: terms.priceSeq, feeSeq: terms.feeSeq });
    ctx.setTimer(offerEnds, until, { offer: id });
    ctx.emit(published, { offer: id, maker, version, currency, unitPrice, qty, firm, until });
  },
});

export const withdraw = operation({
  name: "offer.withdraw",
  number: 601,
  fields: { offer: offerId },
  who: "its maker",
  guard: "OPEN → CLOSED; orders on it run on",
  codes: [],
  events: [offerClosed],
  objects: (fields) => [fields.offer],
  since: 1,
  run(ctx, { offer: id }) {
    const offer = needOffer(ctx, id);
    check(equalBytes(offer.maker, ctx.acting), "NOT_YOURS");
    ctx.cancelTimer(offerEnds, offer.until, { offer: id });
    close(ctx, id, offer);
  },
});

function needOffer(ctx: Context, id: Id<"offr">): Offer {
  const offer = ctx.need(offers, id);
  check(offer.status === "OPEN", "WRONG_STATUS");
  check(ctx.now <= offer.until, "DEADLINE_PASSED");
  return offer;
}

export const take = operation({
  name: "offer.take",
  number: 602,
  fields: { offer: offerId, qty: integer(1, ORDER_UNITS_MAX), configDigest: optional(digestSchema) },
  who: "buyer",
  guard:
    "OPEN, now ≤ until, qty ≤ what is left; prices are those that it was made at; the placement guard → an order by its terms, dueAt = now + leadTime: ACCEPTED with the maker's bond and quota where it is firm, else PLACED, and nothing less is left",
  codes: TAKING_CODES,
  events: [placed, offerClosed],
  objects: (fields) => [fields.offer],
  since: 1,
  run(ctx, { offer: id, qty, configDigest }) {
    const offer = needOffer(ctx, id);
    check(qty <= offer.qtyLeft, "QUANTITY_EXCEEDED", { left: offer.qtyLeft });
    const terms = termsOf(ctx, offer, { buyer: ctx.acting, qty, configDigest });
    const isAsOffered = terms.priceSeq === offer.priceSeq && terms.feeSeq === offer.feeSeq;
    check(isAsOffered, "TERMS_CHANGED");
    checkPlacement(ctx, terms);
    openOrder(ctx, terms, {
      licence: offer.firm ? offer.licence : undefined,
      offer: id,
      accepted: offer.firm,
    });
    // Where the maker has the last word nobody can take away what is left, and give it up for nothing.
    const after = { ...offer, qtyLeft: offer.firm ? offer.qtyLeft - qty : offer.qtyLeft };
    if (after.qtyLeft > 0) {
      ctx.put(offers, id, after);
      return;
    }
    ctx.cancelTimer(offerEnds, offer.until, { offer: id });
    close(ctx, id, after);
  },
});
