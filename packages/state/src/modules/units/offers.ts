/**
 * A unit to another owner, another custodian, or both (U-2): who accepts says what and for what price, and money and unit
 * change hands in one step. Only a LIVE unit is sold: all that it owed is paid, and no order waits for it.
 *
 *   offer → offered → accept · rescind · ⏱until
 */
import { addNanos, equalBytes, type Id, Nanos } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { acct, participants } from "../identity/records.ts";
import { priceSchema } from "../materials/records.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { custodyOffered, custodyTaken, isInTheMaking, isOrderOpen } from "../orders/progress.ts";
import { orders } from "../orders/records.ts";
import { transferred } from "../payments/events.ts";
import { DEBIT_CODES, transfer } from "../payments/money.ts";
import { currencies } from "../payments/records.ts";
import { accepted, offered, offerLapsed, rescinded } from "./events.ts";
import { offeredRight, type Unit, unitId } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { endOffer, needSellable, needUnit, offerExpires, SELLABLE_CODES } from "./unit.ts";

type Right = "ownership" | "custody" | "both";

/** Who gives it away: the owner, or whoever has it. */
function giverOf({ owner, custodian }: Unit, what: Right): Id<"acct"> {
  const giver = what === "custody" ? custodian : owner;
  return giver ?? refuse("WRONG_STATUS");
}

export const offer = operation({
  name: "unit.offer",
  number: 800,
  fields: { unit: unitId, what: offeredRight, to: acct, price: priceSchema, until: Nanos.schema },
  who: "owner; of custody alone the custodian; of both who is both",
  guard:
    "in no other unit, not offered yet; ownership, and anything for a price: LIVE, not flagged, not pledged; the receiver is another and not CLOSED; a price is > 0; now < until ≤ now + deadlineMax → offered; ⏱until",
  codes: ["SAME_PARTY", "AMOUNT_ZERO", ...SELLABLE_CODES],
  events: [offered, offerLapsed, ...PROGRESS_EVENTS],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, what, to, price, until }) {
    const unit = needUnit(ctx, id);
    const by = ctx.acting;
    check(equalBytes(giverOf(unit, what), by), "NOT_YOURS");
    if (what === "both") check(equalBytes(giverOf(unit, "custody"), by), "NOT_YOURS");
    check(unit.offer === undefined, "WRONG_STATUS");
    if (what !== "custody" || price !== undefined) needSellable(unit);
    else check(unit.status === "MADE" || unit.status === "LIVE", "WRONG_STATUS");
    check(!equalBytes(to, by), "SAME_PARTY");
    check(ctx.need(participants, to).status !== "CLOSED", "CLOSED");
    if (price !== undefined) {
      check(price.amount > 0, "AMOUNT_ZERO");
      ctx.need(currencies, price.currency);
    }
    check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
    ctx.setTimer(offerExpires, until, { unit: id });
    changeUnit(ctx, id, { offer: { what, to, price, until } });
    extendThread(ctx, offered, { unit: id, what, by, to, price, until });
    if (what !== "ownership") custodyOffered(ctx, unit.order, id, to);
  },
});

export const accept = operation({
  name: "unit.accept",
  number: 801,
  fields: { unit: unitId, what: offeredRight, price: priceSchema },
  who: "receiver",
  guard:
    "offered, now ≤ until; what and for which price are those of the offer; what is sold still can be → the price to whoever offered, ownership, custody or both to the receiver, at once; the buyer's last unit of an order: DELIVERED",
  // A price of nothing was refused with the offer.
  codes: ["TERMS_CHANGED", ...SELLABLE_CODES, ...DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO")],
  events: [accepted, transferred, offerLapsed, ...PROGRESS_EVENTS],
  exitSet: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, what, price }) {
    const unit = needUnit(ctx, id);
    const { offer: terms } = unit;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const to = ctx.acting;
    check(equalBytes(terms.to, to), "NOT_YOURS");
    const isSame = price?.amount === terms.price?.amount && price?.currency === terms.price?.currency;
    check(isSame && what === terms.what, "TERMS_CHANGED");
    // It may have been flagged or pledged since.
    if (what !== "custody" || price !== undefined) needSellable(unit);
    const from = giverOf(unit, what);
    if (price !== undefined) {
      transfer(ctx, { from: to, to: from, ...price });
      ctx.emit(transferred, { ...price, from: to, to: from });
    }
    endOffer(ctx, id);
    const owner = what === "custody" ? unit.owner : to;
    const custodian = what === "ownership" ? unit.custodian : to;
    changeUnit(ctx, id, { owner, custodian });
    extendThread(ctx, accepted, { unit: id, what, from, to, price });
    if (what !== "ownership") custodyTaken(ctx, unit.order, id, to);
  },
});

export const rescind = operation({
  name: "unit.rescind",
  number: 802,
  fields: { unit: unitId },
  who: "whoever offered it, the unit's owner, or the receiver",
  guard:
    "offered → as before; once an order is shipped its maker takes no offer back, and nobody one to its buyer: that says whether it came in time",
  codes: [],
  events: [rescinded, offerLapsed],
  exitSet: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const unit = needUnit(ctx, id);
    const { offer: terms } = unit;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const by = ctx.acting;
    if (!equalBytes(terms.to, by)) {
      // Else whoever has a unit in hand could keep its owner from selling it, by offering it again and again.
      const isOwner = unit.owner !== undefined && equalBytes(unit.owner, by);
      check(isOwner || equalBytes(giverOf(unit, terms.what), by), "NOT_YOURS");
      check(!isTendered(ctx, unit, terms.to), "WRONG_STATUS");
    }
    endOffer(ctx, id);
    extendThread(ctx, rescinded, { unit: id, by });
  },
});

function isTendered(ctx: Context, { order: id, maker }: Unit, to: Id<"acct">): boolean {
  if (id === undefined || !isOrderOpen(ctx, id) || isInTheMaking(ctx, id)) return false;
  return equalBytes(ctx.acting, maker) || equalBytes(ctx.need(orders, id).terms.buyer, to);
}
