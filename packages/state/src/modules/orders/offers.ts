/**
 * public offers by makers. Taking a firm offer creates an accepted order and holds the maker's bond
 * without further consent. An offer is therefore valid only at the version price and kit fee that applied
 * when it was published.
 *
 *   publish → OPEN → withdrawn, expired or sold out → CLOSED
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
import type { RefusalCode } from "../../records/all.ts";
import { kitId } from "../../records/kits.ts";
import { licenceId } from "../../records/licences.ts";
import {
  type Offer,
  ORDER_UNITS_MAX,
  offerId,
  offers,
  offerTermsSchema,
  type Terms,
} from "../../records/orders.ts";
import { closeObject, openObject, requireOwnKey, requireRole } from "../identity/guards.ts";
import { offerClosed, placed, published } from "./events.ts";
import {
  checkPlacement,
  checkTerms,
  OPEN_ORDER_CODES,
  openOrder,
  PLACEMENT_CODES,
  PRICE_CODES,
  priceOf,
} from "./placement.ts";

const OFFER_QTY_MAX = 1_000_000;

function closeOffer(ctx: Context, id: Id<"offr">, offer: Offer): void {
  ctx.put(offers, id, { ...offer, status: "CLOSED" });
  closeObject(ctx, offer.maker);
  ctx.emit(offerClosed, { offer: id, maker: offer.maker, left: offer.qtyLeft });
}

export const offerEnds = timer({
  name: "offer.ends",
  number: 600,
  fields: { offer: offerId },
  guard: "Close an offer when it expires.",
  events: [offerClosed],
  run(ctx, { offer: id }) {
    closeOffer(ctx, id, ctx.require(offers, id));
  },
});

/** The terms of an order placed on this offer now. */
function termsOf(
  ctx: Context,
  { maker, agreement, kit, unitPrice, leadTime, firm, until }: Omit<Offer, "priceSeq" | "feeSeq">,
  order: Pick<Terms, "buyer" | "qty" | "configDigest">,
): Terms {
  const dueAt = addNanos(ctx.now, leadTime);
  // A firm offer is accepted immediately. Otherwise the maker has until the offer expires or the order is
  // due.
  const deadline = until < dueAt ? until : dueAt;
  const acceptBy = firm ? ctx.now : deadline;
  const price = priceOf(ctx, { ...agreement, kit });
  return { ...agreement, ...price, ...order, maker, unitPrice, acceptBy, dueAt };
}

export const publish = operation({
  name: "offer.publish",
  number: 600,
  fields: {
    agreement: offerTermsSchema,
    kit: optional(kitId),
    licence: optional(licenceId),
    machineModel: text(1, 64),
    region: text(0, 32),
    unitPrice: Amount.schema,
    leadTime: Nanos.schema,
    qty: integer(1, OFFER_QTY_MAX),
    firm: boolean,
    until: Nanos.schema,
  },
  who: "A maker",
  guard:
    "Publish an offer to make units at a fixed price until a deadline. Its terms must be valid order terms. A firm offer with a bond requires the maker's own key.",
  codes: [...PLACEMENT_CODES, ...PRICE_CODES],
  events: [published],
  since: 1,
  run(ctx, fields) {
    const maker = ctx.acting;
    requireRole(ctx, maker, "maker");
    const { agreement, kit, licence, machineModel, region, unitPrice, leadTime, qty, firm, until } = fields;
    // Each taker causes the bond to be debited from the maker, which would bypass a session's spending limit.
    if (firm && agreement.bond > 0) requireOwnKey(ctx);
    const submitted = { agreement, kit, licence, machineModel, region, unitPrice, leadTime, firm, until };
    const offer = { ...submitted, maker, qtyLeft: qty, status: "OPEN" } as const;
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

export const withdrawOffer = operation({
  name: "offer.withdraw",
  number: 601,
  fields: { offer: offerId },
  who: "The offer's maker",
  guard: "Close an open offer. Existing orders are not affected.",
  events: [offerClosed],
  objects: (fields) => [fields.offer],
  since: 1,
  run(ctx, { offer: id }) {
    const offer = requireOpenOffer(ctx, id);
    check(equalBytes(offer.maker, ctx.acting), "NOT_YOURS");
    ctx.cancelTimer(offerEnds, offer.until, { offer: id });
    closeOffer(ctx, id, offer);
  },
});

function requireOpenOffer(ctx: Context, id: Id<"offr">): Offer {
  const offer = ctx.require(offers, id);
  check(offer.status === "OPEN", "WRONG_STATUS");
  check(ctx.now <= offer.until, "DEADLINE_PASSED");
  return offer;
}

/** The price and penalty checks can fail if governance changed a parameter after publication. */
const TAKE_OFFER_CODES: readonly RefusalCode[] = [
  "TERMS_CHANGED",
  "QUANTITY_EXCEEDED",
  "CURRENCY_MISMATCH",
  "PRICE_TOO_LOW",
  "PENALTY_TOO_HIGH",
  ...OPEN_ORDER_CODES,
];

export const take = operation({
  name: "offer.take",
  number: 602,
  fields: { offer: offerId, qty: integer(1, ORDER_UNITS_MAX), configDigest: optional(digestSchema) },
  who: "Any verified participant, as the buyer",
  guard:
    "Place an order on an open offer. A firm offer is accepted at once. Refused if the version's price or the kit's fee has changed since the offer was published.",
  codes: TAKE_OFFER_CODES,
  events: [placed, offerClosed],
  objects: (fields) => [fields.offer],
  since: 1,
  run(ctx, { offer: id, qty, configDigest }) {
    const offer = requireOpenOffer(ctx, id);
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
    // Only firm offers lose quantity. Otherwise a rival could take everything and then withdraw its orders at
    // no cost.
    const after = { ...offer, qtyLeft: offer.firm ? offer.qtyLeft - qty : offer.qtyLeft };
    if (after.qtyLeft > 0) {
      ctx.put(offers, id, after);
      return;
    }
    ctx.cancelTimer(offerEnds, offer.until, { offer: id });
    closeOffer(ctx, id, after);
  },
});
