/** `pnpm bench compare --with COMMIT`: compares the CPU time of a commit and the working tree. */
import { must } from "@touchmark/core";
import { markdownTable } from "../markdown.ts";
import { type Load, NODES } from "../net/load.ts";
import { makeDirectory } from "../temporary.ts";
import { type BlockComparison, compareBlocks } from "./blocks.ts";
import { type Build, buildCommit, buildTree, installCommit, SHORT_HASH_LENGTH } from "./build.ts";
import { inRunOrder, type Layout, pairsOf } from "./statistics.ts";
import { cellsOf, headOf, rangesOf } from "./table.ts";
import type { Usage } from "./usage.ts";
import { measure, type Workload, workloadsOf } from "./workloads.ts";

/** A stalled validator might never finish a normal shutdown. */
const SHUTDOWN_MS = 10_000;
const LAYOUTS: Readonly<Record<Layout, string>> = {
  mixed: "One network with two validators of each build",
  separate: "Two networks, one of each build",
};
const COSTS = [
  { name: "µs per transaction", of: (it: Usage) => (1e6 * it.cpuSeconds) / it.transactions },
  { name: "ms per block", of: (it: Usage) => (1e3 * it.cpuSeconds) / it.blocks },
];

/** The names by which `--only` selects a part. */
export const COMPARED_PARTS = ["block", "net"] as const;

export interface Comparison extends BlockComparison {
  readonly hash: string;
  readonly isWanted: (part: (typeof COMPARED_PARTS)[number]) => boolean;
  readonly layout: Layout;
  /** Multiplies the length of each warm-up and measurement of a network. */
  readonly scale: number;
}

/** The usage of each validator under each workload. */
type Run = ReadonlyMap<Workload, readonly Usage[]>;

async function stopAll(loads: readonly Load[]): Promise<void> {
  const timer = setTimeout(() => {
    for (const { network } of loads) for (const node of network.validators) network.signal(node, "SIGKILL");
  }, SHUTDOWN_MS);
  await Promise.all(loads.map((it) => it.stop()));
  clearTimeout(timer);
}

/** Returns when every validator has finalized a transfer. */
async function startNetworks(
  { layout, isTiny }: Comparison,
  run: number,
  before: Build,
  after: Build,
): Promise<readonly Load[]> {
  const builds = inRunOrder(run, before, after);
  const loads: Load[] = [];
  try {
    if (layout === "mixed")
      loads.push(await after.startLoad({ nodes: NODES, programs: builds.map((it) => it.program) }));
    else
      for (const it of builds)
        loads.push(await it.startLoad({ nodes: isTiny ? 1 : NODES, programs: [it.program] }));
    await Promise.all(loads.flatMap((it) => it.apis.map((_, node) => it.submit(it.transfer(node), node))));
    return loads;
  } catch (error) {
    await stopAll(loads);
    throw error;
  }
}

function report({ hash, layout }: Comparison, workloads: readonly Workload[], runs: readonly Run[]): string {
  const rows: string[][] = [];
  const notes: string[] = [];
  for (const workload of workloads) {
    const usages = runs.map((it) => must(it.get(workload), "a workload's usage"));
    const pairsBy = (of: (usage: Usage) => number) =>
      pairsOf(
        layout,
        usages.map((it) => it.map(of)),
      );
    for (const { name, of } of COSTS) rows.push([`${workload.name}, ${name}`, ...cellsOf(pairsBy(of))]);

    const sizes = rangesOf(pairsBy((it) => it.transactions / it.blocks)).join(" and ");
    const views = usages.map((run) => Math.max(...run.map((it) => it.viewChanges))).join("; ");
    notes.push(`${workload.name}: ${sizes} transactions per block. View changes by run: ${views}.`);
  }
  const head = headOf("CPU time per validator", hash.slice(0, SHORT_HASH_LENGTH));
  return [`${LAYOUTS[layout]}.`, markdownTable(head, rows), notes.join("\n")].join("\n\n");
}

async function compareBuilds(comparison: Comparison, before: Build, after: Build): Promise<string> {
  const workloads = workloadsOf(comparison.scale, comparison.isTiny);
  const runs: Run[] = [];
  for (let run = 0; run < comparison.runs; run++) {
    console.error(`Run ${run + 1} of ${comparison.runs}`);
    let loads: readonly Load[];
    try {
      loads = await startNetworks(comparison, run, before, after);
    } catch (error) {
      // No version number covers every format and ledger rule, so only an attempt shows whether they match.
      if (comparison.layout === "separate" || run > 0) throw error;
      console.error(`The builds could not share a network, so each gets its own. ${error}`);
      return await compareBuilds({ ...comparison, layout: "separate" }, before, after);
    }
    try {
      const usages = new Map<Workload, readonly Usage[]>();
      for (const workload of workloads) usages.set(workload, await measure(loads, workload));
      runs.push(usages);
    } finally {
      await stopAll(loads);
    }
  }
  return report(comparison, workloads, runs);
}

/** Yields each part's report when it is ready, so that a later failure does not lose it. */
export async function* compareWithCommit(comparison: Comparison): AsyncIterable<string> {
  const { hash, isWanted } = comparison;
  if (isWanted("block")) {
    const commit = { name: hash.slice(0, SHORT_HASH_LENGTH), root: installCommit(hash) };
    yield await compareBlocks(comparison, commit);
  }

  if (isWanted("net")) {
    const before = buildCommit(hash);
    const after = buildTree();
    // After an interruption, the first network that stops ends the process. This removes the other one's data.
    process.env["TMPDIR"] = makeDirectory();
    yield await compareBuilds(comparison, before, after);
  }
}
