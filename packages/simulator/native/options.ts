import {
  ADVERSARIES,
  DEFAULT_PROTOCOL,
  PLANTED_FAULTS,
  PROTOCOLS,
  type SearchOptions,
} from "../src/index.ts";
import { integerFlag, nameFlag, parseFlags, textFlag, UsageError } from "./flags.ts";
import { PROPERTIES_HELP } from "./properties.ts";
import { loadProtocol } from "./protocol.ts";

export const SEED_MAX = 2 ** 48;
const SEEDS_MAX = 100_000_000;
const SECONDS_MAX = 30 * 86_400;
const VALIDATORS_MAX = 31;
const WINDOW_MAX = 16;
export const JOBS_MAX = 256;
const SECONDS = 120;

export const HELP = `Usage: sim [flags]
       sim compare EXPERIMENT [flags]
       sim compare capacity [flags]
       sim explore [case ...] [flags]

Runs random scenarios, and checks the safety, fairness and liveness of each. It stops at the first violation,
and writes a short scenario file that reproduces it.

  --seconds N           stop after this time (default ${SECONDS}, or no limit with --seeds)
  --seeds N             stop after this many runs
  --from N              first seed (default 1)
  --validators N        use only this cluster size, 1 to ${VALIDATORS_MAX}
  --window N            number of heights that may be open at once (P-2)
  --adversary NAME      use this adversary in every run
  --planted-fault NAME  run replicas with this bug
  --protocol NAME|FILE  ${[...PROTOCOLS.keys()].join(", ")}, or a fork's file (default ${DEFAULT_PROTOCOL})
  --no-epochs           never change the epoch or the validator set
  --out FILE            where to write a failing scenario (default out/sim/failure-SEED.scenario)
  --seed N              print and run the scenario that this seed generates
  --scenario PATH       run a scenario file, or every one in a directory
  --shrink              with --seed or --scenario: shorten a failing run, and write it to --out
  --trace               with --seed or --scenario: print every event
  --timeline FILE       with --seed or --scenario: write the run as an HTML page
  --jobs N              number of worker threads (default: one per core)
  --json                print a JSON object instead of the table
  --help                show this help

Properties (a fork can exclude some: export const simulation = { excludedProperties: ["NAME"] }):
${PROPERTIES_HELP}

Adversaries: ${[...ADVERSARIES.keys()].join(", ")}

Planted faults: ${[...PLANTED_FAULTS.keys()].join(", ")}

Exits with 1 on a violation, and with 2 on a usage error.
`;

/** The run settings, in a form that can be cloned to worker threads. */
export interface RunSpec extends Pick<SearchOptions, "adversary" | "validators" | "window" | "epochs"> {
  readonly protocol: string;
  readonly plantedFault?: string | undefined;
}

export interface Options {
  /** How the user starts this program, for the commands that it suggests. */
  readonly command: string;
  readonly help: boolean;
  readonly json: boolean;
  readonly shrink: boolean;
  readonly trace: boolean;
  readonly timeline: string | undefined;
  readonly scenario: string | undefined;
  readonly out: string | undefined;
  readonly seed: number | undefined;
  readonly from: number;
  readonly seeds: number;
  readonly seconds: number;
  readonly jobs: number | undefined;
  readonly spec: RunSpec;
}

const VALUE_FLAGS = [
  "seconds",
  "seeds",
  "from",
  "validators",
  "window",
  "adversary",
  "planted-fault",
  "protocol",
  "out",
  "seed",
  "timeline",
  "scenario",
  "jobs",
] as const;
const SWITCHES = ["trace", "shrink", "json", "help", "no-epochs"] as const;

export function parseOptions(args: readonly string[], command: string): Options {
  const flags = parseFlags(args, VALUE_FLAGS, SWITCHES);
  const seed = integerFlag(flags, "seed", 0, SEED_MAX);
  const timeline = textFlag(flags, "timeline");
  const scenario = textFlag(flags, "scenario");
  const trace = flags.has("trace");
  if (
    seed === undefined &&
    scenario === undefined &&
    (trace || flags.has("shrink") || timeline !== undefined)
  ) {
    throw new UsageError("--trace, --shrink and --timeline require --seed or --scenario.");
  }
  if (seed !== undefined && scenario !== undefined) {
    throw new UsageError("--seed and --scenario cannot be combined.");
  }
  return {
    command,
    help: flags.has("help"),
    json: flags.has("json"),
    trace,
    shrink: flags.has("shrink"),
    timeline,
    scenario,
    out: textFlag(flags, "out"),
    seed,
    from: integerFlag(flags, "from", 0, SEED_MAX) ?? 1,
    seeds: integerFlag(flags, "seeds", 1, SEEDS_MAX) ?? SEEDS_MAX,
    seconds: integerFlag(flags, "seconds", 1, SECONDS_MAX) ?? (flags.has("seeds") ? SECONDS_MAX : SECONDS),
    jobs: integerFlag(flags, "jobs", 1, JOBS_MAX),
    spec: {
      protocol: textFlag(flags, "protocol") ?? DEFAULT_PROTOCOL,
      plantedFault: nameFlag(flags, "planted-fault", PLANTED_FAULTS),
      adversary: nameFlag(flags, "adversary", ADVERSARIES),
      validators: integerFlag(flags, "validators", 1, VALIDATORS_MAX),
      window: integerFlag(flags, "window", 1, WINDOW_MAX),
      epochs: !flags.has("no-epochs"),
    },
  };
}

/** Resolves the names in a spec. Workers receive names because functions cannot be cloned. */
export async function toSearchOptions(spec: RunSpec): Promise<SearchOptions> {
  const protocol = await loadProtocol(spec.protocol);
  return { ...spec, protocol, plantedFault: PLANTED_FAULTS.get(spec.plantedFault ?? "") };
}
