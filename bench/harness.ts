import { AssertionFailed } from "@touchmark/core";
import { collectGarbage } from "./garbage.ts";

/**
 * Measures the time per call of several functions, so that the results are comparable.
 *
 * The speed of a shared host changes from second to second. The harness therefore splits each run into slices
 * of a few milliseconds and alternates the subjects slice by slice. Every second round runs in reverse, so
 * that no subject always follows the same neighbour. The result is the median of several runs.
 *
 * Each call's result is stored and checked. The compiler cannot remove the call, and a function that starts
 * to fail stops the benchmark instead of looking faster. All subjects share one loop, so none is inlined.
 *
 * The same work measured against itself agrees within 3% for calls of a microsecond or more, and within 10%
 * for shorter calls.
 */
export interface Plan {
  readonly runs: number;
  /** The minimum time per subject and run. */
  readonly runMs: number;
  readonly warmUpMs: number;
  readonly slicesPerRun: number;
}

/** One measured call. `turn` increases with each call and selects the input. */
export type Work = (turn: number) => unknown;

const NS_PER_MS = 1_000_000;

/** Anything that can be measured in alternating slices. */
export interface Measurable {
  /** The time measured so far in this run. */
  readonly elapsedMs: number;
  slice(): void;
  /** Discards the time measured so far. */
  beginRun(): void;
  endRun(): void;
}

export class Subject implements Measurable {
  /** Nanoseconds per call, one value per run. */
  readonly runs: number[] = [];
  lastResult: unknown;

  readonly #work: Work;
  readonly #sliceMs: number;
  #turn = 0;
  #callsPerSlice = 1;
  #calls = 0;
  #elapsedMs = 0;

  constructor(work: Work, plan: Plan) {
    this.#work = work;
    this.#sliceMs = plan.runMs / plan.slicesPerRun;
  }

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  slice(): void {
    const work = this.#work;
    const calls = this.#callsPerSlice;
    const end = this.#turn + calls;
    const startedAt = performance.now();
    for (let turn = this.#turn; turn < end; turn++) {
      const result = work(turn);
      if (result === undefined || result === false) throw new AssertionFailed("the measured call failed");
      this.lastResult = result;
    }
    const elapsedMs = performance.now() - startedAt;
    this.#turn = end;
    this.#calls += calls;
    this.#elapsedMs += elapsedMs;
    this.#fitSlice(elapsedMs);
  }

  /** Adjusts the slice size by at most a factor of two, because an interrupted slice is a poor predictor. */
  #fitSlice(elapsedMs: number): void {
    const factor = Math.min(2, Math.max(0.5, this.#sliceMs / elapsedMs));
    this.#callsPerSlice = Math.max(1, Math.round(this.#callsPerSlice * factor));
  }

  beginRun(): void {
    this.#elapsedMs = 0;
    this.#calls = 0;
  }

  endRun(): void {
    this.runs.push((this.#elapsedMs * NS_PER_MS) / this.#calls);
    this.beginRun();
  }
}

/** Alternates the subjects until each has run for `ms`. */
function alternate(subjects: readonly Measurable[], ms: number): void {
  const backwards = subjects.toReversed();
  for (let round = 0; subjects.some((subject) => subject.elapsedMs < ms); round++) {
    for (const subject of round % 2 === 0 ? subjects : backwards) subject.slice();
  }
}

/** Fills each subject's `runs`. */
export function measureTogether(subjects: readonly Measurable[], plan: Plan): void {
  alternate(subjects, plan.warmUpMs);
  for (let run = 0; run < plan.runs; run++) {
    collectGarbage();
    // The first slice after a full collection takes twice as long, so it is not counted.
    for (const subject of subjects) subject.slice();
    for (const subject of subjects) subject.beginRun();
    alternate(subjects, plan.runMs);
    for (const subject of subjects) subject.endRun();
  }
}
