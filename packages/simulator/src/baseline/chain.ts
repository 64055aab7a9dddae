/**
 * Block format, pending transactions and WAL recovery for the *baseline*: ordinary PBFT whose leader picks
 * the order, used for comparison with Touchmark.
 */
import {
  BATCH_SIGHTINGS_FORMAT_MAX,
  type Block,
  batchDigest,
  blockHash,
  type Chain,
  type Cut,
  cutDigest,
  type FinalityCertificate,
  type LaneBatch,
  type MessageOf,
  type PrepareCertificate,
  type ReplicaConfig,
  type SignedOnce,
  type TransactionMetadata,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  type Epoch,
  equalBytes,
  Height,
  must,
  Nanos,
  Seq,
  type Txid,
  ZERO_DIGEST,
} from "@touchmark/core";

/** The last delivered block. */
export interface ChainTip {
  readonly height: Height;
  readonly digest: Digest;
  readonly blockHash: Digest;
  readonly horizon: Nanos;
  readonly lastTime: Nanos;
}

interface PendingTransaction {
  readonly metadata: TransactionMetadata;
  readonly arrived: Nanos;
}

function later(a: bigint, b: bigint): Nanos {
  return Nanos.of(a > b ? a : b);
}

/**
 * Encodes the leader's order in Touchmark's message formats: one batch per height that lists the block's
 * transactions in order, and a cut with that batch as its only tip.
 */
export function createLeaderBatch(
  { chain, signer }: ReplicaConfig,
  epoch: Epoch,
  lane: ValidatorKey,
  tip: ChainTip,
  transactions: readonly PendingTransaction[],
  now: Nanos,
): { readonly batch: LaneBatch; readonly cut: Cut } {
  const height = Height.of(tip.height + 1);
  const seq = Seq.of(height);
  const head = later(now, tip.horizon + 1n);
  const sightings = transactions.map(({ metadata, arrived }) => ({
    txid: metadata.txid,
    timestamp: arrived,
  }));
  const body = { epoch, lane, seq, prev: tip.digest, head, sightings };
  const digest = batchDigest(chain, body);
  const batch = { ...body, signature: signer.sign(digest) };
  return { batch, cut: { height, parent: tip.digest, horizon: head, tips: [{ seq, digest }] } };
}

/**
 * Sequence number 0 marks a relay batch, in which a validator lists pending transactions that the leader may
 * lack.
 */
export const RELAY: Seq = Seq.of(0);

export function createRelay(
  { chain, signer }: ReplicaConfig,
  epoch: Epoch,
  lane: ValidatorKey,
  pending: readonly PendingTransaction[],
  now: Nanos,
): LaneBatch {
  const sightings = pending.map(({ metadata, arrived }) => ({ txid: metadata.txid, timestamp: arrived }));
  const body = { epoch, lane, seq: RELAY, prev: ZERO_DIGEST, head: now, sightings };
  return { ...body, signature: signer.sign(batchDigest(chain, body)) };
}

/** Whether the cut and its batch validly extend the last delivered block. */
function follows(tip: ChainTip, cut: Cut, batch: LaneBatch): boolean {
  const keys = new Set(batch.sightings.map((it) => bytesToKey(it.txid)));
  return (
    cut.height === tip.height + 1 &&
    equalBytes(cut.parent, tip.digest) &&
    cut.horizon > tip.horizon &&
    cut.horizon === batch.head &&
    cut.tips.length === 1 &&
    equalBytes(batch.prev, tip.digest) &&
    keys.size === batch.sightings.length
  );
}

/**
 * Builds the block in the leader's order. The leader's timestamps are raised where needed to keep times
 * ascending.
 */
function orderBatch(
  chain: Chain,
  tip: ChainTip,
  cut: Cut,
  digest: Digest,
  batch: LaneBatch,
  validUntil: (txid: Txid) => Nanos,
): { readonly block: Block; readonly tip: ChainTip } {
  const { epoch } = batch;
  let lastTime: bigint = later(tip.lastTime, tip.horizon);
  const transactions = batch.sightings.map(({ txid, timestamp }) => {
    const time = later(timestamp, lastTime + 1n);
    lastTime = time;
    return { txid, time, expired: time > validUntil(txid) };
  });
  const hash = blockHash(chain, epoch, digest, tip.blockHash, transactions);
  const { height, horizon } = cut;
  const timersUntil = later(horizon, lastTime);
  const at = { epoch, height, cut, digest, parentBlockHash: tip.blockHash, blockHash: hash, horizon };
  return {
    block: { ...at, timersUntil, transactions, isCheckpoint: false },
    tip: { height, digest, blockHash: hash, horizon, lastTime: later(lastTime, horizon) },
  };
}

export interface FinalBlock {
  readonly cut: Cut;
  readonly batch: LaneBatch;
  readonly finality: FinalityCertificate;
}

export class LeaderChain {
  tip: ChainTip;
  readonly finals = new Map<number, FinalBlock>();
  private readonly config: ReplicaConfig;
  private readonly pending = new Map<string, PendingTransaction>();
  private readonly ordered = new Set<string>();
  private readonly batches = new Map<string, LaneBatch>();

  constructor(config: ReplicaConfig) {
    const { digest, time } = config.genesis;
    this.config = config;
    this.tip = { height: Height.of(0), digest, blockHash: digest, horizon: time, lastTime: time };
  }

  get hasPending(): boolean {
    return this.pending.size > 0;
  }

  /** Pending transactions in arrival order, up to the block limit. Drops expired ones. */
  takeNext(): readonly PendingTransaction[] {
    for (const [key, { metadata }] of this.pending)
      if (!this.isInTime(metadata.validUntil)) this.pending.delete(key);
    const maxCount = Math.min(this.config.params.blockTransactionsMax, BATCH_SIGHTINGS_FORMAT_MAX);
    return [...this.pending.values()].slice(0, maxCount);
  }

  /** O-2: a transaction cannot be ordered once the horizon has reached its validUntil. */
  private isInTime(validUntil: Nanos): boolean {
    return validUntil > this.tip.horizon;
  }

  /** Whether every transaction in the batch is pending and unexpired. */
  isTimely(batch: LaneBatch): boolean {
    return batch.sightings.every(({ txid }) => {
      const metadata = this.pending.get(bytesToKey(txid))?.metadata;
      return metadata !== undefined && this.isInTime(metadata.validUntil);
    });
  }

  /** Returns false if the transaction was already known. */
  addTransaction(metadata: TransactionMetadata, arrived: Nanos): boolean {
    const key = bytesToKey(metadata.txid);
    if (this.pending.has(key) || this.ordered.has(key)) return false;
    this.pending.set(key, { metadata, arrived });
    return true;
  }

  addBatch(batch: LaneBatch): void {
    this.batches.set(bytesToKey(batchDigest(this.config.chain, batch)), batch);
  }

  batchOf(digest: Uint8Array): LaneBatch | undefined {
    return this.batches.get(bytesToKey(digest));
  }

  /** The cut's batch, if it is available and validly extends the last delivered block. */
  batchForCut(cut: Cut): LaneBatch | undefined {
    const [only] = cut.tips;
    const batch = only === undefined ? undefined : this.batchOf(only.digest);
    if (batch === undefined || !follows(this.tip, cut, batch)) return undefined;
    return batch.sightings.some((it) => this.ordered.has(bytesToKey(it.txid))) ? undefined : batch;
  }

  missingOf(batch: LaneBatch): readonly Txid[] {
    return batch.sightings
      .map((it) => it.txid)
      .filter((txid) => !this.pending.has(bytesToKey(txid)) && !this.ordered.has(bytesToKey(txid)));
  }

  /** Appends the batch as the next block. All its transactions must be pending. */
  deliver(cut: Cut, digest: Digest, batch: LaneBatch): Block {
    const validUntil = (txid: Txid): Nanos =>
      must(this.pending.get(bytesToKey(txid)), "the pending transaction for a txid in the batch").metadata
        .validUntil;
    const { block, tip } = orderBatch(this.config.chain, this.tip, cut, digest, batch, validUntil);
    this.tip = tip;
    for (const { txid } of batch.sightings) {
      const key = bytesToKey(txid);
      this.pending.delete(key);
      this.ordered.add(key);
    }
    return block;
  }

  /** Records a final block and drops the batches up to its height. */
  settle(final: FinalBlock): void {
    this.finals.set(final.cut.height, final);
    for (const [key, batch] of this.batches) if (batch.seq <= final.cut.height) this.batches.delete(key);
  }
}

export interface RecoveredState {
  readonly blocks: readonly Block[];
  readonly finality: FinalityCertificate | undefined;
  readonly cuts: readonly Cut[];
  readonly certificates: readonly PrepareCertificate[];
  readonly sent: readonly SignedOnce[];
  readonly acceptedView: MessageOf<"newView"> | undefined;
}

/** P-7: replays the WAL and redelivers all final blocks. */
export function replayWal(
  chain: Chain,
  leaderChain: LeaderChain,
  records: readonly WalRecord[],
): RecoveredState {
  const blocks: Block[] = [];
  const cuts = new Map<string, Cut>();
  const certificates: PrepareCertificate[] = [];
  const sent: SignedOnce[] = [];
  let finality: FinalityCertificate | undefined;
  let acceptedView: MessageOf<"newView"> | undefined;
  for (const record of records) {
    if (record.kind === "body") leaderChain.addTransaction(record.transaction, record.arrived);
    else if (record.kind === "batch") leaderChain.addBatch(record.batch);
    else if (record.kind === "cut")
      cuts.set(bytesToKey(cutDigest(chain, record.epoch, record.cut)), record.cut);
    else if (record.kind === "certificate") certificates.push(record.certificate);
    else if (record.kind === "sent") sent.push(record.message);
    else if (record.kind === "acceptedView") acceptedView = record.newView;
    else if (record.kind === "finality") {
      const { digest } = record.finality;
      const cut = cuts.get(bytesToKey(digest));
      const batch = cut === undefined ? undefined : leaderChain.batchForCut(cut);
      if (cut === undefined || batch === undefined) continue;
      blocks.push(leaderChain.deliver(cut, digest, batch));
      leaderChain.settle({ cut, batch, finality: record.finality });
      finality = record.finality;
    }
  }
  return { blocks, finality, cuts: [...cuts.values()], certificates, sent, acceptedView };
}
