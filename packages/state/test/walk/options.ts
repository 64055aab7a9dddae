import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";
import { HOSTILE_FAULTS } from "./hostile/faults.ts";
import { PLANTED_FAULTS } from "./planted-faults/faults.ts";
import type { PlantedFault } from "./planted-faults/planting.ts";

export const HELP = `Usage: pnpm walk [flags]

Sends random valid and invalid transactions to all ledger modules. After every block, checks the
invariants. A seed always gives the same walk.

  --hostile             let participants attack each other, and check docs/spec/manufacturing/consent.md
  --guarantees          attack honest deals on one thread, and check guarantees 1 to 7
  --honest              let honest companies work and make mistakes, and check guarantee 8
  --seconds N           with --guarantees or --honest, stop after this much CPU time
  --walks N             number of walks (default 20)
  --ops N               operations per walk (default 2000)
  --seed N              seed of the first walk; later walks count up from it (default 1)
  --replay SEED         run only the walk with this seed
  --planted-fault NAME  remove one check from the ledger and stop at the first violation
  --jobs N              worker threads (default: one per core)
  --coverage            print success and refusal counts for each operation and timer
  --json                print the summary as JSON
  --help                show this help

--guarantees accepts only --seconds, --walks, --seed, --replay and --coverage, which then lists
the pairs of operations that succeeded on the same goods. --honest accepts the same flags,
except --coverage.

The walks detect only the planted faults that break an invariant.

Planted faults: ${[...PLANTED_FAULTS.keys()].join(", ")}.

Planted faults with --hostile: ${[...HOSTILE_FAULTS.keys()].join(", ")}.

Exit status: 0 on success, 1 if a walk found a violation, 2 for invalid arguments.
`;

export interface Options {
  readonly help: boolean;
  readonly isHostile: boolean;
  readonly isHonest: boolean;
  readonly checksGuarantees: boolean;
  readonly seconds: number | undefined;
  readonly json: boolean;
  readonly coverage: boolean;
  readonly walks: number;
  readonly ops: number;
  readonly seed: number;
  readonly jobs: number | undefined;
  readonly faultName: string | undefined;
}

/** A description of invalid arguments. */
export interface InvalidUsage {
  readonly error: string;
}

class UsageError extends Error {}

const VALUE_FLAGS = ["walks", "ops", "seed", "replay", "planted-fault", "jobs", "seconds"] as const;
const SWITCHES = ["hostile", "guarantees", "honest", "coverage", "json", "help"] as const;
const FLAGS: readonly string[] = [...VALUE_FLAGS, ...SWITCHES];
const SEARCH_FLAGS = ["seconds", "walks", "seed", "replay", "help"];
const FLAGS_BY_SEARCH = { guarantees: [...SEARCH_FLAGS, "coverage"], honest: SEARCH_FLAGS };

const SEED_MAX = Number.MAX_SAFE_INTEGER;
const WALKS_MAX = 1_000_000;
const OPS_MAX = 1_000_000;
const SECONDS_MAX = 1_000_000;
const JOBS_MAX = 256;
const DEFAULT_WALKS = 20;
const DEFAULT_OPS = 2_000;

type Values = ReadonlyMap<string, string | true>;

function readValues(args: readonly string[]): Values {
  const { tokens } = parseArgs({
    // pnpm passes a lone `--` through. Arguments after it are still flags.
    args: args.filter((arg) => arg !== "--"),
    options: {
      ...Object.fromEntries(VALUE_FLAGS.map((name) => [name, { type: "string" } as const])),
      ...Object.fromEntries(SWITCHES.map((name) => [name, { type: "boolean" } as const])),
    },
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  const values = new Map<string, string | true>();
  for (const token of tokens) {
    if (token.kind === "positional")
      throw new UsageError(`Unexpected argument ${token.value}. walk takes flags only.`);
    if (token.kind !== "option") continue;
    if (!FLAGS.includes(token.name)) {
      throw new UsageError(
        `Unknown flag ${token.rawName}. Did you mean --${closestMatch(token.name, FLAGS)}?`,
      );
    }
    const isSwitch = SWITCHES.some((name) => name === token.name);
    if (isSwitch && token.value !== undefined) throw new UsageError(`${token.rawName} takes no value.`);
    values.set(token.name, token.value ?? true);
  }
  return values;
}

function integerFlag(values: Values, flag: string, min: number, max: number): number | undefined {
  const text = values.get(flag);
  if (text === undefined) return undefined;
  const value = typeof text === "string" && /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new UsageError(`--${flag} must be an integer from ${min} to ${max}.`);
}

export function faultsOf(isHostile: boolean): ReadonlyMap<string, PlantedFault> {
  return isHostile ? HOSTILE_FAULTS : PLANTED_FAULTS;
}

function plantedFaultFlag(values: Values): string | undefined {
  const faults = faultsOf(values.has("hostile"));
  const name = values.get("planted-fault");
  if (name === undefined || (name !== true && faults.has(name))) return name;
  throw new UsageError(`--planted-fault must be one of: ${[...faults.keys()].join(", ")}.`);
}

function parse(args: readonly string[]): Options {
  const values = readValues(args);
  const replay = integerFlag(values, "replay", 0, SEED_MAX);
  if (replay !== undefined && (values.has("walks") || values.has("seed")))
    throw new UsageError("--replay cannot be combined with --walks or --seed.");
  const searches = Object.entries(FLAGS_BY_SEARCH).filter(([search]) => values.has(search));
  for (const [search, flags] of searches) {
    const unsupported = [...values.keys()].find((it) => it !== search && !flags.includes(it));
    if (unsupported !== undefined)
      throw new UsageError(`--${search} cannot be combined with --${unsupported}.`);
  }
  const seconds = integerFlag(values, "seconds", 1, SECONDS_MAX);
  if (seconds !== undefined && searches.length === 0)
    throw new UsageError("--seconds needs --guarantees or --honest.");
  const walks =
    integerFlag(values, "walks", 1, WALKS_MAX) ?? (seconds === undefined ? DEFAULT_WALKS : WALKS_MAX);
  return {
    help: values.has("help"),
    isHostile: values.has("hostile"),
    isHonest: values.has("honest"),
    checksGuarantees: values.has("guarantees"),
    seconds,
    json: values.has("json"),
    coverage: values.has("coverage"),
    walks: replay === undefined ? walks : 1,
    ops: integerFlag(values, "ops", 1, OPS_MAX) ?? DEFAULT_OPS,
    seed: replay ?? integerFlag(values, "seed", 0, SEED_MAX - walks) ?? 1,
    jobs: integerFlag(values, "jobs", 1, JOBS_MAX),
    faultName: plantedFaultFlag(values),
  };
}

export function parseOptions(args: readonly string[]): Options | InvalidUsage {
  try {
    return parse(args);
  } catch (error) {
    if (error instanceof UsageError) return { error: error.message };
    throw error;
  }
}
