/** Produces blocks in this process, without a node, so that benchmarks can replay them. */

import { cpSync } from "node:fs";
import type { SignedTransaction } from "@touchmark/client";
import {
  assert,
  concatBytes,
  type Digest,
  Epoch,
  equalBytes,
  Height,
  MILLISECOND,
  Nanos,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { homePaths, readGenesis } from "@touchmark/node/config/home";
import { BlockExecutor, type ExecutorOptions } from "@touchmark/node/execution/block-executor";
import type { BlockRecord, OutcomeRecord } from "@touchmark/node/execution/tables";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { RAISED_BUDGET, TestNetwork } from "../../test/support/network.ts";
import { FACTORY_PARAMETERS, FACTORY_PARTICIPANTS } from "../net/factory-participants.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import { Accounts } from "./accounts.ts";

/** L-9: one process produces blocks much faster than a network does. */
const PARAMETERS = { ...RAISED_BUDGET, ...FACTORY_PARAMETERS, quotaOps: "1000000" };
const ROOTS = ["stateRoot", "receiptsRoot"] as const;

type Roots = Pick<OutcomeRecord, (typeof ROOTS)[number]>;

export interface ProducedBlock {
  readonly block: BlockRecord;
  readonly bodies: readonly Uint8Array[];
  readonly outcome: Roots;
}

/** The state at height 0. It is only ever copied, so several chains can start from it. */
export interface InitialState {
  /** A node's home. */
  readonly home: string;
  /** Provides the genesis and its keys. No node starts. */
  readonly network: TestNetwork;
  readonly accounts: Accounts;
}

export interface ProducedChain {
  readonly initial: InitialState;
  /** The blocks that prepare the workload. They are not measured. */
  readonly setup: readonly ProducedBlock[];
  readonly blocks: readonly ProducedBlock[];
}

/** Runs `use` with a state of about `entries` entries. At most `senders` accounts get keys, which are slow to derive. */
export async function withInitialState<T>(
  { entries, senders }: { readonly entries: number; readonly senders: number },
  use: (initial: InitialState) => Promise<T>,
): Promise<T> {
  const home = makeDirectory();
  try {
    const network = await TestNetwork.create({
      validators: 1,
      others: FACTORY_PARTICIPANTS,
      parameters: PARAMETERS,
    });
    cpSync(network.homeOf(0), home, { recursive: true });
    await network.stop();

    const accounts = new Accounts(entries, senders);
    await accounts.writeTo(home);
    return await use({ home, network, accounts });
  } finally {
    removeDirectory(home);
  }
}

/** Copies the state into `directory`, and returns the options with which an executor opens the copy. */
export function copyState({ home, network }: InitialState, directory: string): ExecutorOptions {
  cpSync(home, directory, { recursive: true });
  const paths = homePaths(directory);
  const genesis = readGenesis(nodeLedger, paths.genesis).bytes;
  return { genesis, secret: network.secret, path: paths.chain, sync: true };
}

/** Runs `use` with an executor on a temporary copy of the state at height 0. */
export async function withExecutor<T>(
  initial: InitialState,
  use: (executor: BlockExecutor) => T | Promise<T>,
): Promise<T> {
  const directory = makeDirectory();
  const executor = await BlockExecutor.open(nodeLedger, copyState(initial, directory));
  try {
    return await use(executor);
  } finally {
    await executor.store.close();
    removeDirectory(directory);
  }
}

/** Throws unless a replay of the block has the roots with which it was produced. */
export function checkRoots({ block, outcome }: ProducedBlock, replayed: Roots, replay: string): void {
  const root = ROOTS.find((it) => !equalBytes(replayed[it], outcome[it]));
  if (root === undefined) return;
  throw new Error(`Block ${block.height} has another ${root} in ${replay} than when it was produced.`);
}

export function countTransactions(blocks: readonly ProducedBlock[]): number {
  return blocks.reduce((sum, it) => sum + it.bodies.length, 0);
}

export function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

export class Producer {
  head: { readonly height: Height; readonly block: Digest };
  private readonly blocks: ProducedBlock[] = [];
  private readonly executor: BlockExecutor;

  constructor(executor: BlockExecutor) {
    this.executor = executor;
    this.head = { height: Height.of(0), block: executor.start.genesis.digest };
  }

  /** Executes the transactions as the next block. Throws unless all of them succeed. */
  add(transactions: readonly Pick<SignedTransaction, "txid" | "bytes">[], time = now()): void {
    const height = Height.of(this.head.height + 1);
    const blockHash = nativeHasher.sha256(concatBytes(...transactions.map((it) => it.txid)));
    const block = {
      height,
      epoch: Epoch.of(0),
      digest: blockHash,
      parentBlockHash: this.head.block,
      blockHash,
      horizon: time,
      timersUntil: time,
      transactions: transactions.map(({ txid }) => ({ txid, time, expired: false })),
    };
    const bodies = transactions.map((it) => it.bytes);

    const { outcome } = this.executor.execute(block, bodies);
    this.executor.store.flush();
    for (const { refusal } of this.executor.store.blocks.receipts(height)) {
      assert(refusal === undefined, `block ${height} has a transaction that failed with ${refusal?.code}`);
    }

    this.blocks.push({ block, bodies, outcome });
    this.head = { height, block: blockHash };
  }

  /** Returns the blocks that were added since the previous call. */
  takeBlocks(): readonly ProducedBlock[] {
    return this.blocks.splice(0);
  }
}
