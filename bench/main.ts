import { resolve } from "node:path";
import { assert, must, Prng } from "@touchmark/core";
import { assertNativeCrypto } from "@touchmark/core/native";
import { comparison } from "./compare.ts";
import type { Bench, Figure, Measured } from "./figure.ts";
import { drawFlame } from "./flame.ts";
import { mean, median } from "./harness.ts";
import { hostInfo } from "./host.ts";
import { htmlReport } from "./html-report.ts";
import { HELP, type Options, parseOptions } from "./options.ts";
import { jsonReport, type RunInfo, tableReport } from "./report.ts";
import { SUITES } from "./suites.ts";

const EXIT_OK = 0;
const EXIT_USAGE = 2;

/** Announces long benchmarks, because they print nothing until they finish. */
function announce({ kinds, isOnce }: Bench, { isTiny, repeats: runsOfOnce }: Options): void {
  if (isOnce !== true || isTiny) return;
  const times = runsOfOnce === 1 ? "" : `, ${runsOfOnce} times`;
  process.stderr.write(
    `Measuring ${kinds[0]?.bench} and ${kinds.length - 1} more figures${times}. This takes several minutes.\n`,
  );
}

async function runBench(bench: Bench, options: Options): Promise<readonly Figure[]> {
  const first = must(bench.kinds[0], "a bench's first figure");
  announce(bench, options);
  const prng = new Prng(options.seed).fork(first.bench);
  const runs: (readonly Measured[])[] = [];
  for (let run = 0; run < (bench.isOnce === true ? options.repeats : 1); run++) {
    const measured = await bench.run({ ...options, prng });
    assert(
      measured.length === bench.kinds.length,
      `${first.bench}: a benchmark returns one measurement per figure`,
    );
    runs.push(measured);
  }
  return bench.kinds.map((kind, at) => {
    const all = runs.map((run) => must(run[at], kind.bench));
    const combine = kind.isCounted === true ? mean : median;
    return {
      ...kind,
      value: combine(all.map((it) => it.value)),
      baseline: combine(all.map((it) => it.baseline)),
      // Compute the ratio per run, because the host's speed can change between runs.
      ratio: combine(all.map((it) => it.value / it.baseline)),
    };
  });
}

async function runAll(options: Options): Promise<number> {
  const { benches, isWanted, isTiny, seed, plan, repeats: runsOfOnce, minutes, rate, workload } = options;
  // Every node that a benchmark starts inherits this variable.
  if (options.protocol !== undefined) process.env["TOUCHMARK_CONSENSUS_PROTOCOL"] = resolve(options.protocol);
  const kinds = benches.flatMap((bench) => bench.kinds).filter((kind) => isWanted(kind.bench));
  const info: RunInfo = {
    ...hostInfo(),
    seed,
    runs: plan.runs,
    repeats: runsOfOnce,
    minutes,
    rate,
    workload,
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

function compare([before, after, ...more]: readonly string[]): number {
  if (before === undefined || after === undefined || more.length > 0) {
    console.error("Usage: pnpm bench compare BEFORE AFTER (two files written by pnpm bench --json)");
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

async function main(args: readonly string[]): Promise<number> {
  if (args[0] === "compare") return compare(args.slice(1));
  if (args[0] === "flame") return flame(args.slice(1));
  // W-29: do not measure native code that gives wrong results.
  assertNativeCrypto();
  const options = parseOptions(args, SUITES);
  if ("problem" in options) {
    console.error(`${options.problem}\nRun pnpm bench --help for the options.`);
    return EXIT_USAGE;
  }
  if (!options.help) return await runAll(options);
  console.log(HELP);
  return EXIT_OK;
}

process.exitCode = await main(process.argv.slice(2));
