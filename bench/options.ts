import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";
import { type Bench, WORKLOADS, type Workload } from "./figure.ts";
import type { Plan } from "./harness.ts";

export const HELP = `Usage: pnpm bench [suite ...] [flags]
       pnpm bench compare BEFORE AFTER
       pnpm bench flame PROFILE OUTPUT [FUNCTION]

Suites:
  micro           codec, hashes, signatures, ordering, Merkle tree and operations
  block           whole blocks, without a network
  scale           cost per transaction as the state, the validator set and the chain grow
  net             four validator processes: idle, at peak throughput, overloaded and with delay
  manufacturing   peak rate and latency of orders, jobs, seals and passport reads on four validators
  fairness        how often transactions are reordered, also with a Byzantine leader
  soak            memory, handles and disk under steady load
  search          latency of design search over 100,000 designs
  cli             start-up time of the installed touchmark command

Each figure is printed with a baseline from the same run and the ratio value / baseline. Lower is better
for times, and higher is better for rates.

compare shows the changes between two files written with --json. flame renders a CPU profile (from
touchmark node admin profile or node --cpu-prof) as an SVG, optionally limited to one function.

Flags:
  --quick         only the headline figures of net: throughput, latency and memory
  --only PATTERN  only figures whose name contains PATTERN; * matches anything
  --html FILE     also write an HTML page with plots
  --protocol FILE run the nodes of net, fairness and soak with this consensus fork
  --json          print one JSON line per figure instead of a table
  --seed N        seed for the inputs (default: 1)
  --runs N        runs per median (default: 5; 1 for search and for suites that start validators)
  --minutes N     duration of a soak test (default: 2)
  --rate N        transfers or requests per second in a soak test (default: 50)
  --workload NAME load of a soak test: transfers (default) or manufacturing
  --tiny          smoke run with a few milliseconds per figure
  --help          show this help

Exit codes: 0 regardless of the timings, 1 if a benchmark fails, 2 for invalid arguments.
`;

export interface Options {
  readonly help: boolean;
  readonly json: boolean;
  /** The path of the HTML report. */
  readonly html: string | undefined;
  /** The path of a consensus fork. */
  readonly protocol: string | undefined;
  readonly seed: number;
  readonly plan: Plan;
  /** The number of runs for benchmarks that measure once. */
  readonly repeats: number;
  readonly inputs: number;
  readonly isTiny: boolean;
  readonly minutes: number;
  readonly rate: number;
  readonly workload: Workload;
  readonly benches: readonly Bench[];
  readonly isWanted: (name: string) => boolean;
}

/** A usage error. */
export interface UsageProblem {
  readonly problem: string;
}

const FLAGS = [
  "quick",
  "only",
  "html",
  "protocol",
  "json",
  "seed",
  "runs",
  "minutes",
  "rate",
  "workload",
  "tiny",
  "help",
] as const;
const SWITCHES: ReadonlySet<string> = new Set(["quick", "json", "tiny", "help"]);
const MINIMUMS: Readonly<Record<string, number>> = { runs: 1, minutes: 1, rate: 1 };
const RUNS_MAX = 999;
const [MINUTES, MINUTES_TINY, MINUTES_MAX] = [2, 0.05, 10_080];
const [RATE, RATE_MAX] = [50, 10_000];

const FULL: Plan = { runs: 5, runMs: 200, warmUpMs: 200, slicesPerRun: 10 };
const TINY: Plan = { runs: 5, runMs: 2, warmUpMs: 2, slicesPerRun: 2 };
const FULL_INPUTS = 4_096;
const TINY_INPUTS = 64;

type Suites = ReadonlyMap<string, readonly Bench[]>;

class UsageError extends Error {}

function unknownFlag(written: string, name: string): never {
  throw new UsageError(`Unknown flag ${written}. Did you mean --${closestMatch(name, FLAGS)}?`);
}

function toInteger(flag: string, text: string | boolean | undefined, fallback: number, max: number): number {
  if (text === undefined) return fallback;
  const min = MINIMUMS[flag] ?? 0;
  const value = typeof text === "string" && /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new UsageError(`--${flag} must be an integer from ${min} to ${max}.`);
}

function toWorkload(text: string | boolean = "transfers"): Workload {
  const workload = WORKLOADS.find((it) => it === text);
  if (workload !== undefined) return workload;
  throw new UsageError(`--workload must be ${WORKLOADS.join(" or ")}.`);
}

function pickBenches(suites: Suites, positionals: readonly string[]): readonly Bench[] {
  const wanted = positionals.length === 0 ? [...suites.keys()] : positionals;
  return wanted.flatMap((name) => {
    const benches = suites.get(name);
    if (benches !== undefined) return benches;
    throw new UsageError(`Unknown suite ${name}. Did you mean ${closestMatch(name, suites.keys())}?`);
  });
}

function quickOf(benches: readonly Bench[]): readonly Bench[] {
  const quick = benches.filter((it) => it.isQuick === true);
  if (quick.length > 0) return quick;
  throw new UsageError("--quick applies only to the net suite. Run pnpm bench net --quick.");
}

/** Suggestions for a pattern: full figure names and their segments. */
function namesAndParts(benches: readonly Bench[]): readonly string[] {
  const names = benches.flatMap((bench) => bench.kinds.map((kind) => kind.bench));
  return [...new Set([...names.flatMap((name) => name.split(".")), ...names])];
}

function containsInOrder(name: string, parts: readonly string[]): boolean {
  let from = 0;
  for (const part of parts) {
    const at = name.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return true;
}

function toFilter(pattern: string, benches: readonly Bench[]): (name: string) => boolean {
  const parts = pattern.split("*");
  const isWanted = (name: string): boolean => containsInOrder(name, parts);
  if (benches.some((bench) => bench.kinds.some((kind) => isWanted(kind.bench)))) return isWanted;
  const suggestion = closestMatch(pattern, namesAndParts(benches));
  throw new UsageError(`No figure name contains ${pattern}. Did you mean ${suggestion}?`);
}

function parse(args: readonly string[], suites: Suites): Options {
  const { values, positionals, tokens } = parseArgs({
    // pnpm passes `--` through. The arguments after it are still flags.
    args: args.filter((arg) => arg !== "--"),
    options: {
      quick: { type: "boolean" },
      only: { type: "string" },
      html: { type: "string" },
      protocol: { type: "string" },
      json: { type: "boolean" },
      seed: { type: "string" },
      runs: { type: "string" },
      minutes: { type: "string" },
      rate: { type: "string" },
      workload: { type: "string" },
      tiny: { type: "boolean" },
      help: { type: "boolean" },
    },
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  for (const token of tokens) {
    if (token.kind !== "option") continue;
    if (!FLAGS.some((flag) => flag === token.name)) unknownFlag(token.rawName, token.name);
    if (SWITCHES.has(token.name) && token.value !== undefined)
      throw new UsageError(`${token.rawName} takes no value.`);
  }
  const isTiny = values.tiny === true;
  const plan = isTiny ? TINY : FULL;
  const all = pickBenches(suites, positionals);
  const benches = values.quick === true ? quickOf(all) : all;
  const { only, html, protocol } = values;
  if (protocol !== undefined && (typeof protocol !== "string" || !existsSync(protocol)))
    throw new UsageError("--protocol requires an existing file that exports createReplica.");
  if (only !== undefined && typeof only !== "string") throw new UsageError("--only requires a pattern.");
  if (html !== undefined && (typeof html !== "string" || html === ""))
    throw new UsageError("--html requires a file name.");
  return {
    help: values.help === true,
    html,
    protocol,
    json: values.json === true,
    seed: toInteger("seed", values.seed, 1, Number.MAX_SAFE_INTEGER),
    plan: { ...plan, runs: toInteger("runs", values.runs, plan.runs, RUNS_MAX) },
    repeats: toInteger("runs", values.runs, 1, RUNS_MAX),
    inputs: isTiny ? TINY_INPUTS : FULL_INPUTS,
    isTiny,
    minutes: toInteger("minutes", values.minutes, isTiny ? MINUTES_TINY : MINUTES, MINUTES_MAX),
    rate: toInteger("rate", values.rate, RATE, RATE_MAX),
    workload: toWorkload(values.workload),
    benches,
    isWanted: only === undefined ? () => true : toFilter(only, benches),
  };
}

export function parseOptions(args: readonly string[], suites: Suites): Options | UsageProblem {
  try {
    return parse(args, suites);
  } catch (error) {
    if (error instanceof UsageError) return { problem: error.message };
    throw error;
  }
}
