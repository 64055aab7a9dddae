/** `pnpm bench compare --with COMMIT`: compares the CPU time of a commit's validators and the working tree's. */
import { must } from "@touchmark/core";
import { mean } from "@touchmark/core/report";
import { cellOf, markdownTable } from "../markdown.ts";
import { type Load, NODES } from "../net/load.ts";
import { makeDirectory } from "../temporary.ts";
import { type Build, buildCommit, buildTree, SHORT_HASH_LENGTH } from "./build.ts";
import {
  assessmentOf,
  CONFIDENCE_PERCENT,
  estimate,
  inRunOrder,
  type Layout,
  pairsOf,
} from "./statistics.ts";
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

export interface Comparison {
  readonly hash: string;
  readonly layout: Layout;
  readonly runs: number;
  /** Multiplies the length of each warm-up and measurement. */
  readonly scale: number;
  readonly isTiny: boolean;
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

function percent(change: number): string {
  return `${change > 0 ? "+" : ""}${(100 * change).toFixed(1)} %`;
}

function withRange(values: readonly number[]): string {
  return `${cellOf(mean(values))} (${cellOf(Math.min(...values))} to ${cellOf(Math.max(...values))})`;
}

function report({ hash, layout }: Comparison, workloads: readonly Workload[], runs: readonly Run[]): string {
  const rows: string[][] = [];
  const notes: string[] = [];
  for (const workload of workloads) {
    const usages = runs.map((it) => must(it.get(workload), "a workload's usage"));
    const compare = (of: (usage: Usage) => number) => {
      const pairs = pairsOf(
        layout,
        usages.map((it) => it.map(of)),
      );
      const ranges = [pairs.map((it) => it.before), pairs.map((it) => it.after)].map(withRange);
      return { ranges, ...estimate(pairs) };
    };
    for (const { name, of } of COSTS) {
      const it = compare(of);
      const interval = it.interval?.map(percent).join(" to ") ?? "none";
      rows.push([`${workload.name}, ${name}`, ...it.ranges, percent(it.change), interval, assessmentOf(it)]);
    }
    const sizes = compare((it) => it.transactions / it.blocks).ranges.join(" and ");
    const views = usages.map((run) => Math.max(...run.map((it) => it.viewChanges))).join("; ");
    notes.push(`${workload.name}: ${sizes} transactions per block. View changes by run: ${views}.`);
  }
  const builds = [hash.slice(0, SHORT_HASH_LENGTH), "Working tree"];
  const head = ["CPU time per validator", ...builds, "Change", `${CONFIDENCE_PERCENT} % interval`, "Result"];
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

export async function compareWithCommit(comparison: Comparison): Promise<string> {
  const [before, after] = [buildCommit(comparison.hash), buildTree()];
  // After an interruption, the first network that stops ends the process. This removes the other one's data.
  process.env["TMPDIR"] = makeDirectory();
  return await compareBuilds(comparison, before, after);
}
