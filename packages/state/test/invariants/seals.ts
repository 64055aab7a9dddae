/** State invariants of seals (SE-1, SE-3, SE-6). */
import { bytesToHex, bytesToKey, equalBytes, type Id } from "@touchmark/core";
import { holds, keys, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { attestations, type Seal, sealCases, sealSlots, seals, sealUids } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";

export function sealViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const violations: string[] = [];
  for (const [id, seal] of readAll(reader, seals))
    violations.push(...sealFaults(view, id, seal).map((it) => `seal ${bytesToHex(id)}: ${it}`));
  for (const [unit, slots] of readAll(reader, sealSlots)) {
    const name = `unit ${bytesToHex(unit)}`;
    if (new Set(slots.map((it) => it.slot)).size !== slots.length)
      violations.push(`${name}: two seals share a slot`);
    for (const { seal, slot } of slots) {
      const found = view.get(seals, seal);
      const isConsistent = found?.unit !== undefined && equalBytes(found.unit, unit) && found.slot === slot;
      if (!isConsistent) violations.push(`${name}: a listed seal is bound to another unit or slot`);
    }
  }
  for (const [id, { bond }] of readAll(reader, sealCases)) {
    if (bond !== undefined && view.get(holds, bond) === undefined)
      violations.push(`case ${bytesToHex(id)}: the bond hold is missing`);
  }
  for (const [{ seal }, { verifiers }] of readAll(reader, attestations)) {
    const chip = view.get(seals, seal)?.chip;
    const isOpen = chip?.kind === "attested" && verifiers.length < chip.threshold;
    if (!isOpen)
      violations.push(`seal ${bytesToHex(seal)}: an attestation reached the threshold but is still pending`);
  }
  return violations;
}

function sealFaults(view: StateView, id: Id<"seal">, seal: Seal): readonly string[] {
  const { uid, chip, unit, slot, status } = seal;
  const indexed = view.get(sealUids, uid);
  const key = chip.kind === "attested" ? undefined : view.get(keys, chip.key);
  const isInSlot =
    unit !== undefined && (view.get(sealSlots, unit) ?? []).some((it) => equalBytes(it.seal, id));
  const isLive = status !== "PROVISIONED" && status !== "RETIRED";
  const isUnitScrapped = unit !== undefined && view.get(units, unit)?.status === "SCRAPPED";
  const faults: readonly (string | false)[] = [
    (indexed === undefined || bytesToKey(indexed) !== bytesToKey(id)) &&
      "the UID index does not point to this seal",
    chip.kind !== "attested" &&
      (key?.kind !== "seal" || !equalBytes(key.id, id)) &&
      "the key index does not point to this seal",
    isLive !== isInSlot && `status ${status} does not match the unit's seal slots`,
    (unit === undefined) !== (slot === undefined) && "only one of unit and slot is set",
    isLive && isUnitScrapped && "still in use on a scrapped unit",
    view.get(sealCases, id) !== undefined &&
      status !== "SUSPECT" &&
      status !== "RETIRED" &&
      "has an open case but is neither SUSPECT nor RETIRED",
  ];
  return faults.filter((it) => it !== false);
}
