import { randomInt } from "node:crypto";
import { statfsSync } from "node:fs";
import { inspect } from "node:util";
import type { FinalityCertificate } from "@touchmark/consensus";
import { assert, bytesToHex, type Digest, equalBytes, type Height, must } from "@touchmark/core";
import {
  type AppliedBlock,
  admissionChanges,
  type BlockInput,
  Engine,
  LEDGER_VERSION,
  proveEntry,
  type SaltSource,
  versionsIn,
  viewOf,
} from "@touchmark/engine";
import type { LedgerSecrets } from "../config/secret-file.ts";
import { NodeError } from "../runtime/errors.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { isDamage, reportDamage } from "../storage/damage-reports.ts";
import { freeSpaceOf } from "../storage/disk-space.ts";
import { markDamaged } from "../storage/level-files/damage-marker.ts";
import { SharedVerifier } from "../verify/shared-checks.ts";
import { consensusFieldsOf } from "./block-records.ts";
import { type ChainGenesis, readChainGenesis } from "./chain-genesis.ts";
import { type ChainStorage, ChainStore, type ChainStoreOptions } from "./chain-store.ts";
import type { EntryProof } from "./prover.ts";
import { Pruner, type PruningOptions } from "./pruner.ts";
import { RecentStates } from "./recent-states.ts";
import { requireSaltSource } from "./secret-at-height.ts";
import { SnapshotServer } from "./snapshot-server.ts";
import { scrubState } from "./state-scrubber.ts";
import { hasVotedRules, loadRules } from "./supported-version.ts";
import type { BlockRecord, OutcomeRecord } from "./tables.ts";

/** The random seed of the engine's in-memory hash tables consists of 32-bit words. */
const SECRET_WORD_RANGE = 2 ** 32;

export interface ExecutorOptions extends ChainStoreOptions, PruningOptions, Partial<LedgerSecrets> {
  readonly genesis: Uint8Array;
  /** N-551: the free space that leases (N-700) must leave. */
  readonly freeBytesMin?: number;
}

export interface BlockResult {
  readonly outcome: OutcomeRecord;
  /** The keys of changed state entries that can affect which senders may send transactions. */
  readonly admissionChanges: readonly Uint8Array[];
  /** Duration of the write to the block log and the write buffer. */
  readonly writeMs: number;
}

/** The faults of one handler in one block. `cause` and `stack` describe the first. */
export interface FaultReport {
  readonly height: Height;
  readonly handler: string;
  readonly count: number;
  /** The txid or the timer's id, in hex. */
  readonly cause: string;
  readonly stack: string;
}

/** Grouped, because any sender can repeat a fault thousands of times in a block. */
function faultReports({ height, faults }: AppliedBlock): readonly FaultReport[] {
  return [...Map.groupBy(faults, (it) => it.handler)].map(([handler, all]) => {
    const { cause, error } = must(all[0], "a fault");
    const stack = error instanceof Error ? `${error.stack}` : inspect(error);
    return { height, handler, count: all.length, cause: bytesToHex(cause), stack };
  });
}

/** N-41: runs the state engine on the chain database. A result is durable after the next flush. */
export class BlockExecutor {
  readonly start: ChainGenesis;
  readonly store: ChainStore;
  readonly snapshots: SnapshotServer;
  readonly verifier = new SharedVerifier();
  readonly pruner: Pruner;
  /** L-50: called after a block in which handlers faulted, once for each handler. */
  onFault: (report: FaultReport) => void = () => undefined;
  private readonly engine: Engine;
  private readonly recentStates: RecentStates;
  private scrubbing: Iterator<undefined> | undefined;

  private constructor(start: ChainGenesis, store: ChainStore, options: ExecutorOptions) {
    this.start = start;
    this.store = store;
    const spareBytes = () => freeSpaceOf(statfsSync(store.path)).bytes - (options.freeBytesMin ?? 0);
    this.snapshots = new SnapshotServer(start.chain, store, spareBytes);
    this.pruner = new Pruner(store, options);
    this.recentStates = new RecentStates(store, start);
    const { reader, commitment, recentList } = store.state;
    this.engine = new Engine({
      ledger: start.ledger,
      chain: { ...start.chain, verifier: this.verifier },
      preverify: (items) => this.verifier.preverify(items),
      reader,
      commitment,
      recentList,
      containsFaults: true,
      hashSecret: [randomInt(SECRET_WORD_RANGE), randomInt(SECRET_WORD_RANGE)],
    });
  }

  static async open(
    ledger: NodeLedger,
    options: ExecutorOptions,
    storage?: ChainStorage,
  ): Promise<BlockExecutor> {
    const start = readChainGenesis(ledger, options.genesis, options);
    const store = await ChainStore.open(options, start, storage);
    try {
      const executor = new BlockExecutor(start, store, options);
      for (const { block, bodies } of store.unflushed.splice(0)) {
        // Consensus delivers the block again, and the node then decides how to continue (N-368).
        if (executor.versionOf(block) < LEDGER_VERSION) break;
        executor.execute(block, bodies);
      }
      store.flush();
      return executor;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  /** The ledger version under which the next block runs. */
  versionOf(block: BlockRecord): number {
    return versionsIn(viewOf(this.store.state.store), block).active;
  }

  /** Executes the next block. For a height that is already executed, returns the stored outcome. */
  execute(
    block: BlockRecord,
    bodies: readonly Uint8Array[],
    isCheckpoint = false,
    encodedBlock?: Uint8Array,
  ): BlockResult {
    const { height, blockHash } = block;
    if (height <= this.store.height) {
      const outcome = this.store.outcome(height);
      this.requireMatch(outcome.blockHash, blockHash, `a different block was executed at height ${height}`);
      if (isCheckpoint) this.snapshots.pin(height);
      return { outcome, admissionChanges: [], writeMs: 0 };
    }

    assert(height === this.store.height + 1, "blocks must be delivered in order");
    this.requireMatch(
      this.latestBlockHash(),
      block.parentBlockHash,
      `the block at height ${height} does not extend the previous block`,
    );

    // N-371: this is where an outdated node stops.
    loadRules(this.start.ledger, this.store.state.store, this.store.path, block);
    const { secret } = this.requireSalts(height);
    // T-18: the switch discards the old tree, which a restart needs until this block is durable.
    if (!equalBytes(secret, this.store.state.commitment.keying.secret)) this.store.flushWithTree();

    const applied = this.engine.applyBlock(inputOf(block, bodies));
    const changes = admissionChanges(this.store.state.store, applied.writes);
    const outcome = outcomeOf(block, applied);

    const executedAt = performance.now();
    this.store.append({ block, encodedBlock, bodies, applied, outcome });
    const writeMs = performance.now() - executedAt;

    this.recentStates.clear();
    if (isCheckpoint) this.snapshots.pin(height);
    for (const report of faultReports(applied)) this.onFault(report);
    return { outcome, admissionChanges: changes, writeMs };
  }

  /** N-397: returns the state root that `execute` would produce, or undefined if it would not execute the block. */
  speculate(block: BlockRecord, bodies: readonly Uint8Array[]): Digest | undefined {
    const { height, parentBlockHash } = block;
    const isNext = height === this.store.height + 1 && equalBytes(this.latestBlockHash(), parentBlockHash);
    // N-371: only a decided block may start an upgrade, which can stop the node or change its modules.
    const { from, active } = versionsIn(viewOf(this.store.state.store), block);
    if (!isNext || from === height || active !== LEDGER_VERSION) return undefined;
    if (!hasVotedRules(viewOf(this.store.state.store))) return undefined;
    return this.engine.speculate(inputOf(block, bodies));
  }

  /** Y-1: returns the outcome of a final height, or undefined if this node does not have its state. */
  adopt({ height, stateRoot }: FinalityCertificate): BlockResult | undefined {
    this.engine.discardSpeculation();
    // The local state may already show that a download would be useless.
    if (height > this.store.height) this.requireSalts(height);
    if (height > this.store.height || !this.store.hasOutcome(height)) return undefined;
    const outcome = this.store.outcome(height);
    this.requireMatch(outcome.stateRoot, stateRoot, `height ${height} is final with a different state root`);
    this.snapshots.pin(height);
    return { outcome, admissionChanges: [], writeMs: 0 };
  }

  /** N-49, N-700: declares that no restart will need the heights below this one. Peers may still need them. */
  allowPruning(below: Height): void {
    const { firstNeeded } = this.snapshots;
    this.pruner.allowPruning(below < firstNeeded ? below : firstNeeded);
  }

  /** T-7: proves the value or the absence of an entry in the latest state. */
  prove(key: Uint8Array) {
    this.engine.hideSpeculation();
    const { commitment, head, reader } = this.store.state;
    return { height: head.height, stateRoot: head.root, ...proveEntry(commitment, reader, key) };
  }

  /** N-452, N-453: proves entries at this height if the node can return to it, and otherwise in the latest state. */
  proveAll(keys: readonly Uint8Array[], height?: Height): readonly EntryProof[] {
    this.engine.hideSpeculation();
    const earlier = height === undefined ? undefined : this.recentStates.prove(keys, height);
    return earlier ?? keys.map((key) => this.prove(key));
  }

  /** T-18: does one step towards the next ledger secret, if there is one. Returns the share that is done. */
  prepareRotation(): number | undefined {
    this.engine.hideSpeculation();
    return this.store.state.prepareRotation(this.start.chain);
  }

  /** T-17: does one step of the scrubber. Returns true at the end of a pass, which damage also ends. */
  scrub(): boolean {
    this.engine.hideSpeculation();
    const { state, database, path } = this.store;
    this.scrubbing ??= scrubState(this.start.ledger.catalog, state, database);
    try {
      if (this.scrubbing.next().done !== true) return false;
    } catch (error) {
      if (!isDamage(error)) throw error;
      reportDamage(error);
      // Other threads read entries without the tree. The marker stops them.
      if (error.code === "STORE_CORRUPT") markDamaged(path, error.detail ?? error.at);
    }
    this.scrubbing = undefined;
    return true;
  }

  private requireSalts(height: Height): SaltSource {
    return requireSaltSource(this.start.chain, viewOf(this.store.state.store), height);
  }

  private latestBlockHash(): Digest {
    const { height } = this.store;
    return height === 0 ? this.start.genesis.digest : this.store.outcome(height).blockHash;
  }

  private requireMatch(local: Digest, agreed: Digest, detail: string): void {
    if (!equalBytes(local, agreed)) throw new NodeError("STATE_DIVERGED", { at: this.store.path, detail });
  }
}

export function inputOf(block: BlockRecord, bodies: readonly Uint8Array[]): BlockInput {
  assert(bodies.length === block.transactions.length, "each transaction must have a body");
  const transactions = block.transactions.map(({ txid, time }, i) => {
    return { txid, time, body: must(bodies[i], "the body of a transaction") };
  });
  return { ...block, transactions };
}

export function outcomeOf({ height, epoch, blockHash }: BlockRecord, applied: AppliedBlock): OutcomeRecord {
  const { stateRoot, receiptsRoot, receipts } = applied;
  const events = receipts.reduce((sum, it) => sum + it.events.length, 0);
  const counts = { receipts: receipts.length, events };
  return { height, epoch, blockHash, stateRoot, receiptsRoot, ...counts, ...consensusFieldsOf(applied) };
}
