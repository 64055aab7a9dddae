/** `pnpm chaos`. */
import { join, resolve } from "node:path";
import {
  EXIT_OK,
  EXIT_USAGE,
  EXIT_VIOLATION,
  type Flags,
  integerFlag,
  nameFlag,
  parseFlags,
  textFlag,
  UsageError,
} from "@touchmark/simulator/native";
import { currentBundles } from "../../scripts/bundle-cache.ts";
import { DEFAULT_FAULTS, FAULTS_MAX, planOf } from "./plan.ts";
import { PLANTS } from "./plants.ts";
import { networkText, planText, resultText, summarise, summaryText } from "./report.ts";
import { missingRequirement, runSeed, type SeedResult } from "./sandbox.ts";

const HELP = `Usage: pnpm chaos --seed N [flags]
       pnpm chaos --seeds A..B [flags]

Runs a network of real nodes under faults, and checks what its clients saw. A seed takes a few minutes.

  --seed N        Generate the network and the faults from this number
  --seeds A..B    Run the seeds from A to B in turn, and print a summary
  --faults N      The number of faults for each seed (default ${DEFAULT_FAULTS})
  --plan          Print the network and the faults, and run nothing
  --plant NAME    Cause a failure that the checker must report: ${[...PLANTS.keys()].join(" or ")}
  --json          Print the plans or the results as JSON
  --out DIR       Where to write logs and histories (default out/chaos)
  --keep          Also keep the files of a seed that passes

Exits with 0 if every seed passes, 1 if one fails, and 2 if it cannot run. See docs/guide/chaos.md.`;

const SEED_MAX = 999_999_999;
const SEEDS_MAX = 10_000;

function seedsOf(flags: Flags): readonly number[] {
  const [seed, range] = [integerFlag(flags, "seed", 0, SEED_MAX), textFlag(flags, "seeds")];
  if (seed !== undefined && range === undefined) return [seed];
  if (seed !== undefined || range === undefined)
    throw new UsageError("Pass either --seed N or --seeds A..B.");
  const [, first, last] = /^(\d{1,9})\.\.(\d{1,9})$/.exec(range) ?? [];
  const length = Number(last) - Number(first) + 1;
  if (length >= 1 && length <= SEEDS_MAX) return Array.from({ length }, (_, i) => Number(first) + i);
  throw new UsageError(`--seeds must be a range of 1 to ${SEEDS_MAX} seeds, such as 1..30, got "${range}".`);
}

async function main(args: readonly string[]): Promise<number> {
  const flags = parseFlags(
    args,
    ["seed", "seeds", "faults", "plant", "out"],
    ["plan", "json", "keep", "help"],
  );
  if (flags.has("help")) {
    console.log(HELP);
    return EXIT_OK;
  }
  const [faults, plant] = [integerFlag(flags, "faults", 0, FAULTS_MAX), nameFlag(flags, "plant", PLANTS)];
  const out = resolve(textFlag(flags, "out") ?? join(import.meta.dirname, "../../out/chaos"));
  const plans = seedsOf(flags).map((it) => planOf(it, faults));
  const isJson = flags.has("json");
  if (flags.has("plan")) {
    console.log(isJson ? JSON.stringify(plans, undefined, 2) : plans.map(planText).join("\n\n"));
    return EXIT_OK;
  }
  const missing = missingRequirement();
  if (missing !== undefined) {
    const advice =
      "Chaos tests need Linux with user namespaces, util-linux, iproute2, nftables and a C compiler.";
    throw new UsageError(`Cannot create a virtual network: ${missing}\n${advice}`);
  }

  const print = isJson ? console.error : console.log;
  const onProgress = (text: string) => plans.length === 1 && print(text.trimEnd());
  const options = { program: join(currentBundles(), "touchmark-node.mjs"), keepsFiles: flags.has("keep") };
  const sameFlags = ["faults", "plant"]
    .filter((it) => flags.has(it))
    .map((it) => ` --${it} ${flags.get(it)}`);
  const results: SeedResult[] = [];
  for (const plan of plans) {
    print(networkText(plan));
    const result = await runSeed(plan, {
      ...options,
      plant,
      onProgress,
      directory: join(out, `seed-${plan.seed}`),
    });
    print(`${resultText(result, `pnpm chaos --seed ${plan.seed}${sameFlags.join("")}`)}\n`);
    results.push(result);
  }
  const summary = summarise(results);
  console.log(
    isJson ? JSON.stringify({ version: 1, ...summary, results }, undefined, 2) : summaryText(results),
  );
  return summary.failed === 0 ? EXIT_OK : EXIT_VIOLATION;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nRun pnpm chaos --help for the flags.`);
  process.exitCode = EXIT_USAGE;
}
