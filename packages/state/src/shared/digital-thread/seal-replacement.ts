/**
 * SE-3, SE-8: one seal or one scratch-off code identifies a unit. A maker that could move that identity freely could
 * sell any number of items as one unit, for one royalty.
 */
import type { Id } from "@touchmark/core";
import { isSameId, type StateView } from "@touchmark/engine";
import { designVersions, ownerOfVersion } from "../../records/designs.ts";
import { scratchCodes } from "../../records/recalls.ts";
import { type PublicSeal, type SealSlots, sealSlots, seals } from "../../records/seals.ts";
import type { Unit } from "../../records/units.ts";

/** RC-10: whether the unit has a seal or an unsealed slot. Its code could then be on another item than its chip. */
export function isIdentifiedBySeal(unit: Pick<Unit, "unsealedSlots">, slots: SealSlots | undefined): boolean {
  return slots !== undefined || unit.unsealedSlots.length > 0;
}

/**
 * Whether the unit's code has been used, and no seal has taken its place. Only the oldest seal counts, because a
 * further seal does not identify the unit.
 */
export function isIdentifiedByCode(state: StateView, id: Id<"unit">): boolean {
  if (state.get(scratchCodes, id)?.firstUse === undefined) return false;
  const oldest = state.get(sealSlots, id)?.[0];
  return oldest === undefined || state.get(seals, oldest.seal)?.status !== "ACTIVE";
}

/** An upheld contest leaves the design with the participant that registered it, but takes the royalties away. */
function isRightfulOwner(state: StateView, version: Id<"vers">, maker: Id<"acct">): boolean {
  const isWrongful = state.get(designVersions, version)?.wrongful === true;
  return !isWrongful && isSameId(ownerOfVersion(state, version), maker);
}

/** Owning a derived design is not enough, because a maker could derive one from any design that it wants to make. */
function ownsAllRoyalties(state: StateView, { maker, version }: Pick<Unit, "maker" | "version">): boolean {
  const payouts = state.get(designVersions, version)?.table ?? [];
  const earning = payouts.filter((it) => it.amount > 0).map((it) => it.version);

  return [version, ...earning].every((id) => isRightfulOwner(state, id, maker));
}

/** Whether the bound seal replaces an activated seal or a used code, on a unit of another company's design. */
export function replacementNeedsCertifier(
  state: StateView,
  unit: Pick<Unit, "maker" | "version" | "unsealedSlots">,
  { slot, followsCode }: Pick<PublicSeal, "slot" | "followsCode">,
): boolean {
  const followsSeal = slot !== undefined && unit.unsealedSlots.includes(slot);
  const isReplacement = followsSeal || followsCode === true;
  return isReplacement && !ownsAllRoyalties(state, unit);
}
