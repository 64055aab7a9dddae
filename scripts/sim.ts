/** `pnpm sim`: the command line of the consensus simulator. */
import { writeFileSync } from "node:fs";
import { addCounts, NO_COUNTS, type RunListener, runSeed, Timeline, Tracer } from "@touchmark/simulator";
import { exploreCases } from "./sim/explore.ts";
import { fairness } from "./sim/fairness.ts";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION, UsageError } from "./sim/flags.ts";
import { HELP, type Options, parseOptions, toRunOptions } from "./sim/options.ts";
import { runOnAllCores } from "./sim/pool.ts";
import {
  FULL_COVERAGE_SEEDS,
  type Summary,
  summaryJson,
  summaryTable,
  unexercised,
  violationLines,
} from "./sim/report.ts";
import { failsInScenario, runScenarioFile } from "./sim/scenario.ts";

const PROGRESS_EVERY_MS = 500;
/** Progress interval when stderr is not a terminal. */
const LINE_EVERY_MS = 60_000;
/** Stop after this many failing seeds. */
const FAILURES_MAX = 20;

function secondsSince(startedAt: number): number {
  return (performance.now() - startedAt) / 1_000;
}

function report(summary: Summary, json: boolean): void {
  console.log(json ? summaryJson(summary) : summaryTable(summary));
}

/** Shows progress as one updating line on a terminal, or as one line per minute otherwise. */
class Progress {
  private readonly startedAt = performance.now();
  private readonly total: number;
  private lastPrintedAt = this.startedAt;

  constructor(total: number) {
    this.total = total;
  }

  show(done: number, failed: number): void {
    const { isTTY } = process.stderr;
    if (performance.now() - this.lastPrintedAt < (isTTY ? PROGRESS_EVERY_MS : LINE_EVERY_MS)) return;
    this.lastPrintedAt = performance.now();
    const rate = (done * 60) / secondsSince(this.startedAt);
    const line = `${done}/${this.total} seeds, ${rate.toFixed(0)} per minute, ${failed} failed`;
    process.stderr.write(isTTY ? `\r${line} ` : `${line}\n`);
  }

  clear(): void {
    if (process.stderr.isTTY) process.stderr.write("\r\u001b[K");
  }
}

function replay(seed: number, options: Options): number {
  const timeline = options.timeline === undefined ? undefined : new Timeline();
  const listeners: RunListener[] = timeline === undefined ? [] : [timeline];
  if (options.trace) listeners.push(new Tracer((line) => console.log(line)));
  const startedAt = performance.now();
  const result = runSeed(seed, toRunOptions(options.spec, listeners));
  const seconds = secondsSince(startedAt);
  if (options.timeline !== undefined && timeline !== undefined) {
    writeFileSync(options.timeline, timeline.page(`seed ${seed}`));
  }
  const violations = result.violations.map((violation) => ({ seed, violation }));
  report({ seeds: 1, counts: result.counts, violations, seconds }, options.json);
  for (const line of violationLines(result)) console.error(line);
  return violations.length === 0 ? EXIT_OK : EXIT_VIOLATION;
}

async function runMany(options: Options): Promise<number> {
  const startedAt = performance.now();
  const progress = new Progress(options.seeds);
  const violations: { seed: number; violation: Summary["violations"][number]["violation"] }[] = [];
  const failuresMax = options.spec.plantedFault === undefined ? FAILURES_MAX : 1;
  let counts = NO_COUNTS;
  let done = 0;
  let failed = 0;
  const { spec, from, seeds, jobs } = options;
  await runOnAllCores({
    spec,
    from,
    seeds,
    jobs,
    onResult: (result) => {
      done += 1;
      counts = addCounts(counts, result.counts);
      if (result.violations.length > 0) {
        failed += 1;
        progress.clear();
        for (const line of violationLines(result)) console.error(line);
        violations.push(...result.violations.map((violation) => ({ seed: result.seed, violation })));
      }
      progress.show(done, failed);
      return failed < failuresMax;
    },
  });
  progress.clear();
  const summary = { seeds: done, counts, violations, seconds: secondsSince(startedAt) };
  report(summary, options.json);
  if (violations.length > 0) return EXIT_VIOLATION;
  return checkCoverage(summary, options);
}

/**
 * Fails if some kind of fault or attack never occurred, because a broken generator would otherwise look like
 * success.
 */
function checkCoverage(summary: Summary, { spec, seeds }: Options): number {
  const { adversary, plantedFault, validators, protocol } = spec;
  const isRestricted =
    adversary !== undefined ||
    plantedFault !== undefined ||
    validators !== undefined ||
    protocol !== "touchmark";
  const missing = isRestricted || seeds < FULL_COVERAGE_SEEDS ? [] : unexercised(summary);
  if (missing.length === 0) return EXIT_OK;
  console.error(`Never exercised in these runs: ${missing.join(", ")}. Check the plan generator.`);
  return EXIT_VIOLATION;
}

async function main(args: readonly string[]): Promise<number> {
  if (args[0] === "fairness") return fairness(args.slice(1));
  if (args[0] === "explore") return exploreCases(args.slice(1));
  const options = parseOptions(args);
  if (options.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  if (options.scenario !== undefined) return runScenarioFile(options.scenario, options);
  if (options.replay !== undefined) return replay(options.replay, options);
  if (!options.hasSeedRange && failsInScenario(options)) return EXIT_VIOLATION;
  return await runMany(options);
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nRun the command with --help for usage.`);
  process.exitCode = EXIT_USAGE;
}
