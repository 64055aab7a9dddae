/** a request is published with its money and with all that will hold; nobody changes a word of it later. */
import { Amount, addNanos, equalBytes, Nanos, optional } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { openObject } from "../identity/guards.ts";
import { PLACEMENT_CODES } from "../orders/codes.ts";
import { tieParties } from "../orders/lifecycle.ts";
import { checkIndependence, checkRoles, checkTerms, priceOf } from "../orders/placement.ts";
import { agreementSchema } from "../orders/records.ts";
import { escrowOf } from "../orders/terms.ts";
import { addAmounts, DEBIT_CODES, takeHold } from "../payments/money.ts";
import { endRfq, withdraw } from "./award.ts";
import { needLasting } from "./eligibility.ts";
import { DECISION_EVENTS, published } from "./events.ts";
import { addRfq } from "./lifecycle.ts";
import { biddingSchema, eligibilitySchema, type Rfq, rfqId, rfqs } from "./records.ts";

type Times = Pick<Rfq, "bidding" | "chooseBy" | "dueAt"> & { readonly closesAt: Nanos };

/** Bidding, revealing, choosing, delivery: one after the other. Gives when all is decided. */
function checkTimes(ctx: Context, { bidding, chooseBy, dueAt, closesAt }: Times): Nanos {
  const isSealed = bidding.kind === "sealed";
  const pricesBy = isSealed ? bidding.revealsBy : (bidding.softClose?.closesBy ?? closesAt);
  const least = isSealed ? addNanos(closesAt, ctx.parameter("revealLeast")) : closesAt;
  const decidedBy = chooseBy ?? pricesBy;
  const isInOrder = least <= pricesBy && (chooseBy === undefined || pricesBy < chooseBy) && decidedBy < dueAt;
  check(isInOrder, "DEADLINE_OUT_OF_BOUNDS");
  return decidedBy;
}

export const publish = operation({
  name: "rfq.publish",
  number: 660,
  fields: {
    agreement: agreementSchema,
    maxUnitPrice: Amount.schema,
    dueAt: Nanos.schema,
    eligibility: eligibilitySchema,
    bidding: biddingSchema,
    closesAt: Nanos.schema,
    chooseBy: optional(Nanos.schema),
  },
  who: "buyer",
  guard:
    "the placement guard for the dearest order that may come of it; now < closesAt; sealed: closesAt + revealLeast ≤ revealsBy; then chooseBy, then dueAt → OPEN; E, the arbiter's reserve and a deposit as high as the bond held; ⏱closesAt",
  codes: [...PLACEMENT_CODES, ...DEBIT_CODES, "CURRENCY_DIFFERS"],
  events: [published],
  since: 1,
  run(ctx, { agreement, maxUnitPrice, dueAt, eligibility, bidding, closesAt, chooseBy }) {
    const buyer = ctx.acting;
    const { currency, bond } = agreement;
    const { priceSeq, table, fundBps, ...kit } = priceOf(ctx, { ...agreement, kit: undefined });
    const price = { priceSeq, table, fundBps };
    const decidedBy = checkTimes(ctx, { bidding, chooseBy, dueAt, closesAt });
    const dearest = {
      ...agreement,
      ...price,
      ...kit,
      buyer,
      unitPrice: maxUnitPrice,
      acceptBy: dueAt,
      dueAt,
    };
    checkTerms(ctx, dearest);
    checkRoles(ctx, dearest);
    checkIndependence(ctx, dearest);
    needLasting(ctx, agreement.carrier, "carrier", decidedBy);
    for (const id of [agreement.arbiter, agreement.backupArbiter]) needLasting(ctx, id, "arbiter", decidedBy);
    openObject(ctx, buyer);
    // else one of them could leave, and with it the buyer's word.
    tieParties(ctx, agreement);
    const id = ctx.newId("rfq");
    const owner = { kind: "object", id } as const;
    const most = addAmounts(escrowOf(dearest), agreement.arbiterFee);
    const money = {
      budget: takeHold(ctx, { payer: buyer, currency, amount: most, owner }),
      deposit: takeHold(ctx, { payer: buyer, currency, amount: bond, owner }),
    };
    const asked = { buyer, agreement, maxUnitPrice, dueAt, eligibility, bidding, chooseBy };
    const life = { decidedBy, bids: [], until: closesAt, status: "OPEN" } as const;
    addRfq(ctx, id, { ...asked, ...price, ...money, ...life });
    const { version, qty } = agreement;
    ctx.emit(published, { rfq: id, buyer, version, currency, qty, maxUnitPrice, dueAt, closesAt });
  },
});

export const cancel = operation({
  name: "rfq.cancel",
  number: 666,
  fields: { rfq: rfqId },
  who: "its buyer",
  guard:
    "now ≤ closesAt → CANCELLED; the bidders' deposits back; where there are bids, the buyer's deposit is shared among them",
  codes: [],
  events: DECISION_EVENTS,
  objects: (fields) => [fields.rfq],
  since: 1,
  run(ctx, { rfq: id }) {
    const { buyer, until, status, bids } = ctx.need(rfqs, id);
    check(equalBytes(buyer, ctx.acting), "NOT_YOURS");
    check(status === "OPEN", "WRONG_STATUS");
    check(until !== undefined && ctx.now <= until, "DEADLINE_PASSED");
    if (bids.length === 0) endRfq(ctx, id, "CANCELLED");
    else withdraw(ctx, id);
  },
});
