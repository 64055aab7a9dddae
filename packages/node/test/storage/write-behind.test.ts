import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { u32ToBytes } from "@touchmark/core";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { LevelStore } from "../../src/index.ts";
import { workTotals } from "../../src/runtime/work-counters.ts";
import { BlockingLevelClient } from "../../src/storage/level-client.ts";

let path = "";

beforeEach(() => {
  path = mkdtempSync(`${tmpdir()}/touchmark-`);
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
});

const keyOf = (number: number) => Uint8Array.of(0, 7, ...u32ToBytes(number));

test("N-110 a write-behind store reads its own writes, and they persist after reopening", async () => {
  const [written, rounds, each] = [new Map<number, number>(), 40, 500];
  const store = await LevelStore.open({ path, sync: false, cacheEntries: true, writeBehind: true });
  for (let round = 1; round <= rounds; round++) {
    const keys = Array.from({ length: each }, (_, i) => (i * round) % (2 * each));
    for (const key of keys) written.set(key, round);
    store.write([...new Set(keys)].map((it) => ({ key: keyOf(it), value: u32ToBytes(round) })));
    for (const key of keys.slice(-3)) expect(store.get(keyOf(key))).toEqual(u32ToBytes(round));
  }
  expect([...store.entries(7)].length).toBe(written.size);
  await store.close();
  const again = await LevelStore.open({ path, sync: false });
  for (const [key, round] of written) expect(again.get(keyOf(key))).toEqual(u32ToBytes(round));
  await again.close();
});

test("a failed write-behind request fails the next call and all later ones", async () => {
  await (await LevelStore.open({ path })).close();
  const client = await BlockingLevelClient.start({ path, sync: false });
  client.send({ kind: "write", packed: Uint8Array.of(1, 2, 3) });
  const failure = expect.objectContaining({ code: "STORE_IO" });
  expect(() => client.call({ kind: "write", packed: new Uint8Array() })).toThrow(failure);
  expect(() => client.send({ kind: "write", packed: new Uint8Array() })).toThrow(failure);
  await client.close();
});

test("a new store is listed without its thread, and a reused thread serves only its current store", async () => {
  const roundTrips = () => new Map(workTotals()).get("thread_round_trip");
  for (const number of [1, 2]) {
    const store = await LevelStore.open({ path: `${path}/${number}`, sync: false });
    const before = roundTrips();
    expect([...store.entries(1)]).toEqual([]);
    expect(roundTrips()).toBe(before);
    const entry = { key: Uint8Array.of(0, 1, number), value: Uint8Array.of(number) };
    store.write([entry]);
    expect([...store.entries(1)]).toEqual([entry]);
    await store.close();
  }
});
