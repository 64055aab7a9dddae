import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { bytesToUtf8 } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { expect, test } from "vitest";
import { convertWal } from "../../../src/storage/wal/convert-wal.ts";
import { createWal } from "../../../src/storage/wal/offline-wal.ts";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { temporaryDirectory } from "../../execution/threads.ts";
import { CHAIN, checkpointOf, recordOf } from "./records.ts";

/** The keys and values, in hex, that the last LevelDB release wrote. The WAL is truncated at a checkpoint. */
const STORED: Record<string, string> = JSON.parse(
  readFileSync(new URL("./leveldb-wal.json", import.meta.url), "utf8"),
);
const CONTENTS = {
  records: [checkpointOf(3, 2), recordOf(4), recordOf(5)],
  bodies: ["transaction 1", "transaction 4", "transaction 5"],
};

async function oldWal(entries = Object.entries(STORED)): Promise<string> {
  const db = new ClassicLevel(join(temporaryDirectory(), "wal"), {
    keyEncoding: "hex",
    valueEncoding: "hex",
  });
  await db.batch(entries.map(([key, value]) => ({ type: "put", key, value })));
  await db.close();
  return db.location;
}

async function contentsOf(path: string) {
  const wal = await Wal.open({ path, chain: CHAIN, onFailure: () => undefined });
  const { records, bodies } = wal.takeRecovered();
  await wal.close();
  return { records, bodies: [...bodies.values()].map((it) => `${bytesToUtf8(it)}`).toSorted() };
}

test("N-386 a LevelDB WAL is refused until it is converted, and keeps its records and bodies", async () => {
  const path = await oldWal();
  await expect(contentsOf(path)).rejects.toThrow("touchmark-node convert");
  expect([await convertWal(path, CHAIN), await convertWal(path, CHAIN)]).toEqual([true, false]);
  expect(await contentsOf(path)).toEqual(CONTENTS);
  expect(readdirSync(path).filter((it) => !/\.(segment|chunks)$/.test(it))).toEqual([]);
  expect(await convertWal(join(path, "missing"), CHAIN)).toBe(false);
});

test("N-386 files from a conversion that crashed before the switch are ignored and replaced", async () => {
  const [path, stale] = [await oldWal(), join(temporaryDirectory(), "wal")];
  await createWal(stale, CHAIN, [checkpointOf(8), checkpointOf(9)]);
  for (const to of [path, join(path, "converting")]) cpSync(stale, to, { recursive: true });
  await expect(contentsOf(path)).rejects.toMatchObject({ code: "STORE_NEEDS_CONVERSION" });
  await convertWal(path, CHAIN);
  expect(await contentsOf(path)).toEqual(CONTENTS);
});

test("N-386 after a crash just after the switch, the WAL opens and a second run removes the old files", async () => {
  const [path, old] = [await oldWal(), await oldWal()];
  await convertWal(path, CHAIN);
  rmSync(join(old, "CURRENT"));
  cpSync(old, path, { recursive: true });
  expect(await contentsOf(path)).toEqual(CONTENTS);
  await convertWal(path, CHAIN);
  expect(readdirSync(path)).not.toContain("LOCK");
});

test("N-386 an old WAL with a missing or altered entry is not converted", async () => {
  const entries = Object.entries(STORED);
  // The head, a middle commit, a chunk and a body.
  for (const index of [1, 4, 6, 8]) {
    const altered = entries.map(([key, value], i): [string, string] => [
      key,
      i === index ? `${value}00` : value,
    ]);
    for (const path of [await oldWal(entries.toSpliced(index, 1)), await oldWal(altered)]) {
      await expect(convertWal(path, CHAIN)).rejects.toMatchObject({ code: "WAL_CORRUPT" });
      expect(readdirSync(path)).toContain("CURRENT");
    }
  }
});
