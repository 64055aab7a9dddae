/** What orders do with units: hand them over, make them the buyer's, or take them out of the world. See events.ts. */
import { addNanos, assert, equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { participants } from "../identity/records.ts";
import { retireSeals } from "../seals/standing.ts";
import { type Disposal, offered, paid, scrapped } from "./events.ts";
import { freeParts } from "./parts.ts";
import { units } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { endOffer, isHeldBy, needUnit, offerExpires } from "./unit.ts";

/** By its custodian, the acting participant; another offer of custody that it had made is over. */
export function offerCustody(ctx: Context, id: Id<"unit">, to: Id<"acct">, until: Nanos): void {
  const by = ctx.acting;
  check(isHeldBy(needUnit(ctx, id), by), "NOT_YOURS");
  assert(!equalBytes(to, by), "nobody hands over to itself: an order's parties are independent");
  check(ctx.need(participants, to).status !== "CLOSED", "CLOSED");
  check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
  endOffer(ctx, id);
  ctx.setTimer(offerExpires, until, { unit: id });
  const terms = { what: "custody", to, price: undefined, until } as const;
  changeUnit(ctx, id, { offer: terms });
  extendThread(ctx, offered, { unit: id, by, ...terms });
}

/** DUE → PAID, and LIVE, and the new owner's. Who has them stays; and so does an offer of custody. */
export function payUnits(ctx: Context, ids: readonly Id<"unit">[], owner: Id<"acct">): void {
  for (const id of ids) {
    changeUnit(ctx, id, { royalty: "PAID", status: "LIVE", owner });
    extendThread(ctx, paid, { unit: id, owner });
  }
}

/** SCRAPPED; DUE → VOID. What is built into it goes back to its owner. */
export function voidUnit(ctx: Context, id: Id<"unit">, how?: Disposal): void {
  endOffer(ctx, id);
  freeParts(ctx, id);
  retireSeals(ctx, id);
  const { royalty } = ctx.need(units, id);
  changeUnit(ctx, id, { status: "SCRAPPED", royalty: royalty === "DUE" ? "VOID" : royalty });
  extendThread(ctx, scrapped, { unit: id, how });
}
