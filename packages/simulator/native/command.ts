/** `sim`: the command line of the consensus simulator. */
import type { SearchOptions } from "../src/index.ts";
import { compare } from "./compare.ts";
import { exploreCases } from "./explore.ts";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION, UsageError } from "./flags.ts";
import { HELP, type Options, parseOptions, toSearchOptions } from "./options.ts";
import { Summary } from "./report.ts";
import { runScenarioFiles, runSeedScenario, saveFailure } from "./scenario.ts";
import { search, WorkerFailure } from "./search.ts";

const PROGRESS_EVERY_MS = process.stderr.isTTY ? 500 : 60_000;
const CLEAR_LINE = process.stderr.isTTY ? "\r\u001b[K" : "";

async function runSearch(options: Options, run: SearchOptions): Promise<number> {
  const { spec, from, seeds, seconds, jobs } = options;
  const summary = new Summary();
  const progress = setInterval(
    () => process.stderr.write(`${CLEAR_LINE}${summary.progress}${CLEAR_LINE === "" ? "\n" : ""}`),
    PROGRESS_EVERY_MS,
  );
  const failed = await search({ spec, from, seeds, seconds, jobs }, (it) => summary.add(it)).finally(() => {
    clearInterval(progress);
    process.stderr.write(CLEAR_LINE);
  });

  const { json } = summary;
  const [violation] = failed?.violations ?? [];
  if (!options.json) {
    console.log(violation === undefined ? `${summary.table}\nNo violation found.` : summary.progress);
  }

  const scenario =
    failed && violation && saveFailure(`failure-${failed.seed}`, failed.lines, violation, options, run);
  if (options.json) console.log(JSON.stringify({ ...json, violation: violation?.property, scenario }));
  return failed === undefined ? EXIT_OK : EXIT_VIOLATION;
}

export async function sim(args: readonly string[], command: string): Promise<number> {
  if (args[0] === "compare") return await compare(args.slice(1));
  if (args[0] === "explore") return await exploreCases(args.slice(1));
  const options = parseOptions(args, command);
  if (options.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  const run = await toSearchOptions(options.spec);
  if (options.scenario !== undefined) return runScenarioFiles(options.scenario, options, run);
  if (options.seed !== undefined) return runSeedScenario(options.seed, options, run);
  return await runSearch(options, run);
}

/** Runs a command, and sets the exit code of the process. */
export async function exitAfter(running: Promise<number>): Promise<void> {
  try {
    process.exitCode = await running;
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof WorkerFailure)) throw error;
    console.error(
      error instanceof UsageError
        ? `${error.message}\nRun the command with --help for usage.`
        : error.message,
    );
    process.exitCode = error instanceof UsageError ? EXIT_USAGE : EXIT_VIOLATION;
  }
}
