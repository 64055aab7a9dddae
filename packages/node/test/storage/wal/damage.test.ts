import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { NodeError } from "../../../src/runtime/errors.ts";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { openWal, temporaryDirectory } from "./directories.ts";
import { CHAIN, recordOf, txidOf } from "./records.ts";
import { durable } from "./wal-suite.ts";
import { bodyOf, lastEntryOf, writeEntry } from "./workload.ts";

const BYTES = 2_000;
/** LevelDB reads its log in blocks of this size, and skips the rest of a damaged block. */
const BLOCK_BYTES = 32 * 1024;
const ENTRIES = 150;

function fileOf(path: string, ending: string): string {
  const names = readdirSync(path).filter((it) => it.endsWith(ending));
  return join(path, must(names.toSorted().at(-1), `a ${ending} file`));
}

/** Copies the WAL and corrupts one byte of a file. */
function damagedCopy(path: string, ending: string, at: number): string {
  const copy = join(temporaryDirectory(), "wal");
  cpSync(path, copy, { recursive: true });
  const file = fileOf(copy, ending);
  const bytes = readFileSync(file);
  bytes.set([(bytes[at] ?? 0) ^ 0x55], at);
  writeFileSync(file, bytes);
  return copy;
}

/** Returns the last entry if the WAL opens, and otherwise the error code. */
async function outcomeOf(path: string): Promise<number | string> {
  try {
    const wal = await Wal.open({ path, chain: CHAIN, onFailure: () => undefined });
    const recovered = wal.takeRecovered();
    await wal.close();
    return lastEntryOf(recovered, BYTES);
  } catch (error) {
    if (error instanceof NodeError) return error.code;
    throw error;
  }
}

async function walWith(entries: number): Promise<string> {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (let number = 1; number <= entries; number++) {
    writeEntry(wal, number, BYTES);
    if (number % 3 === 0) await durable(wal);
  }
  await wal.close();
  return wal.path;
}

test("N-31 damage in LevelDB's log is either detected or loses only the tail", async () => {
  const path = await walWith(ENTRIES);
  const { length } = readFileSync(fileOf(path, ".log"));
  const prng = new Prng(5);
  const outcomes = new Map<string, number>();
  for (let i = 0; i < 40; i++) {
    const at = prng.below(length);
    const outcome = await outcomeOf(damagedCopy(path, ".log", at));
    const name = typeof outcome === "number" ? "opened" : outcome;
    outcomes.set(name, (outcomes.get(name) ?? 0) + 1);
    // Later blocks are still read, so the gap is detected.
    if (Math.floor(at / BLOCK_BYTES) + 1 < Math.floor(length / BLOCK_BYTES))
      expect(outcome).not.toBe("opened");
    if (typeof outcome === "number") expect(outcome).toBeLessThanOrEqual(ENTRIES);
  }
  expect([...outcomes.keys()].toSorted()).toEqual(["WAL_CORRUPT", "opened"]);
});

test("N-31 damage in a LevelDB table is either detected or harmless", async () => {
  const path = await walWith(ENTRIES);
  // Reopening turns LevelDB's log into a table.
  await (await openWal(path)).close();
  const { length } = readFileSync(fileOf(path, ".ldb"));
  const prng = new Prng(6);
  const codes = new Set<string>();
  for (let i = 0; i < 40; i++) {
    const outcome = await outcomeOf(damagedCopy(path, ".ldb", prng.below(length)));
    if (typeof outcome === "number") expect(outcome).toBe(ENTRIES);
    else codes.add(outcome);
  }
  expect(codes).toContain("WAL_CORRUPT");
  for (const code of codes) expect(["WAL_CORRUPT", "STORE_CORRUPT", "STORE_FORMAT_UNKNOWN"]).toContain(code);
});

test("N-31 missing bodies are detected even if no record is missing", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  wal.append(recordOf(1));
  await durable(wal);
  for (let number = 1; number < 100; number++) {
    wal.storeBody(txidOf(number), bodyOf(number, BYTES));
    await durable(wal);
  }
  wal.append(recordOf(2));
  await wal.close();
  const outcome = await outcomeOf(damagedCopy(wal.path, ".log", BLOCK_BYTES + 100));
  expect(outcome).toBe("WAL_CORRUPT");
});
