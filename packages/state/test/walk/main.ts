import { MODULES } from "../../src/ledger/ledger.ts";
import { coverageTable } from "../support/transition-table.ts";
import { HELP, type Options, parseOptions } from "./options.ts";
import { walkOnAllCores } from "./pool.ts";
import { Summary, summaryJson, summaryTable, violationLines } from "./report.ts";

/** Entry point of `pnpm walk`. It lives with the tests because scripts may not import test code. */
const EXIT_OK = 0;
const EXIT_VIOLATION = 1;
const EXIT_USAGE = 2;
const PROGRESS_EVERY_MS = 500;
/** Stop after this many failed walks. */
const FAILURES_MAX = 20;

/** A progress line, shown only when stderr is a terminal. */
class Progress {
  private readonly startedAt = performance.now();
  private readonly total: number;
  private lastShownAt = 0;

  constructor(total: number) {
    this.total = total;
  }

  get seconds(): number {
    return (performance.now() - this.startedAt) / 1_000;
  }

  show({ walks, failed }: Summary): void {
    if (!process.stderr.isTTY || performance.now() - this.lastShownAt < PROGRESS_EVERY_MS) return;
    this.lastShownAt = performance.now();
    const rate = ((walks * 60) / this.seconds).toFixed(0);
    process.stderr.write(`\r${walks}/${this.total} walks, ${rate} per minute, ${failed.length} failed `);
  }

  clear(): void {
    if (process.stderr.isTTY) process.stderr.write("\r\u001b[K");
  }
}

function report(summary: Summary, seconds: number, { json, coverage }: Options): void {
  if (json) {
    console.log(summaryJson(summary, seconds));
    return;
  }
  if (coverage) console.log(`${coverageTable(summary.coverage, MODULES)}\n`);
  console.log(summaryTable(summary, seconds));
}

async function run(options: Options): Promise<number> {
  const { ops, isHostile, faultName, seed, walks, jobs } = options;
  const summary = new Summary();
  const progress = new Progress(walks);
  const failuresMax = faultName === undefined ? FAILURES_MAX : 1;
  await walkOnAllCores({
    spec: { ops, isHostile, faultName },
    seed,
    walks,
    jobs,
    onResult: (result) => {
      summary.add(result);
      if (result.violations.length > 0) {
        progress.clear();
        for (const line of violationLines(result)) console.error(line);
      }
      progress.show(summary);
      return summary.failed.length < failuresMax;
    },
  });
  progress.clear();
  report(summary, progress.seconds, options);
  return summary.failed.length === 0 ? EXIT_OK : EXIT_VIOLATION;
}

async function main(args: readonly string[]): Promise<number> {
  const options = parseOptions(args);
  if ("error" in options) {
    console.error(`${options.error}\nRun pnpm walk --help for usage.`);
    return EXIT_USAGE;
  }
  if (options.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  // Loading a search prepares its network, which other walks do not need.
  if (options.isHonest) {
    const { searchHonestWork } = await import("../guarantees/honest/search.ts");
    return searchHonestWork(options) ? EXIT_OK : EXIT_VIOLATION;
  }
  if (!options.checksGuarantees) return await run(options);
  const { searchGuarantees } = await import("../guarantees/command.ts");
  return searchGuarantees(options) ? EXIT_OK : EXIT_VIOLATION;
}

process.exitCode = await main(process.argv.slice(2));
