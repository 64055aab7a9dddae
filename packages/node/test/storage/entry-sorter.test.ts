import { readdirSync } from "node:fs";
import { compareBytes, must, Prng } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { EntrySorter } from "../../src/storage/entry-sorter.ts";
import { unpack } from "../../src/storage/level-protocol.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { temporaryDirectory } from "../execution/threads.ts";

/** Some keys are prefixes of others. The entries fill two batches, and one of them is larger than a page. */
const entries = Array.from({ length: 600 }, (_, i) => ({
  key: Uint8Array.of(0, 1, i % 200, ...new Uint8Array(Math.floor(i / 200))),
  value: new Uint8Array(i === 0 ? 50_000 : 7 * (i - 1)).fill(i),
})).sort((a, b) => compareBytes(a.key, b.key));

/** Stores the entries in three runs, which overlap. */
async function storeRuns() {
  const database = await LevelStore.open({ path: temporaryDirectory() });
  onTestFinished(() => database.close());
  const sorter = new EntrySorter(database);
  const shuffled = new Prng(1).shuffle([...entries]);
  for (const from of [0, 200, 400]) {
    sorter.add(shuffled.slice(from, from + 210));
    database.write(sorter.prepareFlush().writes);
  }
  await sorter.close();
  return database;
}

test("N-47 entries reach the database in key order, and an interrupted merge starts again", async () => {
  const database = await storeRuns();
  const interrupted = new EntrySorter(database);
  interrupted.mergeBatch();
  database.finishWrite();
  await interrupted.close();
  const write = vi.spyOn(database, "startPackedWrite");
  const sorter = new EntrySorter(database);
  while (!sorter.isEmpty) sorter.mergeBatch();
  await sorter.close();
  const keys = write.mock.calls.slice(0, -1).flatMap(([it]) => Array.from(unpack(it), ({ key }) => key));
  expect(keys).toEqual(keys.toSorted(compareBytes));
  const stored = [...database.entries(1)];
  expect(stored.map((it) => it.key)).toEqual(entries.map((it) => it.key));
  expect(stored.every((it, i) => compareBytes(it.value, must(entries[i], "an entry").value) === 0)).toBe(
    true,
  );
  expect([new EntrySorter(database).isEmpty, readdirSync(database.path).includes("runs")]).toEqual([
    true,
    false,
  ]);
});
