import { Amount, boolean, digestSchema, integer, Nanos, optional } from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { event } from "../../engine/module.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/events.ts";
import { bps, versionId } from "../designs/records.ts";
import { ABORT_EVENTS } from "../fabrication/events.ts";
import { acct } from "../identity/records.ts";
import { feePaid } from "../kits/events.ts";
import { currencyCode } from "../payments/currency-code.ts";
import { PAY_UNITS_EVENTS, VOID_UNIT_EVENTS } from "../units/events.ts";
import { ORDER_STATUSES, offerId, orderId } from "./records.ts";

const count = integer(0, Number.MAX_SAFE_INTEGER);
const deal = {
  version: versionId,
  currency: currencyCode,
  unitPrice: Amount.schema,
  qty: count,
} as const;
const parties = { order: orderId, buyer: acct, maker: acct } as const;

export const published = event("offer.published", 600, {
  offer: offerId,
  maker: acct,
  ...deal,
  firm: boolean,
  until: Nanos.schema,
});
/** `left` is what nobody took. */
export const offerClosed = event("offer.closed", 601, { offer: offerId, maker: acct, left: count });

export const placed = event("order.placed", 610, {
  ...parties,
  ...deal,
  /** E, without the arbiter's reserve. */
  escrow: Amount.schema,
  dueAt: Nanos.schema,
  offer: optional(offerId),
});
/** Another status, and when it ends by itself. What else there is to say, other events say. */
export const moved = event("order.moved", 611, {
  ...parties,
  status: choice(ORDER_STATUSES),
  until: optional(Nanos.schema),
});
/** To a third party, out of escrow or reserve or bond. */
export const paid = event("order.paid", 612, {
  order: orderId,
  payee: acct,
  currency: currencyCode,
  amount: Amount.schema,
  what: choice(["inspection", "line", "arbiter"]),
});
export const disputed = event("order.disputed", 613, {
  order: orderId,
  /** Nobody, where a seal or a deadline brought it there. */
  by: optional(acct),
  digest: optional(digestSchema),
});
/** Which units are void says the order; here is how many. */
export const ruled = event("order.ruled", 614, {
  order: orderId,
  by: acct,
  voided: count,
  buyerBps: bps,
  digest: digestSchema,
});
export const proposed = event("order.proposed", 615, { order: orderId, by: acct, digest: digestSchema });
export const amended = event("order.amended", 616, {
  order: orderId,
  ...deal,
  /** E, as it is now. */
  escrow: Amount.schema,
  dueAt: Nanos.schema,
});
export const noted = event("order.noted", 617, { order: orderId, by: acct, digest: digestSchema });
/** A-9: who got what of the units' price. The rest of the escrow went back to the buyer. */
export const settled = event("order.settled", 618, {
  ...parties,
  currency: currencyCode,
  /** How many were paid for, and how many were void: each has an event of its own. */
  units: count,
  voided: count,
  gross: Amount.schema,
  fund: Amount.schema,
  royalties: Amount.schema,
  kitFee: Amount.schema,
  /** For lateness, to the buyer. */
  penalty: Amount.schema,
  /** What the maker got for its work. */
  earned: Amount.schema,
  /** Of the maker's bond, to the buyer. */
  forfeited: Amount.schema,
});

/**
 * What a settlement tells, and what a cancellation: of whatever machine. Whoever calls a function of `progress.ts` declares
 * `PROGRESS_EVENTS`.
 */
export const SETTLEMENT_EVENTS = [
  moved,
  paid,
  settled,
  royaltiesPaid,
  royaltiesWithheld,
  feePaid,
  ...PAY_UNITS_EVENTS,
  ...VOID_UNIT_EVENTS,
] as const;
export const CANCELLATION_EVENTS = [moved, ...ABORT_EVENTS] as const;
export const PROGRESS_EVENTS = [...SETTLEMENT_EVENTS, disputed] as const;
