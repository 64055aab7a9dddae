import { globSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { Prng } from "@touchmark/core";
import { BaseSequencer, startVitest, type TestSpecification } from "vitest/node";
import { Detector, type Pass, readOutcomes } from "./detector.ts";
import { describeMutant, type Mutant, mutantsOf } from "./generate.ts";
import { CONSENSUS_SOURCE, installSwitches, type Switches } from "./switches.ts";

const ROOT = join(import.meta.dirname, "../..");
/** Cheap tests and seeds run first. They detect most mutants, so the others are repeated less often. */
const PASS_COSTS = [50_000, Number.POSITIVE_INFINITY];
const OPTIONS = {
  files: { type: "string", default: "{agreement/*,order/*,protocol/verify}.ts" },
  seed: { type: "string", default: "1" },
  count: { type: "string", default: "100" },
  only: { type: "string", multiple: true },
  runs: { type: "string", default: "200" },
  out: { type: "string", default: "out/mutants" },
  resume: { type: "boolean" },
  list: { type: "boolean" },
  help: { type: "boolean" },
} as const;

const HELP = `Usage: pnpm mutants [flags] [part of a test's path ...]

Makes small changes to the consensus code in memory, and reports which of them the tests detect, and which the
simulator's random runs detect. See docs/guide/mutation-testing.md.

  --files GLOB  files under packages/consensus/src (default ${OPTIONS.files.default})
  --seed N      seed of the sample, and of the first random run (default ${OPTIONS.seed.default})
  --count N     size of the sample (default ${OPTIONS.count.default})
  --only ID     use this mutant instead of a sample; can be repeated
  --runs N      number of random runs (default ${OPTIONS.runs.default})
  --out DIR     directory of the logs (default ${OPTIONS.out.default})
  --resume      continue those logs; the sample and the consensus code must be unchanged
  --list        print the mutants without running them
  --help        show this help
`;

// The simulator's flag parser would load the consensus code before it can be instrumented.
const { values: flags, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });

function integer(name: "seed" | "count" | "runs"): number {
  if (!/^\d+$/.test(flags[name])) throw new Error(`--${name} must be an integer, got "${flags[name]}".`);
  return Number(flags[name]);
}

const [seed, count, runs] = [integer("seed"), integer("count"), integer("runs")];

function chooseMutants(): readonly Mutant[] {
  const all = globSync(flags.files, { cwd: fileURLToPath(CONSENSUS_SOURCE) })
    .sort()
    .flatMap((file) => mutantsOf(file, readFileSync(new URL(file, CONSENSUS_SOURCE), "utf8")));
  if (all.length === 0) throw new Error(`No code under packages/consensus/src matches "${flags.files}".`);
  const known = all.map((it) => it.id);
  const ids = flags.only ?? new Prng(seed).shuffle(known).slice(0, count);
  const unknown = ids.find((it) => !known.includes(it));
  if (unknown !== undefined) throw new Error(`Unknown mutant ${unknown}. Use --list to see the current ids.`);
  console.log(`Chose ${ids.length} of ${all.length} mutants.`);
  return all.filter((it) => ids.includes(it.id));
}

/** Vitest's own order depends on the timings of earlier runs. */
class ByPath extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return Promise.resolve(files.toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1)));
  }
}

async function runTests(pass: Pass): Promise<void> {
  await startVitest(positionals, {
    config: false,
    root: ROOT,
    watch: false,
    include: ["packages/{consensus,simulator}/test/**/*.test.ts"],
    exclude: ["**/*.{integration,long}.test.ts"],
    runner: join(import.meta.dirname, "runner.ts"),
    provide: { pass },
    setupFiles: ["test/support/byte-equality.ts"],
    // Only the files that Node loads itself are instrumented.
    server: { deps: { external: [/\/packages\/.*(?<!\.test)\.ts$/] } },
    sequence: { sequencer: ByPath },
    maxWorkers: 1,
    isolate: false,
    testTimeout: 0,
    reporters: ["dot"],
  });
}

async function runSearch(pass: Pass, switches: Switches): Promise<void> {
  const detector = new Detector(pass, switches);
  const { runSeed, TOUCHMARK } = await import("@touchmark/simulator");
  for (let next = seed; next < seed + runs; next++)
    await detector.check(`seed ${next}`, () => {
      const [violation] = runSeed(next, { protocol: TOUCHMARK }).violations;
      if (violation !== undefined)
        throw new Error(`Seed ${next} violates ${violation.property}: ${violation.detail}`);
    });
}

function report(stage: string, mutants: readonly Mutant[], log: string): void {
  const outcomes = readOutcomes(log);
  const survivors = mutants.filter(({ id }) => !outcomes.some((it) => id in it.detected));
  console.log(`The ${stage} detected ${mutants.length - survivors.length} of ${mutants.length} mutants.`);
  for (const mutant of survivors) {
    const isReached = outcomes.some((it) => it.missed.includes(mutant.id));
    console.log(`  ${isReached ? "survived   " : "not reached"}  ${describeMutant(mutant)}`);
  }
}

if (flags.help) console.log(HELP);
else if (flags.list) console.log(chooseMutants().map(describeMutant).join("\n"));
else {
  const mutants = chooseMutants();
  const switches = installSwitches(mutants);
  const stages = Object.entries({ tests: runTests, ...(runs > 0 && { search: runSearch }) });
  const logOf = (stage: string) => resolve(flags.out, `${stage}.jsonl`);
  mkdirSync(flags.out, { recursive: true });
  if (!flags.resume) for (const [stage] of stages) rmSync(logOf(stage), { force: true });
  for (const [stage, run] of stages) {
    for (const costMax of PASS_COSTS) await run({ mutants, log: logOf(stage), costMax }, switches);
    report(stage, mutants, logOf(stage));
  }
}
