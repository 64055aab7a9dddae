import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";
import { SMALL_STATE } from "./block/accounts.ts";
import { hashOf } from "./commits/build.ts";
import { COMPARED_PARTS, type Comparison } from "./commits/main.ts";
import { type Bench, namesOf, WORKLOADS, type Workload } from "./figure.ts";
import type { Plan } from "./harness.ts";
import { NODES } from "./net/load.ts";
import type { PeerComparison } from "./peer/main.ts";
import { MEASURES } from "./peer/report.ts";
import type { Part } from "./scale-plots.ts";
import type { Settings } from "./settings.ts";

export const HELP = `Usage: pnpm bench [suite ...] [flags]
       pnpm bench factory [--tiny] [--keep DIRECTORY]
       pnpm bench peer [--with COMMIT] [flags]
       pnpm bench plot [part ...] [flags]
       pnpm bench calibrate [--validators 10] > FILE
       pnpm bench compare --with COMMIT [--only block|net] [flags]
       pnpm bench compare BEFORE AFTER
       pnpm bench flame PROFILE OUTPUT [FUNCTION]

Suites:
  micro           codec, hashes, signatures, ordering, Merkle tree and operations
  block           whole blocks of transfers and of manufacturing orders, without a network
  costs           time per quota unit of every operation, against a transfer
  scale           cost per transaction as the validator set and the chain grow
  state           memory, restart time and block validation of a node with a large state (Linux only)
  sync            a rotation of the ledger secret and a state sync, under steady load
  net             validator processes: idle, at peak throughput, overloaded and with delay
  overload        ten times the peak load: finality, refusals and expired transfers
  manufacturing   peak rate and latency of orders, jobs, seals and passport reads
  fairness        how often transactions are reordered, also with a Byzantine leader
  flood           latency of another client while each route of a node and an integration server is flooded
  soak            memory, handles and disk under steady load
  search          latency of design search over 100,000 designs
  cli             start-up time of the installed touchmark command

Each figure is printed with a baseline from the same run and the ratio value / baseline. Lower is better
for times, and higher is better for rates.

factory imports 50,000 parts, and then makes, ships and receives a million pieces. --keep saves the
network in a new directory.

peer measures Touchmark, a Cosmos SDK chain and bare CometBFT in turn with the same method, and prints the
medians, their ranges and their ratios. --with adds a commit as a fourth system. It needs Go and Linux.
With --quick, it measures only the peak load, and omits the Cosmos SDK. --only pause measures only the
longest pauses after the leader is killed and after a partition heals, which need nftables and user
namespaces.

plot writes JSON and SVG files that show how Touchmark scales. Its parts are:
  validators      net --quick with 4, 7 and 10 validator processes
  state           the state suite with 10,000 to 20 million entries, or up to --entries

calibrate prints this host's costs for the simulator's CPU model (sim compare capacity --costs FILE). With
--validators 10, it also measures 7 and 10 validators, to check the model. It needs Linux.

compare --with builds a commit, runs it beside the working tree, and compares their CPU time. Its parts are:
  block           both builds replay the same blocks, if they have the same ledger version
  net             validators of both builds process the same transfers
Without --with, it shows the changes between two files written with --json.

flame renders a CPU profile (from touchmark node admin profile or node --cpu-prof) as an SVG, optionally
limited to one function.

Flags:
  --quick         only the headline figures of block (about a minute) and net (about two minutes)
  --only PATTERN  measure only the figures whose name contains PATTERN; * matches anything
  --html FILE     also write an HTML page with plots
  --protocol FILE run the nodes of a network suite with this consensus fork
  --validators N  validator processes of net, peer, manufacturing, flood and soak, 4 to 31 (default: 4)
  --entries N     state entries of state and block.manufacturing.large (default: 1000000), sync (default: 5000000)
                  and the blocks of compare (default: 10000)
  --tree-cache-mib N
                  the tree's cache while compare replays blocks (default: that of a node)
  --with COMMIT   the commit, branch or tag that compare or peer builds
  --separate      compare gives each build its own network, even if they could share one
  --scale N       compare warms up and measures its networks N times as long (default: 1)
  --out DIRECTORY where plot writes its files (default: out/scale)
  --json          print one JSON line per figure instead of a table
  --seed N        seed for the inputs (default: 1)
  --runs N        runs per median (default: 5; 4 for compare; 3 for peer; 1 for --quick, search and network suites)
  --minutes N     duration of a soak test (default: 2)
  --rate N        transfers or requests per second in soak and sync (default: 50)
  --flood-ms N    shortest flood of one route, in milliseconds (default: 200)
  --workload NAME load of a soak test: transfers (default) or manufacturing
  --no-combine    the manufacturing workload sends each transaction in its own request
  --tiny          smoke run with a few milliseconds per figure
  --help          show this help

Exit codes: 0 regardless of the timings, 1 if a benchmark fails, 2 for invalid arguments.
`;

/** The figures to measure. */
export interface Selection {
  readonly benches: readonly Bench[];
  readonly isWanted: (name: string) => boolean;
}

type Command =
  | { readonly kind: "help" }
  | { readonly kind: "calibrate" }
  | ({ readonly kind: "suites" } & Selection)
  | ({ readonly kind: "peer" } & PeerComparison)
  | ({ readonly kind: "compare" } & Comparison)
  | { readonly kind: "plot"; readonly parts: readonly Part[]; readonly out: string };

export interface Options extends Settings {
  readonly command: Command;
}

/** A usage error. */
export interface UsageProblem {
  readonly problem: string;
}

const FLAGS = {
  quick: { type: "boolean" },
  only: { type: "string" },
  html: { type: "string" },
  protocol: { type: "string" },
  validators: { type: "string" },
  entries: { type: "string" },
  "tree-cache-mib": { type: "string" },
  with: { type: "string" },
  separate: { type: "boolean" },
  scale: { type: "string" },
  out: { type: "string" },
  json: { type: "boolean" },
  seed: { type: "string" },
  runs: { type: "string" },
  minutes: { type: "string" },
  rate: { type: "string" },
  "flood-ms": { type: "string" },
  workload: { type: "string" },
  "no-combine": { type: "boolean" },
  tiny: { type: "boolean" },
  help: { type: "boolean" },
} as const;
type Values = Readonly<Partial<Record<keyof typeof FLAGS, string | boolean>>>;
/** The flags that `peer` and `plot` accept. */
const COMMON_FLAGS = ["protocol", "seed", "runs", "tiny", "help"];
const COMPARE_FLAGS = ["with", "separate", "scale", "tree-cache-mib"];
const COMMAND_FLAGS: ReadonlyMap<string | undefined, readonly string[]> = new Map([
  ["peer", [...COMMON_FLAGS, "with", "quick", "only", "validators"]],
  ["compare", [...COMPARE_FLAGS, "only", "entries", "runs", "tiny", "help"]],
  ["calibrate", ["validators", "seed", "tiny", "help"]],
  ["plot", [...COMMON_FLAGS, "out", "entries"]],
]);
const SUITE_FLAGS = Object.keys(FLAGS).filter((it) => !COMPARE_FLAGS.includes(it) && it !== "out");
const SWITCHES: ReadonlySet<string> = new Set(["quick", "separate", "json", "no-combine", "tiny", "help"]);
const MINIMUMS: Readonly<Record<string, number>> = {
  runs: 1,
  scale: 1,
  minutes: 1,
  rate: 1,
  "flood-ms": 1,
  validators: NODES,
  entries: SMALL_STATE,
};
const VALIDATORS_MAX = 31;
const ENTRIES_MAX = 1_000_000_000;
const TREE_CACHE_MIB_MAX = 4_096;
const PEER_RUNS = 3;
const COMPARE_RUNS = 4;
const SCALE_MAX = 100;
const OUT = "out/scale";
const RUNS_MAX = 999;
const [MINUTES, MINUTES_TINY, MINUTES_MAX] = [2, 0.05, 10_080];
const [RATE, RATE_MAX] = [50, 10_000];
const [FLOOD_MS, FLOOD_MS_TINY, FLOOD_MS_MAX] = [200, 10, 600_000];

const FULL: Plan = { runs: 5, runMs: 200, warmUpMs: 200, slicesPerRun: 10 };
const TINY: Plan = { runs: 5, runMs: 2, warmUpMs: 2, slicesPerRun: 2 };
const FULL_INPUTS = 4_096;
const TINY_INPUTS = 64;

type Suites = ReadonlyMap<string, readonly Bench[]>;

class UsageError extends Error {}

function toInteger(flag: string, text: string | boolean | undefined, fallback: number, max: number): number {
  if (text === undefined) return fallback;
  const min = MINIMUMS[flag] ?? 0;
  const value = typeof text === "string" && /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new UsageError(`--${flag} must be an integer from ${min} to ${max}.`);
}

function toOptionalInteger(flag: keyof Values, values: Values, max: number): number | undefined {
  return values[flag] === undefined ? undefined : toInteger(flag, values[flag], 0, max);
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
  throw new UsageError("--quick applies only to the suites block and net. Run pnpm bench block --quick.");
}

/** Suggestions for a pattern: full figure names and their segments. */
function namesAndParts(names: readonly string[]): readonly string[] {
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

function toFilter(pattern: Values["only"], names: readonly string[]): (name: string) => boolean {
  if (pattern === undefined) return () => true;
  if (typeof pattern !== "string") throw new UsageError("--only requires a pattern.");

  const parts = pattern.split("*");
  const isWanted = (name: string): boolean => containsInOrder(name, parts);
  if (names.some(isWanted)) return isWanted;
  const suggestion = closestMatch(pattern, namesAndParts(names));
  throw new UsageError(`No figure name contains ${pattern}. Did you mean ${suggestion}?`);
}

function toCommit(name: string): string {
  const hash = hashOf(`${name}^{commit}`);
  if (hash !== undefined) return hash;
  throw new UsageError(`This checkout has no commit ${name}. Check the name, or run git fetch.`);
}

function peerCommand({ with: commit, quick, only }: Values, rest: readonly string[]): Command {
  if (typeof commit === "boolean" || rest.length > 0)
    throw new UsageError("Usage: pnpm bench peer [--with COMMIT] [flags]");
  if (quick === true && only !== undefined)
    throw new UsageError("--quick and --only both select the rows of peer. Pass only one of them.");

  return {
    kind: "peer",
    hash: commit === undefined ? undefined : toCommit(commit),
    isQuick: quick === true,
    isWanted: toFilter(only, MEASURES),
  };
}

function compareCommand(values: Values, rest: readonly string[]): Command {
  if (typeof values.with !== "string" || rest.length > 0)
    throw new UsageError("Usage: pnpm bench compare --with COMMIT [flags]");
  const isTiny = values.tiny === true;
  return {
    kind: "compare",
    hash: toCommit(values.with),
    isWanted: toFilter(values.only, COMPARED_PARTS),
    entries: toInteger("entries", values.entries, SMALL_STATE, ENTRIES_MAX),
    treeCacheMib: toOptionalInteger("tree-cache-mib", values, TREE_CACHE_MIB_MAX),
    layout: values.separate === true ? "separate" : "mixed",
    runs: toInteger("runs", values.runs, isTiny ? 1 : COMPARE_RUNS, RUNS_MAX),
    scale: toInteger("scale", values.scale, 1, SCALE_MAX),
    isTiny,
  };
}

function plotCommand({ out = OUT }: Values, wanted: readonly string[], all: readonly Part[]): Command {
  if (typeof out !== "string" || out === "") throw new UsageError("--out requires a directory.");
  const names = all.map((it) => it.name);
  const unknown = wanted.find((it) => !names.includes(it));
  if (unknown !== undefined)
    throw new UsageError(`Unknown part ${unknown}. Did you mean ${closestMatch(unknown, names)}?`);
  return { kind: "plot", out, parts: all.filter((it) => wanted.length === 0 || wanted.includes(it.name)) };
}

function suitesCommand({ quick, only }: Values, all: readonly Bench[]): Command {
  const benches = quick === true ? quickOf(all) : all;
  const kinds = benches.flatMap((it) => it.kinds);
  const names = namesOf(quick === true ? kinds.filter((it) => it.isDetail !== true) : kinds);
  const matches = toFilter(only, names);
  return { kind: "suites", benches, isWanted: (name) => names.includes(name) && matches(name) };
}

function commandOf(
  values: Values,
  positionals: readonly string[],
  suites: Suites,
  parts: readonly Part[],
): Command {
  const [first, ...rest] = positionals;
  if (values.help === true) return { kind: "help" };
  if (first === "calibrate") return { kind: "calibrate" };
  if (first === "peer") return peerCommand(values, rest);
  if (first === "compare") return compareCommand(values, rest);
  if (first === "plot") return plotCommand(values, rest, parts);
  return suitesCommand(values, pickBenches(suites, positionals));
}

function parse(args: readonly string[], suites: Suites, parts: readonly Part[]): Options {
  const { values, positionals, tokens } = parseArgs({
    // pnpm passes `--` through. The arguments after it are still flags.
    args: args.filter((arg) => arg !== "--"),
    options: FLAGS,
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  const flags = COMMAND_FLAGS.get(positionals[0]) ?? SUITE_FLAGS;
  for (const token of tokens) {
    if (token.kind !== "option") continue;
    if (!flags.includes(token.name))
      throw new UsageError(
        `Unknown flag ${token.rawName}. Did you mean --${closestMatch(token.name, flags)}?`,
      );
    if (SWITCHES.has(token.name) && token.value !== undefined)
      throw new UsageError(`${token.rawName} takes no value.`);
  }
  const isTiny = values.tiny === true;
  const isQuick = values.quick === true;
  const plan = isTiny ? TINY : FULL;
  const command = commandOf(values, positionals, suites, parts);
  const { html, protocol } = values;
  if (protocol !== undefined && (typeof protocol !== "string" || !existsSync(protocol)))
    throw new UsageError("--protocol requires an existing file that exports rules or createReplica.");
  if (html !== undefined && (typeof html !== "string" || html === ""))
    throw new UsageError("--html requires a file name.");
  return {
    command,
    isSelected: command.kind === "suites" ? command.isWanted : () => true,
    html,
    protocol,
    json: values.json === true,
    seed: toInteger("seed", values.seed, 1, Number.MAX_SAFE_INTEGER),
    plan: { ...plan, runs: toInteger("runs", values.runs, isQuick ? 1 : plan.runs, RUNS_MAX) },
    repeats: toInteger("runs", values.runs, command.kind === "peer" ? PEER_RUNS : 1, RUNS_MAX),
    inputs: isTiny ? TINY_INPUTS : FULL_INPUTS,
    isTiny,
    isQuick,
    combineSubmissions: values["no-combine"] !== true,
    minutes: toInteger("minutes", values.minutes, isTiny ? MINUTES_TINY : MINUTES, MINUTES_MAX),
    rate: toInteger("rate", values.rate, RATE, RATE_MAX),
    floodMs: toInteger("flood-ms", values["flood-ms"], isTiny ? FLOOD_MS_TINY : FLOOD_MS, FLOOD_MS_MAX),
    workload: toWorkload(values.workload),
    validators: toInteger("validators", values.validators, NODES, VALIDATORS_MAX),
    entries: toOptionalInteger("entries", values, ENTRIES_MAX),
  };
}

export function parseOptions(
  args: readonly string[],
  suites: Suites,
  parts: readonly Part[],
): Options | UsageProblem {
  try {
    return parse(args, suites, parts);
  } catch (error) {
    if (error instanceof UsageError) return { problem: error.message };
    throw error;
  }
}
