import { must, type Prng } from "@touchmark/core";
import { median } from "@touchmark/report";
import { measureTogether, type Plan, Subject, type Work } from "./harness.ts";
import type { Progress } from "./progress.ts";

type Unit =
  | "ns"
  | "B"
  | "verify/s"
  | "sign/s"
  | "ms"
  | "tx/s"
  | "req/s"
  | "ops/s"
  | "MB"
  | "%"
  | "handles"
  | "tx"
  | "views";

/** A bound on a figure's value, or on its ratio to the baseline. */
export type Target =
  | { readonly of: "value" | "ratio"; readonly max: number }
  | { readonly of: "value" | "ratio"; readonly min: number };

/** The definition of a figure. */
export interface FigureKind {
  /** `suite.group.name`. Runs are compared by this name. */
  readonly bench: string;
  readonly unit: Unit;
  /** What a time in nanoseconds is per. A table then shows it in microseconds, as in `µs/tx`. */
  readonly per?: "tx" | "op";
  /** A table prints it above consecutive figures that share it. */
  readonly heading?: string;
  /** True if `--quick` omits this figure, although it includes the benchmark. */
  readonly isDetail?: boolean;
  /** Describes the baseline: the minimum cost of the same work, measured in the same run. */
  readonly baselineLabel: string;
  /**
   * True if baseline description another Touchmark figure or a count. Runs are then compared by value, unless the
   * target is a ratio.
   */
  readonly isRelative?: boolean;
  /**
   * True for a share of counted events. Runs are combined by their mean, because a median would hide rare
   * events.
   */
  readonly isCounted?: boolean;
  /** True if the figure covers every step of its benchmark. No step is skipped if it is selected. */
  readonly coversAllSteps?: boolean;
  readonly target?: Target;
}

export interface Measured {
  readonly value: number;
  readonly baseline: number;
}

export interface Figure extends FigureKind, Measured {
  /** value / baseline. Lower is better for times, and higher is better for rates. */
  readonly ratio: number;
}

/** The loads of a soak test. */
export const WORKLOADS = ["transfers", "manufacturing"] as const;
export type Workload = (typeof WORKLOADS)[number];

export interface Context {
  /**
   * Derived from the seed and the benchmark's name, so that skipping one benchmark does not change the
   * others.
   */
  readonly prng: Prng;
  readonly plan: Plan;
  /** The number of distinct inputs, chosen so that caches do not see repeats. */
  readonly inputs: number;
  /** True for a smoke run, whose timings are meaningless. */
  readonly isTiny: boolean;
  /** True with `--quick`, under which the block benchmarks use fewer transactions. */
  readonly isQuick: boolean;
  /** Whether the client of the manufacturing workload combines concurrent submissions. */
  readonly combineSubmissions: boolean;
  /** How often a benchmark with `isOnce` runs. Samples may be divided among those runs. */
  readonly repeats: number;
  /** The duration of a soak test. */
  readonly minutes: number;
  /** The transfers or requests per second of `soak` and `sync`. */
  readonly rate: number;
  readonly workload: Workload;
  /** The number of validator processes of `net`, `manufacturing` and `soak`. */
  readonly validators: number;
  /** The size of the state in `state`, `sync` and the large manufacturing blocks, unless it is their default. */
  readonly entries?: number | undefined;
  /** The shortest flood of one route. */
  readonly floodMs: number;
  /** Whether `--only` selects a figure. A benchmark skips the work that only the others need. */
  readonly isWanted: (name: string) => boolean;
  readonly progress: Progress;
}

/** Creates its inputs, then measures all of its figures together. */
export interface Bench {
  /** True if `run` measures once and must be repeated for a median. Other benchmarks repeat internally. */
  readonly isOnce?: boolean;
  /** True if `--quick` includes this benchmark. */
  readonly isQuick?: boolean;
  readonly kinds: readonly FigureKind[];
  /** Returns one measurement per entry of `kinds`, in the same order. */
  run(context: Context): readonly Measured[] | Promise<readonly Measured[]>;
}

const NS_PER_MICROSECOND = 1_000;

/** The measurement of a figure that is not selected. */
export const SKIPPED: Measured = { value: Number.NaN, baseline: Number.NaN };

export function namesOf(kinds: readonly FigureKind[]): readonly string[] {
  return kinds.map((it) => it.bench);
}

export function describeFigures([first, ...others]: readonly string[]): string {
  return others.length === 0 ? `${first}` : `${first} and ${others.length} more`;
}

/** Runs a step that measures the named figures, unless none of them is selected. */
export async function measureIfWanted(
  { isWanted, progress }: Context,
  names: readonly string[],
  measure: () => Promise<readonly Measured[]>,
): Promise<readonly Measured[]> {
  const wanted = names.filter(isWanted);
  if (wanted.length === 0) return names.map(() => SKIPPED);

  progress.step(`Measuring ${describeFigures(wanted)}`);
  return await measure();
}

/** A value of the figure, in the unit that people read. */
export function displayed({ unit, per }: FigureKind, value: number): readonly [value: number, unit: string] {
  return per === undefined ? [value, unit] : [value / NS_PER_MICROSECOND, `µs/${per}`];
}

export function isMet(figure: Pick<Figure, "target" | "value" | "ratio">): boolean | undefined {
  const { target } = figure;
  if (target === undefined) return undefined;
  const reached = target.of === "value" ? figure.value : figure.ratio;
  return "max" in target ? reached <= target.max : reached >= target.min;
}

export interface Comparison {
  readonly work: Work;
  readonly baseline: Work;
  /** The number of items that one call processes. Defaults to 1. */
  readonly itemsPerCall?: number;
}

const NS_PER_SECOND = 1_000_000_000;

/** A benchmark with one figure: a function compared with its baseline. */
export function againstBaseline(kind: FigureKind, prepare: (context: Context) => Comparison): Bench {
  return {
    kinds: [kind],
    run(context) {
      const { work, baseline, itemsPerCall = 1 } = prepare(context);
      const subjects = {
        work: new Subject(work, context.plan),
        baseline: new Subject(baseline, context.plan),
      };
      measureTogether([subjects.work, subjects.baseline], context.plan);
      const inUnit = (nsPerCall: number): number =>
        kind.unit === "ns" ? nsPerCall / itemsPerCall : (NS_PER_SECOND * itemsPerCall) / nsPerCall;
      return [
        { value: inUnit(median(subjects.work.runs)), baseline: inUnit(median(subjects.baseline.runs)) },
      ];
    },
  };
}

/** Cycles through the inputs. */
export function atTurn<T>(inputs: readonly T[], turn: number): T {
  return must(inputs[turn % inputs.length], "an input");
}
