import { cpSync, readFileSync, renameSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { concatBytes } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { StateImport } from "@touchmark/node/execution/state-import";
import {
  DISK_FORMAT,
  encodeMarker,
  FORMAT_KEY,
  type FormatMarker,
} from "@touchmark/node/storage/disk-format";
import { isOutOfSpace } from "@touchmark/node/storage/disk-space";
import { attachLevel } from "@touchmark/node/storage/level-handle";
import { LevelReader } from "@touchmark/node/storage/level-reader";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { MIGRATIONS, type Migration } from "@touchmark/node/storage/migrations";
import { readMarker, requireUnlocked } from "@touchmark/node/storage/open-level";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { flipBit } from "../../../node/test/storage/bit-flips.ts";
import { logEnd } from "../../../node/test/storage/torn-leveldb.ts";
import { ChainBuilder, digestOf, finalityOf, genesisOf } from "../../../services/test/test-chain.ts";
import { stageBackup } from "../../src/admin/backup.ts";
import { migrateData } from "../../src/admin/migrate.ts";
import { run } from "../program/run.ts";
import { emptyHome } from "./signed-home.ts";

const ENTRIES = [1, 2, 3];
const LOG_HEADER_BYTES = 7;

/** The values reveal a step that was skipped, repeated or out of order. */
function append(byte: number): Migration {
  return {
    description: `append ${byte}`,
    async step(database, cursor) {
      const entries = await database.range({ ...(cursor.length > 0 && { gt: cursor }), limit: 2 });
      const writes = entries.map(({ key, value }) => ({
        key,
        value: concatBytes(value, Uint8Array.of(byte)),
      }));
      return { writes, cursor: entries.at(-1)?.key };
    },
  };
}

const migrations = [...MIGRATIONS, append(10), append(20)];

async function create(path = join(temporaryDirectory(), "chain")): Promise<string> {
  const store = await LevelStore.open({ path, sync: false });
  store.write(ENTRIES.map((it) => ({ key: Uint8Array.of(0x90, 0, it), value: Uint8Array.of(it) })));
  await store.close();
  return path;
}

async function setMarker(path: string, marker: FormatMarker): Promise<void> {
  const db = await attachLevel(path);
  await db.put(FORMAT_KEY, encodeMarker(marker));
  await db.close();
}

async function expectCompletes(path: string): Promise<void> {
  expect(await migrateData(path, { migrations })).toBe(true);
  const db = await attachLevel(path);
  const [marker, entries] = [readMarker(db), await new LevelReader(db, path).range({ limit: 10 })];
  await db.close();
  expect(marker).toEqual({ format: DISK_FORMAT + 2 });
  expect(entries.map((it) => [...it.value])).toEqual(ENTRIES.map((it) => [it, 10, 20]));
}

test("N-1043 N-1044 after a power failure in or after any write, the migrations complete and this release refuses the data", async () => {
  const path = await create();
  await migrateData(path, { migrations });
  const { file } = logEnd(path);
  const log = readFileSync(join(path, file));
  const ends: number[] = [];
  for (let at = 0; at < log.length; ends.push(at)) at += LOG_HEADER_BYTES + log.readUInt16LE(at + 4);
  // Each migration has a start and three steps.
  expect(ends).toHaveLength(8);
  for (const [i, bytes] of ends.flatMap((it) => [it - 1, it]).entries()) {
    const copy = `${path}-${bytes}`;
    cpSync(path, copy, { recursive: true });
    truncateSync(join(copy, file), bytes);
    if (i > 0) await expect(LevelStore.open({ path: copy })).rejects.toMatchObject({ code: "STORE_TOO_NEW" });
    await expectCompletes(copy);
  }
});

test("N-1044 a migration holds the lock, and continues after a stop or a full disk", async () => {
  const path = await create();
  const lines: string[] = [];
  let checks = 0;
  const report = (line: string) => void lines.push(line);
  expect(await migrateData(path, { migrations, report, shouldStop: () => ++checks > 2 })).toBe(false);
  const failing: Migration = {
    description: "fill the disk",
    async step() {
      await expect(requireUnlocked(path)).rejects.toMatchObject({ code: "STORE_LOCKED" });
      throw new Error("ENOSPC");
    },
  };
  await expect(migrateData(path, { migrations: [...MIGRATIONS, failing], report })).rejects.toSatisfy(
    isOutOfSpace,
  );
  expect(lines.join("\n")).toMatch(/^checking .*^starting .*^interrupted .*^resuming /ms);
  await expectCompletes(path);
});

test("N-1045 a complete state sync of another release is migrated, and an incomplete one starts again", async () => {
  const path = join(temporaryDirectory(), "chain");
  await create(`${path}.next`);
  await expectCompletes(path);
  renameSync(path, `${path}.import`);
  const builder = new ChainBuilder(genesisOf());
  const state = await StateImport.begin(path, builder.start, finalityOf(builder.block([]), digestOf("root")));
  expect(state.isComplete).toBe(false);
  await state.close();
});

test.each([
  ["STORE_TOO_NEW", { format: DISK_FORMAT + 1 }],
  ["MIGRATION_REQUIRED", { format: DISK_FORMAT, cursor: Uint8Array.of(1) }],
])("N-1045 offline tools refuse another format with %s", async (code, marker) => {
  const home = emptyHome(genesisOf());
  const { chain, validatorKey } = homePaths(home);
  await setMarker(await create(chain), marker);
  await run("recover", "new-key", "--to", validatorKey, "--insecure-plain-keys", "--home", home);
  const commands = [
    "verify",
    "repair",
    "rollback --to 1",
    "audit order",
    "recover key --insecure-plain-keys",
  ];
  for (const command of [...commands, ...(code === "STORE_TOO_NEW" ? ["migrate"] : [])])
    expect((await run(...command.split(" "), "--home", home)).err, command).toContain(code);
  await expect(stageBackup(home, join(home, "copy"))).rejects.toMatchObject({ code });
});

test("N-1045 if damage leaves only an outdated format marker, repair advises a restore", async () => {
  const home = emptyHome(genesisOf());
  const path = await create(homePaths(home).chain);
  await setMarker(path, { format: DISK_FORMAT, cursor: Uint8Array.of(1) });
  await setMarker(path, { format: DISK_FORMAT });
  flipBit(join(path, logEnd(path).file), 8 * LOG_HEADER_BYTES);
  expect((await run("repair", "--home", home)).err).toMatch(/MIGRATION_REQUIRED.*touchmark.node restore/s);
});
