import { Wal, type WalOptions } from "../../../src/storage/wal/wal.ts";
import { isWalMissing, type RecoveredWal, WalRecovery } from "../../../src/storage/wal/wal-recovery.ts";
import type { SimulatedDisk } from "../simulated-disk.ts";
import { CHAIN } from "./records.ts";

export const WAL_PATH = "/wal";
/** Small, so that a short test fills many segments. */
export const SEGMENT_BYTES = 8 * 1024;

function rethrow(error: Error): never {
  throw error;
}

export function openWal(disk: SimulatedDisk, options: Partial<WalOptions> = {}): Promise<Wal> {
  const defaults = { path: WAL_PATH, chain: CHAIN, onFailure: rethrow, segmentBytes: SEGMENT_BYTES };
  // The chunks of most tests are tiny, and would never get a file.
  return Wal.open({ ...defaults, inlineChunkBytesMax: 0, disk, ...options });
}

/** What a node would recover from the disk. Changes nothing. */
export function readWal(disk: SimulatedDisk, chain = CHAIN): RecoveredWal {
  if (isWalMissing(disk, WAL_PATH)) return { records: [], bodies: new Map() };
  return new WalRecovery(disk, WAL_PATH, chain).read().recovered;
}

export function filesOf(disk: SimulatedDisk, extension: string): readonly string[] {
  const names = disk.list(WAL_PATH).filter((it) => it.endsWith(extension));
  return names.toSorted().map((it) => `${WAL_PATH}/${it}`);
}
