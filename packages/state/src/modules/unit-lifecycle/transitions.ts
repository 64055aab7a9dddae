/** Transitions that orders and jobs also trigger: custody offers, payment, scrapping, part release. */
import { addNanos, assert, equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { participants } from "../../records/identity.ts";
import { type Unit, units } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";
import { changeUnit, emitUnitEvent } from "./digital-thread.ts";
import { endOffer, holdersOf, isHeldBy, offerExpires, requireUnit } from "./guards.ts";
import { type Disposal, offered, paid, partRemoved, removed, scrapped } from "./unit-events.ts";
import { retireSeals } from "./unit-seals.ts";

/** Offers custody on behalf of the acting custodian, replacing any pending offer. */
export function offerCustody(ctx: Context, id: Id<"unit">, to: Id<"acct">, until: Nanos): void {
  const by = ctx.acting;
  check(isHeldBy(requireUnit(ctx, id), by), "NOT_YOURS");
  assert(
    !equalBytes(to, by),
    "custody cannot be offered to the custodian, because an order's parties are independent",
  );
  check(ctx.require(participants, to).status !== "CLOSED", "CLOSED");
  check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
  endOffer(ctx, id);
  ctx.setTimer(offerExpires, until, { unit: id });
  const terms = { what: "custody", to, price: undefined, until } as const;
  changeUnit(ctx, id, { offer: terms });
  emitUnitEvent(ctx, offered, { unit: id, by, ...terms });
}

/** Marks the units PAID and LIVE and sets their owner. Custody and pending custody offers are unchanged. */
export function payUnits(ctx: Context, ids: readonly Id<"unit">[], owner: Id<"acct">): void {
  for (const id of ids) {
    changeUnit(ctx, id, { royalty: "PAID", status: "LIVE", owner });
    emitUnitEvent(ctx, paid, { unit: id, owner });
  }
}

/** Scraps the unit, voids unpaid royalties, releases its parts and retires its seals. */
export function voidUnit(ctx: Context, id: Id<"unit">, how?: Disposal): void {
  endOffer(ctx, id);
  releaseParts(ctx, id);
  retireSeals(ctx, id);
  const { royalty } = ctx.require(units, id);
  changeUnit(ctx, id, { status: "SCRAPPED", royalty: royalty === "DUE" ? "VOID" : royalty });
  emitUnitEvent(ctx, scrapped, { unit: id, how });
}

/** The height of an assembly with these parts. */
export function heightOf(state: StateView, children: Unit["children"]): number {
  return children.reduce((max, it) => {
    return Math.max(max, must(state.get(units, it.unit), "an installed part").height + 1);
  }, 0);
}

/** Gives a part the assembly's owner and custodian. The caller must update the assembly's `children`. */
export function releasePart(ctx: Context, from: Id<"unit">, id: Id<"unit">): void {
  const part = ctx.require(units, id);
  const slot = must(part.slot, "the slot of an installed part");
  const holders = holdersOf(ctx, part);
  changeUnit(ctx, id, { parent: undefined, slot: undefined, status: "LIVE", ...holders });
  emitUnitEvent(ctx, removed, { unit: id, from, slot, ...holders });
  emitUnitEvent(ctx, partRemoved, { unit: from, part: id, slot });
}

export function releaseParts(ctx: Context, id: Id<"unit">): void {
  const { children } = ctx.require(units, id);
  if (children.length === 0) return;
  changeUnit(ctx, id, { children: [], height: 0 });
  for (const { unit } of children) releasePart(ctx, id, unit);
}
