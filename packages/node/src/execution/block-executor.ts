import { randomInt } from "node:crypto";
import { defaultParams, type FinalityCertificate } from "@touchmark/consensus";
import { assert, type Digest, equalBytes, type Height, must } from "@touchmark/core";
import {
  type AppliedBlock,
  admissionChanges,
  Engine,
  keyHashOf,
  PROGRAM_VERSION,
  registry,
  versionAt,
  viewOf,
} from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { SharedVerifier } from "../verify/shared-checks.ts";
import { type ChainGenesis, readChainGenesis, toValidatorKeys } from "./chain-genesis.ts";
import { ChainStore } from "./chain-store.ts";
import type { ExecutorThreadData } from "./executor-protocol.ts";
import { Pruner } from "./pruner.ts";
import { StateCopies } from "./state-copies.ts";
import type { BlockRecord, OutcomeRecord } from "./tables.ts";

/** A secret is words of 32 bits. */
const SECRETS = 2 ** 32;

export interface BlockAnswer {
  readonly outcome: OutcomeRecord;
  /** Keys in the store of leaves that verdicts over senders follow from. */
  readonly admissionChanges: readonly Uint8Array[];
  /** How long it took to make it durable. */
  readonly writeMs: number;
}

/** N-41: the engine on the chain database: what it answers is durable. */
export class BlockExecutor {
  readonly start: ChainGenesis;
  readonly store: ChainStore;
  /** N-46 */
  readonly copies: StateCopies;
  /** N-62 */
  readonly verifier = new SharedVerifier();
  /** N-49: none where every block is kept. */
  readonly pruner: Pruner | undefined;
  private readonly engine: Engine;

  private constructor(
    start: ChainGenesis,
    store: ChainStore,
    { copies, pruner }: Pick<BlockExecutor, "copies" | "pruner">,
  ) {
    this.start = start;
    this.store = store;
    this.copies = copies;
    this.pruner = pruner;
    const { store: reader, commitment, recentList } = store.state;
    this.engine = new Engine({
      registry,
      chain: { ...start.chain, verifier: this.verifier },
      foresee: (items) => this.verifier.foresee(items),
      reader,
      commitment,
      recentList,
      hashSecret: [randomInt(SECRETS), randomInt(SECRETS)],
    });
  }

  static async open({
    genesis,
    copyEvery,
    retention,
    ...options
  }: ExecutorThreadData): Promise<BlockExecutor> {
    const start = readChainGenesis(genesis);
    const store = await ChainStore.open(options, start);
    const { snapshotEvery } = defaultParams(start.genesis.validators.length);
    const copies = new StateCopies(start.chain, store.state.store, {
      directory: `${options.path}.copies`,
      every: copyEvery ?? snapshotEvery,
    });
    await copies.restore();
    const pruner = retention && new Pruner(store, copies, retention);
    return new BlockExecutor(start, store, { copies, pruner });
  }

  /** The next block, or, of a height that is executed already, what it came to. */
  execute(block: BlockRecord, contents: readonly Uint8Array[]): BlockAnswer {
    const { height, blockHash } = block;
    if (height <= this.store.height) {
      const outcome = this.store.outcome(height);
      this.check(outcome.blockHash, blockHash, `another block was executed at height ${height}`);
      return { outcome, admissionChanges: [], writeMs: 0 };
    }
    assert(height === this.store.height + 1, "blocks are delivered in order");
    assert(contents.length === block.transactions.length, "each transaction comes with its content");
    this.check(this.newestHash(), block.parentBlockHash, `the block of height ${height} doesn't follow`);
    this.needVersion(height);
    const transactions = block.transactions.map(({ txid, time }, i) => {
      return { txid, time, content: must(contents[i], "a content") };
    });
    const applied = this.engine.applyBlock({ ...block, transactions });
    const changes = admissionChanges(this.store.state.store, applied.writes);
    const outcome = outcomeOf(block, applied);
    const executedAt = performance.now();
    this.store.append({ block, contents, applied, outcome });
    const writeMs = performance.now() - executedAt;
    this.copies.written(height);
    return { outcome, admissionChanges: changes, writeMs };
  }

  /** Y-1: what the final height came to; none where its state isn't here. */
  adopt({ height, stateRoot }: FinalityCertificate): BlockAnswer | undefined {
    if (height > this.store.height || !this.store.knows(height)) return undefined;
    const outcome = this.store.outcome(height);
    this.check(outcome.stateRoot, stateRoot, `height ${height} is final with another root`);
    return { outcome, admissionChanges: [], writeMs: 0 };
  }

  /** T-7: a leaf of the newest state, or that it isn't there. */
  prove(key: Uint8Array) {
    const { commitment, head, store } = this.store.state;
    const proof = commitment.tree.prove(keyHashOf(this.start.chain.hasher, key));
    return { head, leaf: store.get(key), proof };
  }

  /** L-18: whoever goes on with what it knows comes to another state than the others, and signs it. */
  private needVersion(height: Height): void {
    const version = versionAt(viewOf(this.store.state.store), height);
    if (version <= PROGRAM_VERSION) return;
    const what = `height ${height} needs version ${version}, and the newest one here is ${PROGRAM_VERSION}`;
    throw new NodeError("PROGRAM_OUTDATED", { at: this.store.path, what });
  }

  private newestHash(): Digest {
    const { height } = this.store;
    return height === 0 ? this.start.genesis.digest : this.store.outcome(height).blockHash;
  }

  private check(here: Digest, agreed: Digest, what: string): void {
    if (!equalBytes(here, agreed)) throw new NodeError("CHAIN_CONTRADICTED", { at: this.store.path, what });
  }
}

function outcomeOf({ height, epoch, blockHash }: BlockRecord, applied: AppliedBlock): OutcomeRecord {
  const { stateRoot, receiptsRoot, receipts, nextTimerDue, nextValidators, suspends } = applied;
  return {
    height,
    epoch,
    blockHash,
    stateRoot,
    receiptsRoot,
    receipts: receipts.length,
    events: receipts.reduce((sum, { events }) => sum + events.length, 0),
    nextTimerDue,
    validators: toValidatorKeys(applied.validators),
    nextValidators: nextValidators && toValidatorKeys(nextValidators),
    joiners: toValidatorKeys(applied.joiners),
    suspends,
    suspended: toValidatorKeys(applied.suspended),
  };
}
