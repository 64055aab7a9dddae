/**
 * Awarding an RFQ. The winning bid becomes an order: its deposit becomes the bond and the buyer's
 * budget funds the escrow. Checks made at bid time are not repeated, because a party could invalidate them on
 * purpose to back out. The exceptions are the bidder's maker role and its remaining licence quota.
 */
import { type Amount, compareBytes, equalBytes, type Id, must } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { split } from "../../engine/split.ts";
import type { Terms } from "../../records/orders.ts";
import { type Bid, bidId, bids, type Quote, type Rfq, rfqs } from "../../records/rfqs.ts";
import { closeObject, requireRole } from "../identity/guards.ts";
import { holdBalance, payFromHold, refundHold, untieParties } from "../orders/lifecycle.ts";
import { openOrder } from "../orders/placement.ts";
import {
  changeRfq,
  compareBids,
  compensated,
  DECISION_EVENTS,
  endBid,
  type StandingBid,
  standingBids,
  TIMERS,
} from "./lifecycle.ts";

/** The terms of the order that this bid and quote would create. */
export function termsOfBid(rfq: Rfq, { bidder, resources, feeSeq, fee }: Bid, quote: Quote): Terms {
  const { agreement, buyer, priceSeq, table, fundBps } = rfq;
  const price = { priceSeq, table, fundBps, kit: resources.kit, feeSeq, fee };
  return { ...agreement, ...price, buyer, maker: bidder, ...quote, acceptBy: quote.dueAt };
}

/** Frees the RFQ's open-object slot first, so that a buyer at its limit cannot avoid the award. */
export function placeOrderForBid(ctx: Context, rfq: Rfq, bid: Bid, quote: Quote): Id<"ordr"> {
  const { budget, buyer } = rfq;
  const { deposit, bidder, resources } = bid;
  closeObject(ctx, buyer);
  requireRole(ctx, bidder, "maker");
  const sources = { budget, deposit, licence: resources.licence, isAward: true, accepted: true } as const;
  return openOrder(ctx, termsOfBid(rfq, bid, quote), sources);
}

/** Runs once all prices are known. Awards the best bid, or starts the buyer's selection period. */
export function decide(ctx: Context, id: Id<"rfq">): void {
  const rfq = ctx.require(rfqs, id);
  forfeitUnrevealed(ctx, rfq);
  const standing = standingBids(ctx, rfq);
  if (standing.length === 0) endRfq(ctx, id, "FAILED");
  else if (rfq.chooseBy !== undefined) changeRfq(ctx, id, { status: "CHOOSING", until: rfq.chooseBy });
  else awardBest(ctx, id, standing);
}

function forfeitUnrevealed(ctx: Context, { bids: ids }: Rfq): void {
  for (const bid of ids) if (ctx.require(bids, bid).status === "SEALED") endBid(ctx, bid, "FORFEITED");
}

function awardBest(ctx: Context, id: Id<"rfq">, standing: readonly StandingBid[]): void {
  const ranked = [...standing].sort(compareBids);
  if (!ranked.some((bid) => award(ctx, id, bid))) endRfq(ctx, id, "FAILED");
}

/** Tries to turn the bid into an order. On failure the bid ends and the result is false. */
function award(ctx: Context, id: Id<"rfq">, bid: StandingBid): boolean {
  const rfq = ctx.require(rfqs, id);
  const created: Id<"ordr">[] = [];
  const refusal = ctx.attempt(() => created.push(placeOrderForBid(ctx, rfq, bid, bid.quote)), "apply");
  if (refusal !== undefined) {
    endBid(ctx, bid.id, refusal.code === "LICENCE_EXHAUSTED" ? "FORFEITED" : "RETURNED");
    return false;
  }
  endBid(ctx, bid.id, "AWARDED", must(created[0], "the awarded order"));
  releaseRfq(ctx, rfq);
  changeRfq(ctx, id, { budget: undefined, deposit: undefined, status: "AWARDED", until: undefined });
  return true;
}

/** Refunds the remaining budget and deposits, and lets the named parties close their accounts again. */
function releaseRfq(ctx: Context, { agreement, budget, deposit, bids: ids }: Rfq): void {
  untieParties(ctx, agreement);
  for (const bid of ids) {
    const { status } = ctx.require(bids, bid);
    if (status === "SEALED" || status === "STANDING") endBid(ctx, bid, "RETURNED");
  }
  refundHold(ctx, budget);
  refundHold(ctx, deposit);
}

export function endRfq(ctx: Context, id: Id<"rfq">, status: "CANCELLED" | "FAILED"): void {
  const rfq = ctx.require(rfqs, id);
  closeObject(ctx, rfq.buyer);
  releaseRfq(ctx, rfq);
  changeRfq(ctx, id, { budget: undefined, deposit: undefined, status, until: undefined });
}

/** the buyer backed out, so its deposit is divided equally among the bidders. */
export function cancelWithCompensation(ctx: Context, id: Id<"rfq">): void {
  const { bids: ids, deposit, agreement } = ctx.require(rfqs, id);
  const { currency } = agreement;
  const pending = ids
    .map((bid) => ({ id: bid, ...ctx.require(bids, bid) }))
    .filter((bid) => bid.status === "SEALED" || bid.status === "STANDING")
    .sort((a, b) => compareBytes(a.id, b.id));
  for (const { name: bid, amount } of splitEqually(holdBalance(ctx, deposit), pending)) {
    payFromHold(ctx, deposit, bid.bidder, amount);
    ctx.emit(compensated, { rfq: id, bid: bid.id, bidder: bid.bidder, currency, amount });
  }
  endRfq(ctx, id, "CANCELLED");
}

function splitEqually<Name>(amount: Amount, names: readonly Name[]) {
  const shares = names.map((name) => ({ name, weight: 1 }));
  return shares.length === 0 ? [] : split(amount, shares);
}

/** The last nanosecond at which a price can be submitted. */
function lastPriceAt({ bidding, status, until }: Rfq): bigint | undefined {
  if (status === "CHOOSING") return 0n;
  return bidding.kind === "sealed" ? bidding.revealsBy : until;
}

export const choose = operation({
  name: "rfq.choose",
  number: 665,
  fields: { bid: bidId },
  who: "The RFQ's buyer",
  guard:
    "Award the RFQ to a standing bid after all prices are in and by chooseBy. If that bid can no longer become an order, it ends and the others remain.",
  events: DECISION_EVENTS,
  objects: (fields) => [fields.bid],
  since: 1,
  run(ctx, { bid: id }) {
    const { rfq: parentId } = ctx.require(bids, id);
    const rfq = ctx.require(rfqs, parentId);
    check(equalBytes(rfq.buyer, ctx.acting), "NOT_YOURS");
    const last = lastPriceAt(rfq);
    check(rfq.chooseBy !== undefined && last !== undefined && ctx.now > last, "WRONG_STATUS");
    check(ctx.now <= rfq.chooseBy, "DEADLINE_PASSED");
    const bid = standingBids(ctx, rfq).find((it) => equalBytes(it.id, id));
    check(bid !== undefined, "WRONG_STATUS");
    // The timer that ends the reveal period may still be queued (L-11).
    forfeitUnrevealed(ctx, rfq);
    if (!award(ctx, parentId, bid) && standingBids(ctx, rfq).length === 0) endRfq(ctx, parentId, "FAILED");
  },
});

export const biddingEnds = timer({
  ...TIMERS.biddingEnds,
  number: 660,
  guard:
    "Close bidding. With no bids the RFQ fails and the buyer is refunded. Sealed bids move to the reveal period. Otherwise the best bid wins or the buyer chooses.",
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    const { bids: bidIds, bidding } = ctx.require(rfqs, id);
    if (bidIds.length === 0) endRfq(ctx, id, "FAILED");
    else if (bidding.kind === "sealed") changeRfq(ctx, id, { status: "REVEALING", until: bidding.revealsBy });
    else decide(ctx, id);
  },
});

export const revealingEnds = timer({
  ...TIMERS.revealingEnds,
  number: 661,
  guard:
    "End the reveal period. Unrevealed bids forfeit their deposits to the fund. The best remaining bid wins or the buyer chooses. With none left, the RFQ fails.",
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    decide(ctx, id);
  },
});

export const choosingEnds = timer({
  ...TIMERS.choosingEnds,
  number: 662,
  guard: "Cancel an RFQ whose buyer chose no bid in time. The buyer's deposit is divided among the bidders.",
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    cancelWithCompensation(ctx, id);
  },
});
