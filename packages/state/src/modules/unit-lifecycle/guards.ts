/** Lookups and checks shared by the operations on units. docs/spec/modules/units.md has the state diagram. */
import { equalBytes, type Id, must } from "@touchmark/core";
import { type Context, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import type { RefusalCode } from "../../records/all.ts";
import { type Unit, unitId, units } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";
import { changeUnit, emitUnitEvent } from "./digital-thread.ts";
import { offerLapsed } from "./unit-events.ts";

export const offerExpires = timer({
  name: "unit.offerExpires",
  number: 800,
  fields: { unit: unitId },
  guard: "Remove a unit's transfer offer when it expires. Owner and custodian are unchanged.",
  events: [offerLapsed],
  run(ctx, { unit }) {
    expireOffer(ctx, unit);
  },
});

function expireOffer(ctx: Context, id: Id<"unit">): void {
  changeUnit(ctx, id, { offer: undefined });
  emitUnitEvent(ctx, offerLapsed, { unit: id });
}

/** First removes an expired offer whose timer is still queued (L-11). Can emit `offerLapsed`. */
export function requireUnit(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.require(units, id);
  if (unit.offer === undefined || ctx.now <= unit.offer.until) return unit;
  ctx.cancelTimer(offerExpires, unit.offer.until, { unit: id });
  expireOffer(ctx, id);
  return ctx.require(units, id);
}

/** Removes a pending offer without emitting an event. */
export function endOffer(ctx: Context, id: Id<"unit">): void {
  const { offer } = ctx.require(units, id);
  if (offer === undefined) return;
  ctx.cancelTimer(offerExpires, offer.until, { unit: id });
  changeUnit(ctx, id, { offer: undefined });
}

/** Always false for an installed part. Use `holdersOf` for those. */
export function isHeldBy({ custodian }: Pick<Unit, "custodian">, participant: Id<"acct">): boolean {
  return custodian !== undefined && equalBytes(custodian, participant);
}

export interface Holders {
  readonly owner: Id<"acct">;
  readonly custodian: Id<"acct">;
}

/** The unit's owner and custodian. A part inherits them from its top-level assembly. */
export function holdersOf(state: StateView, unit: Unit): Holders {
  let root = unit;
  while (root.parent !== undefined)
    root = must(state.get(units, root.parent), "the parent of an installed part");
  return {
    owner: must(root.owner, "the owner of a top-level unit"),
    custodian: must(root.custodian, "the custodian of a top-level unit"),
  };
}

/** Refusal codes of `requireSellable`. */
export const SELLABLE_CODES: readonly RefusalCode[] = ["UNIT_FLAGGED", "UNIT_PLEDGED"];

export function requireSellable({ status, flag, lien }: Unit): void {
  check(status === "LIVE", "WRONG_STATUS");
  check(flag === "none", "UNIT_FLAGGED");
  check(lien === undefined, "UNIT_PLEDGED");
}

/** Requires a MADE or LIVE unit that the acting participant owns. */
export function requireOwnUnit(ctx: Context, id: Id<"unit">): Unit {
  const unit = requireUnit(ctx, id);
  check(equalBytes(holdersOf(ctx, unit).owner, ctx.acting), "NOT_YOURS");
  check(unit.status === "MADE" || unit.status === "LIVE", "WRONG_STATUS");
  return unit;
}

export function isEndOfLife({ status }: Pick<Unit, "status">): boolean {
  return status === "RETIRED" || status === "SCRAPPED";
}

/** Whether both ids are present and equal. */
export function isSameId(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}
