/** State invariants of company prefixes and GTINs. */
import { bytesToHex } from "@touchmark/core";
import { type Reader, readAll } from "@touchmark/engine/testing";
import {
  companyPrefixes,
  gtinLots,
  gtinUnits,
  longerPrefixes,
  lotGtins,
  unitGtins,
} from "../../src/records/gtins.ts";

const PREFIX_DIGITS_MIN = 4;

/** Checks GT-2 and GT-5. */
export function gtinViolations(reader: Reader): readonly string[] {
  const prefixes = [...readAll(reader, companyPrefixes)].map(([prefix]) => prefix);
  const starts = prefixes.flatMap((it) => [...it].map((_, at) => it.slice(0, at)).slice(PREFIX_DIGITS_MIN));
  const [units, lots] = [[...readAll(reader, unitGtins)], [...readAll(reader, lotGtins)]];
  const pairs: Readonly<Record<string, readonly [stored: readonly string[], expected: readonly string[]]>> = {
    longerPrefixes: [
      [...readAll(reader, longerPrefixes)].flatMap(([start, count]) =>
        Array.from({ length: count }, () => start),
      ),
      starts,
    ],
    gtinUnits: [
      [...readAll(reader, gtinUnits)].map(([it, id]) => `${it.gtin}/${it.serial} ${bytesToHex(id)}`),
      units.map(([id, it]) => `${it.gtin}/${it.serial} ${bytesToHex(id)}`),
    ],
    gtinLots: [
      [...readAll(reader, gtinLots)].map(([it, id]) => `${it.gtin}/${it.batch} ${bytesToHex(id)}`),
      lots.map(([id, it]) => `${it.gtin}/${it.batch} ${bytesToHex(id)}`),
    ],
  };
  return [
    ...prefixes.filter((it) => starts.includes(it)).map((it) => `prefix ${it} starts another prefix`),
    ...[...units, ...lots]
      .filter(([, it]) => !it.gtin.startsWith(it.prefix, 1))
      .map(([, it]) => `GTIN ${it.gtin} is not under ${it.prefix}`),
    ...Object.entries(pairs)
      .filter(([, [stored, expected]]) => stored.toSorted().join() !== expected.toSorted().join())
      .map(([name, [stored, expected]]) => `${name} is ${stored}, expected ${expected}`),
  ];
}
