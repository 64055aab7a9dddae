import {
  ADVERSARIES,
  DEFAULT_PROTOCOL,
  PLANTED_FAULTS,
  PROTOCOLS,
  type RunListener,
  type RunOptions,
} from "@touchmark/simulator";
import { integerFlag, nameFlag, parseFlags, UsageError } from "./flags.ts";

export const HELP = `Usage: pnpm sim [flags]
       pnpm sim fairness [flags]
       pnpm sim explore [case ...] [--planted-fault NAME]

Simulates one cluster per seed and checks its safety, fairness and liveness. The seed and the flags determine
the whole run, so --replay with the same flags reproduces it exactly.

  --seeds N             number of seeds (default 300)
  --from N              first seed (default 1)
  --validators N        use only this cluster size, 1 to 31
  --window N            number of heights that may be open at once (P-2)
  --adversary NAME      use this adversary in every run
  --planted-fault NAME  run replicas with this bug and stop at the first violation;
                        without --seeds or --from, its scenario runs first
  --protocol NAME       ${[...PROTOCOLS.keys()].join(" or ")} (default ${DEFAULT_PROTOCOL})
  --no-epochs           never change the validator set
  --replay SEED         run a single seed
  --scenario FILE       run a scenario file
  --trace               with --replay or --scenario: print every event
  --timeline FILE       with --replay or --scenario: write the run as an HTML page
  --jobs N              number of worker threads (default: one per core)
  --json                print a JSON object instead of the table
  --help                show this help

Adversaries: ${[...ADVERSARIES.keys()].join(", ")}

Planted faults: ${[...PLANTED_FAULTS.keys()].join(", ")}

Exits with 1 on a violation, or if 100 or more unrestricted seeds never exercised some fault or adversary.
Exits with 2 on a usage error.
`;

/** The run settings, in a form that can be cloned to worker threads. */
export interface RunSpec {
  readonly protocol: string;
  readonly plantedFault: string | undefined;
  readonly adversary: string | undefined;
  readonly validators: number | undefined;
  readonly window: number | undefined;
  readonly epochs: boolean;
}

export interface Options {
  readonly help: boolean;
  readonly json: boolean;
  readonly trace: boolean;
  readonly timeline: string | undefined;
  readonly scenario: string | undefined;
  readonly replay: number | undefined;
  readonly from: number;
  readonly seeds: number;
  /** Whether --seeds or --from was given. */
  readonly hasSeedRange: boolean;
  readonly jobs: number | undefined;
  readonly spec: RunSpec;
}

const VALUE_FLAGS = [
  "seeds",
  "from",
  "validators",
  "window",
  "adversary",
  "planted-fault",
  "protocol",
  "replay",
  "timeline",
  "scenario",
  "jobs",
] as const;
const SWITCHES = ["trace", "json", "help", "no-epochs"] as const;

const SEED_MAX = Number.MAX_SAFE_INTEGER;
const SEEDS_MAX = 100_000_000;
const VALIDATORS_MAX = 31;
const WINDOW_MAX = 16;
const JOBS_MAX = 256;
const SEEDS = 300;

export function parseOptions(args: readonly string[]): Options {
  const flags = parseFlags(args, VALUE_FLAGS, SWITCHES);
  const replay = integerFlag(flags, "replay", 0, SEED_MAX);
  const timeline = flags.get("timeline");
  const scenario = flags.get("scenario");
  if (timeline === true || scenario === true)
    throw new UsageError("--timeline and --scenario require a file name.");
  const trace = flags.has("trace");
  if (replay === undefined && scenario === undefined && (trace || timeline !== undefined)) {
    throw new UsageError("--trace and --timeline require --replay or --scenario.");
  }
  if (replay !== undefined && scenario !== undefined) {
    throw new UsageError("--replay and --scenario cannot be combined.");
  }
  return {
    help: flags.has("help"),
    json: flags.has("json"),
    trace,
    timeline,
    scenario,
    replay,
    from: integerFlag(flags, "from", 0, SEED_MAX) ?? 1,
    seeds: integerFlag(flags, "seeds", 1, SEEDS_MAX) ?? SEEDS,
    hasSeedRange: flags.has("seeds") || flags.has("from"),
    jobs: integerFlag(flags, "jobs", 1, JOBS_MAX),
    spec: {
      protocol: nameFlag(flags, "protocol", PROTOCOLS) ?? DEFAULT_PROTOCOL,
      plantedFault: nameFlag(flags, "planted-fault", PLANTED_FAULTS),
      adversary: nameFlag(flags, "adversary", ADVERSARIES),
      validators: integerFlag(flags, "validators", 1, VALIDATORS_MAX),
      window: integerFlag(flags, "window", 1, WINDOW_MAX),
      epochs: !flags.has("no-epochs"),
    },
  };
}

/** Resolves the names in a spec. Workers receive names because functions cannot be cloned. */
export function toRunOptions(spec: RunSpec, listeners: readonly RunListener[] = []): RunOptions {
  const protocol = PROTOCOLS.get(spec.protocol);
  if (protocol === undefined) throw new Error(`Unknown protocol "${spec.protocol}".`);
  const { adversary, validators, window, epochs } = spec;
  return {
    protocol,
    plan: {
      epochs,
      ...(adversary === undefined ? {} : { adversary }),
      ...(validators === undefined ? {} : { validators }),
      ...(window === undefined ? {} : { window }),
    },
    plantedFault: spec.plantedFault === undefined ? undefined : PLANTED_FAULTS.get(spec.plantedFault),
    listeners,
  };
}
