/**
 * rate-card orders. The ledger does not know a part's size, so the buyer states the unit price.
 * The maker declines an order whose price is wrong, or leaves it once it has seen the file.
 */
import { Amount, digestSchema, type Id, integer } from "@touchmark/core";
import {
  addToCounter,
  type Context,
  check,
  countryCode,
  countSchema,
  HOLDING_CODES,
  operation,
  requireActing,
} from "@touchmark/engine";
import { designVersions, isUnlisted, type Version, versionId } from "../../records/designs.ts";
import {
  colourName,
  materialName,
  ORDER_UNITS_MAX,
  orderId,
  rateCardId,
  type Terms,
} from "../../records/orders.ts";
import { requireAvailableVersion } from "../designs/versions.ts";
import {
  CANCELLATION_EVENTS,
  cancelOrder,
  placed,
  refundHold,
  requireOwnOrder,
} from "../trade/orders/lifecycle.ts";
import { checkDues, checkPlacement, openOrder, priceOfVersion } from "../trade/orders/placement.ts";
import { chargesOf, royaltiesAndKitFee } from "../trade/orders/terms.ts";
import { requireOwnPart } from "./own-parts.ts";
import { standardTermsOf } from "./rate-cards.ts";
import { minMakingPrice, ordersLeft, type RateCard, rateCards, shippingZoneOf } from "./records.ts";

function requireOrderable(ctx: Context, id: Id<"vers">, maker: Id<"acct">): Version {
  if (!isUnlisted(ctx, id)) return requireAvailableVersion(ctx, id);
  requireOwnPart(ctx, id, maker);
  return ctx.require(designVersions, id);
}

function checkPrices(card: RateCard, terms: Terms, stated: { shipping: Amount; tax: Amount }): void {
  const { currency, quantity } = terms;
  const min = royaltiesAndKitFee(terms) + Math.ceil(minMakingPrice(card) / quantity);
  check(terms.unitPrice >= min, "PRICE_NOT_AS_CARD", { field: "unitPrice", expected: min, currency });
  const charges = chargesOf(terms);
  for (const field of ["shipping", "tax"] as const) {
    check(stated[field] === charges[field], "PRICE_NOT_AS_CARD", {
      field,
      expected: charges[field],
      currency,
    });
  }
}

export const buy = operation({
  name: "order.buy",
  number: 2310,
  fields: {
    card: rateCardId,
    revision: countSchema,
    version: versionId,
    quantity: integer(1, ORDER_UNITS_MAX),
    material: materialName,
    colour: colourName,
    country: countryCode,
    unitPrice: Amount.schema,
    shipping: Amount.schema,
    tax: Amount.schema,
    addressDigest: digestSchema,
    maxDuesPerUnit: Amount.schema,
  },
  who: "A verified participant or an admitted customer, as the buyer",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The escrow and the arbiter's fee" },
  description:
    "Place an order on a rate card, which supplies the other terms. `unitPrice` includes the royalties and a share of the set-up fee. `shipping` and `tax` must be the card's. The total is held in escrow and refunded if the maker does not accept. Refused if the card is no longer at `revision`, or if the royalties exceed `maxDuesPerUnit`.",
  codes: [
    "NOT_ON_CARD",
    "PRICE_NOT_AS_CARD",
    "PRICE_TOO_LOW",
    "PENALTY_TOO_HIGH",
    "ARBITER_FEE_TOO_LOW",
    "CURRENCY_MISMATCH",
    "TERMS_CHANGED",
    ...HOLDING_CODES,
  ],
  events: [placed],
  objects: (fields) => [fields.card],
  run(ctx, fields) {
    const {
      card: id,
      revision,
      version,
      quantity,
      material,
      colour,
      country,
      unitPrice,
      addressDigest,
    } = fields;
    const card = ctx.require(rateCards, id);
    check(card.status === "ACTIVE", "WRONG_STATUS", { reason: "the rate card is withdrawn" });
    check(card.revision === revision, "TERMS_CHANGED", { revision: card.revision });
    const colours = card.materials.find((it) => it.name === material)?.colours;
    check(colours !== undefined, "NOT_ON_CARD", { field: "material" });
    check(colours.includes(colour), "NOT_ON_CARD", { field: "colour" });
    const zone = shippingZoneOf(card, country);
    check(zone !== undefined, "NOT_ON_CARD", { field: "country" });
    const { transitTime } = zone;
    const terms: Terms = {
      ...standardTermsOf(card, transitTime, ctx.now),
      ...priceOfVersion(ctx, requireOrderable(ctx, version, card.maker), {
        version,
        kit: undefined,
        currency: card.currency,
      }),
      ...{ buyer: ctx.acting, version, quantity, unitPrice },
      charges: { shipping: zone.price, taxBps: card.taxBps },
    };
    checkDues(terms, fields.maxDuesPerUnit);
    checkPrices(card, terms, fields);
    checkPlacement(ctx, terms);
    const delivery = { country, addressDigest, transitTime };
    const purchase = { card: id, revision, material, colour, ...delivery, checkUntil: undefined };
    openOrder(ctx, terms, { purchase });
  },
});

export const leaveAfterCheck = operation({
  name: "order.leaveAfterCheck",
  number: 2311,
  fields: { order: orderId },
  who: "The order's maker",
  rights: { staff: ["production", "integration"], session: "daily", essential: true },
  staffCost: { counted: "The repayment of an advance, which becomes an invoice" },
  description:
    "Cancel a rate-card order without penalty, within the `fileCheckTerm` parameter of accepting it and before opening a job. The buyer is refunded and you get the bond back. An access fee is not refunded, and your public record counts the order.",
  events: CANCELLATION_EVENTS,
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id }) {
    const { terms, purchase } = requireOwnOrder(ctx, id, "ACCEPTED");
    requireActing(ctx, terms.maker);
    check(purchase?.checkUntil !== undefined, "WRONG_STATUS", {
      reason: "the order was not placed on a rate card",
    });
    check(ctx.now <= purchase.checkUntil, "DEADLINE_PASSED");
    const { escrow, reserve, bond } = cancelOrder(ctx, id, "checked");
    for (const hold of [escrow, reserve, bond]) refundHold(ctx, hold);
    addToCounter(ctx, ordersLeft, terms.maker, 1);
  },
});
