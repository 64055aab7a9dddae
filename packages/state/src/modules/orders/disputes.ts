/**
 * what somebody has to judge. First the order's arbiter may, then its backup, each for a term; where neither does, the
 * order settles by itself for the units that the buyer has and that are good.
 */
import { addNanos, type Digest, digestSchema, equalBytes, type Id } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { units } from "../units/records.ts";
import { disputed, moved, SETTLEMENT_EVENTS } from "./events.ts";
import { changeOrder, includesId, needOrder, TIMERS } from "./lifecycle.ts";
import { type Order, orderId, orders } from "./records.ts";
import { AS_AGREED, settle } from "./settlement.ts";

interface Complaint {
  /** Nobody, where a seal or a deadline brought it there. */
  readonly by: Id<"acct"> | undefined;
  readonly digest: Digest | undefined;
}

/** Declare events `moved` and `disputed`. */
export function openDispute(ctx: Context, id: Id<"ordr">, { by, digest }: Complaint): void {
  changeOrder(ctx, id, {
    dispute: { by, at: ctx.now, isBackup: false },
    until: addNanos(ctx.now, ctx.parameter("rulingTerm")),
    status: "DISPUTED",
  });
  ctx.emit(disputed, { order: id, by, digest });
}

export const dispute = operation({
  name: "order.dispute",
  number: 617,
  fields: { order: orderId, digest: digestSchema },
  who: "its buyer",
  guard: "DELIVERED, now ≤ settleBy → DISPUTED; ⏱rulingTerm",
  codes: [],
  events: [moved, disputed],
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, digest }) {
    const { terms } = needOrder(ctx, id, "DELIVERED");
    check(equalBytes(terms.buyer, ctx.acting), "NOT_YOURS");
    openDispute(ctx, id, { by: ctx.acting, digest });
  },
});

export const rulingTermEnds = timer({
  ...TIMERS.rulingTermEnds,
  number: 613,
  guard:
    "DISPUTED: the first time the backup arbiter's term begins; the second time → SETTLED: void are units that the buyer hasn't got, that FAILed, or that lack the inspection which the terms ask for",
  codes: [],
  events: SETTLEMENT_EVENTS,
  run(ctx, { order: id }) {
    const order = ctx.need(orders, id);
    const { dispute: open } = order;
    if (open !== undefined && !open.isBackup) {
      const until = addNanos(ctx.now, ctx.parameter("rulingTerm"));
      changeOrder(ctx, id, { dispute: { ...open, isBackup: true }, until });
      return;
    }
    const voidUnits = order.units.filter((unit) => !isGood(ctx, order, unit));
    settle(ctx, id, { ...AS_AGREED, voidUnits });
  },
});

/** Where nobody judges: what the buyer has, and nobody found bad, is paid for. */
function isGood(ctx: Context, { terms, received }: Order, unit: Id<"unit">): boolean {
  const { quality } = ctx.need(units, unit);
  const isUnseen = quality === "NONE" && terms.releaseInspection;
  return includesId(received, unit) && quality !== "FAIL" && !isUnseen;
}
