/**
 * A design to another owner, against money or not (D-7). The shares of its authors stay theirs: what is sold is the
 * right to revise, price, license and retire.
 */
import { addNanos, equalBytes, integer, Nanos } from "@touchmark/core";
import { operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { closeObject, openObject } from "../identity/guards.ts";
import { acct, participants } from "../identity/records.ts";
import { isSamePrice } from "../materials/offers.ts";
import { priceSchema } from "../materials/records.ts";
import { transferred } from "../payments/events.ts";
import { DEBIT_CODES, transfer } from "../payments/money.ts";
import { currencies } from "../payments/records.ts";
import { needDesign, needOwnDesign, offerExpires } from "./design.ts";
import { accepted, offered, offerLapsed, rescinded } from "./events.ts";
import { designId, designs, versionId } from "./records.ts";

export const offer = operation({
  name: "design.offer",
  number: 407,
  fields: { design: designId, to: acct, price: priceSchema, until: Nanos.schema },
  who: "owner",
  guard:
    "not on offer; the receiver is another and not CLOSED; a price is > 0; now < until ≤ now + deadlineMax → on offer; ⏱until",
  codes: ["SAME_PARTY", "AMOUNT_ZERO"],
  events: [offered, offerLapsed],
  objects: (fields) => [fields.design],
  since: 1,
  run(ctx, { design: id, to, price, until }) {
    const design = needOwnDesign(ctx, id);
    check(!equalBytes(to, ctx.acting), "SAME_PARTY");
    check(ctx.need(participants, to).status !== "CLOSED", "CLOSED");
    if (price !== undefined) {
      check(price.amount > 0, "AMOUNT_ZERO");
      ctx.need(currencies, price.currency);
    }
    check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
    ctx.setTimer(offerExpires, until, { design: id });
    ctx.put(designs, id, { ...design, offer: { to, price, until } });
    ctx.emit(offered, { design: id, owner: design.owner, to, price, until });
  },
});

export const accept = operation({
  name: "design.accept",
  number: 408,
  fields: {
    design: designId,
    head: versionId,
    current: integer(0, Number.MAX_SAFE_INTEGER),
    price: priceSchema,
  },
  who: "receiver",
  guard:
    "on offer, now ≤ until; the newest version, the number of current ones and the price are what the receiver saw → the price to the owner and the design to the receiver, at once",
  // A price of nothing was refused with the offer.
  codes: ["TERMS_CHANGED", ...DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO")],
  events: [accepted, transferred, offerLapsed],
  objects: (fields) => [fields.design],
  since: 1,
  run(ctx, { design: id, head, current, price }) {
    const design = needDesign(ctx, id);
    const { offer: terms, owner: from } = design;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const to = ctx.acting;
    check(equalBytes(terms.to, to), "NOT_YOURS");
    const isSame = equalBytes(head, design.head) && current === design.current;
    check(isSame && isSamePrice(price, terms.price), "TERMS_CHANGED");
    if (price !== undefined) {
      transfer(ctx, { from: to, to: from, ...price });
      ctx.emit(transferred, { ...price, from: to, to: from });
    }
    if (design.current > 0) {
      closeObject(ctx, from);
      openObject(ctx, to);
    }
    ctx.cancelTimer(offerExpires, terms.until, { design: id });
    ctx.put(designs, id, { ...design, owner: to, offer: undefined });
    ctx.emit(accepted, { design: id, from, to, price });
  },
});

export const rescind = operation({
  name: "design.rescind",
  number: 409,
  fields: { design: designId },
  who: "owner, receiver",
  guard: "on offer → the owner's as before",
  codes: [],
  events: [rescinded, offerLapsed],
  objects: (fields) => [fields.design],
  since: 1,
  run(ctx, { design: id }) {
    const design = needDesign(ctx, id);
    const { offer: terms, owner } = design;
    if (terms === undefined) return refuse("WRONG_STATUS");
    const by = ctx.acting;
    check(equalBytes(owner, by) || equalBytes(terms.to, by), "NOT_YOURS");
    ctx.cancelTimer(offerExpires, terms.until, { design: id });
    ctx.put(designs, id, { ...design, offer: undefined });
    ctx.emit(rescinded, { design: id, by });
  },
});
