/** L-36: every record's projection is stored and up to date. */
import { bytesToHex, equalBytes } from "@touchmark/core";
import { projectedKey, storeKey } from "@touchmark/engine";
import { type Reader, readAll } from "@touchmark/engine/testing";
import { catalog } from "../../src/records/all.ts";

export function projectionViolations(reader: Reader): readonly string[] {
  const violations: string[] = [];
  const all = catalog.entities.flatMap((space) =>
    (space.projections ?? []).map((it) => [space, it] as const),
  );
  for (const [space, projection] of all) {
    for (const [id, record] of readAll(reader, space)) {
      const key = projectedKey(projection, storeKey(space, id));
      const stored = reader.get(key);
      if (stored === undefined || !equalBytes(stored, projection.encode(record)))
        violations.push(`${space.name}: the projection ${bytesToHex(key)} differs from its record`);
    }
  }
  return violations;
}
