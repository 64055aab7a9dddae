/** publishing and cancelling an RFQ. Its terms are fixed and fully funded at publication. */
import { Amount, addNanos, Nanos, optional } from "@touchmark/core";
import { type Context, type Module, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { agreementSchema } from "../../records/orders.ts";
import { biddingSchema, eligibilitySchema, type Rfq, rfqId, rfqs } from "../../records/rfqs.ts";
import { openObject, requireActing } from "../identity/guards.ts";
import { retainParties } from "../orders/lifecycle.ts";
import { checkIndependence, checkRoles, checkTerms, PLACEMENT_CODES, priceOf } from "../orders/placement.ts";
import { escrowTotal } from "../orders/terms.ts";
import { addAmounts, DEBIT_CODES, takeHold } from "../payments/money.ts";
import { commit, placeBid, requireRoleUntil, reveal } from "./bids.ts";
import {
  addRfq,
  biddingEnds,
  cancelWithCompensation,
  choose,
  choosingEnds,
  DECISION_EVENTS,
  endRfq,
  published,
  revealingEnds,
} from "./lifecycle.ts";

type Deadlines = Pick<Rfq, "bidding" | "chooseBy" | "dueAt"> & { readonly closesAt: Nanos };

/** Requires the deadlines to be in order. Returns the latest time of the award. */
function checkDeadlines(ctx: Context, { bidding, chooseBy, dueAt, closesAt }: Deadlines): Nanos {
  const isSealed = bidding.kind === "sealed";
  const pricesBy = isSealed ? bidding.revealsBy : (bidding.softClose?.closesBy ?? closesAt);
  const earliest = isSealed ? addNanos(closesAt, ctx.parameter("revealMin")) : closesAt;
  const decidedBy = chooseBy ?? pricesBy;
  const isInOrder =
    earliest <= pricesBy && (chooseBy === undefined || pricesBy < chooseBy) && decidedBy < dueAt;
  check(isInOrder, "DEADLINE_OUT_OF_BOUNDS");
  return decidedBy;
}

const publish = operation({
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
  who: "Any verified participant, as the buyer",
  guard:
    "Publish a request for quotes. Funds for the most expensive possible order and a deposit equal to the bond are held. The bidding, reveal, selection and delivery deadlines must be in order.",
  codes: [...PLACEMENT_CODES, ...DEBIT_CODES, "CURRENCY_MISMATCH"],
  events: [published],
  since: 1,
  run(ctx, { agreement, maxUnitPrice, dueAt, eligibility, bidding, closesAt, chooseBy }) {
    const buyer = ctx.acting;
    const { currency, bond } = agreement;
    const { priceSeq, table, fundBps, ...kit } = priceOf(ctx, { ...agreement, kit: undefined });
    const price = { priceSeq, table, fundBps };
    const decidedBy = checkDeadlines(ctx, { bidding, chooseBy, dueAt, closesAt });
    const maxTerms = {
      ...agreement,
      ...price,
      ...kit,
      buyer,
      unitPrice: maxUnitPrice,
      acceptBy: dueAt,
      dueAt,
    };
    checkTerms(ctx, maxTerms);
    checkRoles(ctx, maxTerms);
    checkIndependence(ctx, maxTerms);
    requireRoleUntil(ctx, agreement.carrier, "carrier", decidedBy);
    for (const id of [agreement.arbiter, agreement.backupArbiter])
      requireRoleUntil(ctx, id, "arbiter", decidedBy);
    openObject(ctx, buyer);
    // otherwise a named party could close its account and release the buyer from the RFQ.
    retainParties(ctx, agreement);
    const id = ctx.newId("rfq");
    const owner = { kind: "object", id } as const;
    const maxTotal = addAmounts(escrowTotal(maxTerms), agreement.arbiterFee);
    const money = {
      budget: takeHold(ctx, { payer: buyer, currency, amount: maxTotal, owner }),
      deposit: takeHold(ctx, { payer: buyer, currency, amount: bond, owner }),
    };
    const submitted = { buyer, agreement, maxUnitPrice, dueAt, eligibility, bidding, chooseBy };
    const initial = { decidedBy, bids: [], until: closesAt, status: "OPEN" } as const;
    addRfq(ctx, id, { ...submitted, ...price, ...money, ...initial });
    const { version, qty } = agreement;
    ctx.emit(published, { rfq: id, buyer, version, currency, qty, maxUnitPrice, dueAt, closesAt });
  },
});

export const cancel = operation({
  name: "rfq.cancel",
  number: 666,
  fields: { rfq: rfqId },
  who: "The RFQ's buyer",
  guard:
    "Cancel an RFQ before bidding closes. Bidders get their deposits back and share the buyer's deposit.",
  events: DECISION_EVENTS,
  objects: (fields) => [fields.rfq],
  since: 1,
  run(ctx, { rfq: id }) {
    const { buyer, until, status, bids } = ctx.require(rfqs, id);
    requireActing(ctx, buyer);
    check(status === "OPEN", "WRONG_STATUS");
    check(until !== undefined && ctx.now <= until, "DEADLINE_PASSED");
    if (bids.length === 0) endRfq(ctx, id, "CANCELLED");
    else cancelWithCompensation(ctx, id);
  },
});

/** Requests for quotes (RFQs): reverse auctions that end in an order. See docs/spec/modules/rfqs.md. */
export const rfqsModule = {
  name: "rfqs",
  operations: {
    "rfq.publish": publish,
    "rfq.bid": placeBid,
    "rfq.commit": commit,
    "rfq.reveal": reveal,
    "rfq.choose": choose,
    "rfq.cancel": cancel,
  },
  timers: [biddingEnds, revealingEnds, choosingEnds],
} as const satisfies Module;
