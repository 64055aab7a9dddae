import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";
import { FLAWS } from "./flaws/flaws.ts";

export const HELP = `Usage: pnpm walk [flags]

Random walks over all machines of the ledger: everybody does whatever the state allows, and much of what it doesn't.
Behind every block all that must hold is looked at, and the oracle is asked. A walk follows from its seed alone.

  --walks N       how many (20)
  --ops N         operations in each (2000)
  --seed N        the seed of the first; the others have the next ones (1)
  --replay SEED   this one walk again
  --broken NAME   a negative control, a ledger with a guard left out; the first violation ends it
  --jobs N        worker threads (one for each core)
  --coverage      each transition: how often it was taken, and how often refused with which code
  --json          one object instead of the tables
  --help          this help

Negative controls: ${[...FLAWS.keys()].join(", ")}.
Exits with 1 if something didn't hold, with 2 for arguments that it doesn't know.
`;

export interface Options {
  readonly help: boolean;
  readonly json: boolean;
  readonly coverage: boolean;
  readonly walks: number;
  readonly ops: number;
  readonly seed: number;
  readonly jobs: number | undefined;
  readonly broken: string | undefined;
}

/** Arguments that make no sense, and what would. */
export interface UsageProblem {
  readonly problem: string;
}

class Problem extends Error {}

const TEXT_FLAGS = ["walks", "ops", "seed", "replay", "broken", "jobs"] as const;
const SWITCHES = ["coverage", "json", "help"] as const;
const FLAGS: readonly string[] = [...TEXT_FLAGS, ...SWITCHES];

const SEED_MAX = Number.MAX_SAFE_INTEGER;
const WALKS_MAX = 1_000_000;
const OPS_MAX = 1_000_000;
const JOBS_MAX = 256;
const WALKS = 20;
const OPS = 2_000;

type Values = ReadonlyMap<string, string | true>;

function readValues(args: readonly string[]): Values {
  const { tokens } = parseArgs({
    // pnpm hands a lone `--` on, and everything behind it is meant as arguments all the same.
    args: args.filter((arg) => arg !== "--"),
    options: {
      ...Object.fromEntries(TEXT_FLAGS.map((name) => [name, { type: "string" } as const])),
      ...Object.fromEntries(SWITCHES.map((name) => [name, { type: "boolean" } as const])),
    },
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  const values = new Map<string, string | true>();
  for (const token of tokens) {
    if (token.kind === "positional") throw new Problem(`walk takes flags only, not ${token.value}.`);
    if (token.kind !== "option") continue;
    if (!FLAGS.includes(token.name)) {
      throw new Problem(
        `${token.rawName} is not a flag of walk. Did you mean --${closestMatch(token.name, FLAGS)}?`,
      );
    }
    const isSwitch = SWITCHES.some((name) => name === token.name);
    if (isSwitch && token.value !== undefined) throw new Problem(`${token.rawName} takes no value.`);
    values.set(token.name, token.value ?? true);
  }
  return values;
}

function toWhole(values: Values, flag: string, least: number, most: number): number | undefined {
  const text = values.get(flag);
  if (text === undefined) return undefined;
  const value = typeof text === "string" && /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= least && value <= most) return value;
  throw new Problem(`--${flag} takes a whole number from ${least} to ${most}.`);
}

function toFlaw(values: Values): string | undefined {
  const name = values.get("broken");
  if (name === undefined || (name !== true && FLAWS.has(name))) return name;
  throw new Problem(`--broken takes one of: ${[...FLAWS.keys()].join(", ")}.`);
}

function parse(args: readonly string[]): Options {
  const values = readValues(args);
  const replay = toWhole(values, "replay", 0, SEED_MAX);
  if (replay !== undefined && (values.has("walks") || values.has("seed")))
    throw new Problem("--replay is one walk: --walks and --seed don't go with it.");
  const walks = toWhole(values, "walks", 1, WALKS_MAX) ?? WALKS;
  return {
    help: values.has("help"),
    json: values.has("json"),
    coverage: values.has("coverage"),
    walks: replay === undefined ? walks : 1,
    ops: toWhole(values, "ops", 1, OPS_MAX) ?? OPS,
    seed: replay ?? toWhole(values, "seed", 0, SEED_MAX - walks) ?? 1,
    jobs: toWhole(values, "jobs", 1, JOBS_MAX),
    broken: toFlaw(values),
  };
}

export function parseOptions(args: readonly string[]): Options | UsageProblem {
  try {
    return parse(args);
  } catch (error) {
    if (error instanceof Problem) return { problem: error.message };
    throw error;
  }
}
