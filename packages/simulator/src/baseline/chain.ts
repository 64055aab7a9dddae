/**
 * Blocks and pending transactions of the *baseline*: PBFT whose leader picks the order. The order travels in
 * Touchmark's message formats: batches list a block's transactions, and the cut has those batches as its tips.
 */
import {
  BATCH_SIGHTINGS_FORMAT_MAX,
  type Block,
  batchDigest,
  blockHash,
  type Cut,
  type FinalityCertificate,
  LANES_MAX,
  type LaneBatch,
  type OrderedTransaction,
  type ReplicaConfig,
  type TransactionMetadata,
} from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  Epoch,
  equalBytes,
  Height,
  must,
  Nanos,
  Seq,
  type Txid,
} from "@touchmark/core";

/** The baseline never changes its validator set. */
export const EPOCH = Epoch.of(0);

/** Sequence number 0 marks a batch in which a validator lists pending transactions that its peers may lack. */
export const RELAY: Seq = Seq.of(0);

/** A block that the next one can extend. It need not be delivered yet. */
export interface ChainTip {
  readonly height: Height;
  readonly digest: Digest;
  readonly blockHash: Digest;
  readonly horizon: Nanos;
  readonly lastTime: Nanos;
  /** The keys of the block's transactions. */
  readonly keys: ReadonlySet<string>;
  /** Undefined for the genesis. */
  readonly parent: ChainTip | undefined;
}

/** A valid block for which this replica holds all data. */
export interface Candidate extends ChainTip {
  readonly block: Block;
  readonly batches: readonly LaneBatch[];
  /** P-10: the next block does not wait for a full one. */
  readonly isFull: boolean;
}

export interface FinalBlock {
  readonly candidate: Candidate;
  readonly finality: FinalityCertificate;
}

type Evaluation =
  | { readonly kind: "ready"; readonly candidate: Candidate }
  | { readonly kind: "needsBatches"; readonly tips: Cut["tips"] }
  | { readonly kind: "needsBodies"; readonly txids: readonly Txid[] }
  | { readonly kind: "invalid" };

interface PendingTransaction {
  readonly metadata: TransactionMetadata;
  readonly arrived: Nanos;
  /** Whether a leader has proposed it, or this replica has relayed it to one. */
  isKnownToLeader: boolean;
}

function later(a: bigint, b: bigint): Nanos {
  return Nanos.of(a > b ? a : b);
}

export class LeaderChain {
  /** The last delivered block. */
  tip: ChainTip;
  /** The last final block. */
  finalTip: ChainTip;
  readonly finals = new Map<number, FinalBlock>();
  private readonly config: ReplicaConfig;
  /** The undelivered transactions, in arrival order. */
  private readonly pending = new Map<string, PendingTransaction>();
  private readonly delivered = new Set<string>();
  private readonly batches = new Map<string, LaneBatch>();

  constructor(config: ReplicaConfig) {
    const { digest, time } = config.genesis;
    this.config = config;
    this.tip = {
      height: Height.of(0),
      digest,
      blockHash: digest,
      horizon: time,
      lastTime: time,
      keys: new Set(),
      parent: undefined,
    };
    this.finalTip = this.tip;
  }

  get hasPending(): boolean {
    return this.pending.size > 0;
  }

  /** Returns false if the transaction is already known, or has expired. */
  addTransaction(metadata: TransactionMetadata, arrived: Nanos): boolean {
    const key = bytesToKey(metadata.txid);
    if (this.isKnown(key) || metadata.validUntil <= this.tip.horizon) return false;
    this.pending.set(key, { metadata, arrived, isKnownToLeader: false });
    return true;
  }

  private isKnown(key: string): boolean {
    return this.pending.has(key) || this.delivered.has(key);
  }

  addBatch(batch: LaneBatch): void {
    this.batches.set(bytesToKey(batchDigest(this.config.chain, batch)), batch);
    for (const { txid } of batch.sightings) {
      const transaction = this.pending.get(bytesToKey(txid));
      if (transaction !== undefined) transaction.isKnownToLeader = true;
    }
  }

  batchOf(digest: Uint8Array): LaneBatch | undefined {
    return this.batches.get(bytesToKey(digest));
  }

  missingOf(batch: LaneBatch): readonly Txid[] {
    return batch.sightings.map((it) => it.txid).filter((txid) => !this.isKnown(bytesToKey(txid)));
  }

  /** The pending transactions that arrived before a time, oldest first. */
  waitingSince(time: bigint): readonly PendingTransaction[] {
    return [...this.pending.values()].filter((it) => it.arrived < time);
  }

  createRelay(transactions: readonly PendingTransaction[], now: Nanos): LaneBatch {
    const listed = transactions.slice(0, BATCH_SIGHTINGS_FORMAT_MAX);
    for (const transaction of listed) transaction.isKnownToLeader = true;
    return this.createBatch(RELAY, listed, now);
  }

  private createBatch(seq: Seq, transactions: readonly PendingTransaction[], head: Nanos): LaneBatch {
    const { chain, signer, genesis } = this.config;
    const sightings = transactions.map(({ metadata, arrived }) => ({
      txid: metadata.txid,
      timestamp: arrived,
    }));
    const lane = must(
      genesis.validators.find((it) => equalBytes(it, signer.publicKey)),
      "a validator's key",
    );
    const body = { epoch: EPOCH, lane, seq, prev: genesis.digest, head, sightings };
    return { ...body, signature: signer.sign(batchDigest(chain, body)) };
  }

  private get transactionsMax(): number {
    return Math.min(this.config.params.blockTransactionsMax, LANES_MAX * BATCH_SIGHTINGS_FORMAT_MAX);
  }

  /** The transactions of the block after `parent`: in arrival order, and within Touchmark's block limits. */
  takeNext(parent: ChainTip): readonly PendingTransaction[] {
    const next: PendingTransaction[] = [];
    let bytes = 0;
    for (const [key, transaction] of this.pending) {
      if (!this.mayFollow(parent, key, transaction.metadata)) continue;
      bytes += transaction.metadata.bytes;
      if (next.length === this.transactionsMax || bytes > this.config.params.blockBytesMax) break;
      next.push(transaction);
    }
    return next;
  }

  /** Whether a pending transaction is unexpired (O-2), and in none of the undelivered blocks up to `parent`. */
  private mayFollow(parent: ChainTip, key: string, { validUntil }: TransactionMetadata): boolean {
    let block: ChainTip | undefined = parent;
    while (block !== undefined && block.height > this.tip.height) {
      if (block.keys.has(key)) return false;
      block = block.parent;
    }
    return validUntil > parent.horizon;
  }

  createCut(
    parent: ChainTip,
    transactions: readonly PendingTransaction[],
    now: Nanos,
  ): { readonly cut: Cut; readonly batches: readonly LaneBatch[] } {
    const height = Height.of(parent.height + 1);
    const seq = Seq.of(height);
    const horizon = later(now, parent.horizon + 1n);

    // A cut needs a tip, so an empty block has one empty batch.
    const batches: LaneBatch[] = [];
    for (let at = 0; at === 0 || at < transactions.length; at += BATCH_SIGHTINGS_FORMAT_MAX) {
      batches.push(this.createBatch(seq, transactions.slice(at, at + BATCH_SIGHTINGS_FORMAT_MAX), horizon));
    }

    const tips = batches.map((it) => ({ seq, digest: batchDigest(this.config.chain, it) }));
    return { cut: { height, parent: parent.digest, horizon, tips }, batches };
  }

  /** Builds the block of an undelivered cut. `parent` must be the last delivered block or a descendant. */
  evaluate(parent: ChainTip, cut: Cut, digest: Digest): Evaluation {
    const extendsParent =
      cut.height === parent.height + 1 &&
      equalBytes(cut.parent, parent.digest) &&
      cut.horizon > parent.horizon;
    if (!extendsParent || cut.recovery !== undefined) return { kind: "invalid" };

    const tips = cut.tips.filter((it) => this.batchOf(it.digest) === undefined);
    if (tips.length > 0) return { kind: "needsBatches", tips };
    const batches = cut.tips.flatMap((it) => this.batchOf(it.digest) ?? []);
    if (batches.some((it) => it.seq !== Seq.of(cut.height))) return { kind: "invalid" };

    const txids = batches.flatMap((it) => this.missingOf(it));
    if (txids.length > 0) return { kind: "needsBodies", txids };

    const candidate = this.order(parent, cut, digest, batches);
    return candidate === undefined ? { kind: "invalid" } : { kind: "ready", candidate };
  }

  /** Keeps the leader's order, and raises its timestamps where needed to keep times ascending. */
  private order(
    parent: ChainTip,
    cut: Cut,
    digest: Digest,
    batches: readonly LaneBatch[],
  ): Candidate | undefined {
    const { chain, params } = this.config;
    const keys = new Set<string>();
    const transactions: OrderedTransaction[] = [];
    let { lastTime } = parent;
    let bytes = 0;
    for (const { txid, timestamp } of batches.flatMap((it) => it.sightings)) {
      const key = bytesToKey(txid);
      const metadata = this.pending.get(key)?.metadata;
      if (metadata === undefined || keys.has(key) || !this.mayFollow(parent, key, metadata)) return undefined;
      keys.add(key);
      bytes += metadata.bytes;
      lastTime = later(timestamp, lastTime + 1n);
      transactions.push({ txid, time: lastTime, expired: lastTime > metadata.validUntil });
    }
    if (keys.size > this.transactionsMax || bytes > params.blockBytesMax) return undefined;

    const { height, horizon } = cut;
    const hash = blockHash(chain, EPOCH, digest, parent.blockHash, transactions);
    const position = { height, digest, blockHash: hash, horizon };
    const timersUntil = later(horizon, lastTime);
    const contents = { cut, timersUntil, transactions, isCheckpoint: false };
    const block = { ...position, ...contents, epoch: EPOCH, parentBlockHash: parent.blockHash };
    const isFull =
      keys.size === this.transactionsMax || bytes + params.transactionBytesMax > params.blockBytesMax;
    return { ...position, lastTime: timersUntil, keys, parent, block, batches, isFull };
  }

  /** Appends a block, and drops the transactions that can no longer be ordered (O-2). */
  deliver(candidate: Candidate): void {
    this.tip = candidate;
    for (const key of candidate.keys) this.delivered.add(key);
    for (const [key, { metadata }] of this.pending) {
      if (candidate.keys.has(key) || metadata.validUntil <= candidate.horizon) this.pending.delete(key);
    }
  }

  /** Records a final block and drops the batches up to its height. */
  settle(final: FinalBlock): void {
    const { height } = final.candidate;
    this.finalTip = final.candidate;
    this.finals.set(height, final);
    for (const [key, batch] of this.batches) if (batch.seq <= height) this.batches.delete(key);
  }
}
