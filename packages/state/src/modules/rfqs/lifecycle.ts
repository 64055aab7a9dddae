/**
 * The RFQ state machine and its events. docs/spec/modules/rfqs.md has the diagram.
 *
 * OPEN, REVEALING and CHOOSING expire at `until`, so an active RFQ has exactly one timer. A timer can be
 * deferred to the next block (L-11), so operations check deadlines as well as the status.
 */
import { Amount, compareBytes, digestSchema, type Id, integer, must, Nanos, optional } from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import { type Context, event, type TimerName } from "../../engine/module.ts";
import { versionId } from "../../records/designs.ts";
import { choice, currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { orderId } from "../../records/orders.ts";
import {
  type Bid,
  bidId,
  bids,
  quoteFields,
  RFQ_STATUSES,
  type Rfq,
  rfqId,
  rfqs,
} from "../../records/rfqs.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { closeObject } from "../identity/guards.ts";
import { placed } from "../orders/events.ts";
import { holdBalance, payFromHold, refundHold } from "../orders/lifecycle.ts";

export const published = event("rfq.published", 660, {
  rfq: rfqId,
  buyer: acct,
  version: versionId,
  currency: currencyCode,
  qty: integer(1, Number.MAX_SAFE_INTEGER),
  maxUnitPrice: Amount.schema,
  dueAt: Nanos.schema,
  closesAt: Nanos.schema,
});
/** Also emitted when only the deadline changes. */
export const statusChanged = event("rfq.statusChanged", 661, {
  rfq: rfqId,
  status: choice(RFQ_STATUSES),
  until: optional(Nanos.schema),
});
export const quoted = event("rfq.quoted", 662, { rfq: rfqId, bid: bidId, bidder: acct, ...quoteFields });
export const committed = event("rfq.committed", 663, {
  rfq: rfqId,
  bid: bidId,
  bidder: acct,
  commitment: digestSchema,
});
/** The bid's deposit became the order's bond, was returned, or was forfeited to the fund. */
const bidEnded = event("rfq.bidEnded", 664, {
  rfq: rfqId,
  bid: bidId,
  bidder: acct,
  status: choice(["AWARDED", "RETURNED", "FORFEITED"]),
  order: optional(orderId),
});
/** A bidder's part of the deposit of a buyer that backed out. */
export const compensated = event("rfq.compensated", 665, {
  rfq: rfqId,
  bid: bidId,
  bidder: acct,
  currency: currencyCode,
  amount: Amount.schema,
});

export const DECISION_EVENTS = [statusChanged, bidEnded, compensated, placed] as const;

const fields = { rfq: rfqId } as const;
/** Timer names only. The handlers are in award.ts. */
export const TIMERS = {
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
  const timer = TIMER_BY_STATUS[status];
  if (timer !== undefined && until !== undefined) ctx.setTimer(timer, until, { rfq: id });
}

/** Applies a change to the stored RFQ and keeps its timer in sync. Can emit `statusChanged`. */
export function changeRfq(ctx: Context, id: Id<"rfq">, change: Partial<Rfq>): void {
  const before = ctx.require(rfqs, id);
  const after = { ...before, ...change };
  ctx.put(rfqs, id, after);
  if (after.status === before.status && after.until === before.until) return;
  const timer = TIMER_BY_STATUS[before.status];
  if (timer !== undefined && before.until !== undefined) ctx.cancelTimer(timer, before.until, { rfq: id });
  setTimer(ctx, id, after);
  ctx.emit(statusChanged, { rfq: id, status: after.status, until: after.until });
}

type FinalBidStatus = Extract<Bid["status"], "AWARDED" | "RETURNED" | "FORFEITED">;

/** Ends a bid and disposes of its deposit. The caller must declare the event `bidEnded`. */
export function endBid(ctx: Context, id: Id<"bid">, status: FinalBidStatus, order?: Id<"ordr">): void {
  const bid = ctx.require(bids, id);
  const { deposit, bidder, rfq } = bid;
  if (status === "RETURNED") refundHold(ctx, deposit);
  // Never to the buyer, who must not profit from a bidder's failure.
  if (status === "FORFEITED")
    payFromHold(ctx, deposit, ctx.require(chainSpace, SINGLETON_KEY).fund, holdBalance(ctx, deposit));
  closeObject(ctx, bidder);
  ctx.put(bids, id, { ...bid, deposit: undefined, status });
  ctx.emit(bidEnded, { rfq, bid: id, bidder, status, order });
}

/** A bid with a known price that can still win. */
export interface StandingBid extends Bid {
  readonly id: Id<"bid">;
  readonly quote: NonNullable<Bid["quote"]>;
}

export function standingBids(ctx: Context, { bids: ids }: Pick<Rfq, "bids">): readonly StandingBid[] {
  return ids.flatMap((id) => {
    const bid = ctx.require(bids, id);
    return bid.status === "STANDING"
      ? [{ ...bid, id, quote: must(bid.quote, "the quote of a standing bid") }]
      : [];
  });
}

/** lowest price first, then earliest consensus time, then id. */
export function compareBids(a: StandingBid, b: StandingBid): number {
  if (a.quote.unitPrice !== b.quote.unitPrice) return a.quote.unitPrice - b.quote.unitPrice;
  if (a.priorityAt !== b.priorityAt) return a.priorityAt < b.priorityAt ? -1 : 1;
  return compareBytes(a.id, b.id);
}
