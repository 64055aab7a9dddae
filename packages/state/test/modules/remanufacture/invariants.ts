/** State invariants of remanufacture, recycling and core deposits. */

import { bytesToHex } from "@touchmark/core";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { jobInputs } from "../../../src/records/fabrication.ts";
import { licences } from "../../../src/records/licences.ts";
import { lots } from "../../../src/records/materials.ts";
import {
  coreDeposits,
  recycledContent,
  unitConditions,
  unitMaterials,
} from "../../../src/records/remanufacture.ts";
import { units } from "../../../src/records/units.ts";
import { unitWarranties } from "../../../src/records/warranties.ts";
import { isHeld } from "../../invariants/warranties.ts";

export function remanufactureViolations(reader: Reader): readonly string[] {
  return [...conservationFaults(reader), ...conditionFaults(reader), ...depositFaults(reader)];
}

/** For each name, a limit minus the amounts drawn against it. */
class Allowances extends Map<string, bigint> {
  add(name: string, quantity: number, factor = 1): void {
    this.set(name, (this.get(name) ?? 0n) + BigInt(quantity) * BigInt(factor));
  }
}

/** RM-7 to RM-9: neither recycling nor mixing creates material, or recycled material. */
function* conservationFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const left = new Allowances();
  for (const [id] of readAll(reader, units)) {
    for (const { class: name, in: measure, quantity } of view.get(unitMaterials, id) ?? []) {
      const bps = view.get(recycledContent, id)?.find((it) => it.class === name)?.bps ?? 0;
      left.add(`${name} ${measure} in units`, quantity, -1);
      left.add(`recycled ${name} ${measure}`, quantity, -bps);
      left.add(`${name} ${measure} of unit ${bytesToHex(id)}`, quantity);
    }
  }
  for (const [, lot] of readAll(reader, lots)) {
    const material = `${lot.class} ${lot.unit}`;
    left.add(`${material} in units`, lot.consumed);
    left.add(`recycled ${material}`, lot.left + lot.lost, -(lot.recycledBps ?? 0));
    if (lot.recycledFrom === undefined) continue;
    left.add(`recycled ${material}`, lot.registered, 10_000);
    left.add(`${material} of unit ${bytesToHex(lot.recycledFrom)}`, lot.registered, -1);
    if (view.get(unitConditions, lot.recycledFrom)?.label !== "recycled")
      yield "a lot names a unit that was not recycled";
    if (lot.programme !== undefined || lot.parents.length > 0)
      yield "a recycled lot has a programme or parents";
  }
  // CO-10: units keep their shares of plain material that an amendment has returned.
  for (const [key, { returned }] of readAll(reader, jobInputs)) {
    const lot = view.get(lots, key.lot);
    left.add(`${lot?.class} ${lot?.unit} in units`, returned);
  }
  for (const [name, rest] of left) if (rest < 0n) yield `${name} exceeds its source by ${-rest}`;
}

function* conditionFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [id, condition] of readAll(reader, unitConditions)) {
    const name = `unit ${bytesToHex(id)}`;
    if (condition[condition.label] === undefined) yield `${name} has a label without its work`;
    if (condition.recycled !== undefined && view.get(units, id)?.status !== "RETIRED")
      yield `${name} is recycled but not retired`;
    if (condition.label !== "recycled" && view.get(unitWarranties, id) === undefined)
      yield `${name} has work without a warranty`;
  }
  for (const [id, { quota, remanufacture: terms }] of readAll(reader, licences))
    if (terms !== undefined && (quota > 0 || terms.used > terms.quota || terms.used > terms.total))
      yield `licence ${bytesToHex(id)} exceeds its remanufacturing quota or allows new units`;
}

function* depositFaults(reader: Reader): Iterable<string> {
  for (const [id, it] of readAll(reader, coreDeposits)) {
    const isOpen = it.status !== "REFUNDED" && it.status !== "FORFEITED";
    if (isOpen !== (it.until !== undefined) || !isHeld(reader, it.hold, it.buyer, isOpen ? it : undefined))
      yield `core deposit ${bytesToHex(id)}: ${it.status} does not match its deadline or hold`;
  }
}
