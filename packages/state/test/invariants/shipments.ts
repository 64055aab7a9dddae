/** SH-1: the goods in transit are exactly the items of the open shipments, and are unchanged since their despatch. */
import { bytesToHex as hex } from "@touchmark/core";
import { type Reader, readAll } from "@touchmark/engine/testing";
import { shipments } from "../../src/modules/purchasing/records.ts";
import { lots } from "../../src/records/materials.ts";
import { units } from "../../src/records/units.ts";

function describe(goods: Uint8Array, quantity: number, owner: Uint8Array | undefined): string {
  return `${quantity} of ${hex(goods)} from ${owner && hex(owner)}`;
}

export function shipmentViolations(reader: Reader): readonly string[] {
  const inTransit = new Set<string>();
  for (const [id, { status, left, owner }] of readAll(reader, lots))
    if (status === "IN_TRANSIT") inTransit.add(describe(id, left, owner));
  for (const [id, { isInTransit, status, owner }] of readAll(reader, units))
    if (isInTransit === true) inTransit.add(describe(id, status === "LIVE" ? 1 : 0, owner));
  const violations: string[] = [];
  for (const [id, { endedAt, items, sender }] of readAll(reader, shipments)) {
    if (endedAt !== undefined) continue;
    for (const item of items.map((it) => describe(it.goods.id, it.quantity, sender)))
      if (!inTransit.delete(item)) violations.push(`shipment ${hex(id)}: ${item} is not in transit`);
  }
  return [...violations, ...[...inTransit].map((it) => `${it} is in transit without a shipment`)];
}
