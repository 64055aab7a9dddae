/**
 * Tracks the transactions of the last few minutes, including refused ones, for replay protection (L-4) and
 * quotas (L-9).
 *
 * The state holds only the digest of each block's transaction list, so the Merkle tree gains one entry per
 * block instead of one per transaction. The node stores the lists and passes them back at startup, where each
 * is checked against its digest (L-13).
 */
import {
  addNanos,
  assert,
  binary,
  type Digest,
  decode,
  digestSchema,
  encode,
  equalBytes,
  Height,
  integer,
  isRejection,
  list,
  must,
  Nanos,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { TIMESTAMP_TTL } from "../records/parameters.ts";
import { type HashSecret, KeyBytes, KeyCache, NO_SECRET } from "../store/key-table.ts";
import { keyspace } from "../store/keyspace.ts";
import { type Chain, type ChainHasher, chainDigest } from "./module.ts";
import { chargedSchema, NO_KEYSPACE, QuotaUsage } from "./quota.ts";

/** The maximum cost of one transaction. */
export const COST_MAX = 65_535;

const recentEntry = tuple({
  txid: txidSchema,
  sender: binary(32),
  at: Nanos.schema,
  validUntil: Nanos.schema,
  /** The quota that was charged. Undefined for an unregistered or inactive key. */
  charged: chargedSchema,
  /** 0 if the transaction was refused for exceeding the quota. */
  cost: integer(0, COST_MAX),
  time: Nanos.schema,
});
export type RecentEntry = ValueOf<typeof recentEntry>;

const BLOCK_TRANSACTIONS_MAX = 100_000;
export const recentList = list(recentEntry, 1, BLOCK_TRANSACTIONS_MAX);

/** The digest of each recent block's transaction list, by height. Empty blocks have no entry. */
export const recent = keyspace("recent", ENGINE_KEYSPACES.recent, Height.schema, digestSchema, "operator");

/** L-13: the digest of an encoded list, as stored in the state. */
export function recentListDigest(chain: ChainHasher, bytes: Uint8Array): Digest {
  return chainDigest(chain, "recent", bytes);
}

export interface RecentRecord {
  readonly bytes: Uint8Array;
  readonly digest: Digest;
}

interface MarkedBlock {
  readonly height: Height;
  /** The timestamp of the block's last transaction. */
  readonly lastTime: Nanos;
}

/** L-4: the replay marker. Only one transaction with this sender and `at` can run. */
const markerSchema = tuple({ sender: binary(32), at: Nanos.schema });

export class RecentTransactions {
  readonly quotas: QuotaUsage;
  private readonly chain: Chain;
  /** For each replay marker, the height of the last block that contained it. */
  private readonly markers = new KeyCache<number>();
  private readonly markerKey: KeyBytes;
  private lastSender: Uint8Array | undefined;
  private lastAt: Nanos | undefined;
  /** Markers from blocks below this height have expired. */
  private minHeight = 0;
  /** `markers` evicts its older half (see KeyCache) only after the block at this height has expired. */
  private oldGenerationHeight = 0;
  private blocks: MarkedBlock[] = [];
  private pending: RecentEntry[] = [];

  constructor(chain: Chain, secret: HashSecret = NO_SECRET) {
    this.chain = chain;
    this.markerKey = new KeyBytes(secret);
    this.quotas = new QuotaUsage(secret);
  }

  isReplay(sender: Uint8Array, at: Nanos): boolean {
    const height = this.markers.values[this.findMarker(sender, at)];
    return height !== undefined && height >= this.minHeight;
  }

  add(height: Height, entry: RecentEntry): void {
    this.pending.push(entry);
    const index = this.findMarker(entry.sender, entry.at);
    if (index < 0) this.markers.add(this.markerKey, height);
    else this.markers.values[index] = height;
    this.quotas.add(entry.charged, entry.sender, entry.cost, entry.time);
  }

  /** Caches the encoded key, because each marker is looked up both before and after its transaction runs. */
  private findMarker(sender: Uint8Array, at: Nanos): number {
    if (sender !== this.lastSender || at !== this.lastAt)
      this.markerKey.set(NO_KEYSPACE, markerSchema, { sender, at });
    this.lastSender = sender;
    this.lastAt = at;
    return this.markers.find(this.markerKey);
  }

  /** Returns the block's list, or undefined if the block was empty. */
  endBlock(height: Height): RecentRecord | undefined {
    const { pending } = this;
    const last = pending.at(-1);
    if (last === undefined) return undefined;
    this.blocks.push({ height, lastTime: last.time });
    this.pending = [];
    const bytes = encode(recentList, pending);
    return { bytes, digest: recentListDigest(this.chain, bytes) };
  }

  /** L-4: expires the blocks whose transactions can no longer be valid, and returns their heights. */
  expire(now: Nanos): readonly Height[] {
    const first = this.blocks.findIndex((it) => addNanos(it.lastTime, TIMESTAMP_TTL) >= now);
    const expired = this.blocks.slice(0, first < 0 ? this.blocks.length : first);
    if (expired.length === 0) return [];
    this.blocks = this.blocks.slice(expired.length);
    // A marker that a later block repeated is stored with that later height, so it does not expire yet.
    this.minHeight = must(expired.at(-1), "an expired block").height + 1;
    if (this.oldGenerationHeight < this.minHeight) {
      this.markers.rotate();
      this.oldGenerationHeight = this.blocks.at(-1)?.height ?? 0;
    }
    return expired.map((it) => it.height);
  }

  /** Loads a stored list at startup and checks it against its digest. Call in ascending height order. */
  restore(height: Height, bytes: Uint8Array, digest: Digest): void {
    assert(
      equalBytes(recentListDigest(this.chain, bytes), digest),
      "a recent-transaction list must match its digest in the state",
    );
    const entries = decode(recentList, bytes);
    assert(!isRejection(entries), "a recent-transaction list with the right digest must decode");
    for (const entry of entries) this.add(height, entry);
    const lastTime = must(entries.at(-1), "the last entry of a recent-transaction list").time;
    this.blocks.push({ height, lastTime });
    this.pending = [];
  }
}
