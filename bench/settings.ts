import type { Workload } from "./figure.ts";
import type { Plan } from "./harness.ts";

/** The options that the commands read. `options.ts` imports the commands, so they cannot import it. */
export interface Settings {
  /** Whether the user asked for a figure. Only a run of suites leaves any out. */
  readonly isSelected: (name: string) => boolean;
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
