import { appendFileSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { u32ToBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { checkBeforeOpening } from "../../src/storage/level-files/check-files.ts";
import { maskedCrc32c } from "../../src/storage/level-files/encoding.ts";
import { Manifest } from "../../src/storage/level-files/manifest.ts";
import { memtableBytesOf } from "../../src/storage/open-level.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { flipBit } from "./bit-flips.ts";

const varint = (n: number): number[] => (n < 128 ? [n] : [128 | (n & 127), ...varint(n >> 7)]);
const storedKey = (key: number) => [12, ...u32ToBytes(key), ...new Uint8Array(8)];
const removal = (level: number, table: number) => [6, level, ...varint(table)];

function addition(level: number, table: number, from: number, to: number): readonly number[] {
  return [7, level, ...varint(table), 100, ...storedKey(from), ...storedKey(to)];
}

function emptyManifest() {
  const directory = temporaryDirectory();
  const path = join(directory, "MANIFEST-1");
  writeFileSync(join(directory, "CURRENT"), "MANIFEST-1\n");
  writeFileSync(path, "");
  /** Appends one record in LevelDB's log format. */
  function append(fields: readonly (readonly number[])[]): void {
    for (let [rest, isFirst] = [fields.flat(), true]; rest.length > 0; isFirst = false) {
      const payload = rest.splice(0, 32_768 - (statSync(path).size % 32_768) - 7);
      const [endingType, continuingType] = isFirst ? [1, 2] : [4, 3];
      const bytes = Buffer.from([
        0,
        0,
        0,
        0,
        0,
        0,
        rest.length === 0 ? endingType : continuingType,
        ...payload,
      ]);
      bytes.writeUint32LE(maskedCrc32c(bytes.subarray(6)));
      bytes.writeUint16LE(payload.length, 4);
      appendFileSync(path, bytes);
    }
  }
  return { directory, path, append };
}

test("N-733 a search among 10,000 tables compares a few of them, and follows compactions", () => {
  const { directory, path, append } = emptyManifest();
  append(Array.from({ length: 10_000 }, (_, i) => addition(4, i, 10 * i, 10 * i + 10)).reverse());
  append([addition(0, 20_000, 0, 99_999), addition(0, 20_001, 1, 2), addition(0, 20_002, 3, 50_000)]);
  const manifest = new Manifest(directory);
  function search(from: number, to: number): readonly number[] {
    manifest.update();
    let comparisons = 0;
    const range = {
      get from() {
        comparisons++;
        return u32ToBytes(from);
      },
      to: u32ToBytes(to),
    };
    const found = [...manifest.overlapping(range)].map((it) => Number(basename(it.path, ".ldb")));
    expect(comparisons).toBeLessThan(30);
    return found.sort((a, b) => a - b);
  }
  expect(search(50_000, 50_000)).toEqual([4_999, 5_000, 20_000, 20_002]);
  append([
    removal(0, 20_000),
    removal(4, 5_000),
    addition(4, 20_003, 50_000, 50_004),
    addition(4, 20_004, 50_000, 50_000),
  ]);
  append([removal(0, 20_002), addition(1, 20_002, 3, 50_000)]);
  expect(search(50_000, 50_000)).toEqual([4_999, 20_002, 20_003, 20_004]);
  expect(search(50_001, 50_020)).toEqual([5_001, 5_002, 20_003]);
  expect(search(50_005, 50_009)).toEqual([]);
  flipBit(path, 8 * 300_000);
  expect(() => new Manifest(directory).update()).toThrow("checksum mismatch");
});

test("N-733 a start does not read a table that has moved above level 1, but notices that it is missing", () => {
  const { directory, append } = emptyManifest();
  writeFileSync(join(directory, "000005.ldb"), new Uint8Array(100));
  append([addition(1, 5, 0, 9)]);
  expect(() => checkBeforeOpening(directory)).toThrow("invalid footer");
  append([removal(1, 5), addition(2, 5, 0, 9)]);
  checkBeforeOpening(directory);
  append([addition(2, 6, 10, 19)]);
  expect(() => checkBeforeOpening(directory)).toThrow("the file is missing");
});

test.each([
  [0, 4],
  [8, 4],
  [20, 10],
  [50, 16],
])("a database with %i tables gets a memtable of %i MiB", (tables, mib) => {
  const { directory } = emptyManifest();
  for (let table = 0; table < tables; table++) writeFileSync(join(directory, `${table}.ldb`), "");
  expect(memtableBytesOf(directory)).toBe(mib * 1024 * 1024);
});
