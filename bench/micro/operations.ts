import { must, ZERO_DIGEST } from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { median } from "@touchmark/report";
import {
  type Commitment,
  createRegistry,
  Engine,
  MemoryStore,
  MODULES,
  type Module,
  manufacturingLedger,
  type Operation,
  registry,
} from "@touchmark/state";
import type { LedgerHistory } from "../../test/support/history.ts";
import { type Bench, type Context, type Measured, SKIPPED } from "../figure.ts";
import { signatureNanos } from "../verifying.ts";

/**
 * The cost of each operation, without the per-transaction overhead. The story tests are executed repeatedly.
 * Only successful operations count, and only the later half of the samples. Rare operations run in less
 * optimised code, as they do on a node.
 */
const ROUNDS_PER_RUN = 10;
const NS_PER_MS = 1e6;

/** The duration of each execution in milliseconds, by operation name. */
type Times = ReadonlyMap<string, number[]>;

function timed(operation: Operation, times: number[]): Operation {
  return {
    ...operation,
    run(ctx, fields) {
      const startedAt = performance.now();
      operation.run(ctx, fields);
      // A refused operation throws before this line.
      times.push(performance.now() - startedAt);
    },
  };
}

function timedModule(module: Module, times: Times): Module {
  const operations = Object.entries(module.operations).map(
    ([name, it]) => [name, timed(it, must(times.get(name), name))] as const,
  );
  return { ...module, operations: Object.fromEntries(operations) };
}

const noTree: Commitment = {
  root: ZERO_DIGEST,
  update: () => ZERO_DIGEST,
  undo: () => undefined,
  resalt: () => undefined,
};
const native = {
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
};

async function measure({ isTiny, plan, isWanted, progress }: Context): Promise<readonly Measured[]> {
  // Import lazily, because loading the stories builds a genesis.
  const { historiesOfStories } = await import("../../test/support/history.ts");
  const histories = historiesOfStories();
  const names = registry.operations.map((it) => it.name);
  const times: Times = new Map(names.map((name) => [name, []]));
  const timedRegistry = createRegistry(MODULES.map((it) => timedModule(it, times)));
  const run = ({ chain, begins, blocks }: LedgerHistory): void => {
    const store = new MemoryStore();
    store.write(begins);
    const engine = new Engine({
      ledger: { ...manufacturingLedger, registry: timedRegistry },
      chain: { ...chain, ...native },
      reader: store,
      commitment: noTree,
      recentList: () => undefined,
    });
    for (const block of blocks) store.write(engine.applyBlock(block).writes);
  };

  // The first round finds the stories that have a selected operation.
  const wanted = names.filter((name) => isWanted(`micro.operation.${name}`));
  const executions = () => wanted.reduce((sum, name) => sum + must(times.get(name), name).length, 0);
  const needed = histories.filter((history) => {
    const before = executions();
    run(history);
    return executions() > before;
  });

  const rounds = isTiny ? 1 : ROUNDS_PER_RUN * plan.runs;
  for (let round = 1; round < rounds; round++) {
    progress.count(`Rounds of ${needed.length} stories`, round, rounds);
    needed.forEach(run);
  }

  const baseline = signatureNanos();
  return names.map((name) => {
    if (!wanted.includes(name)) return SKIPPED;
    const all = must(times.get(name), name);
    return { value: median(all.slice(all.length >> 1)) * NS_PER_MS, baseline };
  });
}

export const operationBenches: readonly Bench[] = [
  {
    kinds: registry.operations.map(({ name }) => ({
      bench: `micro.operation.${name}`,
      unit: "ns",
      baselineLabel: "one signature verification",
    })),
    run: measure,
  },
];
