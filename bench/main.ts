import { resolve } from "node:path";
import { assertNativeCrypto } from "@touchmark/core/native";
import { calibrate } from "./calibrate.ts";
import { compareWithCommit } from "./commits/main.ts";
import { comparison } from "./compare.ts";
import { parseFactoryOptions, runFactory } from "./factory/main.ts";
import { drawFlame } from "./flame.ts";
import { hostInfo } from "./host.ts";
import { htmlReport } from "./html-report.ts";
import { HELP, type Options, parseOptions, type Selection } from "./options.ts";
import { compareWithPeer } from "./peer/main.ts";
import { jsonReport, type RunInfo, tableReport } from "./report.ts";
import { runBench } from "./run-bench.ts";
import { PARTS, plotPart } from "./scale-plots.ts";
import { SUITES } from "./suites.ts";

const EXIT_OK = 0;
const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

async function runAll(options: Options, { benches, isWanted }: Selection): Promise<number> {
  const { isTiny, seed, plan, repeats: runsOfOnce, minutes, rate } = options;
  const kinds = benches.flatMap((bench) => bench.kinds).filter((kind) => isWanted(kind.bench));
  const info: RunInfo = {
    ...hostInfo(),
    seed,
    runs: plan.runs,
    repeats: runsOfOnce,
    minutes,
    rate,
    workload: options.workload,
    validators: options.validators,
    isQuick: options.isQuick,
    hasTargets: !isTiny,
  };
  const writeLine = (line: string): void => console.log(line);
  const reports = [
    ...(options.html === undefined ? [] : [htmlReport(info, options.html)]),
    options.json ? jsonReport(info, writeLine) : tableReport(info, kinds, writeLine),
  ];
  const exitCode = orUsage(() => {
    for (const it of reports) it.start();
  });
  if (exitCode !== EXIT_OK) return exitCode;
  for (const bench of benches) {
    if (!bench.kinds.some((kind) => isWanted(kind.bench))) continue;
    for (const figure of await runBench(bench, options))
      if (isWanted(figure.bench)) for (const it of reports) it.add(figure);
  }
  for (const it of reports) it.end();
  return EXIT_OK;
}

/** Runs `work` and reports any exception as a usage error. */
function orUsage(work: () => void): number {
  try {
    work();
    return EXIT_OK;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return EXIT_USAGE;
  }
}

async function printComparison(reports: AsyncIterable<string> | Iterable<Promise<string>>): Promise<number> {
  try {
    let separator = "";
    for await (const report of reports) {
      console.log(separator + report);
      separator = "\n";
    }
    return EXIT_OK;
  } catch (error) {
    console.error(`The comparison failed. ${error instanceof Error ? error.message : error}`);
    return EXIT_FAILED;
  }
}

function compare([before, after, ...more]: readonly string[]): number {
  if (before === undefined || after === undefined || more.length > 0) {
    console.error("Usage: pnpm bench compare BEFORE AFTER (two files written by pnpm bench --json)");
    console.error("       pnpm bench compare --with COMMIT");
    return EXIT_USAGE;
  }
  return orUsage(() => {
    for (const line of comparison(before, after)) console.log(line);
  });
}

function flame([profile, output, within, ...more]: readonly string[]): number {
  if (profile === undefined || output === undefined || more.length > 0) {
    console.error("Usage: pnpm bench flame PROFILE.cpuprofile OUTPUT.svg [FUNCTION]");
    return EXIT_USAGE;
  }
  return orUsage(() => drawFlame(profile, output, within));
}

async function factory(args: readonly string[]): Promise<number> {
  let options = {};
  const exitCode = orUsage(() => {
    options = parseFactoryOptions(args);
  });
  if (exitCode !== EXIT_OK) return exitCode;
  return (await runFactory(options)) ? EXIT_OK : EXIT_FAILED;
}

async function main(args: readonly string[]): Promise<number> {
  if (args[0] === "compare" && !args.some((it) => it.startsWith("--"))) return compare(args.slice(1));
  if (args[0] === "flame") return flame(args.slice(1));
  // W-29: do not measure native code that gives wrong results.
  assertNativeCrypto();
  if (args[0] === "factory" && !args.includes("--help")) return await factory(args.slice(1));
  const options = parseOptions(args, SUITES, PARTS);
  if ("problem" in options) {
    console.error(`${options.problem}\nRun pnpm bench --help for the options.`);
    return EXIT_USAGE;
  }
  // Every node that a benchmark starts inherits this variable.
  if (options.protocol !== undefined) process.env["TOUCHMARK_CONSENSUS_PROTOCOL"] = resolve(options.protocol);
  const { command } = options;
  if (command.kind === "suites") return await runAll(options, command);
  if (command.kind === "peer") return await printComparison([compareWithPeer(options, command)]);
  if (command.kind === "compare") return await printComparison(compareWithCommit(command));
  if (command.kind === "help") console.log(HELP);
  else if (command.kind === "calibrate") console.log(await calibrate(options));
  else for (const part of command.parts) console.log(`${await plotPart(part, command.out, options)}\n`);
  return EXIT_OK;
}

process.exitCode = await main(process.argv.slice(2));
