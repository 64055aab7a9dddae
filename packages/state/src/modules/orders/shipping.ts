/**
 * from the maker's hands into the buyer's. Who delays it bears it: the maker is late until the buyer could have had the
 * units, and the buyer who doesn't look at them in time has taken them.
 */
import { addNanos, bytesToKey, equalBytes, type Id } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { CUSTODY_EVENTS } from "../units/events.ts";
import { offerCustody } from "../units/ownership.ts";
import { units } from "../units/records.ts";
import { isHeldBy } from "../units/unit.ts";
import { openDispute } from "./disputes.ts";
import { payOut } from "./escrow.ts";
import { disputed, moved, paid, SETTLEMENT_EVENTS } from "./events.ts";
import { changeOrder, includesId, needOrder, TIMERS } from "./lifecycle.ts";
import { type Order, orderId, orders, type Terms } from "./records.ts";
import { isEvidenceComplete, obstaclesOf } from "./release.ts";
import { AS_AGREED, settle } from "./settlement.ts";

function payLines(ctx: Context, id: Id<"ordr">, { lines }: Terms, when: "shipped" | "delivered"): void {
  for (const { payee, amount, when: due } of lines)
    if (due === when) payOut(ctx, id, { payee, amount, what: "line" });
}

export const ship = operation({
  name: "order.ship",
  number: 614,
  fields: { order: orderId },
  who: "its maker",
  guard:
    "READY, now ≤ dueAt + lateMax; inspections and certificates that `release` asks for are there, seals ACTIVE (BOUND where the buyer activates them) → SHIPPED; custody offered to the carrier, or to the buyer; lines of `shipped` paid",
  codes: ["RELEASE_UNMET"],
  events: [...SETTLEMENT_EVENTS, ...CUSTODY_EVENTS],
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id }) {
    const order = needOrder(ctx, id, "READY");
    const { terms } = order;
    check(equalBytes(terms.maker, ctx.acting), "NOT_YOURS");
    const [obstacle] = obstaclesOf(ctx, order);
    check(obstacle === undefined, "RELEASE_UNMET", { missing: obstacle ?? "" });
    changeOrder(ctx, id, { shippedAt: ctx.now, status: "SHIPPED" });
    tender(ctx, id, terms.carrier === undefined ? order.units : order.received);
    const until = addNanos(ctx.now, ctx.parameter("deadlineMax"));
    const receiver = terms.carrier ?? terms.buyer;
    for (const unit of order.units)
      if (!includesId(order.received, unit)) offerCustody(ctx, unit, receiver, until);
    payLines(ctx, id, terms, "shipped");
    arriveWhole(ctx, id);
  },
});

/** The buyer has these units, or could: the maker isn't getting later for them. What it had before the shipping is no delivery. */
export function tender(ctx: Context, id: Id<"ordr">, arrived: readonly Id<"unit">[]): void {
  const { tendered, shippedAt } = ctx.need(orders, id);
  if (shippedAt === undefined) return;
  const known = new Set(tendered.map(({ unit }) => bytesToKey(unit)));
  const added = arrived.filter((unit) => !known.has(bytesToKey(unit)));
  if (added.length === 0) return;
  changeOrder(ctx, id, { tendered: [...tendered, ...added.map((unit) => ({ unit, at: ctx.now }))] });
}

/**
 * The buyer has them all, or could have: the window begins in which it may look at them. Where a dispute came first it goes
 * on; but nobody is later for it than he was, and who brought them is paid.
 */
function arrive(ctx: Context, id: Id<"ordr">): void {
  const { terms, units: made, status } = ctx.need(orders, id);
  const { now } = ctx;
  const window = { until: addNanos(now, terms.window), status: "DELIVERED" } as const;
  changeOrder(ctx, id, {
    deliveredAt: now,
    ...(status === "SHIPPED" && window),
  });
  // The carrier's word that the units are there is as good as its offer to hand them over.
  tender(ctx, id, made);
  payLines(ctx, id, terms, "delivered");
}

function isOnItsWay({ shippedAt, deliveredAt }: Order): boolean {
  return shippedAt !== undefined && deliveredAt === undefined;
}

/** After whatever could complete it: the buyer has the last unit, or the last proof. */
export function arriveWhole(ctx: Context, id: Id<"ordr">): void {
  const before = ctx.need(orders, id);
  if (isOnItsWay(before) && before.received.length === before.units.length) arrive(ctx, id);
  const order = ctx.need(orders, id);
  if (order.status === "DELIVERED" && isEvidenceComplete(ctx, id, order)) settle(ctx, id, AS_AGREED);
}

export const deliver = operation({
  name: "order.deliver",
  number: 615,
  fields: { order: orderId },
  who: "its carrier, who has the units",
  guard:
    "SHIPPED; what the buyer hasn't accepted is in the carrier's custody → DELIVERED; ⏱window; DISPUTED on its way: the same but for status and ⏱",
  codes: [],
  events: [moved, paid],
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id }) {
    const order = needOrder(ctx, id, "SHIPPED", "DISPUTED");
    check(isOnItsWay(order), "WRONG_STATUS");
    const { carrier } = order.terms;
    check(carrier !== undefined && equalBytes(carrier, ctx.acting), "NOT_YOURS");
    check(
      order.units.every(
        (unit) => includesId(order.received, unit) || isHeldBy(ctx.need(units, unit), carrier),
      ),
      "NOT_YOURS",
    );
    arrive(ctx, id);
  },
});

export const confirm = operation({
  name: "order.confirm",
  number: 616,
  fields: { order: orderId },
  who: "its buyer",
  guard: "DELIVERED, now ≤ settleBy → SETTLED: all units are paid for",
  codes: [],
  events: SETTLEMENT_EVENTS,
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id }) {
    const { terms } = needOrder(ctx, id, "DELIVERED");
    check(equalBytes(terms.buyer, ctx.acting), "NOT_YOURS");
    settle(ctx, id, AS_AGREED);
  },
});

export const windowEnds = timer({
  ...TIMERS.windowEnds,
  number: 612,
  guard: "DELIVERED → SETTLED: all units are paid for; where the maker has one of them back → DISPUTED",
  codes: [],
  events: [...SETTLEMENT_EVENTS, disputed],
  run(ctx, { order: id }) {
    const { units: made, terms } = ctx.need(orders, id);
    // Back for good, or to be mended: the one is not to be paid for, the other is.
    const isBack = made.some((unit) => isHeldBy(ctx.need(units, unit), terms.maker));
    if (isBack) openDispute(ctx, id, { by: undefined, digest: undefined });
    else settle(ctx, id, AS_AGREED);
  },
});
