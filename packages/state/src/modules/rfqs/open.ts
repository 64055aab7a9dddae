/** Open bids: everybody sees them, and betters them. */
import { addNanos, type Id } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { addBid, BID_CODES, needMeans, needOpen, needPlaceable, type OpenRfq, ownBid } from "./bids.ts";
import { moved, quoted } from "./events.ts";
import { changeRfq } from "./lifecycle.ts";
import { bids, meansFields, type Quote, quoteFields, type Rfq, rfqId } from "./records.ts";

/** Whether the request lets a bid name this price and this date. */
export function isWithin({ maxUnitPrice, decidedBy, dueAt }: Rfq, quote: Quote): boolean {
  return quote.unitPrice <= maxUnitPrice && decidedBy < quote.dueAt && quote.dueAt <= dueAt;
}

export const bid = operation({
  name: "rfq.bid",
  number: 661,
  fields: { rfq: rfqId, ...quoteFields, ...meansFields },
  who: "whoever is eligible, once for each group; not the buyer's",
  guard:
    "OPEN, open bids, now ≤ closesAt; unitPrice ≤ maxUnitPrice, dueAt no later than asked for; the placement guard of the order that would come of it → a deposit as high as the bond held; one's own bid again: better by `tick` → its time is now; near the end → the end moves, up to closesBy",
  codes: [...BID_CODES, "QUOTE_OUT_OF_BOUNDS", "NOT_BETTER"],
  events: [quoted, moved],
  objects: (fields) => [fields.rfq],
  since: 1,
  run(ctx, { rfq: id, unitPrice, dueAt, kit, licence, machine, papers }) {
    const rfq = needOpen(ctx, id, "open");
    const quote = { unitPrice, dueAt };
    check(isWithin(rfq, quote), "QUOTE_OUT_OF_BOUNDS");
    const own = ownBid(ctx, rfq);
    const brought = needMeans(ctx, rfq, { kit, licence, machine, papers }, own);
    const better = { ...brought, quote, commitment: undefined, status: "STANDING" } as const;
    const bidId = own === undefined ? addBid(ctx, id, rfq, better, quote) : own.id;
    if (own !== undefined) {
      const { tick } = rfq.bidding;
      // A price that is no better takes no time away from others, and so has none of its own.
      const isBetter = own.quote !== undefined && unitPrice < own.quote.unitPrice;
      check(isBetter && unitPrice + tick <= own.quote.unitPrice, "NOT_BETTER");
      const { id: _, ...before } = own;
      const after = { ...before, ...better, priorityAt: ctx.now };
      needPlaceable(ctx, rfq, after, quote);
      ctx.put(bids, own.id, after);
    }
    closeSoftly(ctx, id, rfq);
    ctx.emit(quoted, { rfq: id, bid: bidId, bidder: ctx.acting, ...quote });
  },
});

/** Who is outbid in the last moment has another one; but not for ever. */
function closeSoftly(ctx: Context, id: Id<"rfq">, { bidding, until }: OpenRfq<"open">): void {
  if (bidding.softClose === undefined) return;
  const { window, closesBy } = bidding.softClose;
  const wanted = addNanos(ctx.now, window);
  const end = wanted < closesBy ? wanted : closesBy;
  if (end > until) changeRfq(ctx, id, { until: end });
}
