/** Compares block validation in two builds, which replay the same blocks at the same time. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { importBundle } from "../../scripts/bundle-cache.ts";
import { REPLAY_SIZES, REPLAY_WORKLOADS } from "../block/executor.ts";
import { type ProducedChain, withInitialState } from "../block/produced-chain.ts";
import { type Checkout, type ReplayCost, replayIn, WORKING_TREE } from "../block/replay.ts";
import { cellOf, markdownTable } from "../markdown.ts";
import { inRunOrder } from "./statistics.ts";
import { cellsOf, headOf } from "./table.ts";

const VERSION_FILE = "packages/engine/src/execution/ledger-version.ts";
const MIB = 2 ** 20;
const SEED = 1;
const COSTS = [
  { name: "executor thread", of: (it: ReplayCost) => it.executorMicros },
  { name: "whole process", of: (it: ReplayCost) => it.processMicros },
];

export interface BlockComparison {
  readonly runs: number;
  readonly entries: number;
  /** Undefined for each build's default. */
  readonly treeCacheMib: number | undefined;
  readonly isTiny: boolean;
}

async function ledgerVersionOf({ root }: Checkout): Promise<number | undefined> {
  const path = join(root, VERSION_FILE);
  if (!existsSync(path)) return undefined;
  const { LEDGER_VERSION }: { readonly LEDGER_VERSION: number } = await importBundle(path);
  return LEDGER_VERSION;
}

/** Returns the costs of the commit and the working tree in each run. They take turns to start first. */
async function replayRuns({ runs, treeCacheMib }: BlockComparison, commit: Checkout, chain: ProducedChain) {
  const treeCacheBytes = treeCacheMib === undefined ? undefined : treeCacheMib * MIB;
  const results: (readonly [before: ReplayCost, after: ReplayCost])[] = [];
  for (let run = 0; run < runs; run++) {
    console.error(`Replay ${run + 1} of ${runs}`);
    const [first, second] = await replayIn(inRunOrder(run, commit, WORKING_TREE), chain, treeCacheBytes);
    results.push(inRunOrder(run, must(first, "a cost"), must(second, "a cost")));
  }
  return results;
}

/** Returns the report, or the reason why there is none. Throws if a root differs. */
export async function compareBlocks(comparison: BlockComparison, commit: Checkout): Promise<string> {
  const before = await ledgerVersionOf(commit);
  const after = await ledgerVersionOf(WORKING_TREE);
  if (before !== after) {
    const version = before === undefined ? "no ledger version" : `ledger version ${before}`;
    return `Block validation is not compared: ${commit.name} has ${version}, and the working tree has version ${after}. A build executes only the blocks of its own version.`;
  }

  const { entries, treeCacheMib, isTiny } = comparison;
  const sizes = isTiny ? REPLAY_SIZES.tiny : REPLAY_SIZES.full;
  const rows: (readonly string[])[] = [];
  let blocks = 0;

  console.error(`Building a state of ${cellOf(entries)} entries`);
  await withInitialState({ entries, senders: sizes.senders }, async (initial) => {
    for (const workload of REPLAY_WORKLOADS) {
      console.error(`Producing blocks (${workload.name})`);
      const chain = await workload.produce(initial, sizes, new Prng(SEED));
      blocks += chain.setup.length + chain.blocks.length;

      const runs = await replayRuns(comparison, commit, chain);
      for (const { name, of } of COSTS) {
        const pairs = runs.map(([old, current]) => ({ before: of(old), after: of(current), placement: 0 }));
        rows.push([`${workload.name}, ${name}`, ...cellsOf(pairs)]);
      }
    }
  });

  const cache = treeCacheMib === undefined ? "the default tree cache" : `a tree cache of ${treeCacheMib} MiB`;
  return [
    `Block validation on a state of ${cellOf(entries)} entries, with ${cache}.`,
    markdownTable(headOf("CPU time per transaction, µs", commit.name), rows),
    `Both builds computed the same state root and receipts root for all ${blocks} blocks.`,
  ].join("\n\n");
}
