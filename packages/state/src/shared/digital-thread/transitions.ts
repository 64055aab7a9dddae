/**
 * Checks and transitions on units that several modules share. See docs/spec/manufacturing/modules/units.md.
 */

import { assert, equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import {
  type Context,
  check,
  isSameId,
  type RefusalCode,
  requireNotClosed,
  requireWithin,
  type StateView,
  timer,
} from "@touchmark/engine";
import type { Terms } from "../../records/orders.ts";
import { type Seal, sealSlots, seals } from "../../records/seals.ts";
import {
  holdersOf,
  type InstalledPart,
  installedParts,
  type Unit,
  unitId,
  units,
} from "../../records/units.ts";
import { passFormerOwnersToPart } from "../ownership/former-owners.ts";
import { recheckAssemblyLater } from "../warnings/spread-queue.ts";
import { requireNoContract } from "./contract-lock.ts";
import {
  type Disposal,
  offered,
  offerLapsed,
  paid,
  partRemoved,
  removed,
  scrapped,
  sealRetired,
} from "./events.ts";
import { passReturnToPart } from "./repayments.ts";
import { replacementNeedsCertifier } from "./seal-replacement.ts";
import { changeParts, changeUnit, emitUnitEvent } from "./unit-writer.ts";
import { endAccrual } from "./usage.ts";

export const offerExpires = timer({
  name: "unit.offerExpires",
  number: 800,
  fields: { unit: unitId },
  description: "Remove a unit's transfer offer when it expires. Owner and custodian are unchanged.",
  events: [offerLapsed],
  run(ctx, { unit }) {
    expireOffer(ctx, unit);
  },
});

function expireOffer(ctx: Context, id: Id<"unit">): void {
  changeUnit(ctx, id, { offer: undefined });
  emitUnitEvent(ctx, offerLapsed, { unit: id });
}

/**
 * Returns the unit. If its offer has expired but the expiry timer has not run yet (L-11), removes the offer
 * first and emits `offerLapsed`.
 */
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

/**
 * Whether the participant is the unit's custodian. An installed part stores no custodian, so this returns
 * false for installed parts. Use `holdersOf` for parts.
 */
export function isHeldBy({ custodian }: Pick<Unit, "custodian">, participant: Id<"acct">): boolean {
  return isSameId(custodian, participant);
}

export const SELLABLE_CODES: readonly RefusalCode[] = ["UNIT_FLAGGED", "UNIT_PLEDGED", "UNIT_UNDER_CONTRACT"];

export function requireSellable(unit: Unit): void {
  const { status, flag, lien } = unit;
  check(status === "LIVE", "WRONG_STATUS", { expected: "LIVE" });
  check(flag === "none", "UNIT_FLAGGED");
  check(lien === undefined, "UNIT_PLEDGED");
  requireNoContract(unit);
  requireNotInTransit(unit);
}

/** SH-1: a shipped unit must stay as its receiver expects it. */
export function requireNotInTransit({ isInTransit }: Unit): void {
  check(isInTransit !== true, "WRONG_STATUS", { reason: "the unit is in a shipment" });
}

export function requireOwnUnit(ctx: Context, id: Id<"unit">, owner = ctx.acting): Unit {
  const unit = requireUnit(ctx, id);
  check(equalBytes(holdersOf(ctx, unit).owner, owner), "NOT_YOURS");
  check(unit.status === "MADE" || unit.status === "LIVE", "WRONG_STATUS", { expected: "MADE or LIVE" });
  requireNotInTransit(unit);
  return unit;
}

export function isEndOfLife({ status }: Pick<Unit, "status">): boolean {
  return status === "RETIRED" || status === "SCRAPPED";
}

// Transitions that orders and jobs also trigger: custody offers, payment, scrapping, part release.

/** Offers custody on behalf of the acting custodian, replacing any pending offer. */
export function offerCustody(ctx: Context, id: Id<"unit">, to: Id<"acct">, until: Nanos): void {
  const by = ctx.acting;
  check(isHeldBy(requireUnit(ctx, id), by), "NOT_YOURS");
  assert(
    !equalBytes(to, by),
    "custody cannot be offered to the custodian, because an order's parties are independent",
  );
  requireNotClosed(ctx, to);
  requireWithin(ctx, until, "deadlineMax");
  endOffer(ctx, id);
  ctx.setTimer(offerExpires, until, { unit: id });
  const terms = { what: "custody", to, price: undefined, until } as const;
  changeUnit(ctx, id, { offer: terms });
  emitUnitEvent(ctx, offered, { unit: id, by, ...terms });
}

/** U-2: an owner could otherwise exchange parts after a receiver has signed its acceptance, or an assessor its pass. */
export function requireSameParts({ partChanges = 0 }: Unit, expected = partChanges): void {
  check(partChanges === expected, "TERMS_CHANGED", { reason: "the unit's parts have changed" });
}

/** Marks the unit PAID and LIVE and sets its owner, which becomes its custodian too if `takesCustody`. */
export function markUnitPaid(ctx: Context, id: Id<"unit">, owner: Id<"acct">, takesCustody = false): void {
  const custodyFrom = takesCustody ? ctx.require(units, id).custodian : undefined;
  changeUnit(ctx, id, { royalty: "PAID", status: "LIVE", owner, ...(takesCustody && { custodian: owner }) });
  emitUnitEvent(ctx, paid, { unit: id, owner, ...(custodyFrom && { custodyFrom }) });
}

/** Scraps the unit, cancels its unpaid royalties, removes its installed parts and retires its seals. */
export function voidUnit(ctx: Context, id: Id<"unit">, how?: Disposal): void {
  endOffer(ctx, id);
  releaseParts(ctx, id);
  retireSeals(ctx, id);
  const { royalty } = ctx.require(units, id);
  changeUnit(ctx, id, { status: "SCRAPPED", royalty: royalty === "DUE" ? "VOID" : royalty });
  emitUnitEvent(ctx, scrapped, { unit: id, how });
}

/** The number of levels of parts in an assembly with these direct parts. */
export function heightOf(state: StateView, children: readonly InstalledPart[]): number {
  return Math.max(
    0,
    ...children.map((it) => must(state.get(units, it.unit), "an installed part").height + 1),
  );
}

/** Gives a part the assembly's owner and custodian. The caller must update the assembly's `children`. */
export function releasePart(ctx: Context, from: Id<"unit">, id: Id<"unit">): void {
  const part = ctx.require(units, id);
  const slot = must(part.slot, "the slot of an installed part");
  const holders = holdersOf(ctx, part);
  endAccrual(ctx, id, from);
  passReturnToPart(ctx, from, id);
  passFormerOwnersToPart(ctx, id);
  const noAssembly = { parent: undefined, slot: undefined, flagHandle: undefined, counterHandle: undefined };
  changeUnit(ctx, id, { ...noAssembly, installedAt: undefined, status: "LIVE", ...holders });
  emitUnitEvent(ctx, removed, { unit: id, from, slot, ...holders });
  emitUnitEvent(ctx, partRemoved, { unit: from, part: id, slot, owner: holders.owner });
}

export function releaseParts(ctx: Context, id: Id<"unit">): void {
  const children = installedParts(ctx, id);
  if (children.length === 0) return;
  changeParts(ctx, id, [], { height: 0 });
  for (const { unit } of children) releasePart(ctx, id, unit);
  recheckAssemblyLater(ctx, id, holdersOf(ctx, ctx.require(units, id)).owner);
}

// Queries and updates of a unit's seals, used by the orders and units modules.

export function sealsOf(state: StateView, unit: Id<"unit">): readonly Seal[] {
  const slots = state.get(sealSlots, unit) ?? [];
  return slots.flatMap(({ seal }) => state.get(seals, seal) ?? []);
}

/**
 * Whether the unit's seals allow shipping. All must be ACTIVE, or BOUND if the buyer activates them. Anyone with a
 * chip's key can make it look opened or cloned, so such a seal can ship. The buyer must acknowledge its notice.
 */
export function sealsReady(
  state: StateView,
  id: Id<"unit">,
  { activation, requiresSeal }: Pick<Terms, "activation" | "requiresSeal">,
): boolean {
  const unitSeals = sealsOf(state, id);
  if (requiresSeal && lacksSeal(state, id, unitSeals)) return false;

  return unitSeals.every(
    ({ status, notice }) =>
      notice !== undefined || status === "ACTIVE" || (status === "BOUND" && activation === "buyer"),
  );
}

/** Whether the unit has no seal, has an unsealed slot, or has a seal that only a certifier can activate. */
function lacksSeal(state: StateView, id: Id<"unit">, unitSeals: readonly Seal[]): boolean {
  const unit = must(state.get(units, id), "an ordered unit");
  if (unitSeals.length === 0 || unit.unsealedSlots.length > 0) return true;
  return unitSeals.some((it) => it.status === "BOUND" && replacementNeedsCertifier(state, unit, it));
}

/** Retires the seal and frees its slot. The caller must declare the event `seal.retired`. */
export function retireSeal(ctx: Context, id: Id<"seal">): void {
  const { unit, ...seal } = ctx.require(seals, id);
  ctx.put(seals, id, { ...seal, unit, status: "RETIRED" });
  if (unit === undefined) return;
  const remainingSlots = (ctx.get(sealSlots, unit) ?? []).filter((it) => !equalBytes(it.seal, id));
  if (remainingSlots.length === 0) ctx.remove(sealSlots, unit);
  else ctx.put(sealSlots, unit, remainingSlots);
  recordRetirement(ctx, unit, id, seal);
  emitUnitEvent(ctx, sealRetired, { seal: id, unit });
}

/** U-20: retiring a seal must not hide what the seal showed, or would have shown at its next proof. */
function recordRetirement(
  ctx: Context,
  id: Id<"unit">,
  seal: Id<"seal">,
  { status, slot }: Pick<Seal, "status" | "slot">,
): void {
  // A seal that was never activated did not vouch for the unit.
  if (status === "BOUND") return;
  const { compromisedSeal, unsealedSlots } = ctx.require(units, id);
  const isCompromised = status === "SUSPECT" || status === "TAMPERED";
  changeUnit(ctx, id, {
    compromisedSeal: compromisedSeal ?? (isCompromised ? { seal, status } : undefined),
    unsealedSlots: [...new Set([...unsealedSlots, must(slot, "the slot of a bound seal")])],
  });
}

/** Makes a bound seal ACTIVE. U-20: its slot then counts as sealed. */
export function activateSeal(ctx: Context, id: Id<"seal">, seal: Seal & { readonly unit: Id<"unit"> }): void {
  ctx.put(seals, id, { ...seal, status: "ACTIVE" });
  const { unsealedSlots } = ctx.require(units, seal.unit);
  changeUnit(ctx, seal.unit, { unsealedSlots: unsealedSlots.filter((it) => it !== seal.slot) });
}

export function retireSeals(ctx: Context, unit: Id<"unit">): void {
  for (const { seal } of ctx.get(sealSlots, unit) ?? []) retireSeal(ctx, seal);
}
