/** SE-3: a maker that could replace seals freely could sell any number of items as one unit, for one royalty. */
import { isSameId, type StateView } from "@touchmark/engine";
import { designVersions, ownerOfVersion } from "../../records/designs.ts";
import type { Unit } from "../../records/units.ts";

/** Owning a derived design is not enough, because a maker could derive one from any design that it wants to make. */
function ownsAllRoyalties(state: StateView, { maker, version }: Pick<Unit, "maker" | "version">): boolean {
  const payouts = state.get(designVersions, version)?.table ?? [];
  const earning = payouts.filter((it) => it.amount > 0).map((it) => it.version);

  return [version, ...earning].every((id) => isSameId(ownerOfVersion(state, id), maker));
}

/** Whether a new seal in this slot replaces an activated one, on a unit of another company's design. */
export function replacementNeedsCertifier(
  state: StateView,
  unit: Pick<Unit, "maker" | "version" | "unsealedSlots">,
  slot: string | undefined,
): boolean {
  const isReplacement = slot !== undefined && unit.unsealedSlots.includes(slot);
  return isReplacement && !ownsAllRoyalties(state, unit);
}
