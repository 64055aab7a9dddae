import { Amount, digestSchema, integer, Nanos, optional } from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { event } from "../../engine/module.ts";
import { versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";
import { placed } from "../orders/events.ts";
import { orderId } from "../orders/records.ts";
import { currencyCode } from "../payments/currency-code.ts";
import { bidId, quoteFields, RFQ_STATUSES, rfqId } from "./records.ts";

const rfq = { rfq: rfqId } as const;

export const published = event("rfq.published", 660, {
  ...rfq,
  buyer: acct,
  version: versionId,
  currency: currencyCode,
  qty: integer(1, Number.MAX_SAFE_INTEGER),
  maxUnitPrice: Amount.schema,
  dueAt: Nanos.schema,
  closesAt: Nanos.schema,
});
/** Another status, or another end of it. */
export const moved = event("rfq.moved", 661, {
  ...rfq,
  status: choice(RFQ_STATUSES),
  until: optional(Nanos.schema),
});
/** A price, or a better one. */
export const quoted = event("rfq.quoted", 662, { ...rfq, bid: bidId, bidder: acct, ...quoteFields });
export const committed = event("rfq.committed", 663, {
  ...rfq,
  bid: bidId,
  bidder: acct,
  commitment: digestSchema,
});
/** The deposit of a bid: back, or to the fund, or the bond of the order that it has won. */
export const bidEnded = event("rfq.bidEnded", 664, {
  ...rfq,
  bid: bidId,
  bidder: acct,
  status: choice(["AWARDED", "RETURNED", "FORFEITED"]),
  order: optional(orderId),
});
/** Of the buyer's deposit, for bids that came to nothing through the buyer. */
export const compensated = event("rfq.compensated", 665, {
  ...rfq,
  bid: bidId,
  bidder: acct,
  currency: currencyCode,
  amount: Amount.schema,
});

/** What a decision may tell. */
export const DECISION_EVENTS = [moved, bidEnded, compensated, placed] as const;
