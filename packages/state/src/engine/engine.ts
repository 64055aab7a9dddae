/**
 * The execution of blocks.
 *
 * upon a block:
 *   the first of an epoch turns the set of validators (L-19)
 *   for each transaction, in its order: first the timers that are due before its time, then the transaction
 *   then the timers that are due up to the block's `timersUntil` (L-10)
 *   then the block's own leaves: its list of transactions (L-4), its place in the ring (L-16)
 *   then one batch of writes, and the root over it
 *
 * Nothing that a sender can send stops the engine: each transaction and each timer ends in a receipt. An assertion
 * here is a bug of ours, and stopping is then the safe end, since a wrong root would be worse.
 */
import {
  assert,
  type Digest,
  type Epoch,
  equalBytes,
  type Height,
  isRejection,
  must,
  Nanos,
  type Schema,
  type SignedItem,
  type Txid,
} from "@touchmark/core";
import type { Commitment } from "../store/commitment.ts";
import { type HashSecret, NO_SECRET } from "../store/key-table.ts";
import { CACHED_LEAVES_DEFAULT, Overlay } from "../store/overlay.ts";
import { type Reader, readAll, type Write } from "../store/reader.ts";
import { acceptsSender } from "./admission.ts";
import { BlockRing } from "./blocks.ts";
import { RunContext } from "./context.ts";
import type { Chain } from "./module.ts";
import { encodeReceipts, type Receipt, receiptSchema, receiptsRoot } from "./receipt.ts";
import { RecentBlocks, recent } from "./recent.ts";
import type { Registry, TimerKey } from "./registry.ts";
import { costOfEvents, Runner } from "./runner.ts";
import { TimerQueue } from "./timers.ts";
import { decodeTransaction, type Envelope, envelopeSchema, type Transaction } from "./transaction.ts";
import {
  advanceEpoch,
  assignJoinerSlots,
  joinersOf,
  nextValidatorSet,
  suspendedOf,
  suspendsAt,
  validatorSet,
} from "./validators.ts";
import { SINGLETON_KEY } from "./versions.ts";

/** What consensus delivers, with the content of its transactions. */
export interface BlockInput {
  readonly height: Height;
  readonly epoch: Epoch;
  readonly blockHash: Digest;
  /** Timers due up to here run in this block. */
  readonly timersUntil: Nanos;
  readonly transactions: readonly {
    readonly txid: Txid;
    readonly time: Nanos;
    readonly body: Uint8Array | Transaction;
  }[];
}

/** The state's judgement over senders, for whoever takes transactions in. */
export interface SenderAdmission {
  accepts(sender: Uint8Array): boolean;
}

/** What a state says to consensus. */
export interface ConsensusState {
  readonly nextTimerDue: Nanos | undefined;
  /** The set of the block's epoch, ascending. */
  readonly validators: readonly Uint8Array[];
  /** None where the next epoch keeps the set. */
  readonly nextValidators: readonly Uint8Array[] | undefined;
  readonly joiners: readonly Uint8Array[];
  readonly suspends: boolean;
  readonly suspended: readonly Uint8Array[];
  readonly admission: SenderAdmission;
}

/** What a block came to. The shell stores `writes`, `receipts` and `recentList` as one batch before the next block. */
export interface AppliedBlock extends ConsensusState {
  readonly height: Height;
  readonly receipts: readonly Receipt[];
  readonly encodedReceipts: readonly Uint8Array[];
  readonly receiptsRoot: Digest;
  /** Ascending by key bytes. */
  readonly writes: readonly Write[];
  readonly stateRoot: Digest;
  /** The block's list for `recent`, to be handed back at the next start; none where it had no transactions. */
  readonly recentList: Uint8Array | undefined;
  /** Heights whose lists are needed no more. */
  readonly expiredRecent: readonly Height[];
}

export interface EngineOptions {
  readonly registry: Registry;
  readonly chain: Chain;
  readonly reader: Reader;
  readonly commitment: Commitment;
  /** The list that a block of this height handed out. */
  readonly recentList: (height: Height) => Uint8Array | undefined;
  readonly cacheSize?: number;
  /** Of the tables in memory (key-table.ts): a node draws one; what comes out is the same with any. */
  readonly hashSecret?: HashSecret;
  /**
   * L-24: told of the signatures that the next transactions will have checked, as far as that can be seen, so that
   * `chain.verifier` may know what they are by then. What comes out is the same without.
   */
  readonly preverify?: (items: readonly SignedItem[]) => void;
  /** L-11: what one block runs of timers; every node of a chain has the same. */
  readonly blockTimersMax?: number;
}

/** L-11: what a block runs of timers, unless a test wants less; the rest is first in the next. */
export const BLOCK_TIMERS_MAX = 10_000;

/** L-11: no more timers run in a block once they have looked at so many leaves. */
const TIMER_READS_MAX = 160_000;

/** L-24: how many transactions are looked at ahead. */
const PIECE = 256;

interface Due {
  readonly time: Nanos;
  readonly transaction: Transaction;
}

export class Engine {
  private readonly options: EngineOptions;
  private readonly overlay: Overlay;
  private readonly runner: Runner;
  private readonly recent: RecentBlocks;
  private readonly ring: BlockRing;
  private readonly timers = new TimerQueue();
  private readonly envelope: Schema<Envelope>;
  private readonly receipt: Schema<Receipt>;
  /** Timers that this block may still run, and leaves that they may look at. */
  private budget = 0;
  private readsLeft = 0;
  private receipts: Receipt[] = [];

  constructor(options: EngineOptions) {
    const { registry, chain, reader, cacheSize = CACHED_LEAVES_DEFAULT, hashSecret = NO_SECRET } = options;
    this.options = options;
    this.overlay = new Overlay(reader, cacheSize, hashSecret);
    this.recent = new RecentBlocks(chain, hashSecret);
    const context = new RunContext(this.overlay, registry, chain);
    this.runner = new Runner({
      overlay: this.overlay,
      registry,
      context,
      recent: this.recent,
      timers: this.timers,
    });
    this.ring = new BlockRing(this.overlay, reader);
    this.envelope = envelopeSchema(registry);
    this.receipt = receiptSchema(registry);
    for (const [key] of readAll(reader, registry.timerSpace)) this.timers.push(key);
    for (const [height, digest] of readAll(reader, recent)) {
      const bytes = must(options.recentList(height), `the list of recent transactions of height ${height}`);
      this.recent.restore(height, bytes, digest);
    }
  }

  /** The last height that was executed; 0 behind genesis. */
  get height(): Height {
    return this.ring.height;
  }

  /** What the state of the last height says to consensus, for whoever begins behind it. */
  consensusState(): ConsensusState {
    return this.forConsensus(this.height);
  }

  /** The next block. Its writes must be in the store before the one after it. */
  applyBlock(block: BlockInput): AppliedBlock {
    const { height, epoch } = block;
    assert(height === this.height + 1, "blocks are executed in order, each once");
    this.receipts = [];
    this.budget = this.options.blockTimersMax ?? BLOCK_TIMERS_MAX;
    this.readsLeft = TIMER_READS_MAX;
    this.overlay.age();
    advanceEpoch(this.overlay, epoch);
    this.runner.beginBlock(height, epoch);
    let clock = Nanos.of(0n);
    for (const { transaction, time } of this.inTurn(block.transactions)) {
      assert(time >= clock, "transactions come in the order of their times");
      clock = time;
      // L-10: a timer that is due at the time of a transaction runs after it.
      this.runTimers((due) => due < time);
      this.receipts.push(this.runner.runTransaction(transaction, time));
    }
    if (block.timersUntil > clock) clock = block.timersUntil;
    this.runTimers((due) => due <= block.timersUntil);
    return this.endBlock(block, clock);
  }

  /** Piece by piece, each made ready while the one before it is still to run. */
  private *inTurn(transactions: BlockInput["transactions"]): Iterable<Due> {
    let next = this.prepare(transactions.slice(0, PIECE));
    for (let at = PIECE; next.length > 0; at += PIECE) {
      const piece = next;
      next = this.prepare(transactions.slice(at, at + PIECE));
      yield* piece;
    }
  }

  private prepare(transactions: BlockInput["transactions"]): readonly Due[] {
    const { preverify } = this.options;
    const piece = transactions.map(({ txid, time, body: content }) => {
      return { time, transaction: this.transactionOf(txid, content) };
    });
    const items = preverify && piece.flatMap((it) => this.runner.rehearse(it.transaction, it.time));
    if (items !== undefined && items.length > 0) preverify?.(items);
    return piece;
  }

  /** The bytes were checked before anything was said about them; what doesn't decode was never ordered. */
  private transactionOf(txid: Txid, content: Uint8Array | Transaction): Transaction {
    if (!(content instanceof Uint8Array)) return content;
    const transaction = decodeTransaction(this.envelope, this.options.chain.hasher, content);
    assert(!isRejection(transaction), "content of an ordered transaction decodes");
    assert(equalBytes(transaction.txid, txid), "content is that of the txid");
    return transaction;
  }

  private isLive(key: TimerKey): boolean {
    return this.overlay.get(this.options.registry.timerSpace, key) !== undefined;
  }

  /** L-10, L-11: in the order of due time and id, while the block's budget lasts. */
  private runTimers(isDue: (due: Nanos) => boolean): void {
    while (this.budget > 0 && this.readsLeft > 0) {
      const next = this.timers.first((key) => this.isLive(key));
      if (next === undefined || !isDue(next.due)) return;
      this.timers.drop();
      const receipt = this.runner.runTimer(next);
      this.budget -= Math.max(1, costOfEvents(receipt.events));
      this.readsLeft -= this.runner.reads;
      this.receipts.push(receipt);
    }
  }

  private endBlock({ height, blockHash }: BlockInput, clock: Nanos): AppliedBlock {
    const { chain, commitment } = this.options;
    const { overlay, receipts } = this;
    const encodedReceipts = encodeReceipts(this.receipt, receipts);
    const root = receiptsRoot(chain, encodedReceipts);
    const list = this.recent.endBlock(height);
    if (list !== undefined) overlay.put(recent, height, list.digest);
    const expiredRecent = this.recent.expire(clock);
    for (const old of expiredRecent) overlay.remove(recent, old);
    assignJoinerSlots(overlay, clock);
    this.ring.add(height, { hash: blockHash, time: clock, receiptsRoot: root });
    overlay.commit();
    const consensus = this.forConsensus(height);
    const writes = overlay.takeChanges();
    const stateRoot = commitment.update(writes);
    return {
      height,
      receipts,
      encodedReceipts,
      receiptsRoot: root,
      writes,
      stateRoot,
      recentList: list?.bytes,
      expiredRecent,
      ...consensus,
    };
  }

  private forConsensus(height: Height): ConsensusState {
    const { overlay } = this;
    this.timers.compact((key) => this.isLive(key));
    const wanted = nextValidatorSet(overlay);
    const current = must(overlay.get(validatorSet, SINGLETON_KEY), "the set of validators").current;
    const isSame = wanted.length === current.length && wanted.every((key, i) => isSameKey(key, current[i]));
    return {
      nextTimerDue: this.timers.first((key) => this.isLive(key))?.due,
      validators: current,
      nextValidators: isSame ? undefined : wanted,
      joiners: joinersOf(overlay),
      suspends: suspendsAt(overlay, height),
      suspended: suspendedOf(overlay),
      admission: { accepts: (sender: Uint8Array) => acceptsSender(overlay, sender) },
    };
  }
}

function isSameKey(a: Uint8Array, b: Uint8Array | undefined): boolean {
  return b !== undefined && equalBytes(a, b);
}
