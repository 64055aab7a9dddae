/**
 * shipping and delivery. After the due date, the late penalty grows until the units are tendered,
 * meaning handed or offered to the buyer. An order's `lines` are payments to third parties, such as freight.
 */

import { addNanos, bytesToKey, DAY, Duration, type Id, type Nanos } from "@touchmark/core";
import { fromNow, includesId, requireActing } from "../../../engine/checks.ts";
import { type Context, operation, timer } from "../../../engine/module.ts";
import { check } from "../../../engine/refusal.ts";
import {
  acknowledgedUnits,
  type Order,
  orderId,
  orders,
  type Purchase,
  type Terms,
} from "../../../records/orders.ts";
import { units } from "../../../records/units.ts";
import { permitOrdered } from "../../bills/approved-bills.ts";
import { CUSTODY_EVENTS } from "../../unit-lifecycle/events.ts";
import { recallAcknowledged } from "../../unit-lifecycle/recall-events.ts";
import { isHeldBy, offerCustody } from "../../unit-lifecycle/transitions.ts";
import {
  CANCELLATION_EVENTS,
  changeOrder,
  disputed,
  paid,
  payThirdParty,
  postponeOrder,
  refundOrder,
  requireOwnOrder,
  SETTLEMENT_EVENTS,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import {
  hasReturnedUnit,
  isEvidenceComplete,
  openDispute,
  releaseEscrow,
  shippingObstacles,
} from "./settlement.ts";
import { hasWarnings, needsReview, requireUnitsAcknowledged } from "./warnings.ts";

/** the maker writes the terms, so it could otherwise be paid before the buyer has missed the parcel. */
const REPORTING_PERIOD_MIN = Duration.of(14n * DAY);

/**
 * until when the buyer of a rate-card order that ships now can report a problem. Shipping is only the maker's
 * word, so shipping early does not bring the deadline forward.
 */
function reportingDeadline(ctx: Context, { window, dueAt }: Terms, { transitTime }: Purchase): Nanos {
  const period = window > REPORTING_PERIOD_MIN ? window : REPORTING_PERIOD_MIN;
  return addNanos(addNanos(ctx.now > dueAt ? ctx.now : dueAt, transitTime), period);
}

function payLines(ctx: Context, id: Id<"ordr">, { lines }: Terms, when: "shipped" | "delivered"): void {
  for (const { payee, amount, when: due } of lines)
    if (due === when) payThirdParty(ctx, id, { payee, amount, what: "line" });
}

export const ship = operation({
  name: "order.ship",
  number: 614,
  fields: { order: orderId },
  who: "The order's maker",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: true },
  description:
    "Ship a READY order by offering custody of its units to the carrier or, without one, the buyer. Required inspections, certificates and seals must be in place, and each unit's parts must match the bill of materials. Third-party payments due on shipping are made.",
  codes: ["RELEASE_UNMET"],
  events: [...SETTLEMENT_EVENTS, ...CUSTODY_EVENTS, disputed],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id }) {
    const order = requireOwnOrder(ctx, id, "READY");
    const { terms } = order;
    requireActing(ctx, terms.maker);
    const [obstacle] = shippingObstacles(ctx, order);
    check(obstacle === undefined, "RELEASE_UNMET", { missing: obstacle ?? "" });
    const reportBy = order.purchase && { until: reportingDeadline(ctx, terms, order.purchase) };
    changeOrder(ctx, id, { shippedAt: ctx.now, status: "SHIPPED", ...reportBy });
    recordTender(ctx, id, terms.carrier === undefined ? order.units : order.received);
    const until = fromNow(ctx, "deadlineMax");
    const receiver = terms.carrier ?? terms.buyer;
    for (const unit of order.units)
      if (!includesId(order.received, unit)) offerCustody(ctx, unit, receiver, until);
    permitOrdered(
      ctx,
      order.units.map((unit) => ({ kind: "unit", id: unit })),
      order.placedAt,
    );
    payLines(ctx, id, terms, "shipped");
    advanceDelivery(ctx, id);
  },
});

/** Records these units as tendered, which stops their late penalty. Does nothing before shipping. */
export function recordTender(ctx: Context, id: Id<"ordr">, arrived: readonly Id<"unit">[]): void {
  const { tendered, shippedAt } = ctx.require(orders, id);
  if (shippedAt === undefined) return;
  const known = new Set(tendered.map(({ unit }) => bytesToKey(unit)));
  const added = arrived.filter((unit) => !known.has(bytesToKey(unit)));
  if (added.length === 0) return;
  changeOrder(ctx, id, { tendered: [...tendered, ...added.map((unit) => ({ unit, at: ctx.now }))] });
}

/** Starts the buyer's review window and pays the lines due on delivery. A disputed order stays DISPUTED. */
function markDelivered(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made, status } = ctx.require(orders, id);
  const window = { until: addNanos(ctx.now, terms.window), status: "DELIVERED" } as const;
  changeOrder(ctx, id, { deliveredAt: ctx.now, ...(status === "SHIPPED" && window) });
  // When the carrier reports delivery, every unit counts as tendered.
  recordTender(ctx, id, made);
  payLines(ctx, id, terms, "delivered");
}

function isInTransit({ shippedAt, deliveredAt }: Order): boolean {
  return shippedAt !== undefined && deliveredAt === undefined;
}

/** Marks the order delivered once the buyer has every unit. Settles it once release conditions are met. */
export function advanceDelivery(ctx: Context, id: Id<"ordr">): void {
  const before = ctx.require(orders, id);
  if (isInTransit(before) && before.received.length === before.units.length) markDelivered(ctx, id);
  const order = ctx.require(orders, id);
  if (order.status === "DELIVERED" && isEvidenceComplete(ctx, id, order) && !needsReview(ctx, order))
    releaseEscrow(ctx, id);
}

export const deliver = operation({
  name: "order.deliver",
  number: 615,
  fields: { order: orderId },
  who: "The order's carrier",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: true },
  description:
    "Report a shipped order as delivered, which starts the buyer's review window. The carrier must have custody of every unit that the buyer has not accepted.",
  events: [statusChanged, paid],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id }) {
    const order = requireOwnOrder(ctx, id, "SHIPPED", "DISPUTED");
    check(isInTransit(order), "WRONG_STATUS", { reason: "the order is not in transit" });
    requireActing(ctx, order.terms.carrier);
    const undelivered = order.units.filter((unit) => !includesId(order.received, unit));
    for (const unit of undelivered) check(isHeldBy(ctx.require(units, unit), ctx.acting), "NOT_YOURS");
    markDelivered(ctx, id);
  },
});

export const confirm = operation({
  name: "order.confirm",
  number: 616,
  fields: {
    order: orderId,
    acknowledged: acknowledgedUnits,
  },
  who: "The order's buyer",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: true },
  description:
    "Confirm a delivered order within its review window. The order settles and all units are paid for, unless a registrar may have caused a late penalty, which opens a dispute. `acknowledged` must list each unit that has a warning.",
  codes: ["WARNING_UNACKNOWLEDGED"],
  events: [...SETTLEMENT_EVENTS, recallAcknowledged, disputed],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, acknowledged }) {
    const { terms, units: made } = requireOwnOrder(ctx, id, "DELIVERED");
    requireActing(ctx, terms.buyer);
    requireUnitsAcknowledged(ctx, made, acknowledged);
    releaseEscrow(ctx, id);
  },
});

export const windowEnds = timer({
  ...TIMERS.windowEnds,
  number: 612,
  description:
    "Settle a delivered order in full when its review window ends. If a unit has a warning other than damage or use that its receivers reported, or the maker has taken one back, or a registrar may have caused a late penalty, open a dispute instead.",
  events: [...SETTLEMENT_EVENTS, ...CANCELLATION_EVENTS, disputed],
  run(ctx, { order: id }) {
    const order = ctx.require(orders, id);
    if (hasReturnedUnit(order) || hasWarnings(ctx, order)) openDispute(ctx, id);
    else releaseEscrow(ctx, id);
  },
  postpone: postponeOrder,
  refund: refundOrder,
});
