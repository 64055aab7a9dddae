/** `sim compare`: measures several protocols with the same seeds. */
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { parse } from "node:path";
import { Worker } from "node:worker_threads";
import { NETWORKS, PROTOCOLS } from "../src/index.ts";
import { compareCapacity } from "./capacity.ts";
import type { RunRequest } from "./compare-worker.ts";
import { type Case, type Point, pointOf, type Run } from "./comparison-metrics.ts";
import { comparisonTable, createDirectory, SIMULATION_NOTE, writeComparison } from "./comparison-report.ts";
import {
  EXIT_OK,
  type Flags,
  integerFlag,
  integerListFlag,
  listFlag,
  parseFlags,
  textFlag,
  UsageError,
} from "./flags.ts";
import { JOBS_MAX, SEED_MAX } from "./options.ts";
import { loadCheckedProtocol } from "./protocol.ts";
import { WorkerFailure } from "./search.ts";

const SIZES = [4, 7, 10];
const [SIZE_MIN, SIZE_MAX] = [4, 31];
const [PAIRS, PAIRS_MAX] = [30, 100];
const [SEEDS, SEEDS_MAX] = [10, 1_000];
/** A plot has this many colours and markers. */
const PROTOCOLS_MAX = 7;
const OUT = "out/sim/comparison";

const HELP = `Usage: sim compare [flags]
       sim compare capacity [flags]

Compares Touchmark with leader-ordered PBFT and your forks, on one host and across five regions. It measures
latency, traffic, the order of concurrent transactions under an honest and a Byzantine leader, and recovery from a
crashed leader. Each figure has a 95 % confidence interval over the seeds. The 99th percentile has one only from
300 pairs in total. The same flags give the same results.

  --protocol [NAME=]FILE  also measure this fork. Repeat the flag for more forks
  --validators N,N,...    cluster sizes, ${SIZE_MIN} to ${SIZE_MAX} (default ${SIZES})
  --seeds N               runs for each figure (default ${SEEDS})
  --from N                first seed (default 1)
  --pairs N               pairs of transactions per run (default ${PAIRS})
  --jobs N                number of worker threads (default: one per core)
  --out DIRECTORY         for report.html, summary.csv, runs.csv and the SVG files (default ${OUT})
  --help                  show this help

Example: sim compare --protocol median=./a.ts --protocol shuffled=./b.ts --validators 4,16 --seeds 30
`;

/** For each protocol's name, its built-in name or its file. */
async function protocolsOf(
  flags: Flags,
  forks: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, string>> {
  const sources = new Map([
    ...[...PROTOCOLS.keys()].map((it) => [it, it] as const),
    ...Object.entries(forks),
  ]);
  for (const text of listFlag(flags, "protocol") ?? []) {
    const [, name = parse(text).name, path = text] = /^([^=]+)=(.*)$/.exec(text) ?? [];
    if (sources.has(name))
      throw new UsageError(
        `The comparison already has a protocol "${name}". Choose another name: --protocol NAME=${path}`,
      );
    sources.set(name, path);
  }
  if (sources.size > PROTOCOLS_MAX)
    throw new UsageError(
      `A comparison has at most ${PROTOCOLS_MAX} protocols, got ${[...sources.keys()].join(", ")}.`,
    );
  for (const source of sources.values()) await loadCheckedProtocol(source);
  return sources;
}

function casesOf(sizes: readonly number[]): readonly Case[] {
  return sizes.flatMap((validators) =>
    [...NETWORKS.keys()].flatMap((network) =>
      (["honest", "Byzantine"] as const).map((leader) => ({ network, leader, validators })),
    ),
  );
}

/** Returns the runs in the order of the requests, whichever worker finishes first. */
async function runAll(workers: readonly Worker[], requests: readonly RunRequest[]): Promise<readonly Run[]> {
  const runs: Run[] = [];
  const remaining = requests.entries();
  const work = async (worker: Worker) => {
    for (const [index, request] of remaining) {
      worker.postMessage(request);
      [runs[index]] = await once(worker, "message").catch((cause: unknown) => {
        const { source, seed, validators, network, leader } = request;
        throw new WorkerFailure(
          `${source} failed with seed ${seed} (${validators} validators, ${network}, ${leader} leader): ${cause}\nTo find the cause, run: sim --protocol ${source}`,
          { cause },
        );
      });
    }
  };
  await Promise.all(workers.map(work));
  return runs;
}

/** Prints a table and rewrites the files after each case, so that an interrupted comparison keeps its results. */
export async function compare(
  args: readonly string[],
  forks: Readonly<Record<string, string>> = {},
): Promise<number> {
  if (args[0] === "capacity") return await compareCapacity(args.slice(1));
  const flags = parseFlags(
    args,
    ["seeds", "from", "pairs", "jobs", "out"],
    ["help"],
    ["protocol", "validators"],
  );
  if (flags.has("help")) {
    console.log(HELP);
    return EXIT_OK;
  }
  const sizes = integerListFlag(flags, "validators", SIZE_MIN, SIZE_MAX) ?? SIZES;
  const pairs = integerFlag(flags, "pairs", 1, PAIRS_MAX) ?? PAIRS;
  const from = integerFlag(flags, "from", 0, SEED_MAX) ?? 1;
  const seeds = Array.from(
    { length: integerFlag(flags, "seeds", 1, SEEDS_MAX) ?? SEEDS },
    (_, at) => from + at,
  );
  const jobs = Math.min(integerFlag(flags, "jobs", 1, JOBS_MAX) ?? availableParallelism(), seeds.length);
  const protocols = await protocolsOf(flags, forks);
  const out = textFlag(flags, "out") ?? OUT;
  createDirectory(out);
  const workers = Array.from(
    { length: jobs },
    () => new Worker(new URL("./compare-worker.ts", import.meta.url)),
  );
  const points: Point[] = [];
  try {
    for (const it of casesOf(sizes)) {
      for (const [protocol, source] of protocols) {
        const runs = await runAll(
          workers,
          seeds.map((seed) => ({ ...it, source, seed, pairs })),
        );
        points.push(pointOf(it, protocol, runs));
      }
      console.log(comparisonTable(it, points.slice(-protocols.size)));
      writeComparison(out, points, { args, seeds, pairs });
    }
  } finally {
    await Promise.all(workers.map((it) => it.terminate()));
  }
  if (seeds.length > 1)
    console.log(`In parentheses: the 95 % confidence interval over ${seeds.length} seeds.`);
  console.log(`${SIMULATION_NOTE} To model CPU time and bandwidth, run sim compare capacity.`);
  console.log(`The CSV and SVG files are in ${out}. Open report.html there to see all plots.`);
  return EXIT_OK;
}
