import { assert, must, Prng } from "@touchmark/core";
import { assertNativeCrypto } from "@touchmark/core/native";
import { comparison } from "./compare.ts";
import type { Bench, Figure, Measured } from "./figure.ts";
import { drawFlame } from "./flame.ts";
import { mean, median } from "./harness.ts";
import { htmlReport } from "./html-report.ts";
import { thisMachine } from "./machine.ts";
import { HELP, type Options, parseOptions } from "./options.ts";
import { jsonReport, type RunFacts, tableReport } from "./report.ts";
import { SUITES } from "./suites.ts";

const EXIT_OK = 0;
const EXIT_USAGE = 2;

/** What takes minutes says so before: its figures come all at once. */
function tellOf({ kinds, isOnce }: Bench, { isTiny, runsOfOnce }: Options): void {
  if (isOnce !== true || isTiny) return;
  const times = runsOfOnce === 1 ? "" : `, ${runsOfOnce} times`;
  process.stderr.write(`measuring ${kinds[0]?.bench} and ${kinds.length - 1} more: some minutes${times}\n`);
}

async function runBench(bench: Bench, options: Options): Promise<readonly Figure[]> {
  const first = must(bench.kinds[0], "a bench's first figure");
  tellOf(bench, options);
  const prng = new Prng(options.seed).fork(first.bench);
  const runs: (readonly Measured[])[] = [];
  for (let run = 0; run < (bench.isOnce === true ? options.runsOfOnce : 1); run++) {
    const measured = await bench.run({ ...options, prng });
    assert(measured.length === bench.kinds.length, `${first.bench}: a bench gives all of its figures`);
    runs.push(measured);
  }
  return bench.kinds.map((kind, at) => {
    const all = runs.map((run) => must(run[at], kind.bench));
    const middle = kind.isCounted === true ? mean : median;
    return {
      ...kind,
      value: middle(all.map((it) => it.value)),
      floor: middle(all.map((it) => it.floor)),
      // Each run beside its own floor: between two runs the machine may have become another one.
      ratio: middle(all.map((it) => it.value / it.floor)),
    };
  });
}

async function runAll(options: Options): Promise<number> {
  const { benches, isWanted, isTiny, seed, plan, runsOfOnce, minutes, rate } = options;
  const kinds = benches.flatMap((bench) => bench.kinds).filter((kind) => isWanted(kind.bench));
  const facts: RunFacts = {
    ...thisMachine(),
    seed,
    runs: plan.runs,
    runsOfOnce,
    minutes,
    rate,
    isJudged: !isTiny,
  };
  const writeLine = (line: string): void => console.log(line);
  const reports = [
    ...(options.html === undefined ? [] : [htmlReport(facts, options.html)]),
    options.json ? jsonReport(facts, writeLine) : tableReport(facts, kinds, writeLine),
  ];
  const begun = orUsage(() => {
    for (const it of reports) it.start();
  });
  if (begun !== EXIT_OK) return begun;
  for (const bench of benches) {
    if (!bench.kinds.some((kind) => isWanted(kind.bench))) continue;
    for (const figure of await runBench(bench, options))
      if (isWanted(figure.bench)) for (const it of reports) it.add(figure);
  }
  for (const it of reports) it.end();
  return EXIT_OK;
}

/** What fails here fails for what it was given. */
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
    console.error("pnpm bench compare BEFORE AFTER takes two files that pnpm bench --json has made.");
    return EXIT_USAGE;
  }
  return orUsage(() => {
    for (const line of comparison(before, after)) console.log(line);
  });
}

function flame([profile, picture, within, ...more]: readonly string[]): number {
  if (profile === undefined || picture === undefined || more.length > 0) {
    console.error(
      "pnpm bench flame PROFILE PICTURE [FUNCTION] takes a .cpuprofile, where the .svg is to be written, and in which function its time was spent.",
    );
    return EXIT_USAGE;
  }
  return orUsage(() => drawFlame(profile, picture, within));
}

async function main(args: readonly string[]): Promise<number> {
  if (args[0] === "compare") return compare(args.slice(1));
  if (args[0] === "flame") return flame(args.slice(1));
  // W-29: figures of native code that judges wrongly are not worth their time.
  assertNativeCrypto();
  const options = parseOptions(args, SUITES);
  if ("problem" in options) {
    console.error(`${options.problem}\npnpm bench --help lists what there is.`);
    return EXIT_USAGE;
  }
  if (!options.help) return await runAll(options);
  console.log(HELP);
  return EXIT_OK;
}

process.exitCode = await main(process.argv.slice(2));
