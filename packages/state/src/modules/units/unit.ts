/**
 * What all operations on units share.
 *
 *   job.produce → MADE (royalties DUE) → settlement, regularise → LIVE; of a stock job → LIVE at once
 *   LIVE → install → INSTALLED → remove → LIVE
 *   MADE, LIVE → scrap → SCRAPPED*; LIVE → retire → RETIRED*
 */
import { equalBytes, type Id, must } from "@touchmark/core";
import type { RefusalCode } from "../../engine/codes.ts";
import { type Context, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import type { StateView } from "../../store/keyspace.ts";
import { offerLapsed } from "./events.ts";
import { type Unit, unitId, units } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";

export const offerExpires = timer({
  name: "unit.offerExpires",
  number: 800,
  fields: { unit: unitId },
  guard: "offered → owner and custodian as before",
  codes: [],
  events: [offerLapsed],
  run(ctx, { unit }) {
    lapse(ctx, unit);
  },
});

function lapse(ctx: Context, id: Id<"unit">): void {
  changeUnit(ctx, id, { offer: undefined });
  extendThread(ctx, offerLapsed, { unit: id });
}

/**
 * The unit as it is now: an offer that is over is taken off first, where its timer still waits for the next block
 * (L-11). Declare event `offerLapsed`.
 */
export function needUnit(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.need(units, id);
  if (unit.offer === undefined || ctx.now <= unit.offer.until) return unit;
  ctx.cancelTimer(offerExpires, unit.offer.until, { unit: id });
  lapse(ctx, id);
  return ctx.need(units, id);
}

/** Takes a live offer away; whoever calls this tells why in an event of its own. */
export function endOffer(ctx: Context, id: Id<"unit">): void {
  const { offer } = ctx.need(units, id);
  if (offer === undefined) return;
  ctx.cancelTimer(offerExpires, offer.until, { unit: id });
  changeUnit(ctx, id, { offer: undefined });
}

/** Whether somebody has it in hand; of a part the thing that it is in says so. */
export function isHeldBy({ custodian }: Pick<Unit, "custodian">, who: Id<"acct">): boolean {
  return custodian !== undefined && equalBytes(custodian, who);
}

export interface Holders {
  readonly owner: Id<"acct">;
  readonly custodian: Id<"acct">;
}

/** Whose the unit is, and who has it: a part goes where the thing goes that it is in. */
export function holdersOf(state: StateView, unit: Unit): Holders {
  let root = unit;
  while (root.parent !== undefined) root = must(state.get(units, root.parent), "what a unit is in");
  return {
    owner: must(root.owner, "the owner of a unit that is in nothing"),
    custodian: must(root.custodian, "the custodian of a unit that is in nothing"),
  };
}

/** What `needSellable` refuses with. */
export const SELLABLE_CODES: readonly RefusalCode[] = ["UNIT_FLAGGED", "UNIT_PLEDGED"];

/** LIVE: its royalties are paid, and the order for which it was made is over. */
export function needSellable({ status, flag, lien }: Unit): void {
  check(status === "LIVE", "WRONG_STATUS");
  check(flag === "none", "UNIT_FLAGGED");
  check(lien === undefined, "UNIT_PLEDGED");
}

/** The unit, which is the acting participant's, in nothing, and not at its end. */
export function needOwnUnit(ctx: Context, id: Id<"unit">): Unit {
  const unit = needUnit(ctx, id);
  check(equalBytes(holdersOf(ctx, unit).owner, ctx.acting), "NOT_YOURS");
  check(unit.status === "MADE" || unit.status === "LIVE", "WRONG_STATUS");
  return unit;
}

export function isOver({ status }: Pick<Unit, "status">): boolean {
  return status === "RETIRED" || status === "SCRAPPED";
}
