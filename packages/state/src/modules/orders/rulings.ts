/**
 * an arbiter's word. It is about the maker's share and the units: what designers, testers, inspectors and the fund have
 * earned isn't the arbiter's to take. It stands for a while before it takes effect, so that both may still agree
 * otherwise, or one of them say that it is right.
 */
import { addNanos, digestSchema, equalBytes } from "@touchmark/core";
import { operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { moved, ruled, SETTLEMENT_EVENTS } from "./events.ts";
import { changeOrder, includesId, needOrder, TIMERS } from "./lifecycle.ts";
import { type Order, orderId, orders, type Ruling, ruling as rulingSchema } from "./records.ts";
import { settle } from "./settlement.ts";

/** Units of the order, none of them twice. */
export function checkUnits({ units }: Order, { voidUnits }: Ruling): void {
  for (const [i, unit] of voidUnits.entries()) {
    const isFresh = includesId(units, unit) && !includesId(voidUnits.slice(0, i), unit);
    check(isFresh, "UNITS_DIFFER", { unit });
  }
}

export const rule = operation({
  name: "order.rule",
  number: 618,
  fields: { order: orderId, ruling: rulingSchema, digest: digestSchema },
  who: "its arbiter; after rulingTerm its backup arbiter only",
  guard: "DISPUTED; void units are the order's, none twice → RULED, and never ruled again; ⏱settlementDelay",
  codes: ["UNITS_DIFFER"],
  events: [moved, ruled],
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, ruling, digest }) {
    const order = needOrder(ctx, id, "DISPUTED");
    const { arbiter, backupArbiter } = order.terms;
    const judge = order.dispute?.isBackup === true ? backupArbiter : arbiter;
    check(equalBytes(judge, ctx.acting), "NOT_YOURS");
    checkUnits(order, ruling);
    const until = addNanos(ctx.now, ctx.parameter("settlementDelay"));
    changeOrder(ctx, id, { ruling: { by: judge, at: ctx.now, ruling }, until, status: "RULED" });
    const { voidUnits, buyerBps } = ruling;
    ctx.emit(ruled, { order: id, by: judge, voided: voidUnits.length, buyerBps, digest });
  },
});

export const rulingTakesEffect = timer({
  ...TIMERS.rulingTakesEffect,
  number: 614,
  guard: "RULED → SETTLED by the ruling",
  codes: [],
  events: SETTLEMENT_EVENTS,
  run(ctx, { order: id }) {
    const { ruling } = ctx.need(orders, id);
    if (ruling !== undefined) settle(ctx, id, ruling.ruling);
  },
});
