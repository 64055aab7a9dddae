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
  concatBytes,
  type Digest,
  decode,
  digestSchema,
  encodeTo,
  equalBytes,
  Height,
  integer,
  isRejection,
  list,
  Nanos,
  optional,
  tuple,
  txidSchema,
  type ValueOf,
  Writer,
} from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { TIMESTAMP_TTL } from "../records/parameters.ts";
import { type HashSecret, NO_SECRET } from "../store/key-table.ts";
import { keyspace } from "../store/keyspace.ts";
import { UndoLog } from "../store/undo-log.ts";
import { chargedSchema, groupSchema, QuotaUsage } from "./limits/quota.ts";
import { type Chain, type ChainHasher, chainDigest } from "./module.ts";
import { ReplayMarkers } from "./replay-markers.ts";

/** The maximum cost of one transaction. */
export const COST_MAX = 65_535;

const recentEntry = tuple({
  txid: txidSchema,
  sender: binary(32),
  at: Nanos.schema,
  validUntil: Nanos.schema,
  /** The quota that was charged. Undefined for an unregistered or inactive key. */
  charged: chargedSchema,
  /** The group whose total was charged too. */
  group: optional(groupSchema),
  /** 0 if the quota did not admit the transaction. */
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
  /** L-4: the block's markers expire after this time. */
  readonly expiresAt: Nanos;
  /** The position that follows the block's last marker. */
  readonly markersEnd: number;
}

export class RecentTransactions {
  readonly quotas: QuotaUsage;
  private readonly chain: Chain;
  private readonly undo: UndoLog;
  private readonly markers: ReplayMarkers;
  /** The blocks before the index `firstBlock` have expired, and are removed in bulk. */
  private blocks: MarkedBlock[] = [];
  private firstBlock = 0;
  /** The current block's entries are encoded at once, so that their objects do not outlive the transaction. */
  private readonly entries = new Writer();
  private readonly header = new Writer();
  private entryCount = 0;
  private lastTime = Nanos.of(0n);

  constructor(chain: Chain, secret: HashSecret = NO_SECRET, undo: UndoLog = new UndoLog()) {
    this.undo = undo;
    this.chain = chain;
    this.markers = new ReplayMarkers(secret, undo);
    this.quotas = new QuotaUsage(secret, undo);
  }

  /** L-4: only one transaction with this sender and `at` can run. */
  isReplay(sender: Uint8Array, at: Nanos): boolean {
    return this.markers.has(sender, at);
  }

  add(entry: RecentEntry): void {
    encodeTo(this.entries, recentEntry, entry);
    this.entryCount++;
    this.track(entry);
  }

  /** Returns the block's list, or undefined if the block was empty. */
  endBlock(height: Height): RecentRecord | undefined {
    const { header, entries, entryCount } = this;
    if (entryCount === 0) return undefined;
    assert(entryCount <= BLOCK_TRANSACTIONS_MAX, "a block's transactions must fit in its list");
    this.markBlock(height);
    header.listLength(entryCount);
    const bytes = concatBytes(header.view(), entries.view());
    header.reset();
    entries.reset();
    this.entryCount = 0;
    return { bytes, digest: recentListDigest(this.chain, bytes) };
  }

  /** L-4: expires the blocks whose transactions can no longer be valid, and returns their heights. */
  expire(now: Nanos): readonly Height[] {
    const { blocks, firstBlock } = this;
    this.undo.recorder?.push(() => {
      this.blocks = blocks;
      this.firstBlock = firstBlock;
    });
    const expired: Height[] = [];
    for (let block = this.blocks[this.firstBlock]; block !== undefined && block.expiresAt < now;) {
      this.markers.expireBefore(block.markersEnd);
      expired.push(block.height);
      block = this.blocks[++this.firstBlock];
    }
    if (2 * this.firstBlock > this.blocks.length) {
      this.blocks = this.blocks.slice(this.firstBlock);
      this.firstBlock = 0;
    }
    return expired;
  }

  /** Loads a stored list at startup and checks it against its digest. Call in ascending height order. */
  restore(height: Height, bytes: Uint8Array, digest: Digest): void {
    assert(
      equalBytes(recentListDigest(this.chain, bytes), digest),
      "a recent-transaction list must match its digest in the state",
    );
    const entries = decode(recentList, bytes);
    assert(!isRejection(entries), "a recent-transaction list with the right digest must decode");
    for (const entry of entries) {
      this.quotas.advance(entry.time);
      this.track(entry);
    }
    this.markBlock(height);
  }

  private track({ sender, at, charged, group, cost, time }: RecentEntry): void {
    this.markers.add(sender, at);
    this.quotas.add(charged, sender, cost, time);
    if (group !== undefined) this.quotas.add(group.payer, sender, cost, time);
    this.lastTime = time;
  }

  private markBlock(height: Height): void {
    const expiresAt = addNanos(this.lastTime, TIMESTAMP_TTL);
    this.blocks.push({ height, expiresAt, markersEnd: this.markers.end });
    this.undo.recorder?.push(() => this.blocks.pop());
  }
}
