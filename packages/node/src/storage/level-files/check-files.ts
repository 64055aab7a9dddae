/** Checks of whole files, for a database that LevelDB has not opened yet. */
import { closeSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { withProgress } from "../../runtime/progress.ts";
import { requireUndamaged } from "./damage-marker.ts";
import { corruptFile } from "./encoding.ts";
import { readLog } from "./log.ts";
import { Manifest } from "./manifest.ts";
import { compareRetained } from "./retained-tables.ts";
import { type FileOnDisk, openTable, TableIndex } from "./table.ts";

/** N-402: when LevelDB opens a database, it drops damaged log records and deletes the log. */
export function checkLogFiles(directory: string, manifest = new Manifest(directory)): void {
  manifest.update();
  for (const name of readdirSync(directory).filter((it) => /^\d+\.log$/.test(it))) {
    const path = join(directory, name);
    const bytes = readUnlessDeleted(path);
    if (bytes !== undefined) readLog(bytes, path);
  }
}

/** Another thread or process may have the database open, and delete a log at any time. */
function readUnlessDeleted(path: string): Uint8Array | undefined {
  try {
    return readFileSync(path);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw error;
  }
}

/**
 * N-402: LevelDB turns the log into a table of level 0 as it opens, and may at once merge levels 0 and 1. That
 * is before the scrubber runs (N-403). Together these levels usually hold less than 100 MB.
 */
export function checkBeforeOpening(directory: string): void {
  for (const table of tablesToCheck(directory, 1)) Array.from(checkTable(table));
}

/** Verifies every checksum that LevelDB has stored in the directory. */
export function checkAllFiles(directory: string): void {
  requireUndamaged(directory);
  const tables = tablesToCheck(directory, Number.POSITIVE_INFINITY);
  for (const table of withProgress("Checking database files", tables, tables.length)) {
    Array.from(checkTable(table));
  }
}

/** Throws if the manifest or a log is damaged, or a table of any level is missing. */
function tablesToCheck(directory: string, levelMax: number): readonly FileOnDisk[] {
  const manifest = new Manifest(directory);
  checkLogFiles(directory, manifest);
  const live = manifest.tables();
  const names = new Set(readdirSync(directory));
  // Another process may have the database open, and have replaced the table just now.
  const missing = live.find((it) => !names.has(basename(it.path)) && manifest.tables().includes(it));
  if (missing !== undefined) throw corruptFile(missing.path, "the file is missing");
  return [...live.filter((it) => it.level <= levelMax), ...compareRetained(directory, live).replaced];
}

/** Verifies one block per step, and yields its number. */
export function* checkTable(table: FileOnDisk): Iterable<number> {
  const fd = openTable(table);
  if (fd === undefined) return;
  try {
    const index = new TableIndex(table, fd);
    for (let block = 0; block < index.blockCount; block++) {
      index.checkBlock(fd, block);
      yield block;
    }
  } finally {
    closeSync(fd);
  }
}
