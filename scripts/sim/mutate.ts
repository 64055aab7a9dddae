import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Prng } from "@touchmark/core";
import {
  DEFAULT_SPEC,
  EXIT_OK,
  type Flags,
  integerFlag,
  parseFlags,
  SECONDS_MAX,
  SEED_MAX,
  SEEDS_MAX,
  type SearchRequest,
  search,
  textFlag,
  UsageError,
  WorkerFailure,
} from "@touchmark/simulator/native";
import { CONSENSUS_SOURCE, MUTANT_VARIABLE, type Mutant } from "./mutant.ts";
import { mutantAt, mutantsOf } from "./mutations.ts";

const FILES = "{agreement/*,protocol/verify,replica/restore,order/*,lanes/*}.ts";
const COUNT = 100;
const SECONDS = 60;
/** The tests that run a replica without a node. */
const TESTS = ["packages/consensus", "packages/simulator", "test/sim"];
const TESTS_TIMEOUT_MS = 900_000;

const HELP = `Usage: pnpm sim mutate [flags]

Applies one-line changes to the consensus code, one at a time, and searches for a run that exposes each. It then
runs the consensus and simulator tests on the mutants that the search missed. No file on disk changes.

  --files GLOB     files under packages/consensus/src (default ${FILES})
  --count N        number of mutants, drawn at random (default ${COUNT})
  --from N         seed of that draw, and first seed of each search (default 1)
  --seconds N      time limit of each search (default ${SECONDS})
  --seeds N        limit each search to N runs instead, so that the result does not depend on the host's speed
  --replace TEXT   apply only your own change: replace this text in the one file of --files
  --with TEXT      the replacement
  --no-tests       do not run the tests
  --list           print the mutants without running them
  --help           show this help

Example:
  pnpm sim mutate --files replica/restore.ts --replace "viewActive = false" --with "viewActive = true"

A surviving mutant is not always a gap: many changes affect only speed or memory.
`;

function describe({ file, line, original, replacement }: Mutant): string {
  return `${file}:${line}  ${original}  =>  ${replacement === ";" ? "(removed)" : replacement}`;
}

function chooseMutants(flags: Flags, seed: number): readonly Mutant[] {
  const pattern = textFlag(flags, "files") ?? FILES;
  const files = globSync(pattern, { cwd: CONSENSUS_SOURCE }).filter((it) => it.endsWith(".ts"));
  if (files.length === 0) throw new UsageError(`No file under packages/consensus/src matches "${pattern}".`);
  const [original, replacement] = [textFlag(flags, "replace"), textFlag(flags, "with")];
  if (original === undefined && replacement === undefined) {
    const count = integerFlag(flags, "count", 1, SEEDS_MAX) ?? COUNT;
    return new Prng(seed).shuffle(files.sort().flatMap(mutantsOf)).slice(0, count);
  }
  const [file] = files;
  if (original === undefined || replacement === undefined || file === undefined || files.length > 1)
    throw new UsageError("--replace and --with must be used together, and with one file in --files.");
  const mutant = mutantAt(file, original, replacement);
  if (mutant === undefined) throw new UsageError(`"${original}" must occur exactly once in ${file}.`);
  return [mutant];
}

/** Returns how the search exposed the mutant, or undefined if it survived. */
async function searchWith(
  mutant: Mutant,
  limits: Pick<SearchRequest, "from" | "seeds" | "seconds" | "jobs">,
): Promise<string | undefined> {
  const startedAt = performance.now();
  let runs = 0;
  const request = { spec: DEFAULT_SPEC, workerOptions: { env: environmentWith(mutant) }, ...limits };
  const property = await search(request, () => runs++).then(
    (run) => run?.violations[0]?.property,
    (error: unknown) => (error instanceof WorkerFailure ? "crash" : Promise.reject(error)),
  );
  const elapsed = (performance.now() - startedAt) / 1_000;
  return property && `${property}, run ${runs}, ${elapsed.toFixed(0)} s`;
}

function environmentWith(mutant: Mutant | undefined) {
  const preload = { NODE_OPTIONS: `--import=${new URL("./mutant.ts", import.meta.url)}` };
  return { ...process.env, ...(mutant && { ...preload, [MUTANT_VARIABLE]: JSON.stringify(mutant) }) };
}

async function passesTests(mutant: Mutant | undefined): Promise<boolean> {
  const env = environmentWith(mutant);
  const args = [join(import.meta.dirname, "../test.ts"), "--bail=1", ...TESTS];
  const child = spawn(process.execPath, args, { env, stdio: "ignore", timeout: TESTS_TIMEOUT_MS });
  const [code] = await once(child, "close");
  return code === 0;
}

/** `pnpm sim mutate`: prints one line per mutant, and then the survivors. */
export async function mutate(args: readonly string[]): Promise<number> {
  const flags = parseFlags(
    args,
    ["files", "count", "from", "seconds", "seeds", "replace", "with"],
    ["no-tests", "list", "help"],
  );
  if (flags.has("help")) {
    console.log(HELP);
    return EXIT_OK;
  }
  const from = integerFlag(flags, "from", 0, SEED_MAX) ?? 1;
  const seconds =
    integerFlag(flags, "seconds", 1, SECONDS_MAX) ?? (flags.has("seeds") ? SECONDS_MAX : SECONDS);
  const seeds = integerFlag(flags, "seeds", 1, SEEDS_MAX) ?? SEEDS_MAX;
  const mutants = chooseMutants(flags, from);
  if (flags.has("list")) {
    console.log(mutants.map(describe).join("\n"));
    return EXIT_OK;
  }
  const survivors: Mutant[] = [];
  const queue = mutants.values();
  const parallel = Math.min(availableParallelism(), mutants.length);
  const jobs = Math.floor(availableParallelism() / parallel);
  const work = async () => {
    for (const mutant of queue) {
      const found = await searchWith(mutant, { from, seeds, seconds, jobs });
      if (found === undefined) survivors.push(mutant);
      console.log(
        `${found === undefined ? "survived" : "found   "}  ${describe(mutant)}${found ? `  (${found})` : ""}`,
      );
    }
  };
  await Promise.all(Array.from({ length: parallel }, work));
  console.log(`\nRandom search found ${mutants.length - survivors.length} of ${mutants.length} mutants.`);
  if (!flags.has("no-tests") && survivors.length > 0) await runTestsOn(survivors);
  return EXIT_OK;
}

async function runTestsOn(survivors: readonly Mutant[]): Promise<void> {
  if (!(await passesTests(undefined)))
    throw new UsageError("The tests fail without a mutant. Fix them first.");
  let passed = 0;
  for (const mutant of survivors) {
    const passes = await passesTests(mutant);
    if (passes) passed++;
    console.log(`${passes ? "survived the tests" : "found by the tests"}  ${describe(mutant)}`);
  }
  console.log(`\nThe tests found ${survivors.length - passed} more. ${passed} survived both.`);
}
