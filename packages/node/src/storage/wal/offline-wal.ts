/** Reads and creates WALs for maintenance commands. */
import { setTimeout } from "node:timers/promises";
import type { Chain, WalRecord } from "@touchmark/consensus";
import { localDisk } from "../disk.ts";
import { toWalError, Wal } from "./wal.ts";
import { isWalMissing, type RecoveredWal, WalRecovery } from "./wal-recovery.ts";

const READ_ATTEMPTS = 5;
const RETRY_MS = 20;

/**
 * Reads a WAL without changing it. A running node may write or delete a file during the read, which looks
 * like corruption. Such a failure does not repeat, so the read is tried several times.
 */
export async function readWal(path: string, chain: Chain): Promise<RecoveredWal> {
  for (let attempt = 1; ; attempt++) {
    try {
      return isWalMissing(localDisk, path)
        ? { records: [], bodies: new Map() }
        : new WalRecovery(localDisk, path, chain).read().recovered;
    } catch (error) {
      if (attempt === READ_ATTEMPTS) throw toWalError(path, error);
      await setTimeout(RETRY_MS);
    }
  }
}

export async function readWalRecords(path: string, chain: Chain): Promise<readonly WalRecord[]> {
  return (await readWal(path, chain)).records;
}

/** Creates a WAL in an empty directory, and resolves once its contents are durable. */
export async function createWal(
  path: string,
  chain: Chain,
  records: readonly WalRecord[],
  bodies: readonly Uint8Array[] = [],
): Promise<void> {
  const failures: Error[] = [];
  const wal = await Wal.open({ path, chain, onFailure: (error) => failures.push(error) });
  for (const record of records) wal.append(record);
  for (const bytes of bodies) wal.storeBody(bytes);
  await wal.close();
  if (failures[0] !== undefined) throw failures[0];
}
