/**
 * What must hold of seals in every state (SE-1, SE-3, SE-6). For tests and random walks: they read the whole store.
 */
import { bytesToHex, bytesToKey, equalBytes, type Id } from "@touchmark/core";
import type { StateView } from "../../store/keyspace.ts";
import { type Reader, readAll, viewOf } from "../../store/reader.ts";
import { keys } from "../identity/records.ts";
import { holds } from "../payments/records.ts";
import { units } from "../units/records.ts";
import { attestations, type Seal, sealCases, sealSlots, seals, sealUids } from "./records.ts";

/** A name for what is wrong, and where. */
type Violation = string;

export function sealViolations(reader: Reader): readonly Violation[] {
  const view = viewOf(reader);
  const violations: Violation[] = [];
  for (const [id, seal] of readAll(reader, seals))
    violations.push(...sealFaults(view, id, seal).map((it) => `seal ${bytesToHex(id)}: ${it}`));
  for (const [unit, slots] of readAll(reader, sealSlots)) {
    const name = `unit ${bytesToHex(unit)}`;
    if (new Set(slots.map((it) => it.slot)).size !== slots.length)
      violations.push(`${name}: two seals in a slot`);
    for (const { seal, slot } of slots) {
      const found = view.get(seals, seal);
      const isIts = found?.unit !== undefined && equalBytes(found.unit, unit) && found.slot === slot;
      if (!isIts) violations.push(`${name}: a seal in its slot says otherwise`);
    }
  }
  for (const [id, { bond }] of readAll(reader, sealCases)) {
    if (bond !== undefined && view.get(holds, bond) === undefined)
      violations.push(`case ${bytesToHex(id)}: its bond is gone`);
  }
  for (const [{ seal }, { verifiers }] of readAll(reader, attestations)) {
    const chip = view.get(seals, seal)?.chip;
    const isOpen = chip?.kind === "attested" && verifiers.length < chip.threshold;
    if (!isOpen) violations.push(`seal ${bytesToHex(seal)}: enough have said it, and it doesn't count`);
  }
  return violations;
}

function sealFaults(view: StateView, id: Id<"seal">, seal: Seal): readonly Violation[] {
  const { uid, chip, unit, slot, status, suspendedBy } = seal;
  const known = view.get(sealUids, uid);
  const key = chip.kind === "attested" ? undefined : view.get(keys, chip.key);
  const isOnIt =
    unit !== undefined && (view.get(sealSlots, unit) ?? []).some((it) => equalBytes(it.seal, id));
  const isLive = status !== "PROVISIONED" && status !== "RETIRED";
  const isGone = unit !== undefined && view.get(units, unit)?.status === "SCRAPPED";
  const faults: readonly (Violation | false)[] = [
    (known === undefined || bytesToKey(known) !== bytesToKey(id)) && "its UID doesn't lead back",
    chip.kind !== "attested" &&
      (key?.kind !== "seal" || !equalBytes(key.id, id)) &&
      "its key doesn't lead back",
    isLive !== isOnIt && `${status}, and its unit says otherwise`,
    (unit === undefined) !== (slot === undefined) && "half a place",
    isLive && isGone && "outlives its unit",
    (status === "SUSPENDED") !== (suspendedBy !== undefined) && `${status}, and by whom says otherwise`,
    view.get(sealCases, id) !== undefined &&
      status !== "SUSPECT" &&
      status !== "RETIRED" &&
      "in a case, and not in doubt",
  ];
  return faults.filter((it) => it !== false);
}
