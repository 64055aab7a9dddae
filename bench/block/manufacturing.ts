/** Validates the blocks of the manufacturing workload. docs/guide/benchmarks.md describes the method. */

import { assert, must } from "@touchmark/core";
import type { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { transactionVerifierOf } from "@touchmark/node/verify/verify-transaction";
import { median } from "@touchmark/report";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { registry } from "@touchmark/state";
import type { Bench, Context, FigureKind, Measured } from "../figure.ts";
import { collectGarbage } from "../garbage.ts";
import { cpuMs } from "../laps.ts";
import { signatureNanos } from "../verifying.ts";
import { MEDIUM_STATE, SMALL_STATE } from "./accounts.ts";
import { produceOrders } from "./manufacturing-chain.ts";
import {
  checkRoots,
  countTransactions,
  type InitialState,
  type ProducedBlock,
  type ProducedChain,
  withExecutor,
  withInitialState,
} from "./produced-chain.ts";

const [ORDERS, ORDERS_TINY] = [200, 2];
const NS_PER_MS = 1e6;
const NS_PER_SECOND = 1e9;
const STAGES = ["stage.verify", "stage.execute", "stage.tree", "stage.store"];
/** The operations of a default order. */
const OPERATIONS = [
  ...["order.place", "order.accept", "job.open", "job.start", "job.step", "job.produce", "job.close"],
  ...["job.inspect", "seal.provision", "seal.bind", "seal.prove"],
  ...["order.ship", "unit.accept", "unit.offer", "order.confirm"],
];
const PER_TRANSACTION = ["total", ...STAGES, "chip-signatures"];
const PER_OPERATION = OPERATIONS.map((it) => `op.${it}`);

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
function validate(executor: BlockExecutor, produced: ProducedBlock, watch: Stopwatch) {
  const { block, bodies } = produced;
  const { chainId } = executor.start.chain;
  const verify = transactionVerifierOf(nodeLedger, chainId);
  const transactions = watch.time("verify", () => bodies.map(verify));
  const replayed = watch.time("executor", () => executor.execute(block, bodies)).outcome;
  watch.time("flush", () => executor.store.flush());
  checkRoots(produced, replayed, "the replay");
  return transactions.flatMap((it) => {
    assert(typeof it !== "string", `block ${block.height} has an invalid transaction: ${it}`);
    return it.ops.map((op) => op.kind);
  });
}

/** Returns the nanoseconds of each figure, per transaction or per operation. */
function replay(executor: BlockExecutor, chain: ProducedChain): ReadonlyMap<string, number> {
  for (const block of chain.setup) validate(executor, block, new Stopwatch());
  collectGarbage();
  const watch = new Stopwatch();
  watch.wrap("tree", executor.store.state.commitment, "update");
  watch.wrap("append", executor.store, "append");
  watch.wrap("chips", executor.verifier, "verify");
  for (const kind of OPERATIONS) watch.wrap(kind, registry.operation(kind), "run");
  const kinds = chain.blocks.flatMap((block) => validate(executor, block, watch));
  watch.restore();
  const transactions = countTransactions(chain.blocks);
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

async function measure(
  initial: InitialState,
  { plan, isTiny, progress }: Context,
): Promise<readonly Measured[]> {
  const chain = await produceOrders(initial, isTiny ? ORDERS_TINY : ORDERS);

  const runs: ReadonlyMap<string, number>[] = [];
  const baselines: number[] = [];
  const replays = isTiny ? 1 : plan.runs;
  while (runs.length < replays) {
    progress.count("Replays", runs.length, replays);
    runs.push(await withExecutor(initial, (executor) => replay(executor, chain)));
    baselines.push(signatureNanos());
  }

  const baseline = median(baselines);
  const nanosOf = (name: string) => median(runs.map((it) => must(it.get(name), `the figure ${name}`)));
  const rate = { value: NS_PER_SECOND / nanosOf("total"), baseline: NS_PER_SECOND / baseline };
  return [
    rate,
    ...[...PER_TRANSACTION, ...PER_OPERATION].map((name) => ({ value: nanosOf(name), baseline })),
  ];
}

function kindsOf(size: string): readonly FigureKind[] {
  const heading = `Manufacturing blocks on a ${size} state: CPU time of the process, with a synced flush after each block`;
  const nameOf = (figure: string) => `block.manufacturing.${size}.${figure}`;
  const time = { heading, unit: "ns", baselineLabel: "one signature verification" } as const;
  return [
    {
      bench: nameOf("rate"),
      heading,
      unit: "tx/s",
      baselineLabel: "signature verification alone, one process",
    },
    ...PER_TRANSACTION.map((it): FigureKind => ({ ...time, bench: nameOf(it), per: "tx" })),
    ...PER_OPERATION.map((it): FigureKind => ({ ...time, bench: nameOf(it), per: "op", isDetail: true })),
  ];
}

function benchOf(size: string, entriesOf: (context: Context) => number): Bench {
  return {
    kinds: kindsOf(size),
    run(context) {
      const entries = context.isTiny ? SMALL_STATE : entriesOf(context);
      context.progress.step(`Producing manufacturing blocks on a state of ${entries} entries`);
      return withInitialState({ entries, senders: 0 }, (initial) => measure(initial, context));
    },
  };
}

export const manufacturingBlockBenches: readonly Bench[] = [
  { ...benchOf("small", () => SMALL_STATE), isQuick: true },
  benchOf("large", ({ entries = MEDIUM_STATE }) => entries),
];
