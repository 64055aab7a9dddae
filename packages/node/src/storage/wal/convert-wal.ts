import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Chain } from "@touchmark/consensus";
import { assert } from "@touchmark/core";
import { syncPath } from "../../runtime/durable-file.ts";
import { localDisk } from "../disk.ts";
import { readLevelDbWal } from "./leveldb-wal.ts";
import { createWal, readWalRecords } from "./offline-wal.ts";
import { toWalError } from "./wal.ts";
import { walFileNumbers } from "./wal-format.ts";
import { LEVELDB_MARKER } from "./wal-recovery.ts";

const WAL_FILE = /\.(?:segment|chunks)$/;
const LEVELDB_FILE = /^(?:LOCK|LOG|LOG\.old|MANIFEST-\d+|\d+\.(?:log|ldb|sst|dbtmp))$/;

function removeMatching(path: string, pattern: RegExp): void {
  for (const name of localDisk.list(path)) if (pattern.test(name)) rmSync(join(path, name));
}

async function addSegments(path: string, chain: Chain): Promise<void> {
  const { records, bodies } = await readLevelDbWal(path, chain);
  const staging = join(path, "converting");
  // An interrupted conversion may have left these, and the old release may have run since.
  rmSync(staging, { recursive: true, force: true });
  removeMatching(path, WAL_FILE);
  await createWal(staging, chain, records, bodies);
  const written = await readWalRecords(staging, chain);
  assert(written.length === records.length, "the converted WAL must have all records");
  for (const name of localDisk.list(staging)) renameSync(join(staging, name), join(path, name));
  rmSync(staging, { recursive: true });
  syncPath(path);
}

/**
 * N-386: converts a LevelDB WAL to segment files in place. Returns false if there is no such WAL.
 *
 * Deleting LevelDB's marker file is the one step that switches formats. Before it, only the old WAL counts
 * and only the old release starts. After it, only the new one does. The function can be repeated after a crash.
 */
export async function convertWal(path: string, chain: Chain): Promise<boolean> {
  try {
    const isOld = localDisk.list(path).includes(LEVELDB_MARKER);
    if (isOld) {
      await addSegments(path, chain);
      rmSync(join(path, LEVELDB_MARKER));
    }
    if (walFileNumbers(localDisk.list(path), "segment").length > 0) {
      syncPath(path);
      removeMatching(path, LEVELDB_FILE);
    }
    return isOld;
  } catch (error) {
    throw toWalError(path, error);
  }
}
