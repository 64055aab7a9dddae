/**
 * The life of a request for quotes (2b §7).
 *
 *   publish → OPEN → cancel → CANCELLED*
 *   OPEN → ⏱ → REVEALING, where bids are sealed → all revealed · ⏱ → decided
 *   decided: the best bid wins → AWARDED*; or CHOOSING → choose → AWARDED*, ⏱ → CANCELLED*
 *   where no bid is left → FAILED*
 *
 * Every status but the last three ends by itself, at `until`: there is one timer at a time, and no money that waits for
 * ever. Guards go by the times, since a timer may wait for the next block (L-11): what is past `until` is over, whatever
 * the status says.
 */
import { compareBytes, type Id, must } from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import type { Context, TimerName } from "../../engine/module.ts";
import { ONLY_KEY } from "../../engine/versions.ts";
import { closeObject } from "../identity/guards.ts";
import { giveBack, leftIn, post } from "../orders/escrow.ts";
import { bidEnded, moved } from "./events.ts";
import { type Bid, bids, type Rfq, rfqId, rfqs } from "./records.ts";

const fields = { rfq: rfqId } as const;
/** What ends a status, at the request's `until`; what each does stands in ends.ts. */
export const TIMERS = {
  biddingEnds: { name: "rfq.biddingEnds", fields },
  revealingEnds: { name: "rfq.revealingEnds", fields },
  choosingEnds: { name: "rfq.choosingEnds", fields },
} as const;

const TIMER_OF = {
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
  const timer = TIMER_OF[status];
  if (timer !== undefined && until !== undefined) ctx.setTimer(timer, until, { rfq: id });
}

/** The request as it is now, changed, with the timer in step. Declare event `moved`. */
export function changeRfq(ctx: Context, id: Id<"rfq">, change: Partial<Rfq>): void {
  const before = ctx.need(rfqs, id);
  const after = { ...before, ...change };
  ctx.put(rfqs, id, after);
  if (after.status === before.status && after.until === before.until) return;
  const timer = TIMER_OF[before.status];
  if (timer !== undefined && before.until !== undefined) ctx.cancelTimer(timer, before.until, { rfq: id });
  setTimer(ctx, id, after);
  ctx.emit(moved, { rfq: id, status: after.status, until: after.until });
}

type Ended = Extract<Bid["status"], "AWARDED" | "RETURNED" | "FORFEITED">;

/** A bid is over. Its deposit has become the order's bond, goes back, or goes to the fund. Declare event `bidEnded`. */
export function endBid(ctx: Context, id: Id<"bid">, status: Ended, order?: Id<"ordr">): void {
  const bid = ctx.need(bids, id);
  const { deposit, bidder, rfq } = bid;
  if (status === "RETURNED") giveBack(ctx, deposit);
  // Never to the buyer: nobody earns by what others leave undone.
  if (status === "FORFEITED") post(ctx, deposit, ctx.need(chainSpace, ONLY_KEY).fund, leftIn(ctx, deposit));
  closeObject(ctx, bidder);
  ctx.put(bids, id, { ...bid, deposit: undefined, status });
  ctx.emit(bidEnded, { rfq, bid: id, bidder, status, order });
}

/** A bid that may still win: its price is on the table. */
export interface Standing extends Bid {
  readonly id: Id<"bid">;
  readonly quote: NonNullable<Bid["quote"]>;
}

export function standingBids(ctx: Context, { bids: ids }: Pick<Rfq, "bids">): readonly Standing[] {
  return ids.flatMap((id) => {
    const bid = ctx.need(bids, id);
    return bid.status === "STANDING" ? [{ ...bid, id, quote: must(bid.quote, "a price") }] : [];
  });
}

/** the lowest price, then the earliest nanosecond, then the id. */
export function compareBids(a: Standing, b: Standing): number {
  if (a.quote.unitPrice !== b.quote.unitPrice) return a.quote.unitPrice - b.quote.unitPrice;
  if (a.priorityAt !== b.priorityAt) return a.priorityAt < b.priorityAt ? -1 : 1;
  return compareBytes(a.id, b.id);
}
