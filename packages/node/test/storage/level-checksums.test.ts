import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { concatBytes, must, u32ToBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { checkAllFiles, checkLogFiles } from "../../src/storage/level-files/check-files.ts";
import { readLog } from "../../src/storage/level-files/log.ts";
import { attachLevel } from "../../src/storage/level-handle.ts";
import { LevelReader } from "../../src/storage/level-reader.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { Scrubber } from "../../src/storage/scrubber.ts";
import { flipBit } from "./bit-flips.ts";

const ENTRIES = 400;
const CORRUPT = expect.objectContaining({ code: "STORE_CORRUPT" });
let path = "";

beforeEach(() => {
  path = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
});

const keyOf = (number: number) => Uint8Array.of(0, 7, ...nativeHasher.sha256(u32ToBytes(number)));
const numbers = Array.from({ length: ENTRIES }, (_, number) => number);

function newestFile(pattern: RegExp): string {
  const names = readdirSync(path).filter((name) => pattern.test(name));
  return join(path, must(names.sort().at(-1), "a file"));
}

/** Each batch is one log record. The next opening turns the log into a table. */
async function write(value: number, ...batches: readonly (readonly number[])[]): Promise<void> {
  const store = await LevelStore.open({ path, sync: false });
  for (const batch of batches) store.write(batch.map((it) => ({ key: keyOf(it), value: u32ToBytes(value) })));
  await store.close();
}

test("N-400 a changed value or key is refused by point reads, iterations and pins, and the store stays usable", async () => {
  await write(1, [1, 2]);
  const store = await LevelStore.open({ path, sync: false, cacheEntries: true });
  const raw = await attachLevel(path);
  const stored = must(raw.getSync(keyOf(1)), "a value");
  await raw.put(keyOf(3), stored);
  await raw.put(keyOf(1), Uint8Array.of(1, ...stored.subarray(1)));
  await raw.close();
  const pin = store.pin();
  expect(() => [...store.entries(7)]).toThrow(CORRUPT);
  for (const reader of [store, pin]) {
    expect(() => reader.get(keyOf(1))).toThrow(CORRUPT);
    expect(() => reader.get(keyOf(3))).toThrow(CORRUPT);
    expect(reader.get(keyOf(2))).toEqual(u32ToBytes(1));
  }
  store.write([{ key: keyOf(1), value: new Uint8Array() }]);
  expect(store.get(keyOf(1))).toEqual(new Uint8Array());
  await store.close();
});

test("N-401 a damaged key that exposes an older version is refused, although every value is intact", async () => {
  await write(1, numbers);
  await write(2, numbers);
  await write(3);
  const [checked, unchecked] = [
    await LevelReader.attach(path),
    await LevelReader.attach(path, { checksTables: false }),
  ];
  const table = newestFile(/\.ldb$/);
  const offsetOf = (number: number) => readFileSync(table).indexOf(keyOf(number).subarray(-8));
  const victim = must(
    numbers.find((it) => offsetOf(it) > 0),
    "a key that is not compressed",
  );
  const key = keyOf(victim);
  checkAllFiles(path);
  flipBit(table, 8 * offsetOf(victim));
  expect(unchecked.get(key)).toEqual(u32ToBytes(1));
  expect(() => checked.get(key)).toThrow(CORRUPT);
  await expect(checked.range({ gte: key, lte: key, limit: 1 })).rejects.toEqual(CORRUPT);
  expect(() => checkAllFiles(path)).toThrow(CORRUPT);
  await unchecked.close();
  await checked.close();
});

test("N-401 damage to a filter or an index is refused even if the table was verified before", async () => {
  await write(1, numbers);
  await write(2);
  const reader = await LevelReader.attach(path);
  const table = newestFile(/\.ldb$/);
  for (const fromEnd of [1, 45, 70, 300, 500]) {
    expect(await Promise.resolve(reader.get(keyOf(5)))).toEqual(u32ToBytes(1));
    const bit = 8 * (statSync(table).size - fromEnd);
    flipBit(table, bit);
    expect(() => reader.get(keyOf(5))).toThrow(CORRUPT);
    flipBit(table, bit);
  }
  await reader.close();
});

test("N-402 every flipped bit in a log or manifest is detected, including in the last record", async () => {
  await write(1, [1], [2]);
  for (const file of [newestFile(/\.log$/), newestFile(/^MANIFEST/)]) {
    for (let bit = 0; bit < 8 * statSync(file).size; bit++) {
      flipBit(file, bit);
      expect(() => checkLogFiles(path), `bit ${bit} of ${file}`).toThrow(CORRUPT);
      flipBit(file, bit);
    }
  }
  flipBit(newestFile(/\.log$/), 0);
  await expect(LevelStore.open({ path })).rejects.toEqual(CORRUPT);
});

test("N-402 an unfinished last write is accepted, but a gap before a later write is not", async () => {
  await write(1, [1], [...numbers, ...numbers, ...numbers], [2]);
  const log = newestFile(/\.log$/);
  const bytes = readFileSync(log);
  writeFileSync(log, bytes.fill(0, 1_024, 1_536));
  expect(() => checkLogFiles(path)).toThrow(CORRUPT);
  for (const size of [40_000, 1_000, 100]) {
    truncateSync(log, size);
    checkLogFiles(path);
  }
});

/** Appends a record to the manifest, of which only the first sector has reached the disk. */
async function writeTornManifest(): Promise<void> {
  await write(1, numbers.slice(0, 20));
  const record = readFileSync(newestFile(/\.log$/));
  await write(2, [2]);
  const manifest = newestFile(/^MANIFEST/);
  const longRecord = record.subarray(readLog(record.subarray(0, -1), path).end);
  writeFileSync(manifest, concatBytes(readFileSync(manifest), longRecord).fill(0, 512));
}

test("N-402 a database opens after a power cut has torn the last record of its manifest", async () => {
  await writeTornManifest();
  const store = await LevelStore.open({ path });
  const values = [1, 2].map((it) => store.get(keyOf(it)));
  await store.close();
  expect(values).toEqual([u32ToBytes(1), u32ToBytes(2)]);
});

test.each([/\.log$/, /\.ldb$/])(
  "N-402 a blank sector in the manifest is damage if the replaced file %s is gone",
  async (file) => {
    await writeTornManifest();
    rmSync(newestFile(file));
    await expect(LevelStore.open({ path })).rejects.toEqual(CORRUPT);
  },
);

test("N-403 damage that a compaction has copied into a valid table is found, and reads are refused from then on", async () => {
  await write(1, numbers);
  await write(2);
  const [raw, reader] = [await attachLevel(path), await LevelReader.attach(path)];
  const scrubber = new Scrubber(path);
  await scrubber.step();
  expect(await Promise.resolve(reader.get(keyOf(1)))).toEqual(u32ToBytes(1));
  const table = newestFile(/\.ldb$/);
  const bytes = readFileSync(table);
  // The byte after a key is its entry type, where 0 means a deletion.
  const endOf = (number: number) => bytes.indexOf(Uint8Array.of(...keyOf(number).subarray(-8), 1)) + 8;
  const victim = must(
    numbers.find((it) => endOf(it) > 8),
    "an entry type that is not compressed",
  );
  flipBit(table, 8 * endOf(victim));
  await raw.put(keyOf(ENTRIES), new Uint8Array());
  await raw.del(keyOf(ENTRIES));
  await raw.compactRange(Uint8Array.of(0), Uint8Array.of(255));
  expect(raw.getSync(keyOf(victim))).toBeUndefined();
  expect(() => reader.get(keyOf(victim))).toThrow(CORRUPT);
  await scrubber.close();
  rmSync(join(path, "retained"), { recursive: true });
  expect(() => reader.get(keyOf(victim))).toThrow(CORRUPT);
  expect(() => checkAllFiles(path)).toThrow(CORRUPT);
  await reader.close();
  await raw.close();
});

test("N-403 the scrubber finds a damaged entry that no one has read", async () => {
  await write(1, numbers);
  const [raw, reader] = [await attachLevel(path), await LevelReader.attach(path)];
  await raw.put(keyOf(ENTRIES), must(raw.getSync(keyOf(1)), "a value"));
  await raw.compactRange(Uint8Array.of(0), Uint8Array.of(255));
  checkAllFiles(path);
  const scrubber = new Scrubber(path);
  await scrubber.step();
  await scrubber.close();
  expect(() => reader.get(keyOf(2))).toThrow(/checksum mismatch at key/);
  await reader.close();
  await raw.close();
});
