/**
 * U-2: transfers of ownership, custody or both, by offer and acceptance. Payment and transfer happen in one
 * step. Only a LIVE unit can be sold, because only then are its royalties paid.
 */
import { equalBytes, type Id, Nanos } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { acct } from "../../records/identity.ts";
import { priceSchema } from "../../records/materials.ts";
import { orders } from "../../records/orders.ts";
import { offeredRight, type Unit, unitId } from "../../records/units.ts";
import { checkTransferOffer, isSamePrice, payPrice } from "../materials/offers.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { custodyOffered, custodyTaken, isInDelivery } from "../orders/hooks.ts";
import { HOLDING_CODES } from "../payments/money.ts";
import { transferred } from "../payments/transfers.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import {
  endOffer,
  offerExpires,
  requireSellable,
  requireUnit,
  SELLABLE_CODES,
} from "../unit-lifecycle/guards.ts";
import { accepted, offered, offerLapsed, rescinded } from "../unit-lifecycle/unit-events.ts";

type Right = "ownership" | "custody" | "both";

function transferorOf({ owner, custodian }: Unit, what: Right): Id<"acct"> {
  const transferor = what === "custody" ? custodian : owner;
  return transferor ?? refuse("WRONG_STATUS");
}

export const offer = operation({
  name: "unit.offer",
  number: 800,
  fields: { unit: unitId, what: offeredRight, to: acct, price: priceSchema, until: Nanos.schema },
  who: "The owner for ownership, the custodian for custody",
  guard:
    "Offer ownership, custody or both of a top-level unit to another participant until a deadline. To transfer ownership or charge a price, the unit must be live and not flagged or pledged.",
  codes: ["SAME_PARTY", "AMOUNT_ZERO", ...SELLABLE_CODES],
  events: [offered, offerLapsed, ...ORDER_HOOK_EVENTS],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, what, to, price, until }) {
    const unit = requireUnit(ctx, id);
    const by = ctx.acting;
    check(equalBytes(transferorOf(unit, what), by), "NOT_YOURS");
    if (what === "both") check(equalBytes(transferorOf(unit, "custody"), by), "NOT_YOURS");
    check(unit.offer === undefined, "WRONG_STATUS");
    if (what !== "custody" || price !== undefined) requireSellable(unit);
    else check(unit.status === "MADE" || unit.status === "LIVE", "WRONG_STATUS");
    checkTransferOffer(ctx, to, price, until);
    ctx.setTimer(offerExpires, until, { unit: id });
    changeUnit(ctx, id, { offer: { what, to, price, until } });
    emitUnitEvent(ctx, offered, { unit: id, what, by, to, price, until });
    if (what !== "ownership") custodyOffered(ctx, unit.order, id, to);
  },
});

export const accept = operation({
  name: "unit.accept",
  number: 801,
  fields: { unit: unitId, what: offeredRight, price: priceSchema },
  who: "The offer's receiver",
  guard:
    "Accept an offered unit and pay for it in one step. The right and price must match the offer. When a buyer accepts an order's last unit, the order is delivered.",
  // `unit.offer` has already refused a price of zero.
  codes: ["TERMS_CHANGED", ...SELLABLE_CODES, ...HOLDING_CODES],
  events: [accepted, transferred, offerLapsed, ...ORDER_HOOK_EVENTS],
  alwaysAllowed: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, what, price }) {
    const unit = requireUnit(ctx, id);
    const { offer: terms } = unit;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const to = ctx.acting;
    check(equalBytes(terms.to, to), "NOT_YOURS");
    check(isSamePrice(price, terms.price) && what === terms.what, "TERMS_CHANGED");
    // The unit may have been flagged or pledged since the offer.
    if (what !== "custody" || price !== undefined) requireSellable(unit);
    const from = transferorOf(unit, what);
    payPrice(ctx, from, price);
    endOffer(ctx, id);
    const owner = what === "custody" ? unit.owner : to;
    const custodian = what === "ownership" ? unit.custodian : to;
    changeUnit(ctx, id, { owner, custodian });
    emitUnitEvent(ctx, accepted, { unit: id, what, from, to, price });
    if (what !== "ownership") custodyTaken(ctx, unit.order, id, to);
  },
});

export const rescind = operation({
  name: "unit.rescind",
  number: 802,
  fields: { unit: unitId },
  who: "The offer's sender or receiver, or the unit's owner",
  guard:
    "Cancel a pending offer of a unit. After an order ships, only the receiver can cancel an offer to the buyer, and the maker cannot cancel any.",
  events: [rescinded, offerLapsed],
  alwaysAllowed: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const unit = requireUnit(ctx, id);
    const { offer: terms } = unit;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const by = ctx.acting;
    if (!equalBytes(terms.to, by)) {
      // The owner may rescind too. Otherwise a custodian could block a sale by keeping an offer pending.
      const isOwner = unit.owner !== undefined && equalBytes(unit.owner, by);
      check(isOwner || equalBytes(transferorOf(unit, terms.what), by), "NOT_YOURS");
      check(!isDeliveryOffer(ctx, unit, terms.to), "WRONG_STATUS");
    }
    endOffer(ctx, id);
    emitUnitEvent(ctx, rescinded, { unit: id, by });
  },
});

function isDeliveryOffer(ctx: Context, { order: id, maker }: Unit, to: Id<"acct">): boolean {
  if (id === undefined || !isInDelivery(ctx, id)) return false;
  return equalBytes(ctx.acting, maker) || equalBytes(ctx.require(orders, id).terms.buyer, to);
}
