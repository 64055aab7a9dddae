/** Produces the blocks of the manufacturing workload in this process, without a node. */

import { cpSync } from "node:fs";
import {
  builderOf,
  chooseIndex,
  type ManufacturingPlan,
  ManufacturingSetup,
  newOrderSteps,
  type Step,
  type Steps,
} from "@touchmark/cli/load";
import { op, type SignedTransaction, TransactionBuilder } from "@touchmark/client";
import {
  Amount,
  addNanos,
  assert,
  concatBytes,
  type Digest,
  Duration,
  Epoch,
  Height,
  HOUR,
  MILLISECOND,
  Nanos,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { homePaths, readGenesis } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import type { BlockRecord, OutcomeRecord } from "@touchmark/node/execution/tables";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import type { LedgerSecret } from "@touchmark/state";
import { RAISED_BUDGET, TestNetwork } from "../../test/support/network.ts";
import { factoryOptions } from "../net/factory.ts";
import { FACTORY_PARAMETERS, FACTORY_PARTICIPANTS } from "../net/factory-participants.ts";
import { Accounts } from "../state/accounts.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";

/** Each open order takes one step in every block, so a block has every kind of step this many times. */
const NEW_ORDERS_PER_BLOCK = 5;
const BALANCE = 100_000;
/** L-9: one process produces blocks much faster than a network does. */
const PARAMETERS = { ...RAISED_BUDGET, ...FACTORY_PARAMETERS, quotaOps: "1000000" };

export interface ProducedBlock {
  readonly block: BlockRecord;
  readonly bodies: readonly Uint8Array[];
  readonly outcome: OutcomeRecord;
}

export interface ManufacturingChain {
  /** A node's home at height 0. */
  readonly home: string;
  readonly secret: LedgerSecret;
  /** The blocks that create the money, the design and the machines. */
  readonly setup: readonly ProducedBlock[];
  readonly orders: readonly ProducedBlock[];
}

/** Runs `use` with an executor on a temporary copy of the state at height 0. */
export async function withExecutor<T>(
  { home, secret }: Pick<ManufacturingChain, "home" | "secret">,
  use: (executor: BlockExecutor) => T | Promise<T>,
): Promise<T> {
  const directory = makeDirectory();
  cpSync(home, directory, { recursive: true });
  const paths = homePaths(directory);
  const genesis = readGenesis(nodeLedger, paths.genesis).bytes;
  const executor = await BlockExecutor.open(nodeLedger, { genesis, secret, path: paths.chain, sync: true });
  try {
    return await use(executor);
  } finally {
    await executor.store.close();
    removeDirectory(directory);
  }
}

function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

class Producer {
  /** The caller removes the blocks that it has taken. */
  readonly blocks: ProducedBlock[] = [];
  private readonly executor: BlockExecutor;
  private head: { readonly height: Height; readonly block: Digest };

  constructor(executor: BlockExecutor) {
    this.executor = executor;
    this.head = { height: Height.of(0), block: executor.start.genesis.digest };
  }

  /** Executes the transactions as the next block. Throws unless all of them succeed. */
  add(transactions: readonly SignedTransaction[]): void {
    const [height, time] = [Height.of(this.head.height + 1), now()];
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
    for (const { refusal } of this.executor.store.blocks.receipts(height))
      assert(refusal === undefined, `block ${height} has a transaction that failed with ${refusal?.code}`);
    this.blocks.push({ block, bodies, outcome });
    this.head = { height, block: blockHash };
  }

  async addOrders(plan: ManufacturingPlan, count: number): Promise<void> {
    let open: { readonly steps: Steps; step: Step | undefined }[] = [];
    for (let started = 0; started < count || open.length > 0;) {
      for (const end = Math.min(count, started + NEW_ORDERS_PER_BLOCK); started < end; started++) {
        const steps = newOrderSteps(plan, (dimension, items) => chooseIndex(started, dimension, items));
        open.push({ steps, step: steps.next().value ?? undefined });
      }
      const transactions: SignedTransaction[] = [];
      for (const order of open) {
        assert(order.step !== undefined && "by" in order.step, "the next step is a transaction");
        const ops = await order.step.ops(() => Promise.resolve(this.head));
        const transaction = builderOf(plan.nodes, order.step.by.key).build(...ops);
        transactions.push(transaction);
        order.step = order.steps.next(transaction).value ?? undefined;
      }
      this.add(transactions);
      // The last steps of an order read its passports, which needs no block.
      open = open.filter(({ step }) => step !== undefined && "by" in step);
    }
  }
}

function funding(
  { genesis, attestor, parties: [issuer] }: TestNetwork,
  { buyer, maker }: ManufacturingPlan["parties"],
) {
  assert(issuer !== undefined, "the network has an issuer");
  const { chainId } = genesis;
  const funded = [...buyer, ...maker];
  const attestation = op("currency.attest", {
    currency: "EUR",
    amount: Amount.of(BALANCE * funded.length),
    until: addNanos(now(), Duration.of(HOUR)),
    digest: ZERO_DIGEST,
  });
  const amount = Amount.of(BALANCE);
  const mints = funded.map(({ id: to }) => op("currency.mint", { currency: "EUR", to, amount }));
  return [
    new TransactionBuilder({ chainId, signer: attestor }).build(attestation),
    new TransactionBuilder({ chainId, signer: issuer }).build(...mints),
  ];
}

/** Fills `home` with a state of about `entries` entries, and produces the blocks of `orders` orders on it. */
export async function produceChain(
  home: string,
  entries: number,
  orders: number,
): Promise<ManufacturingChain> {
  // The network provides only the genesis and a home. No node starts.
  const network = await TestNetwork.create({
    validators: 1,
    others: FACTORY_PARTICIPANTS,
    parameters: PARAMETERS,
  });
  cpSync(network.homeOf(0), home, { recursive: true });
  await network.stop();
  // These accounts send nothing, and deriving keys for them would be slow.
  await new Accounts(entries, 0).writeTo(home);
  const start = { home, secret: network.secret };
  return await withExecutor(start, async (executor) => {
    const producer = new Producer(executor);
    const options = factoryOptions(network.genesis, [], false);
    producer.add(funding(network, options.parties));
    const submit = (transaction: SignedTransaction) => Promise.resolve(producer.add([transaction]));
    const plan = await new ManufacturingSetup(options, new AbortController().signal, submit).run();
    const setup = producer.blocks.splice(0);
    await producer.addOrders(plan, orders);
    return { ...start, setup, orders: producer.blocks };
  });
}
