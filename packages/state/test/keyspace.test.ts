import { Height, idSchema, toId } from "@touchmark/core";
import { assertUnique, createRegistry, keyOf, keyspace, storeKey } from "@touchmark/engine";
import { expect, test } from "vitest";
import * as entryPoint from "../src/index.ts";
import { MODULES } from "../src/ledger/ledger.ts";
import * as records from "../src/records/all.ts";
import { REVIEWED_DOMAINS } from "./reviewed/domains.ts";

/** Keyspace numbers that have been assigned. Each must stay in use or be listed as retired. */
const ASSIGNED = [
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9],
  ...[20, 21, 22, 23, 24, 25, 26, 27, 28],
  ...[30, 31, 32, 33, 34, 35],
  ...[40],
  ...[50, 51, 52],
  ...[60, 61, 62, 63],
  ...[70, 71],
  ...[80, 81, 82, 83, 84, 85, 86, 87, 88],
  ...[100, 101, 102, 103, 104],
  ...[120, 121, 122],
  ...[140, 141, 142, 143, 144, 145],
];

test("L-1 every assigned keyspace number is either in use or retired", () => {
  const { catalog, RETIRED_NUMBERS } = records;
  const used = catalog.keyspaceNumbers;
  expect(new Set(used).size).toBe(used.length);
  expect(RETIRED_NUMBERS.filter((it) => used.includes(it))).toEqual([]);
  const known = [...used, ...RETIRED_NUMBERS].sort((a, b) => a - b);
  expect(known.filter((it) => ASSIGNED.includes(it))).toEqual(ASSIGNED);
});

test("L-1 a store key is the two-byte keyspace number followed by the encoded key", () => {
  const holds = keyspace("holds", 52, idSchema("hold"), Height.schema, "public");
  const id = toId("hold", new Uint8Array(20).fill(9));
  const bytes = storeKey(holds, id);
  expect([...bytes]).toEqual([0, 52, 0xc4, 20, ...id]);
  expect(keyOf(holds, bytes)).toEqual(id);
  expect(() => keyOf(keyspace("lots", 40, idSchema("lot"), Height.schema, "public"), bytes)).toThrow(
    "must start with",
  );
});

test("L-1 every keyspace that a records file exports is listed in a manifest", () => {
  const files = [entryPoint, ...REVIEWED_DOMAINS.map((it) => it.records)];
  const exported = files
    .flatMap((it) => Object.values<unknown>(it))
    .filter((it) => typeof it === "object" && it !== null && "number" in it && "key" in it);
  expect(exported.length).toBeGreaterThan(40);
  for (const it of exported) expect(entryPoint.manufacturingLedger.keyspaces).toContain(it);
});

test("L-6 every module has a manifest, and a duplicate name or number is reported", () => {
  expect(records.catalog.manifests.map((it) => it.name)).toEqual(
    expect.arrayContaining(MODULES.map((it) => it.name)),
  );
  expect(() => assertUnique("keyspace number", [1, 2, 1])).toThrow("keyspace number 1 is declared twice");
  expect(() => createRegistry([...MODULES, ...MODULES])).toThrow("is declared twice");
});
