/** `sim compare`: measures several protocols with the same seeds. */
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { join, parse, resolve } from "node:path";
import { Worker } from "node:worker_threads";
import { compareCapacity } from "./capacity.ts";
import { describeCode } from "./code-version.ts";
import type { RunRequest } from "./compare-worker.ts";
import { type Case, type Point, pointOf, type Run } from "./comparison-metrics.ts";
import { caseNotes, intervalNotes, runNotes } from "./comparison-notes.ts";
import {
  type Assumptions,
  assumptionsText,
  comparisonTable,
  createDirectory,
  EXPERIMENT_FILE,
  REPEAT_DIRECTORY,
  SIMULATION_NOTE,
  writeComparison,
} from "./comparison-report.ts";
import {
  BUILT_IN_PROTOCOLS,
  conditionsOf,
  type Experiment,
  exampleNames,
  type KnownProtocols,
  readExperiment,
} from "./experiment.ts";
import { EXIT_OK, integerFlag, parseFlags, textFlag, UsageError } from "./flags.ts";
import { JOBS_MAX } from "./options.ts";
import { loadProtocol } from "./protocol.ts";
import { WorkerFailure } from "./search.ts";

const OUT = "out/sim";
const NO_ASSUMPTIONS = ["Not stated. A fork can export them as simulation.assumptions."];

function help(): string {
  return `Usage: sim compare EXPERIMENT [flags]
       sim compare capacity [flags]

Compares Touchmark with leader-ordered PBFT and your forks. It measures latency, traffic, the order of concurrent
transactions under an honest and a Byzantine leader, and recovery from a crashed leader. Each figure has a 95 %
confidence interval over the seeds. The output defines the figures and names the methods.

EXPERIMENT is a JSON file, or an example: ${exampleNames().join(", ")}. The file gives the network, the load, the faults,
the protocols and the seeds. docs/start/researcher.md describes its fields. This is a complete file:

  { "regions": [{ "name": "Paris", "delaysMs": [1, 40] }, { "name": "Boston", "delaysMs": [40, 1] }] }

  --out DIRECTORY  for report.html, ${EXPERIMENT_FILE}, and the CSV and SVG files (default ${OUT}/NAME for NAME.json)
  --jobs N         number of worker threads (default: one per core). It does not change the results
  --help           show this help

To repeat a result, run the ${EXPERIMENT_FILE} in its directory with another --out.
`;
}

function casesOf({ name, validators: sizes, leaders }: Experiment): readonly Case[] {
  return sizes.flatMap((validators) => leaders.map((leader) => ({ network: name, leader, validators })));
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
          `${source} failed with seed ${seed} (${validators} validators, ${network}, ${leader} leader): ${cause}\nIf the experiment overloads the protocol, lower its load or its loss, or raise its bandwidth. To look for a bug, run: sim --protocol ${source}`,
          { cause },
        );
      });
    }
  };
  await Promise.all(workers.map(work));
  return runs;
}

async function loadAssumptions({ protocols }: Experiment, known: KnownProtocols): Promise<Assumptions> {
  const assumptions = new Map<string, readonly string[]>();
  for (const [name, nameOrPath] of Object.entries(protocols)) {
    const protocol = await loadProtocol(known.get(nameOrPath) ?? nameOrPath);
    assumptions.set(name, protocol.assumptions ?? NO_ASSUMPTIONS);
  }
  return assumptions;
}

/** Prints a table and rewrites the files after each case, so that an interrupted comparison keeps its results. */
async function runExperiment(
  experiment: Experiment,
  known: KnownProtocols,
  jobs: number,
  out: string,
): Promise<void> {
  const { seeds, pairs } = experiment;
  const conditions = conditionsOf(experiment);
  const protocols = Object.entries(experiment.protocols);
  const assumptions = await loadAssumptions(experiment, known);
  console.log(assumptionsText(assumptions));

  const workers = Array.from(
    { length: Math.min(jobs, seeds.length) },
    () => new Worker(new URL("./compare-worker.ts", import.meta.url)),
  );

  const points: Point[] = [];
  try {
    for (const testCase of casesOf(experiment)) {
      for (const [protocol, nameOrPath] of protocols) {
        const source = known.get(nameOrPath) ?? nameOrPath;
        const requests = seeds.map((seed) => ({ ...conditions, ...testCase, source, seed, pairs }));
        points.push(pointOf(testCase, protocol, await runAll(workers, requests)));
      }
      const notes = caseNotes(testCase, experiment.faults).map((note) => `  ${note}\n`);
      console.log(comparisonTable(testCase, points.slice(-protocols.length)) + notes.join(""));
      writeComparison(out, points, experiment, assumptions);
    }
  } finally {
    await Promise.all(workers.map((it) => it.terminate()));
  }
}

/** `forks` gives the files of further protocols that an experiment can name without a path. */
export async function compare(
  args: readonly string[],
  forks: Readonly<Record<string, string>> = {},
): Promise<number> {
  const [file = "", ...rest] = args.filter((it) => it !== "--");
  if (file === "capacity") return await compareCapacity(rest);
  if (args.includes("--help")) {
    console.log(help());
    return EXIT_OK;
  }
  if (file === "" || file.startsWith("-")) {
    throw new UsageError(
      `The first argument must be an experiment file, or an example: ${exampleNames().join(", ")}. The file gives the protocols, validators and seeds.`,
    );
  }

  const flags = parseFlags(rest, ["jobs", "out"], []);
  const jobs = integerFlag(flags, "jobs", 1, JOBS_MAX) ?? availableParallelism();
  const out = textFlag(flags, "out") ?? join(OUT, parse(file).name);
  const copy = join(out, EXPERIMENT_FILE);
  if (resolve(copy) === resolve(file)) {
    throw new UsageError(`The results would overwrite ${file}. Choose another directory with --out.`);
  }

  const known = new Map([...BUILT_IN_PROTOCOLS, ...Object.entries(forks)]);
  const experiment = await readExperiment(file, known);
  const code = describeCode(Object.values(experiment.protocols));
  if (experiment.code !== undefined && experiment.code !== code) {
    console.error(`The results may differ. ${file} was run with ${experiment.code}. This is ${code}.`);
  }

  createDirectory(out);
  await runExperiment({ ...experiment, code }, known, jobs, out);

  console.log(`${runNotes(experiment).join("\n")}\n`);
  console.log(`${intervalNotes(experiment).join("\n")}\n`);
  console.log(`${SIMULATION_NOTE} To model CPU time, run sim compare capacity.`);
  console.log(`The CSV and SVG files are in ${out}. Open report.html there to see all plots.`);
  console.log(
    `Code: ${code}. To repeat the results, run: sim compare ${copy} --out ${join(out, REPEAT_DIRECTORY)}`,
  );
  return EXIT_OK;
}
