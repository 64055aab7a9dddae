/** Validates the blocks of the manufacturing workload. docs/guide/benchmarks.md describes the method. */

import { assert, equalBytes, must } from "@touchmark/core";
import { median } from "@touchmark/core/report";
import type { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { transactionVerifierOf } from "@touchmark/node/verify/verify-transaction";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { registry } from "@touchmark/state";
import type { Bench, Context, Measured } from "../figure.ts";
import { collectGarbage } from "../garbage.ts";
import { cpuMs } from "../laps.ts";
import { MEDIUM_STATE, SMALL_STATE } from "../state/state.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import { signatureNanos } from "../verifying.ts";
import {
  type ManufacturingChain,
  type ProducedBlock,
  produceChain,
  withExecutor,
} from "./manufacturing-chain.ts";

const [ORDERS, ORDERS_TINY] = [200, 2];
const NS_PER_MS = 1e6;
const STAGES = ["stage.verify", "stage.execute", "stage.tree", "stage.store"];
/** The operations of a default order. */
const OPERATIONS = [
  ...["order.place", "order.accept", "job.open", "job.start", "job.step", "job.produce", "job.close"],
  ...["job.inspect", "seal.provision", "seal.bind", "seal.prove"],
  ...["order.ship", "unit.accept", "unit.offer", "order.confirm"],
];
const FIGURES = ["total", ...STAGES, "chip-signatures", ...OPERATIONS.map((it) => `op.${it}`)];

/** Adds up CPU time by name. It wraps methods, so that the product needs no timers. */
class Stopwatch {
  private readonly totals = new Map<string, number>();
  private readonly restorers: (() => void)[] = [];

  nanosOf(name: string): number {
    return must(this.totals.get(name), `a measurement of ${name}`) * NS_PER_MS;
  }

  time<T>(name: string, work: () => T): T {
    const startedAt = cpuMs();
    try {
      return work();
    } finally {
      this.totals.set(name, (this.totals.get(name) ?? 0) + cpuMs() - startedAt);
    }
  }

  /** Times every call of a method, until `restore` is called. */
  wrap<Method extends string>(
    name: string,
    target: Readonly<Record<NoInfer<Method>, (...args: never[]) => unknown>>,
    method: Method,
  ): void {
    const original = target[method];
    const timed = (...args: never[]) => this.time(name, () => original.apply(target, args));
    Object.assign(target, { [method]: timed });
    this.restorers.push(() => Object.assign(target, { [method]: original }));
  }

  restore(): void {
    for (const restore of this.restorers.splice(0)) restore();
  }
}

/** Verifies, executes and stores a block. Returns the kinds of its operations. */
function validate(executor: BlockExecutor, { block, bodies, outcome }: ProducedBlock, watch: Stopwatch) {
  const { chainId } = executor.start.chain;
  const verify = transactionVerifierOf(nodeLedger, chainId);
  const transactions = watch.time("verify", () => bodies.map(verify));
  const replayed = watch.time("executor", () => executor.execute(block, bodies)).outcome;
  watch.time("flush", () => executor.store.flush());
  for (const root of ["stateRoot", "receiptsRoot"] as const)
    assert(
      equalBytes(replayed[root], outcome[root]),
      `block ${block.height} has another ${root} in the replay`,
    );
  return transactions.flatMap((it) => {
    assert(typeof it !== "string", `block ${block.height} has an invalid transaction: ${it}`);
    return it.ops.map((op) => op.kind);
  });
}

/** Returns the nanoseconds of each figure, per transaction or per operation. */
function replay(executor: BlockExecutor, chain: ManufacturingChain): ReadonlyMap<string, number> {
  for (const block of chain.setup) validate(executor, block, new Stopwatch());
  collectGarbage();
  const watch = new Stopwatch();
  watch.wrap("tree", executor.store.state.commitment, "update");
  watch.wrap("append", executor.store, "append");
  watch.wrap("chips", executor.verifier, "verify");
  for (const kind of OPERATIONS) watch.wrap(kind, registry.operation(kind), "run");
  const kinds = chain.orders.flatMap((block) => validate(executor, block, watch));
  watch.restore();
  const transactions = chain.orders.reduce((sum, it) => sum + it.bodies.length, 0);
  const mean = (name: string) => watch.nanosOf(name) / transactions;
  return new Map([
    ["total", mean("verify") + mean("executor") + mean("flush")],
    ["stage.verify", mean("verify")],
    ["stage.execute", mean("executor") - mean("tree") - mean("append")],
    ["stage.tree", mean("tree")],
    ["stage.store", mean("append") + mean("flush")],
    ["chip-signatures", mean("chips")],
    ...[...Map.groupBy(kinds, (it) => it)].map(
      ([kind, all]) => [`op.${kind}`, watch.nanosOf(kind) / all.length] as const,
    ),
  ]);
}

async function measure(entries: number, { plan, isTiny, progress }: Context): Promise<readonly Measured[]> {
  const home = makeDirectory();
  try {
    const stateEntries = isTiny ? SMALL_STATE : entries;
    progress.step(`Producing manufacturing blocks on a state of ${stateEntries} entries`);
    const chain = await produceChain(home, stateEntries, isTiny ? ORDERS_TINY : ORDERS);
    const runs: ReadonlyMap<string, number>[] = [];
    const baselines: number[] = [];
    const replays = isTiny ? 1 : plan.runs;
    while (runs.length < replays) {
      progress.count("Replays", runs.length, replays);
      runs.push(await withExecutor(chain, (executor) => replay(executor, chain)));
      baselines.push(signatureNanos());
    }
    return FIGURES.map((name) => ({
      value: median(runs.map((it) => must(it.get(name), `the figure ${name}`))),
      baseline: median(baselines),
    }));
  } finally {
    removeDirectory(home);
  }
}

function benchOf(size: string, entriesOf: (context: Context) => number): Bench {
  return {
    kinds: FIGURES.map((name) => ({
      bench: `block.manufacturing.${size}.${name}`,
      unit: "ns",
      baselineLabel: "one signature verification",
    })),
    run: (context) => measure(entriesOf(context), context),
  };
}

export const manufacturingBlockBenches: readonly Bench[] = [
  benchOf("small", () => SMALL_STATE),
  benchOf("large", ({ entries = MEDIUM_STATE }) => entries),
];
