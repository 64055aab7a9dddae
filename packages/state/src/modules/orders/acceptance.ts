/** The maker's word on an order that was placed: its bond stands for it. Before that, each side may leave it. */
import { equalBytes, type Id, optional } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { needRole } from "../identity/guards.ts";
import { RESERVE_QUOTA_CODES, reserveQuota } from "../licences/quota.ts";
import { licenceId } from "../licences/records.ts";
import { OPENING_CODES } from "./codes.ts";
import { giveBack } from "./escrow.ts";
import { CANCELLATION_EVENTS, moved } from "./events.ts";
import { changeOrder, endOrder, needOrder, TIMERS } from "./lifecycle.ts";
import { acceptance, checkSides } from "./placement.ts";
import { missingUnits } from "./progress.ts";
import { orderId } from "./records.ts";

export const accept = operation({
  name: "order.accept",
  number: 611,
  fields: { order: orderId, licence: optional(licenceId) },
  who: "its maker",
  guard:
    "PLACED, now ≤ acceptBy; buyer and maker still independent of one another and of all others → bond held; of a licence that is named, quota for all units reserved; ACCEPTED; ⏱dueAt + lateMax",
  codes: OPENING_CODES,
  events: [moved],
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, licence }) {
    const order = needOrder(ctx, id, "PLACED");
    check(equalBytes(order.terms.maker, ctx.acting), "NOT_YOURS");
    needRole(ctx, ctx.acting, "maker");
    checkSides(ctx, ctx.acting, order.terms);
    changeOrder(ctx, id, acceptance(ctx, id, order, { licence }));
  },
});

export const useLicence = operation({
  name: "order.useLicence",
  number: 622,
  fields: { order: orderId, licence: licenceId },
  who: "its maker",
  guard:
    "ACCEPTED or MAKING, with nothing reserved of another licence → quota reserved for all units that no job is there for",
  codes: RESERVE_QUOTA_CODES,
  events: [],
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, licence }) {
    const order = needOrder(ctx, id, "ACCEPTED", "MAKING");
    const { maker, version } = order.terms;
    check(equalBytes(maker, ctx.acting), "NOT_YOURS");
    // Else a unit that is scrapped couldn't be made anew once the first licence is used up or over.
    check(order.quota === 0, "WRONG_STATUS");
    const quota = missingUnits(ctx, order);
    reserveQuota(ctx, licence, { maker, version, order: id, test: false }, quota);
    changeOrder(ctx, id, { licence, quota });
  },
});

/** Nothing was agreed to: all goes back. */
function callOff(ctx: Context, id: Id<"ordr">): void {
  const { escrow, reserve } = endOrder(ctx, id, "CANCELLED");
  giveBack(ctx, escrow);
  giveBack(ctx, reserve);
}

export const decline = operation({
  name: "order.decline",
  number: 612,
  fields: { order: orderId },
  who: "its maker",
  guard: "PLACED → CANCELLED; all back to the buyer",
  codes: [],
  events: CANCELLATION_EVENTS,
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id }) {
    const { terms } = needOrder(ctx, id, "PLACED");
    check(equalBytes(terms.maker, ctx.acting), "NOT_YOURS");
    callOff(ctx, id);
  },
});

export const withdraw = operation({
  name: "order.withdraw",
  number: 613,
  fields: { order: orderId },
  who: "its buyer",
  guard: "PLACED → CANCELLED; all back to the buyer",
  codes: [],
  events: CANCELLATION_EVENTS,
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id }) {
    const { terms } = needOrder(ctx, id, "PLACED");
    check(equalBytes(terms.buyer, ctx.acting), "NOT_YOURS");
    callOff(ctx, id);
  },
});

export const acceptanceEnds = timer({
  ...TIMERS.acceptanceEnds,
  number: 610,
  guard: "PLACED → CANCELLED; all back to the buyer",
  codes: [],
  events: CANCELLATION_EVENTS,
  run(ctx, { order: id }) {
    callOff(ctx, id);
  },
});
