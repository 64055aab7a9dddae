import { Amount, boolean, digestSchema, integer, Nanos, optional } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { bps, versionId } from "../../records/designs.ts";
import { choice, currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { ORDER_STATUSES, offerId, orderId } from "../../records/orders.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/events.ts";
import { ABORT_EVENTS } from "../job-lifecycle/events.ts";
import { feePaid } from "../kits/fees.ts";
import { PAY_UNITS_EVENTS, VOID_UNIT_EVENTS } from "../unit-lifecycle/unit-events.ts";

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
/** `left` is the quantity that was not taken. */
export const offerClosed = event("offer.closed", 601, { offer: offerId, maker: acct, left: count });

export const placed = event("order.placed", 610, {
  ...parties,
  ...deal,
  /** The escrow total, excluding the reserve for the arbiter's fee. */
  escrow: Amount.schema,
  dueAt: Nanos.schema,
  offer: optional(offerId),
});
/** `until` is the deadline of the new status. */
export const statusChanged = event("order.statusChanged", 611, {
  ...parties,
  status: choice(ORDER_STATUSES),
  until: optional(Nanos.schema),
});
/** A payment to a third party from the escrow, reserve or bond. */
export const paid = event("order.paid", 612, {
  order: orderId,
  payee: acct,
  currency: currencyCode,
  amount: Amount.schema,
  what: choice(["inspection", "line", "arbiter"]),
});
export const disputed = event("order.disputed", 613, {
  order: orderId,
  /** Absent if a seal or a deadline triggered the dispute. */
  by: optional(acct),
  digest: optional(digestSchema),
});
/** `voided` is a count. The order record lists the void units. */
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
  /** The new escrow total. */
  escrow: Amount.schema,
  dueAt: Nanos.schema,
});
export const noted = event("order.noted", 617, { order: orderId, by: acct, digest: digestSchema });
/** how the price of the units was divided. The rest of the escrow was refunded to the buyer. */
export const settled = event("order.settled", 618, {
  ...parties,
  currency: currencyCode,
  /** Counts of paid and void units. */
  units: count,
  voided: count,
  gross: Amount.schema,
  fund: Amount.schema,
  royalties: Amount.schema,
  kitFee: Amount.schema,
  /** The late-delivery penalty, refunded to the buyer. */
  penalty: Amount.schema,
  /** The maker's share. */
  earned: Amount.schema,
  /** The part of the maker's bond paid to the buyer. */
  forfeited: Amount.schema,
});

/** The events, from any module, that callers of `settle`, `endOrder` and hooks.ts must declare. */
export const SETTLEMENT_EVENTS = [
  statusChanged,
  paid,
  settled,
  royaltiesPaid,
  royaltiesWithheld,
  feePaid,
  ...PAY_UNITS_EVENTS,
  ...VOID_UNIT_EVENTS,
] as const;
export const CANCELLATION_EVENTS = [statusChanged, ...ABORT_EVENTS] as const;
export const ORDER_HOOK_EVENTS = [...SETTLEMENT_EVENTS, disputed] as const;
