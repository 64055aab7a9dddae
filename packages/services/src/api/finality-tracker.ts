/**
 * The API thread's knowledge of which blocks are final. The consensus thread reports each new final height. The tracker
 * then wakes the requests that wait for a transaction or a height, and the event feed.
 *
 * The terms are:
 * - final height: the latest executed height that a quorum has certified, directly or through a later block. The chain
 *   database can be ahead of it, so a stored block is not necessarily final.
 * - horizon: the time up to which a block orders transactions. A transaction is "past" once the horizon of the final
 *   height has reached its `validUntil`, and no later block can include it.
 * - TTL: the longest time for which a transaction is valid. It bounds the blocks that can contain the transaction.
 *
 * A past transaction is either final or expired. Reporting it as expired needs evidence that no block contains it.
 * `checkExpiry` requires that the node has every block of its validity period, and confirms a miss in the txid index.
 *
 * What must stay true:
 * - The final height never decreases while this thread runs. After a crash, the node can start from a lower one.
 * - The filter of final txids only saves reads, since most submitted transactions are new. It may answer "perhaps" at
 *   any time, and does so for a while after a restart or a skipped block. A wrong "no" could report an executed
 *   transaction as expired.
 * - On each report, waiting requests get their outcomes before any of them expires. One block can both include a
 *   transaction and pass its `validUntil`.
 * - `final` skips blocks and receipts that it cannot read, so a wait can end as "expired" for an executed transaction.
 *   The caller must look up the receipt, and confirm the expiry, before it reports that.
 */
import { defaultParams, type FinalityCertificate } from "@touchmark/consensus";
import { byteAt, type Duration, Height, Nanos, type Txid } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import type { BlockRecord } from "@touchmark/node/execution/tables";
import { unlessDamaged } from "@touchmark/node/storage/damage-reports";
import type { RefusalCode, Transaction } from "@touchmark/state";
import { ActivityLog } from "./activity-log.ts";
import { ExpiryCheck } from "./expiry-check.ts";
import { type AwaitedTransaction, OutcomeWaiters, type Watch } from "./outcome-waiters.ts";

/** A txid is already a hash, so the Bloom filter uses its three bytes at each offset as a bit index. */
const PROBES = [0, 3, 6] as const;
/** About 1% false positives at 1.5 million entries. */
const FILTER_BITS = 1 << 24;

function bitOf(txid: Txid, at: number): number {
  return (byteAt(txid, at) << 16) | (byteAt(txid, at + 1) << 8) | byteAt(txid, at + 2);
}

/** False positives are possible, false negatives are not. */
class BloomFilter {
  /** The filter holds the txids of blocks whose horizon is after this time, until the next filter starts. */
  readonly since: Nanos;
  private readonly bits = new Uint8Array(FILTER_BITS / 8);

  constructor(since: Nanos) {
    this.since = since;
  }

  add(txid: Txid): void {
    for (const at of PROBES) {
      const bit = bitOf(txid, at);
      this.bits[bit >> 3] = byteAt(this.bits, bit >> 3) | (1 << (bit & 7));
    }
  }

  mightContain(txid: Txid): boolean {
    return PROBES.every((at) => {
      const bit = bitOf(txid, at);
      return (byteAt(this.bits, bit >> 3) & (1 << (bit & 7))) !== 0;
    });
  }
}

/**
 * Rules out, without reading the disk, that a recent final block contains a transaction. A Bloom filter cannot
 * delete entries, so a new filter starts after each TTL and only the previous one is kept. Together they hold every
 * txid of the added blocks whose horizon is after the older filter's `since`.
 */
export class FinalTxidFilter {
  private readonly ttl: Duration;
  /** At most two, oldest first. */
  private filters: readonly BloomFilter[] = [new BloomFilter(Nanos.of(0n))];
  private height = 0;

  constructor(ttl: Duration) {
    this.ttl = ttl;
  }

  /** Blocks must be added in ascending order. A gap in heights resets the filters. */
  add({ height, horizon, transactions }: Pick<BlockRecord, "height" | "horizon" | "transactions">): void {
    const current = height === this.height + 1 ? this.filters.at(-1) : undefined;
    this.height = height;
    if (current === undefined) {
      this.filters = [new BloomFilter(horizon)];
      return;
    }
    for (const { txid } of transactions) current.add(txid);
    if (horizon - current.since >= this.ttl) this.filters = [current, new BloomFilter(horizon)];
  }

  /** True only if no block up to height `upTo` contains the transaction. */
  excludes({ txid, validUntil }: { readonly txid: Txid; readonly validUntil: Nanos }, upTo: number): boolean {
    // O-2: A block that contains the transaction has a horizon of at least validUntil − TTL.
    const isCovered = upTo <= this.height && this.filters.some((it) => it.since < validUntil - this.ttl);
    return isCovered && !this.filters.some((it) => it.mightContain(txid));
  }
}

/** Recent certificates are cached because they may not be on disk yet. */
const CACHED_CERTIFICATES = 64;
/** If more heights than this become final at once, skip reading their blocks unless a request is waiting. */
const UNAWAITED_BLOCKS_MAX = 64;

/** O-2: The longest validity period of a transaction (the TTL). */
const VALIDITY_MAX = defaultParams(1).ttl;

/** N-71: The final height as seen by the API, and the requests that wait for it to advance. */
export class FinalityTracker {
  private readonly chain: ChainReader;
  private readonly waiters = new OutcomeWaiters();
  private readonly certificates = new Map<number, FinalityCertificate>();
  private readonly listeners = new Set<() => void>();
  private readonly txids = new FinalTxidFilter(VALIDITY_MAX);
  private readonly expiry: ExpiryCheck;
  readonly activity = new ActivityLog(() => Date.now());
  /** Called for each refused transaction of a final block, except in blocks that a large step skips. */
  onRefusal: (code: RefusalCode) => void = () => undefined;
  finalHeight: Height;
  private cachedHorizon: { readonly height: Height; readonly horizon: Nanos | undefined } | undefined;
  private firstHorizon: FinalityTracker["cachedHorizon"];
  halted: string | undefined;
  /** N-453: set when a proof has waited in vain for a certificate, until the next height is final. */
  isStalled = false;

  constructor(chain: ChainReader, finalHeight: Height) {
    this.chain = chain;
    this.expiry = new ExpiryCheck(chain, VALIDITY_MAX, () => performance.now());
    this.finalHeight = finalHeight;
  }

  /** The number of transactions that requests wait for. */
  get waiting(): number {
    return this.waiters.size;
  }

  /** The horizon of the final height. Undefined at genesis. */
  get horizon(): Nanos | undefined {
    const height = this.finalHeight;
    if (this.cachedHorizon?.height !== height) {
      this.cachedHorizon = { height, horizon: this.chain.block(height)?.horizon };
    }
    return this.cachedHorizon.horizon;
  }

  /** O-2: True if a transaction with this `validUntil` can no longer be included in a block. */
  isPast(validUntil: Nanos): boolean {
    return this.horizon !== undefined && this.horizon >= validUntil;
  }

  /** N-49: All blocks after this consensus time are stored. Undefined if the node has every block. */
  get prunedUntil(): Nanos | undefined {
    const { first } = this.chain;
    if (first === 1) return undefined;
    // Each transaction of a batch can ask for this, and the block may be large.
    if (this.firstHorizon?.height !== first || this.firstHorizon.horizon === undefined) {
      this.firstHorizon = { height: first, horizon: this.chain.block(first)?.horizon };
    }
    return this.firstHorizon.horizon ?? this.horizon;
  }

  /** True if the node has every block that could contain a transaction with this `validUntil`. */
  private coversValidity(validUntil: Nanos): boolean {
    const { prunedUntil } = this;
    return prunedUntil === undefined || prunedUntil <= validUntil - VALIDITY_MAX;
  }

  /** N-131: False if no final block can contain the transaction. If true, the database must be checked. */
  mayBeFinal(transaction: Pick<Transaction, "txid" | "validUntil">): boolean {
    return !this.txids.excludes(transaction, this.finalHeight);
  }

  /** N-405: For a past transaction that the txid index does not have. "busy" if the node cannot check now. */
  checkExpiry(transaction: Pick<Transaction, "txid" | "validUntil">): "expired" | "pruned" | "busy" {
    const { txid, validUntil } = transaction;
    // N-49: Pruning also deletes index entries, so the transaction may have executed.
    if (!this.coversValidity(validUntil)) return "pruned";

    if (!this.mayBeFinal(transaction)) return "expired";
    return this.expiry.confirm(txid, validUntil, this.finalHeight) ? "expired" : "busy";
  }

  certificate(height: Height): Promise<FinalityCertificate | undefined> {
    const cached = this.certificates.get(height);
    return cached === undefined ? this.chain.finality(height) : Promise.resolve(cached);
  }

  onFinal(listener: () => void): void {
    this.listeners.add(listener);
  }

  /** Resolves to true when the height is final, or to false after `ms` milliseconds. */
  waitForHeight(height: Height, ms: number): Promise<boolean> {
    if (height <= this.finalHeight) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (isReached: boolean): void => {
        clearTimeout(timer);
        this.listeners.delete(listen);
        resolve(isReached);
      };
      const listen = (): void => {
        if (height <= this.finalHeight) end(true);
      };
      const timer = setTimeout(() => end(false), ms);
      this.listeners.add(listen);
    });
  }

  final(height: Height, certificate: FinalityCertificate): void {
    if (height <= this.finalHeight) return;

    this.certificates.set(height, certificate);
    this.certificates.delete(height - CACHED_CERTIFICATES);
    const before = this.finalHeight;
    this.finalHeight = height;
    this.isStalled = false;

    const isSmallStep = height - before <= UNAWAITED_BLOCKS_MAX;
    for (let at = before + 1; at <= height && (isSmallStep || !this.waiters.isEmpty); at++) {
      const block = unlessDamaged(() => this.chain.block(Height.of(at)));
      if (block === undefined) continue;
      this.cachedHorizon = { height: block.height, horizon: block.horizon };
      this.txids.add(block);
      this.activity.add(block);
      unlessDamaged(() => this.reportOutcomes(block));
    }

    const horizon = this.waiters.isEmpty ? undefined : unlessDamaged(() => this.horizon);
    if (horizon !== undefined) this.waiters.expire(horizon);
    for (const listener of this.listeners) listener();
  }

  /** Starts to collect the outcomes of transactions that are not final yet. */
  watch(transactions: readonly AwaitedTransaction[]): Watch {
    return this.waiters.watch(transactions);
  }

  private reportOutcomes({ height, transactions }: BlockRecord): void {
    if (transactions.length === 0) return;
    const { chain, waiters } = this;
    const statuses = chain.transactionReceipts(height);

    for (const { refusal } of statuses) if (refusal !== undefined) this.onRefusal(refusal.code);

    if (waiters.isEmpty) return;
    for (const [at, { txid }] of transactions.entries()) {
      if (waiters.has(txid)) waiters.resolve(txid, { kind: "final", height, status: statuses[at] });
    }
  }
}
