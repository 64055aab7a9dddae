/**
 * The checker's own implementation of the ordering rules. A transaction is *due*, meaning that the next block
 * should contain it, once the horizon reaches its consensus timestamp `c`. It must also be unexpired, and its
 * validUntil must lie between `c` and `c` plus the TTL (the maximum validity period).
 */
import type { LaneBatch, Params } from "@touchmark/consensus";
import { compareBytes, concatBytes, type Digest, type Hasher } from "@touchmark/core";
import type { Batches } from "./batches.ts";
import { compareBigints } from "./helpers.ts";
import type { SeenTransaction, Transactions } from "./transactions.ts";
import type { ValidatorSet } from "./validator-sets.ts";

/** O-3: stands in for the timestamp of a lane that has not sighted the transaction, and sorts last. */
const MISSING = 0xffff_ffff_ffff_ffffn;

/** A sighted transaction that is neither ordered nor expired. */
interface PendingTransaction {
  readonly seen: SeenTransaction;
  /** For each lane, the timestamps that it gave the transaction, in the order of its sightings. */
  readonly timestamps: Map<string, bigint[]>;
  /**
   * Cached result of `vectorOf`. Valid until the epoch changes or a timestamp is added or becomes too old.
   */
  vector: readonly bigint[] | undefined;
  vectorEpoch: number;
  /** The smallest timestamp that the cached vector depends on. */
  minTimestamp: bigint;
}

export interface Due {
  readonly seen: SeenTransaction;
  /** O-1: the consensus timestamp. */
  readonly c: bigint;
  /** O-3: the sort key: the lanes' timestamps for the transaction, ascending and starting at `c`. */
  readonly vector: readonly bigint[];
  readonly validUntil: bigint;
  readonly bytes: number;
}

/** A simple, slow implementation of consensus timestamps (O-1) and of which transactions are due (O-2). */
export class ReferenceOrder {
  private readonly params: Params;
  private readonly transactions: Transactions;
  private readonly pending = new Map<string, PendingTransaction>();
  private readonly ordered = new Set<string>();

  constructor(params: Params, transactions: Transactions) {
    this.params = params;
    this.transactions = transactions;
  }

  add(sent: Batches, lane: string, batch: LaneBatch): void {
    const keys = sent.add(batch).transactions;
    batch.sightings.forEach(({ timestamp }, i) => {
      const key = keys[i] ?? "";
      const seen = this.transactions.get(key);
      // V-1: a txid that no client submitted has no body, so no correct validator votes for it.
      if (seen?.submitted === undefined || this.ordered.has(key)) return;
      const pending = this.pending.get(key) ?? createPending(seen);
      this.pending.set(key, pending);
      const timestamps = pending.timestamps.get(lane) ?? [];
      pending.timestamps.set(lane, timestamps);
      timestamps.push(timestamp);
      pending.vector = undefined;
    });
  }

  markOrdered(key: string): void {
    this.ordered.add(key);
    this.pending.delete(key);
  }

  /** O-2: the transactions due at `horizon`, given the parent's horizon. */
  due(set: ValidatorSet, horizon: bigint, parentHorizon: bigint): readonly Due[] {
    const due: Due[] = [];
    // Timestamps at or before the cutoff, one TTL before the parent's horizon, are too old to count.
    const cutoff = parentHorizon > this.params.ttl ? parentHorizon - this.params.ttl : 0n;
    for (const [key, pending] of this.pending) {
      const { seen } = pending;
      if (seen.submitted === undefined) continue;
      const { validUntil, bytes } = seen.submitted;
      if (validUntil <= parentHorizon) {
        this.pending.delete(key);
        continue;
      }
      const vector = vectorOf(pending, set, cutoff);
      const [c] = vector;
      const isDue = c !== undefined && c <= horizon && c <= validUntil && validUntil <= c + this.params.ttl;
      if (isDue) due.push({ seen, c, vector, validUntil, bytes });
    }
    return due;
  }
}

function createPending(seen: SeenTransaction): PendingTransaction {
  return { seen, timestamps: new Map(), vector: undefined, vectorEpoch: -1, minTimestamp: 0n };
}

/** O-1: takes each lane's smallest timestamp after `cutoff`, sorts them and drops the f smallest. */
function vectorOf(pending: PendingTransaction, set: ValidatorSet, cutoff: bigint): readonly bigint[] {
  if (pending.vector !== undefined && pending.vectorEpoch === set.epoch && pending.minTimestamp > cutoff) {
    return pending.vector;
  }
  const smallest: bigint[] = [];
  for (const lane of set.counting) {
    const counted = (pending.timestamps.get(lane) ?? []).filter((it) => it > cutoff).sort(compareBigints);
    if (counted[0] !== undefined) smallest.push(counted[0]);
  }
  smallest.sort(compareBigints);
  pending.vector = smallest.slice(set.f);
  pending.vectorEpoch = set.epoch;
  pending.minTimestamp = smallest[0] ?? MISSING;
  return pending.vector;
}

/** O-3: sorts by timestamp vector, then by H(parent cut digest ‖ txid). */
export function sortByRank(due: readonly Due[], parent: Digest, hasher: Hasher): readonly Due[] {
  const tieBreakers = new Map<Due, Digest>();
  const tieBreakerOf = (it: Due): Digest => {
    const tieBreaker = tieBreakers.get(it) ?? hasher.sha256(concatBytes(parent, it.seen.txid));
    tieBreakers.set(it, tieBreaker);
    return tieBreaker;
  };
  return [...due].sort((a, b) => {
    const length = Math.max(a.vector.length, b.vector.length);
    for (let i = 0; i < length; i++) {
      const order = compareBigints(a.vector[i] ?? MISSING, b.vector[i] ?? MISSING);
      if (order !== 0) return order;
    }
    return compareBytes(tieBreakerOf(a), tieBreakerOf(b));
  });
}

/** The length of the longest prefix that fits in a block. */
export function countFitting(due: readonly Due[], { blockTransactionsMax, blockBytesMax }: Params): number {
  let bytes = 0;
  const over = due.findIndex((it, i) => {
    bytes += it.bytes;
    return i >= blockTransactionsMax || bytes > blockBytesMax;
  });
  return over < 0 ? due.length : over;
}
