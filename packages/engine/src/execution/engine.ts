/**
 * Executes blocks. For each block the engine:
 *
 * 1. starts an upgrade that is due (L-18), and switches to the next validator set if the block starts an epoch (L-19);
 * 2. runs each transaction in order, preceded by the timers due before its timestamp (L-10);
 * 3. runs the remaining timers due up to the block's `timersUntil`;
 * 4. records the block's transaction list (L-4), its hash (L-16) and its ledger header (L-34);
 * 5. returns one batch of writes and the new state root.
 *
 * No input from a sender can stop the engine: every transaction and timer produces a receipt, even if its
 * handler has a bug (L-50). After any other failed assertion, halting is safer than producing a wrong root.
 */
import {
  assert,
  concatBytes,
  type Digest,
  type Epoch,
  equalBytes,
  Height,
  isRejection,
  must,
  Nanos,
  type Schema,
  type SignedItem,
  type Txid,
} from "@touchmark/core";
import type { Commitment } from "../store/commitment.ts";
import { type HashSecret, NO_SECRET } from "../store/key-table.ts";
import { SINGLETON_KEY } from "../store/keyspace.ts";
import { DEFAULT_CACHE_SIZE, Overlay } from "../store/overlay.ts";
import { type Reader, viewOf, type Write } from "../store/store.ts";
import { UndoLog } from "../store/undo-log.ts";
import { acceptsSender } from "./admission.ts";
import { RunContext } from "./context.ts";
import { type HandlerFault, isFatal } from "./fault.ts";
import { type LedgerHead, ledgerHead, nextHead, txidsDigest } from "./ledger-header.ts";
import { BlockRing } from "./limits/block-ring.ts";
import { type ConsensusSettings, consensusSettingsOf } from "./limits/consensus-settings.ts";
import { settleParameters } from "./limits/settle-parameters.ts";
import type { Chain, SaltSource } from "./module.ts";
import {
  type EncodedEvents,
  encodeReceipts,
  type Receipt,
  type StoredSchemas,
  storedSchemas,
} from "./receipt.ts";
import { receiptDigests, receiptsRoot } from "./receipt-digest.ts";
import { RecentTransactions, recent } from "./recent-transactions.ts";
import type { Ledger, Registry } from "./registry.ts";
import { Runner, type TimedTransaction } from "./runner.ts";
import { rotateSecretIfAgreed, rotationAt, saltSourceAt } from "./secret-rotation.ts";
import { retryParkedTimers } from "./timers/parked-timers.ts";
import { TimerRunner } from "./timers/timer-runner.ts";
import { decodeTransaction, type Envelope, envelopeSchema, type Transaction } from "./transaction.ts";
import {
  advanceEpoch,
  assignJoinerSlots,
  joinersOf,
  type KeyChange,
  nextValidatorSet,
  readValidatorSet,
  recoverValidators,
  suspendedOf,
  suspendsAt,
} from "./validators.ts";
import { blockTimeOf, blockWaivers, isSuspendedKey, versionsIn, versionsOf } from "./versions.ts";
import { versions } from "./versions-record.ts";

/** A block as delivered by consensus, with its transaction bodies. */
export interface BlockInput {
  readonly height: Height;
  readonly epoch: Epoch;
  readonly blockHash: Digest;
  /** Timers due at or before this time run in this block. */
  readonly timersUntil: Nanos;
  readonly transactions: readonly {
    readonly txid: Txid;
    readonly time: Nanos;
    readonly body: Uint8Array | Transaction;
  }[];
  /** K-2: present in a recovery block. */
  readonly keyChanges?: readonly KeyChange[] | undefined;
}

/** Tells the mempool whether the state accepts transactions from a key. */
export interface SenderAdmission {
  accepts(sender: Uint8Array): boolean;
}

/** The part of the state that consensus depends on. */
export interface ConsensusState {
  readonly nextTimerDue: Nanos | undefined;
  /** The validators of the block's epoch, in ascending key order. */
  readonly validators: readonly Uint8Array[];
  /** Undefined if the next epoch keeps the same validators. */
  readonly nextValidators: readonly Uint8Array[] | undefined;
  readonly nextSettings: ConsensusSettings;
  readonly joiners: readonly Uint8Array[];
  readonly suspends: boolean;
  readonly suspended: readonly Uint8Array[];
  readonly admission: SenderAdmission;
}

/** The caller must store `writes` and `recentList` atomically before it applies the next block. */
export interface AppliedBlock extends ConsensusState {
  readonly height: Height;
  readonly receipts: readonly Receipt[];
  /** N-390: without their events. */
  readonly encodedReceipts: readonly Uint8Array[];
  readonly encodedEvents: readonly Uint8Array[];
  /** L-33: the concatenated digests of the receipts. */
  readonly receiptDigests: Uint8Array;
  readonly receiptsRoot: Digest;
  readonly head: LedgerHead;
  readonly writes: readonly Write[];
  readonly stateRoot: Digest;
  /** The block's transaction list, which the engine needs at startup. Undefined for an empty block. */
  readonly recentList: Uint8Array | undefined;
  /** Heights whose recent-transaction lists can be deleted. */
  readonly expiredRecent: readonly Height[];
  /** L-50: the caller must alert its operator to these. */
  readonly faults: readonly HandlerFault[];
}

export interface EngineOptions {
  readonly ledger: Ledger;
  readonly chain: Chain;
  readonly reader: Pick<Reader, "get">;
  readonly commitment: Commitment;
  /** Returns the `recentList` that the block at this height produced. */
  readonly recentList: (height: Height) => Uint8Array | undefined;
  readonly cacheSize?: number;
  /** A random seed that protects the in-memory hash tables from flooding. It does not affect results. */
  readonly hashSecret?: HashSecret;
  /**
   * L-24: receives the chip signatures that upcoming transactions are expected to verify. The node verifies
   * them in parallel and caches the results for `chain.verifier`. It does not affect the block's outcome.
   */
  readonly preverify?: (items: readonly SignedItem[]) => void;
  /** L-11: the timer budget per block. Must be the same on every node of a chain. */
  readonly blockTimersMax?: number;
  /** L-50: set by nodes. Without it, a fault in a handler throws, so that a test or fuzzer fails. */
  readonly containsFaults?: boolean;
}

/** L-11: the default timer budget per block. Timers beyond it run first in the next block. */
export const BLOCK_TIMERS_MAX = 10_000;

/** L-11: a block runs no more timers once they have cost this many quota units. */
export const BLOCK_TIMER_COST_MAX = 10_000;

/** L-24: the number of transactions decoded and preverified ahead of execution. */
const LOOKAHEAD = 256;

/** A handler wrote a record, event or refusal that does not match its schema. */
class InvalidOutput extends Error {}

/** The result of a block before the commitment is updated. */
type BlockOutput = Omit<AppliedBlock, "stateRoot">;

interface Speculation {
  readonly block: BlockInput;
  readonly applied: AppliedBlock;
  /** Whether the commitment includes the block's writes. */
  isInCommitment: boolean;
}

export class Engine {
  private readonly options: EngineOptions;
  private execution: Execution;
  private speculation: Speculation | undefined;

  constructor(options: EngineOptions) {
    this.options = options;
    this.execution = new Execution(options);
  }

  /** The last executed height, or 0 after genesis. A speculative block does not count. */
  get height(): Height {
    return Height.of(this.execution.height - (this.speculation === undefined ? 0 : 1));
  }

  /** The consensus-relevant state at the last executed height. Used at startup. */
  consensusState(): ConsensusState {
    this.discardSpeculation();
    return this.execution.consensusStateAt(this.height);
  }

  /** Executes the next block. The writes of the previous block must already be in the store. */
  applyBlock(block: BlockInput): AppliedBlock {
    const { commitment, reader, ledger } = this.options;
    // N-1020: the caches hold the keyspaces and schemas of the previous custom modules.
    if (this.execution.operations !== ledger.registry.operations) {
      this.discardSpeculation();
      this.execution = new Execution(this.options);
    }
    const speculation = this.keepSpeculationOf(block);
    if (speculation === undefined) {
      const output = this.run(block, false);
      const { execution } = this;
      if (execution.startsSecret(block.height)) commitment.resalt(execution.salts, reader);
      return { ...output, stateRoot: commitment.update(output.writes) };
    }
    if (!speculation.isInCommitment) commitment.update(speculation.applied.writes);
    this.execution.undo.commit();
    this.speculation = undefined;
    return speculation.applied;
  }

  /**
   * N-397: executes a candidate for the next block and returns its state root, or undefined if execution
   * throws or the block starts a new ledger secret. `applyBlock` reuses the result for the same block, and discards it for any other. Until then, do not
   * use the `admission` of an earlier result, and call `hideSpeculation` before reading the commitment.
   */
  speculate(block: BlockInput): Digest | undefined {
    const repeated = this.keepSpeculationOf(block);
    if (repeated !== undefined) return repeated.applied.stateRoot;
    // L-59: the commitment could not return to the old salts.
    if (this.execution.startsSecret(block.height)) return undefined;
    try {
      const output = this.run(block, true);
      const stateRoot = this.options.commitment.update(output.writes);
      this.speculation = { block, applied: { ...output, stateRoot }, isInCommitment: true };
      return stateRoot;
    } catch {
      // Only a decided block may stop the node. The undo log covers neither an unfinished block, nor a damaged
      // entry in the cache (T-17).
      this.execution = new Execution(this.options);
      return undefined;
    }
  }

  /** Returns the commitment to the last executed height. The speculative result can still be reused. */
  hideSpeculation(): void {
    if (this.speculation?.isInCommitment !== true) return;
    this.options.commitment.undo();
    this.speculation.isInCommitment = false;
  }

  discardSpeculation(): void {
    this.hideSpeculation();
    this.execution.undo.rollback();
    this.speculation = undefined;
  }

  /** Returns the pending speculation if it is of this block, and otherwise discards it. */
  private keepSpeculationOf(block: BlockInput): Speculation | undefined {
    if (this.speculation !== undefined && !isSameBlock(this.speculation.block, block)) {
      this.discardSpeculation();
    }
    return this.speculation;
  }

  /** T-17: the output may depend on a damaged entry, until the commitment has accepted its writes. */
  private run(block: BlockInput, isSpeculative: boolean): BlockOutput {
    const attempt = (validatesOutput: boolean): BlockOutput => {
      if (isSpeculative) this.execution.undo.start();
      const execute = () => this.execution.applyBlock(block, validatesOutput);
      return this.options.commitment.deferChecks?.(execute) ?? execute();
    };
    try {
      return attempt(false);
    } catch (error) {
      if (!(error instanceof InvalidOutput)) throw error;
      // L-50: output is encoded once per block, for speed. Only a second run can tell which handler is at fault.
      this.execution = new Execution(this.options);
      return attempt(true);
    }
  }
}

/** Compares every input of execution. A txid is the hash of its body. Recovery blocks never match. */
function isSameBlock(a: BlockInput, b: BlockInput): boolean {
  return (
    a.height === b.height &&
    a.epoch === b.epoch &&
    equalBytes(a.blockHash, b.blockHash) &&
    a.timersUntil === b.timersUntil &&
    a.keyChanges === undefined &&
    b.keyChanges === undefined &&
    a.transactions.length === b.transactions.length &&
    a.transactions.every(({ txid, time }, i) => {
      const other = b.transactions[i];
      return other?.time === time && equalBytes(other.txid, txid);
    })
  );
}

/**
 * The in-memory state of an engine, all of which is loaded from the store. Whatever outlasts a block and affects
 * results must record its changes in `undo`.
 */
class Execution {
  readonly undo = new UndoLog();
  readonly operations: Registry["operations"];
  /** Has the ledger secret of the last block that was started. Its hasher charges no quota. */
  salts: SaltSource;
  private readonly options: EngineOptions;
  private readonly overlay: Overlay;
  private readonly runner: Runner;
  private readonly recent: RecentTransactions;
  private readonly ring: BlockRing;
  private readonly context: RunContext;
  private readonly timers: TimerRunner;
  private readonly envelope: Schema<Envelope>;
  private readonly stored: StoredSchemas;
  /** The remaining timer budget of the current block, in timers and in quota units. */
  private timersLeft = 0;
  private timerCostLeft = 0;
  private receipts: Receipt[] = [];
  /** One item for each receipt. */
  private events: EncodedEvents[] = [];

  constructor(options: EngineOptions) {
    const { ledger, chain, reader, cacheSize = DEFAULT_CACHE_SIZE, hashSecret = NO_SECRET } = options;
    const { registry } = ledger;
    const { undo } = this;

    this.options = options;
    this.operations = registry.operations;
    this.salts = chain;
    this.overlay = new Overlay(reader, cacheSize, hashSecret, undo);
    this.recent = new RecentTransactions(chain, hashSecret, undo);

    const context = new RunContext(this.overlay, ledger, chain);
    context.containsFaults = options.containsFaults === true;
    this.context = context;
    this.timers = new TimerRunner({ overlay: this.overlay, registry, context });
    this.runner = new Runner({
      encodeOutput: (encode) => this.encodeOutput(encode),
      overlay: this.overlay,
      ledger,
      chain,
      context,
      recent: this.recent,
      timers: this.timers,
    });

    this.ring = new BlockRing(this.overlay, undo);
    this.envelope = envelopeSchema(registry);
    this.stored = storedSchemas(ledger);

    this.restoreRecentLists(options);
  }

  private restoreRecentLists(options: EngineOptions): void {
    // L-92: a list expires before its block leaves the ring. These entries are read once, so they bypass the cache.
    const stored = viewOf(options.reader);
    for (const height of this.ring.heights()) {
      const digest = stored.get(recent, height);
      if (digest === undefined) continue;
      const bytes = must(options.recentList(height), `the recent-transaction list of height ${height}`);
      this.recent.restore(height, bytes, digest);
    }
  }

  get height(): Height {
    return this.ring.height;
  }

  startsSecret(height: Height): boolean {
    return rotationAt(this.overlay, height)?.from === height;
  }

  applyBlock(block: BlockInput, validatesOutput: boolean): BlockOutput {
    const { height, epoch } = block;
    assert(
      height === this.height + 1,
      `blocks must be executed in order: expected height ${this.height + 1}, got ${height}`,
    );

    this.receipts = [];
    this.events = [];
    this.timersLeft = this.options.blockTimersMax ?? BLOCK_TIMERS_MAX;
    this.timerCostLeft = BLOCK_TIMER_COST_MAX;
    this.overlay.evict();
    this.salts = must(saltSourceAt(this.options.chain, this.overlay, height), "the ledger secret");
    this.context.salts = { ...this.context.chain, secret: this.salts.secret };

    this.activateUpgrade(block);
    advanceEpoch(this.overlay, epoch);
    // K-2: the operators checked the new keys against the parent's state, so no timer may run first.
    this.applyKeyChanges(block);

    this.runner.beginBlock(height, epoch, block.blockHash);
    this.context.validatesOutput = validatesOutput;
    this.timers.beginBlock(block.timersUntil);
    this.context.blockClock = blockTimeOf(block);

    this.runTransactions(block);
    this.runTimers((due) => due <= block.timersUntil);
    return this.endBlock(block, this.context.blockClock);
  }

  /** Has an effect only in the first block of an upgrade. */
  private activateUpgrade(block: BlockInput): void {
    const rules = versionsIn(this.overlay, block);
    if (rules.from !== block.height) return;

    settleParameters(this.options.ledger.catalog, this.overlay);
    this.overlay.put(versions, SINGLETON_KEY, rules);
    // L-52: the upgrade may fix the bug that parked them.
    retryParkedTimers(this.overlay);
  }

  /** Replaces or removes the validator keys that a recovery block names. */
  private applyKeyChanges(block: BlockInput): void {
    const { keyChanges } = block;
    if (keyChanges === undefined) return;

    const removesUnsuspendedKey = keyChanges.some(
      (it) => it.next === undefined && !isSuspendedKey(this.overlay, it.previous),
    );
    if (removesUnsuspendedKey) {
      blockWaivers(this.overlay, blockTimeOf(block), this.context.parameter("versionDelay"));
    }
    recoverValidators(this.overlay, keyChanges);
  }

  /** Runs the block's transactions, and the timers that are due before each of them. */
  private runTransactions(block: BlockInput): void {
    let clock = Nanos.of(0n);
    let done = 0;
    const sendersLeft = () =>
      block.transactions.slice(done).map(({ txid, body }) => this.decodeBody(txid, body).sender);

    for (const { transaction, time } of this.withLookahead(block.transactions)) {
      assert(time >= clock, "transactions must be in timestamp order");
      clock = time;

      // L-10: a timer due exactly at a transaction's timestamp runs after the transaction.
      this.runTimers((due) => due < time);
      const { receipt, events } = this.runner.runTransaction(transaction, time, sendersLeft);
      this.receipts.push(receipt);
      this.events.push(events);
      done++;
    }
  }

  /** L-24: yields the transactions in order, decoding and preverifying LOOKAHEAD transactions ahead. */
  private *withLookahead(transactions: BlockInput["transactions"]): Iterable<TimedTransaction> {
    let next = this.prepare(transactions.slice(0, LOOKAHEAD));
    for (let offset = LOOKAHEAD; next.length > 0; offset += LOOKAHEAD) {
      const batch = next;
      next = this.prepare(transactions.slice(offset, offset + LOOKAHEAD));
      yield* batch;
    }
  }

  private prepare(transactions: BlockInput["transactions"]): readonly TimedTransaction[] {
    const { preverify } = this.options;
    const batch = transactions.map(({ txid, time, body }) => ({
      time,
      transaction: this.decodeBody(txid, body),
    }));
    const items = preverify && this.runner.signaturesOf(batch);
    if (items !== undefined && items.length > 0) preverify?.(items);
    return batch;
  }

  /** Validators decode a transaction before they submit it for ordering, so a failure here is a bug. */
  private decodeBody(txid: Txid, body: Uint8Array | Transaction): Transaction {
    if (!(body instanceof Uint8Array)) return body;
    const transaction = decodeTransaction(this.envelope, this.options.chain.hasher, body);
    assert(!isRejection(transaction), "the body of an ordered transaction must decode");
    assert(equalBytes(transaction.txid, txid), "a transaction body must match its txid");
    return transaction;
  }

  /** L-10, L-11: runs due timers in order of due time and id until the block's budget is spent. */
  private runTimers(isDue: (due: Nanos) => boolean): void {
    while (this.timersLeft > 0 && this.timerCostLeft > 0) {
      const step = this.timers.step(isDue);
      if (step === undefined) return;
      const { receipt } = step;
      this.timersLeft--;
      if (receipt === undefined) continue;
      this.timerCostLeft -= this.context.work.cost;
      this.receipts.push(receipt);
      this.events.push(this.encodeOutput(() => this.context.encodeEvents(receipt.events)));
    }
  }

  private encodeOutput<T>(encode: () => T): T {
    try {
      return encode();
    } catch (error) {
      this.overlay.rethrowReadFailure();
      const { containsFaults, validatesOutput } = this.context;
      throw containsFaults && !validatesOutput && !isFatal(error) ? new InvalidOutput() : error;
    }
  }

  private endBlock({ height, blockHash, transactions }: BlockInput, clock: Nanos): BlockOutput {
    const { chain, ledger } = this.options;
    const { overlay, receipts, events } = this;

    const encoded = this.encodeOutput(() => encodeReceipts(this.stored, receipts, events));
    const digests = receiptDigests(this.salts, ledger, receipts, events);
    const root = receiptsRoot(chain, digests);

    const list = this.recent.endBlock(height);
    if (list !== undefined) overlay.put(recent, height, list.digest);
    const expiredRecent = this.recent.expire(clock);
    for (const old of expiredRecent) overlay.remove(recent, old);

    assignJoinerSlots(overlay, clock);
    rotateSecretIfAgreed(overlay, height);

    this.ring.add(height, { hash: blockHash, time: clock, receiptsRoot: root });
    const txids = transactions.map((it) => it.txid);
    const header = {
      height,
      blockHash,
      time: clock,
      receiptsRoot: root,
      txidsDigest: txidsDigest(chain, txids),
    };
    const head = nextHead(chain, overlay.get(ledgerHead, SINGLETON_KEY), header);
    overlay.put(ledgerHead, SINGLETON_KEY, head);
    overlay.commit();

    const consensus = this.consensusStateAt(height);
    const writes = this.encodeOutput(() => overlay.takeChanges());
    return {
      height,
      receipts,
      ...encoded,
      receiptDigests: digests,
      receiptsRoot: root,
      head,
      writes,
      recentList: list?.bytes,
      expiredRecent,
      faults: this.context.faults,
      ...consensus,
    };
  }

  consensusStateAt(height: Height): ConsensusState {
    const { overlay } = this;
    const set = readValidatorSet(overlay);
    const current = set.retired ?? set.current;
    const next = set.retired === undefined ? nextValidatorSet(overlay) : set.current;
    const isUnchanged = equalBytes(concatBytes(...next), concatBytes(...current));
    return {
      nextTimerDue: this.timers.nextDue(overlay.get(ledgerHead, SINGLETON_KEY)?.header.time),
      validators: current,
      nextValidators: isUnchanged ? undefined : next,
      nextSettings: consensusSettingsOf(versionsOf(overlay).active, (name) => this.context.parameter(name)),
      joiners: joinersOf(overlay),
      suspends: suspendsAt(overlay, height),
      suspended: suspendedOf(overlay),
      admission: { accepts: (sender: Uint8Array) => acceptsSender(overlay, sender) },
    };
  }
}
