import { expect, test } from "vitest";
import * as engine from "../src/index.ts";

test("L-1 every keyspace that the engine exports is listed in a manifest and in the ledger", () => {
  const { catalog, keyspaces } = engine.createLedger(engine.CHAIN_DOMAINS);
  const exported = Object.values<unknown>(engine).filter(
    (it) => typeof it === "object" && it !== null && "number" in it && "key" in it,
  );
  expect(exported.length).toBeGreaterThan(40);
  for (const it of exported) expect(keyspaces).toContain(it);
  const numbers = keyspaces.map((it) => it.number).sort((a, b) => a - b);
  expect(catalog.keyspaceNumbers).toEqual(expect.arrayContaining(numbers));
});
