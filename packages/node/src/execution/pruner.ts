/**
 * N-49: deletes old heights one at a time between blocks, and then frees their disk space by compacting the
 * database. For state sync, the node keeps read-only views of the database at earlier heights ("pinned"
 * snapshots, N-46). Compaction waits until none of these contains the deleted data.
 */
import { defaultParams } from "@touchmark/consensus";
import {
  DAY,
  DIGEST_BYTES,
  type Digest,
  Height,
  ID_BYTES,
  type Id,
  toDigest,
  toId,
  toTxid,
} from "@touchmark/core";
import type { ChainStore } from "./chain-store.ts";
import type { SnapshotServer } from "./snapshot-server.ts";
import { tableKey, tables } from "./tables.ts";

/** A height is pruned only if it is older than both limits. */
export interface Retention {
  /** Y-1: the number of latest heights to keep, so that lagging peers can still request them. */
  readonly heights: number;
  /** How long to keep blocks, in nanoseconds of consensus time. */
  readonly time: bigint;
}

/** N-49: converts `storage.retention-days`. Zero keeps every block. */
export function retentionOf(days: number): { readonly retention?: Retention } {
  if (days === 0) return {};
  return { retention: { heights: defaultParams(1).retainedHeights, time: BigInt(days) * DAY } };
}

/** After each step, the pruner rests for this many times the step's duration. */
const REST_FACTOR = 4;
/** Tables keyed by hash are compacted in this many ranges. */
const HASH_RANGES = 16;
const BYTE_VALUES = 256;

function digestFrom(byte: number): Digest {
  return toDigest(new Uint8Array(DIGEST_BYTES).fill(byte));
}

function unitFrom(byte: number): Id<"unit"> {
  return toId("unit", new Uint8Array(ID_BYTES).fill(byte));
}

/** The first key of a height in each table that is ordered by height. */
const BY_HEIGHT: readonly ((height: Height) => Uint8Array)[] = [
  (height) => tableKey(tables.blocks, height),
  (height) => tableKey(tables.outcomes, height),
  (height) => tableKey(tables.bodies, { height, chunk: 0 }),
  (height) => tableKey(tables.receipts, { height, chunk: 0 }),
  (height) => tableKey(tables.finalities, height),
  (height) => tableKey(tables.archived, height),
];

/** The first key with a given leading byte in each table that is ordered by hash. */
const BY_HASH: readonly ((byte: number) => Uint8Array)[] = [
  (byte) => tableKey(tables.locations, toTxid(digestFrom(byte))),
  (byte) => tableKey(tables.timestamps, { txid: toTxid(digestFrom(byte)), height: Height.min }),
  (byte) => tableKey(tables.batches, digestFrom(byte)),
  (byte) => tableKey(tables.threads, { unit: unitFrom(byte), height: Height.min, index: 0 }),
];

export class Pruner {
  private readonly store: ChainStore;
  private readonly snapshots: Pick<SnapshotServer, "oldestPinned">;
  private readonly retention: Retention;
  /** The lowest height to keep. */
  private end: Height = Height.min;
  /** The heights below `below` were deleted when the chain was at height `at`, and still await compaction. */
  private uncompacted: { readonly below: Height; readonly at: Height } | undefined;
  /** Heights deleted since a hash range was last compacted. */
  private removed = 0;
  private nextRange = 0;
  private isStopped = false;
  restMs = 0;

  constructor(store: ChainStore, snapshots: Pick<SnapshotServer, "oldestPinned">, retention: Retention) {
    this.store = store;
    this.snapshots = snapshots;
    this.retention = retention;
  }

  /** Y-1: declares that no restart will need the heights below this one. */
  allowPruning(below: Height): void {
    const { store, retention } = this;
    const latest = store.horizon(store.height);
    if (latest === undefined) return;
    const limit = Math.min(below, store.height - retention.heights);
    const oldest = latest - retention.time;
    let [first, end]: [number, number] = [store.first, Math.max(store.first, limit)];
    // Horizons increase with height, so binary search finds the first height within the retention time.
    while (first < end) {
      const middle = Math.floor((first + end) / 2);
      const horizon = store.horizon(Height.of(middle));
      if (horizon === undefined || horizon < oldest) first = middle + 1;
      else end = middle;
    }
    this.end = Height.of(end);
  }

  get hasWork(): boolean {
    return this.store.first < this.end;
  }

  /** Deletes one height. */
  step(): void {
    const startedAt = performance.now();
    this.store.removeFirst();
    this.removed++;
    if (!this.hasWork) this.uncompacted ??= { below: this.store.first, at: this.store.height };
    this.restMs = REST_FACTOR * (performance.now() - startedAt);
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Frees the disk space of deleted heights, once no snapshot from before the deletion is pinned. */
  async reclaimSpace(): Promise<void> {
    const { store, uncompacted, snapshots } = this;
    if (uncompacted === undefined || (snapshots.oldestPinned ?? store.height) < uncompacted.at) return;
    this.uncompacted = undefined;
    for (const keyAt of BY_HEIGHT) await this.compact(keyAt(Height.min), keyAt(uncompacted.below));
    // In tables keyed by hash, deleted keys are scattered. Compact a share of each such table that matches
    // the share of heights deleted.
    const ranges = Math.min(
      HASH_RANGES,
      Math.floor((HASH_RANGES * this.removed) / (store.height - store.first + 1)),
    );
    if (ranges > 0) this.removed = 0;
    for (let i = 0; i < ranges; i++) {
      const from = (this.nextRange * BYTE_VALUES) / HASH_RANGES;
      const before = Math.min(from + BYTE_VALUES / HASH_RANGES, BYTE_VALUES - 1);
      for (const keyAt of BY_HASH) await this.compact(keyAt(from), keyAt(before));
      this.nextRange = (this.nextRange + 1) % HASH_RANGES;
    }
  }

  /** One range at a time, so that shutdown waits for at most one compaction. */
  private async compact(from: Uint8Array, before: Uint8Array): Promise<void> {
    if (!this.isStopped) await this.store.compact(from, before);
  }
}
