/** Produces the blocks of the manufacturing workload in this process, without a node. */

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
import { Amount, addNanos, assert, Duration, HOUR, ZERO_DIGEST } from "@touchmark/core";
import type { TestNetwork } from "../../test/support/network.ts";
import { factoryOptions } from "../net/factory.ts";
import { type InitialState, now, type ProducedChain, Producer, withExecutor } from "./produced-chain.ts";

/** Each open order takes one step in every block, so a block has every kind of step this many times. */
const NEW_ORDERS_PER_BLOCK = 5;
const BALANCE = 100_000;

async function addOrders(producer: Producer, plan: ManufacturingPlan, count: number): Promise<void> {
  let open: { readonly steps: Steps; step: Step | undefined }[] = [];
  for (let started = 0; started < count || open.length > 0;) {
    for (const end = Math.min(count, started + NEW_ORDERS_PER_BLOCK); started < end; started++) {
      const steps = newOrderSteps(plan, (dimension, items) => chooseIndex(started, dimension, items));
      open.push({ steps, step: steps.next().value ?? undefined });
    }
    const transactions: SignedTransaction[] = [];
    for (const order of open) {
      assert(order.step !== undefined && "by" in order.step, "the next step is a transaction");
      const ops = await order.step.ops(() => Promise.resolve(producer.head));
      const transaction = builderOf(plan.nodes, order.step.by.key).build(...ops);
      transactions.push(transaction);
      order.step = order.steps.next(transaction).value ?? undefined;
    }
    producer.add(transactions);
    // The last steps of an order read its passports, which needs no block.
    open = open.filter(({ step }) => step !== undefined && "by" in step);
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

/** The setup blocks create the money, the design and the machines. */
export function produceOrders(initial: InitialState, orders: number): Promise<ProducedChain> {
  const { network } = initial;
  return withExecutor(initial, async (executor) => {
    const producer = new Producer(executor);
    const options = factoryOptions(network.genesis, [], false);
    producer.add(funding(network, options.parties));
    const submit = (transaction: SignedTransaction) => Promise.resolve(producer.add([transaction]));
    const plan = await new ManufacturingSetup(options, new AbortController().signal, submit).run();
    const setup = producer.takeBlocks();

    await addOrders(producer, plan, orders);
    return { initial, setup, blocks: producer.takeBlocks() };
  });
}
