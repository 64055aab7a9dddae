import type { Workload } from "./figure.ts";
import type { Plan } from "./harness.ts";

/** The options that do not depend on the command. `options.ts` imports the commands, so they cannot import it. */
export interface Settings {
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
  readonly isQuick: boolean;
  readonly combineSubmissions: boolean;
  readonly minutes: number;
  readonly rate: number;
  readonly floodMs: number;
  readonly workload: Workload;
  readonly validators: number;
  readonly entries: number | undefined;
}
