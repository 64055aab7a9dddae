/** what isn't delivered in time ends, for whoever couldn't help it before an arbiter. */
import type { Id } from "@touchmark/core";
import { type Context, timer } from "../../engine/module.ts";
import { orderEnded } from "../reputation/counters.ts";
import { openDispute } from "./disputes.ts";
import { giveBack, leftIn, post } from "./escrow.ts";
import { CANCELLATION_EVENTS, disputed } from "./events.ts";
import { endOrder, TIMERS } from "./lifecycle.ts";
import { orders } from "./records.ts";
import { isOnlyOthersFault, obstaclesOf } from "./release.ts";

export const productionEnds = timer({
  ...TIMERS.productionEnds,
  number: 611,
  guard:
    "ACCEPTED, MAKING, READY → CANCELLED: what is left of E, the reserve and the bond to the buyer, jobs aborted; READY where only the inspector is missing or a seal is in doubt, SHIPPED → DISPUTED",
  codes: [],
  events: [...CANCELLATION_EVENTS, disputed],
  run(ctx, { order: id }) {
    const order = ctx.need(orders, id);
    const isReady = order.status === "READY" && isOnlyOthersFault(obstaclesOf(ctx, order));
    if (order.status === "SHIPPED" || isReady) openDispute(ctx, id, { by: undefined, digest: undefined });
    else fail(ctx, id);
  },
});

/** The maker didn't deliver: its bond is the buyer's. Units that it made stay its own, and owe what they owed. */
function fail(ctx: Context, id: Id<"ordr">): void {
  const { terms, escrow, reserve, bond } = endOrder(ctx, id, "CANCELLED");
  giveBack(ctx, escrow);
  giveBack(ctx, reserve);
  post(ctx, bond, terms.buyer, leftIn(ctx, bond));
  const { maker, buyer, qty, unitPrice } = terms;
  const value = qty * unitPrice;
  orderEnded(ctx, { maker, buyer, value, isSettled: false, onTime: false, disputed: false });
}
