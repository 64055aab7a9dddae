/** `pnpm sim`: the command line of the consensus simulator. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import {
  DEFAULT_PROTOCOL,
  type RandomRun,
  type RunViolation,
  type SearchOptions,
  shrink,
} from "@touchmark/simulator";
import { compare } from "./sim/compare.ts";
import { exploreCases } from "./sim/explore.ts";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION, UsageError } from "./sim/flags.ts";
import { mutate } from "./sim/mutate.ts";
import { HELP, type Options, parseOptions, toSearchOptions } from "./sim/options.ts";
import { Summary, violationText } from "./sim/report.ts";
import { runScenarioFile, runSeedScenario } from "./sim/scenario.ts";
import { search, WorkerFailure } from "./sim/search.ts";

const PROGRESS_EVERY_MS = process.stderr.isTTY ? 500 : 60_000;
const CLEAR_LINE = process.stderr.isTTY ? "\r\u001b[K" : "";

/** Writes a short scenario that reproduces the violation, and returns its path. */
function saveFailure(
  { seed, lines }: RandomRun,
  first: RunViolation,
  { spec, out }: Options,
  run: SearchOptions,
): string {
  const path = out ?? `out/sim/failure-${seed}.scenario`;
  mkdirSync(dirname(path), { recursive: true });
  console.error(`${violationText(first)}\nShrinking ${path}. Ctrl-C keeps the shortest version so far.`);
  let text = "";
  shrink(lines, first, run, ({ statements, violation }) => {
    text = `# ${violation.property}: ${violation.detail.replaceAll("\n", " ")}\n${statements.join("\n")}\n`;
    writeFileSync(path, text);
  });
  const protocol = spec.protocol === DEFAULT_PROTOCOL ? "" : ` --protocol ${spec.protocol}`;
  const fault = spec.plantedFault === undefined ? "" : ` --planted-fault ${spec.plantedFault}`;
  console.error(
    `\n${text}\nTo see every event, run:\n  pnpm sim --scenario ${path}${protocol}${fault} --trace`,
  );
  return path;
}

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
  if (!options.json)
    console.log(violation === undefined ? `${summary.table}\nNo violation found.` : summary.progress);
  const scenario = failed && violation && saveFailure(failed, violation, options, run);
  if (options.json) console.log(JSON.stringify({ ...json, violation: violation?.property, scenario }));
  return failed === undefined ? EXIT_OK : EXIT_VIOLATION;
}

async function main(args: readonly string[]): Promise<number> {
  if (args[0] === "mutate") return await mutate(args.slice(1));
  if (args[0] === "compare") return await compare(args.slice(1));
  if (args[0] === "explore") return exploreCases(args.slice(1));
  const options = parseOptions(args);
  if (options.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  const run = await toSearchOptions(options.spec);
  if (options.scenario !== undefined) return runScenarioFile(options.scenario, options, run);
  if (options.seed !== undefined) return runSeedScenario(options.seed, options, run);
  return await runSearch(options, run);
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError || error instanceof WorkerFailure)) throw error;
  console.error(
    error instanceof UsageError ? `${error.message}\nRun the command with --help for usage.` : error.message,
  );
  process.exitCode = error instanceof UsageError ? EXIT_USAGE : EXIT_VIOLATION;
}
