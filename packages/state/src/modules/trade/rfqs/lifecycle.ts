/**
 * The RFQ state machine and its events. docs/spec/manufacturing/modules/rfqs.md has the diagram. The buyer's
 * budget is the money held for the future order. The buyer and each bidder also pay a deposit, lost by
 * backing out.
 *
 * OPEN, REVEALING and CHOOSING expire at `until`, so an active RFQ has exactly one timer. A timer can be
 * deferred to the next block (L-11), so operations check deadlines as well as the status.
 */

import {
  Amount,
  addNanos,
  compareBytes,
  Duration,
  digestSchema,
  equalBytes,
  type Id,
  integer,
  must,
  Nanos,
  optional,
} from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  choice,
  closeObject,
  currencyCode,
  event,
  fundAccount,
  isImpartial,
  operation,
  readersOf,
  requireActing,
  requireRole,
  split,
  type TimerName,
  timer,
} from "@touchmark/engine";
import { versionId } from "../../../records/designs.ts";
import { licences } from "../../../records/licences.ts";
import { orderId, type Terms } from "../../../records/orders.ts";
import { stoppingOwner } from "../../../shared/licensing/quota.ts";
import { holdBalance, payFromHold, placed, refundHold, releaseParties } from "../orders/lifecycle.ts";
import { openOrder } from "../orders/placement.ts";
import { recordAward } from "../orders/sub-orders.ts";
import {
  type Bid,
  bidId,
  bids,
  type Quote,
  quoteFields,
  RFQ_STATUSES,
  type Rfq,
  rfqId,
  rfqs,
} from "../rfq-records.ts";
import { awardBonus } from "./bonus.ts";

export const published = event(
  "rfq.published",
  660,
  {
    rfq: rfqId,
    buyer: acct,
    version: versionId,
    currency: currencyCode,
    quantity: integer(1, Number.MAX_SAFE_INTEGER),
    maxUnitPrice: Amount.schema,
    dueAt: Nanos.schema,
    closesAt: Nanos.schema,
  },
  readersOf(rfqs, "rfq"),
);
/** Also emitted when only the deadline changes. */
export const statusChanged = event(
  "rfq.statusChanged",
  661,
  { rfq: rfqId, status: choice(RFQ_STATUSES), until: optional(Nanos.schema) },
  readersOf(rfqs, "rfq"),
);
export const quoted = event(
  "rfq.quoted",
  662,
  { rfq: rfqId, bid: bidId, bidder: acct, ...quoteFields },
  readersOf(bids, "bid"),
);
export const committed = event(
  "rfq.committed",
  663,
  { rfq: rfqId, bid: bidId, bidder: acct, commitment: digestSchema },
  readersOf(bids, "bid"),
);
/** The bid's deposit became the order's bond, was returned, or was forfeited to the fund. */
const bidEnded = event(
  "rfq.bidEnded",
  664,
  {
    rfq: rfqId,
    bid: bidId,
    bidder: acct,
    status: choice(["AWARDED", "RETURNED", "FORFEITED"]),
    order: optional(orderId),
  },
  readersOf(bids, "bid"),
);
/** The buyer cancelled or chose no winner, and this bidder received a part of the buyer's deposit. */
const compensated = event(
  "rfq.compensated",
  665,
  { rfq: rfqId, bid: bidId, bidder: acct, currency: currencyCode, amount: Amount.schema },
  readersOf(bids, "bid"),
);

export const DECISION_EVENTS = [statusChanged, bidEnded, compensated, placed] as const;

const fields = { rfq: rfqId } as const;
const TIMERS = {
  biddingEnds: { name: "rfq.biddingEnds", fields },
  revealingEnds: { name: "rfq.revealingEnds", fields },
  choosingEnds: { name: "rfq.choosingEnds", fields },
} as const;

const TIMER_BY_STATUS = {
  OPEN: TIMERS.biddingEnds,
  REVEALING: TIMERS.revealingEnds,
  CHOOSING: TIMERS.choosingEnds,
  AWARDED: undefined,
  CANCELLED: undefined,
  FAILED: undefined,
} as const satisfies Readonly<Record<Rfq["status"], TimerName<typeof fields> | undefined>>;

export function addRfq(ctx: Context, id: Id<"rfq">, rfq: Rfq): void {
  ctx.put(rfqs, id, rfq);
  setTimer(ctx, id, rfq);
}

function setTimer(ctx: Context, id: Id<"rfq">, { status, until }: Rfq): void {
  const name = TIMER_BY_STATUS[status];
  if (name !== undefined && until !== undefined) ctx.setTimer(name, until, { rfq: id });
}

/** Applies a change to the stored RFQ and keeps its timer in sync. Can emit `statusChanged`. */
export function changeRfq(ctx: Context, id: Id<"rfq">, change: Partial<Rfq>): void {
  const before = ctx.require(rfqs, id);
  const after = { ...before, ...change };
  ctx.put(rfqs, id, after);
  if (after.status === before.status && after.until === before.until) return;
  const name = TIMER_BY_STATUS[before.status];
  if (name !== undefined && before.until !== undefined) ctx.cancelTimer(name, before.until, { rfq: id });
  setTimer(ctx, id, after);
  ctx.emit(statusChanged, { rfq: id, status: after.status, until: after.until });
}

type FinalBidStatus = Extract<Bid["status"], "AWARDED" | "RETURNED" | "FORFEITED">;

/** Ends a bid and disposes of its deposit. The caller must declare the event `bidEnded`. */
export function endBid(ctx: Context, id: Id<"bid">, status: FinalBidStatus, order?: Id<"ordr">): void {
  const bid = ctx.require(bids, id);
  const { deposit, bidder, rfq } = bid;
  if (status === "RETURNED") refundHold(ctx, deposit);
  // The fund receives the deposit, because the buyer must not profit from a bidder's failure.
  if (status === "FORFEITED") payFromHold(ctx, deposit, fundAccount(ctx), holdBalance(ctx, deposit));
  closeObject(ctx, bidder);
  ctx.put(bids, id, { ...bid, deposit: undefined, status });
  ctx.emit(bidEnded, { rfq, bid: id, bidder, status, order });
}

/** A bid with a known price that can still win. */
export interface StandingBid extends Bid {
  readonly id: Id<"bid">;
  readonly quote: NonNullable<Bid["quote"]>;
}

function standingBids(ctx: Context, { bids: ids }: Pick<Rfq, "bids">): readonly StandingBid[] {
  return ids.flatMap((id) => {
    const bid = ctx.require(bids, id);
    return bid.status === "STANDING"
      ? [{ ...bid, id, quote: must(bid.quote, "the quote of a standing bid") }]
      : [];
  });
}

/** lowest price first, then earliest consensus time, then id. */
function compareBids(a: StandingBid, b: StandingBid): number {
  if (a.quote.unitPrice !== b.quote.unitPrice) return a.quote.unitPrice - b.quote.unitPrice;
  if (a.priorityAt !== b.priorityAt) return a.priorityAt < b.priorityAt ? -1 : 1;
  return compareBytes(a.id, b.id);
}

// Awarding an RFQ. The winning bid becomes an order: its deposit becomes the bond and the buyer's
// budget funds the escrow. Checks made at bid time are not repeated, because a party could invalidate them on
// purpose to back out. The exceptions are the bidder's maker role, its licence quota and a stopped licence.

/** The terms of the order that this bid and quote would create. */
export function termsOfBid(rfq: Rfq, { bidder, resources, feeSeq, fee }: Bid, quote: Quote): Terms {
  const { agreement, buyer, priceSeq, table, fundBps } = rfq;
  const price = { priceSeq, table, fundBps, kit: resources.kit, feeSeq, fee };
  // L-54: an outage that delays the award must not shorten the winner's time to deliver.
  const dueAt = rfq.postponedBy === undefined ? quote.dueAt : addNanos(quote.dueAt, rfq.postponedBy);
  return { ...agreement, ...price, buyer, maker: bidder, ...quote, dueAt, acceptBy: dueAt };
}

/** must not depend on any limit, balance or status of the buyer, which could then back out for free. */
export function placeOrderForBid(ctx: Context, rfq: Rfq, bid: Bid, quote: Quote): Id<"ordr"> {
  const { budget, parent } = rfq;
  const { deposit, bidder, resources, priorityAt: committedAt } = bid;
  requireRole(ctx, bidder, "maker");
  const sources = {
    budget,
    deposit,
    licence: resources.licence,
    isAward: true,
    committedAt,
    parent,
  } as const;
  return openOrder(ctx, termsOfBid(rfq, bid, quote), sources);
}

/** Runs once all prices are known. Awards the best bid, or starts the buyer's selection period. */
export function decide(ctx: Context, id: Id<"rfq">): void {
  const rfq = ctx.require(rfqs, id);
  forfeitUnrevealed(ctx, rfq);
  const standing = standingBids(ctx, rfq);
  if (standing.length === 0) endRfq(ctx, id, "FAILED");
  else if (rfq.chooseBy !== undefined) changeRfq(ctx, id, { status: "CHOOSING", until: rfq.chooseBy });
  else if (!standing.toSorted(compareBids).some((bid) => award(ctx, id, bid))) endRfq(ctx, id, "FAILED");
}

function forfeitUnrevealed(ctx: Context, { bids: ids }: Rfq): void {
  for (const bid of ids) if (ctx.require(bids, bid).status === "SEALED") endBid(ctx, bid, "FORFEITED");
}

/** either side could otherwise back out for free, by having an affiliate acquire the design. */
function isStoppedBy(ctx: Context, side: Id<"acct">, { resources: { licence } }: Bid): boolean {
  const owner = licence && stoppingOwner(ctx, ctx.require(licences, licence));
  return owner !== undefined && !isImpartial(ctx, side, owner, ctx.now);
}

/** Tries to turn the bid into an order. Returns whether the RFQ has ended. If not, only the bid has. */
function award(ctx: Context, id: Id<"rfq">, bid: StandingBid): boolean {
  const rfq = ctx.require(rfqs, id);
  const created: Id<"ordr">[] = [];
  const refusal = ctx.attempt(() => created.push(placeOrderForBid(ctx, rfq, bid, bid.quote)), "apply");

  if (refusal !== undefined) {
    const isAtFault = refusal.code === "LICENCE_EXHAUSTED" || isStoppedBy(ctx, bid.bidder, bid);
    if (!isAtFault && isStoppedBy(ctx, rfq.buyer, bid)) {
      cancelWithCompensation(ctx, id);
      return true;
    }
    endBid(ctx, bid.id, isAtFault ? "FORFEITED" : "RETURNED");
    return false;
  }

  const order = must(created[0], "the awarded order");
  endBid(ctx, bid.id, "AWARDED", order);
  awardBonus(ctx, rfq, bid, order);
  if (rfq.parent !== undefined) recordAward(ctx, rfq.parent, id, order);
  releaseRfq(ctx, rfq);
  changeRfq(ctx, id, { budget: undefined, deposit: undefined, status: "AWARDED", until: undefined });
  return true;
}

/** Refunds the remaining budget and deposits, and lets the named parties close their accounts again. */
function releaseRfq(ctx: Context, { agreement, budget, deposit, bids: ids }: Rfq): void {
  releaseParties(ctx, agreement);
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
  refundHold(ctx, rfq.bonus?.hold);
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
  const total = holdBalance(ctx, deposit);
  const shares = pending.map((bid) => ({ name: bid, weight: 1 }));
  for (const { name: bid, amount } of shares.length === 0 ? [] : split(total, shares)) {
    payFromHold(ctx, deposit, bid.bidder, amount);
    ctx.emit(compensated, { rfq: id, bid: bid.id, bidder: bid.bidder, currency, amount });
  }
  endRfq(ctx, id, "CANCELLED");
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
  rights: { staff: ["buyer", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The order's total and any bonus, or the deposit that the buyer loses" },
  description:
    "Award the RFQ to a bid, after bidding and any reveal period have ended and before the RFQ's `chooseBy` deadline. If that bid can no longer become an order, it is dropped and the buyer can choose another. If the buyer or its affiliate stopped the bid's licence, the RFQ is cancelled instead, and the bidders share the buyer's deposit.",
  events: DECISION_EVENTS,
  objects: ({ bid }) => [bid],
  run(ctx, { bid: id }) {
    const { rfq: parentId } = ctx.require(bids, id);
    const rfq = ctx.require(rfqs, parentId);
    requireActing(ctx, rfq.buyer);
    const last = lastPriceAt(rfq);
    check(rfq.chooseBy !== undefined && last !== undefined && ctx.now > last, "WRONG_STATUS", {
      reason: "the buyer does not choose, or bidding is not over",
    });
    check(ctx.now <= rfq.chooseBy, "DEADLINE_PASSED");
    const bid = standingBids(ctx, rfq).find((it) => equalBytes(it.id, id));
    check(bid !== undefined, "WRONG_STATUS", { reason: "the RFQ has no such bid" });
    // The timer that ends the reveal period may still be queued (L-11).
    forfeitUnrevealed(ctx, rfq);
    if (!award(ctx, parentId, bid) && standingBids(ctx, rfq).length === 0) endRfq(ctx, parentId, "FAILED");
  },
});

export const biddingEnds = timer({
  ...TIMERS.biddingEnds,
  number: 660,
  description:
    "Close bidding. With no bids the RFQ fails and the buyer is refunded. Sealed bids move to the reveal period. Otherwise the best bid wins or the buyer chooses.",
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    const { bids: bidIds, bidding } = ctx.require(rfqs, id);
    if (bidIds.length === 0) endRfq(ctx, id, "FAILED");
    else if (bidding.kind === "sealed") changeRfq(ctx, id, { status: "REVEALING", until: bidding.revealsBy });
    else decide(ctx, id);
  },
  refund: (ctx, { rfq }) => endRfq(ctx, rfq, "FAILED"),
});

/** L-54: `decidedBy` stays, because sealed quotes were made against it and are checked when they are revealed. */
function postponeDecision(ctx: Context, { rfq: id }: { readonly rfq: Id<"rfq"> }, by: Duration): Nanos {
  const rfq = ctx.require(rfqs, id);
  const { bidding, chooseBy, postponedBy = 0n, status } = rfq;
  const until = addNanos(must(rfq.until, "the deadline of an active RFQ"), by);
  ctx.put(rfqs, id, {
    ...rfq,
    bidding: bidding.kind === "sealed" && status === "REVEALING" ? { ...bidding, revealsBy: until } : bidding,
    chooseBy: chooseBy && addNanos(chooseBy, by),
    postponedBy: Duration.of(postponedBy + by),
    until,
  });
  return until;
}

export const revealingEnds = timer({
  ...TIMERS.revealingEnds,
  number: 661,
  description:
    "End the reveal period. Unrevealed bids forfeit their deposits to the fund. The best remaining bid wins or the buyer chooses. With none left, the RFQ fails.",
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    decide(ctx, id);
  },
  postpone: postponeDecision,
  refund: (ctx, { rfq }) => endRfq(ctx, rfq, "FAILED"),
});

export const choosingEnds = timer({
  ...TIMERS.choosingEnds,
  number: 662,
  description:
    "Cancel an RFQ whose buyer chose no bid in time. The buyer's deposit is divided among the bidders.",
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    cancelWithCompensation(ctx, id);
  },
  postpone: postponeDecision,
  refund: (ctx, { rfq }) => endRfq(ctx, rfq, "FAILED"),
});
