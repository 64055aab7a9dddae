import { Height, idSchema, toId } from "@touchmark/core";
import { assertUnique, createRegistry, keyOf, keyspace, storeKey } from "@touchmark/engine";
import { expect, test } from "vitest";
import * as entryPoint from "../src/index.ts";
import { MODULES } from "../src/ledger/ledger.ts";
import * as records from "../src/records/all.ts";
import { REVIEWED_DOMAINS } from "./reviewed/domains.ts";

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
