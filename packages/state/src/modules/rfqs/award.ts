/**
 * How a request is decided: the best bid becomes an order, with its deposit as the bond and the budget as the escrow. What
 * was judged with the bid isn't asked again, or somebody could undo it and be out of its word; but who is no maker any more
 * can't make anything, and the next one is.
 */
import { type Amount, compareBytes, equalBytes, type Id, must } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { split } from "../../engine/split.ts";
import { closeObject, needRole } from "../identity/guards.ts";
import { giveBack, leftIn, post } from "../orders/escrow.ts";
import { untieParties } from "../orders/lifecycle.ts";
import { openOrder } from "../orders/placement.ts";
import type { Terms } from "../orders/records.ts";
import { compensated, DECISION_EVENTS } from "./events.ts";
import { changeRfq, compareBids, endBid, type Standing, standingBids } from "./lifecycle.ts";
import { type Bid, bidId, bids, type Quote, type Rfq, rfqs } from "./records.ts";

/** The order that would come of a bid at this price. */
export function termsOf(rfq: Rfq, { bidder, means, feeSeq, fee }: Bid, quote: Quote): Terms {
  const { agreement, buyer, priceSeq, table, fundBps } = rfq;
  const price = { priceSeq, table, fundBps, kit: means.kit, feeSeq, fee };
  return { ...agreement, ...price, buyer, maker: bidder, ...quote, acceptBy: quote.dueAt };
}

/** The order itself. The request leaves its place among what the buyer has open to it: a buyer at the cap pays too. */
export function placeFor(ctx: Context, rfq: Rfq, bid: Bid, quote: Quote): Id<"ordr"> {
  const { budget, buyer } = rfq;
  const { deposit, bidder, means } = bid;
  closeObject(ctx, buyer);
  needRole(ctx, bidder, "maker");
  const whose = { budget, deposit, licence: means.licence, isAward: true, accepted: true } as const;
  return openOrder(ctx, termsOf(rfq, bid, quote), whose);
}

/** All prices are on the table: the best bid wins, or the buyer's time to choose begins. */
export function decide(ctx: Context, id: Id<"rfq">): void {
  const rfq = ctx.need(rfqs, id);
  forfeitUnopened(ctx, rfq);
  const standing = standingBids(ctx, rfq);
  if (standing.length === 0) endRfq(ctx, id, "FAILED");
  else if (rfq.chooseBy !== undefined) changeRfq(ctx, id, { status: "CHOOSING", until: rfq.chooseBy });
  else awardBest(ctx, id, standing);
}

/** No price can come in any more: who has kept its own to itself pays for that. */
function forfeitUnopened(ctx: Context, { bids: ids }: Rfq): void {
  for (const bid of ids) if (ctx.need(bids, bid).status === "SEALED") endBid(ctx, bid, "FORFEITED");
}

function awardBest(ctx: Context, id: Id<"rfq">, standing: readonly Standing[]): void {
  const ranked = [...standing].sort(compareBids);
  if (!ranked.some((bid) => award(ctx, id, bid))) endRfq(ctx, id, "FAILED");
}

/** Whether the bid became an order; if not, it is over. */
function award(ctx: Context, id: Id<"rfq">, bid: Standing): boolean {
  const rfq = ctx.need(rfqs, id);
  const made: Id<"ordr">[] = [];
  const refusal = ctx.attempt(() => made.push(placeFor(ctx, rfq, bid, bid.quote)), "do");
  if (refusal !== undefined) {
    endBid(ctx, bid.id, refusal.code === "LICENCE_USED_UP" ? "FORFEITED" : "RETURNED");
    return false;
  }
  endBid(ctx, bid.id, "AWARDED", must(made[0], "an order"));
  letGo(ctx, rfq);
  changeRfq(ctx, id, { budget: undefined, deposit: undefined, status: "AWARDED", until: undefined });
  return true;
}

/**
 * What is left of the budget goes back, and with it the buyer's deposit; and so do the deposits of all who didn't win. Whom
 * the request names is free to leave, but for an order that names them too.
 */
function letGo(ctx: Context, { agreement, budget, deposit, bids: ids }: Rfq): void {
  untieParties(ctx, agreement);
  for (const bid of ids) {
    const { status } = ctx.need(bids, bid);
    if (status === "SEALED" || status === "STANDING") endBid(ctx, bid, "RETURNED");
  }
  giveBack(ctx, budget);
  giveBack(ctx, deposit);
}

export function endRfq(ctx: Context, id: Id<"rfq">, status: "CANCELLED" | "FAILED"): void {
  const rfq = ctx.need(rfqs, id);
  closeObject(ctx, rfq.buyer);
  letGo(ctx, rfq);
  changeRfq(ctx, id, { budget: undefined, deposit: undefined, status, until: undefined });
}

/** The buyer has let its bidders down: its deposit is theirs, in equal parts. */
export function withdraw(ctx: Context, id: Id<"rfq">): void {
  const { bids: ids, deposit, agreement } = ctx.need(rfqs, id);
  const { currency } = agreement;
  const waiting = ids
    .map((bid) => ({ id: bid, ...ctx.need(bids, bid) }))
    .filter((bid) => bid.status === "SEALED" || bid.status === "STANDING")
    .sort((a, b) => compareBytes(a.id, b.id));
  for (const { name: bid, amount } of sharesOf(leftIn(ctx, deposit), waiting)) {
    post(ctx, deposit, bid.bidder, amount);
    ctx.emit(compensated, { rfq: id, bid: bid.id, bidder: bid.bidder, currency, amount });
  }
  endRfq(ctx, id, "CANCELLED");
}

function sharesOf<Name>(amount: Amount, names: readonly Name[]) {
  const shares = names.map((name) => ({ name, weight: 1 }));
  return shares.length === 0 ? [] : split(amount, shares);
}

/** The last nanosecond at which a price may come in. */
function lastPriceAt({ bidding, status, until }: Rfq): bigint | undefined {
  if (status === "CHOOSING") return 0n;
  return bidding.kind === "sealed" ? bidding.revealsBy : until;
}

export const choose = operation({
  name: "rfq.choose",
  number: 665,
  fields: { bid: bidId },
  who: "its buyer",
  guard:
    "all prices are on the table, now ≤ chooseBy; the bid stands → an order ACCEPTED, all else given back; a bid of which nothing can come any more is over, and the others stand",
  codes: [],
  events: DECISION_EVENTS,
  objects: (fields) => [fields.bid],
  since: 1,
  run(ctx, { bid: id }) {
    const { rfq: rfqOf } = ctx.need(bids, id);
    const rfq = ctx.need(rfqs, rfqOf);
    check(equalBytes(rfq.buyer, ctx.acting), "NOT_YOURS");
    const last = lastPriceAt(rfq);
    check(rfq.chooseBy !== undefined && last !== undefined && ctx.now > last, "WRONG_STATUS");
    check(ctx.now <= rfq.chooseBy, "DEADLINE_PASSED");
    const bid = standingBids(ctx, rfq).find((it) => equalBytes(it.id, id));
    check(bid !== undefined, "WRONG_STATUS");
    // Where the timer that ends the revealing still waits.
    forfeitUnopened(ctx, rfq);
    if (!award(ctx, rfqOf, bid) && standingBids(ctx, rfq).length === 0) endRfq(ctx, rfqOf, "FAILED");
  },
});
