import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must, u32ToBytes } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LevelStore } from "../../src/index.ts";

/** More than two pages. */
const ENTRIES = 10_000;
const KEYSPACE = 7;

let path = "";
let store: LevelStore;

beforeEach(async () => {
  path = mkdtempSync(join(tmpdir(), "touchmark-"));
  store = await LevelStore.open({ path, sync: false });
  store.write(Array.from({ length: ENTRIES }, (_, i) => ({ key: keyOf(i), value: u32ToBytes(i) })));
});

afterEach(async () => {
  await store.close();
  rmSync(path, { recursive: true, force: true });
});

function keyOf(number: number): Uint8Array {
  return Uint8Array.of(0, KEYSPACE, ...u32ToBytes(number));
}

/** Reads at most `count` entries. */
function read(from: LevelStore, count = Number.POSITIVE_INFINITY): string[] {
  const found: string[] = [];
  for (const { key, value } of from.entries(KEYSPACE)) {
    if (found.length >= count) break;
    found.push(`${key.subarray(2)}=${value}`);
  }
  return found;
}

test("L-1 an iteration over several pages returns every entry once, in key order", () => {
  const all = Array.from({ length: ENTRIES }, (_, i) => `${u32ToBytes(i)}=${u32ToBytes(i)}`);
  expect(read(store)).toEqual(all);
  expect(read(store, 5_000)).toEqual(all.slice(0, 5_000));
});

test("L-1 after an abandoned iteration, a new one sees later writes", () => {
  // Abandon the iteration after the first page.
  expect(read(store, 1).length).toBe(1);
  store.write([
    { key: keyOf(6_000), value: u32ToBytes(1) },
    { key: keyOf(6_001), value: undefined },
  ]);
  const after = read(store);
  expect(after.length).toBe(ENTRIES - 1);
  expect(must(after[6_000], "an entry")).toBe(`${u32ToBytes(6_000)}=${u32ToBytes(1)}`);
  expect(read(store, 1).length).toBe(1);
});
