import { assert, must } from "@touchmark/core";
import type { Measurable } from "./harness.ts";

const NS_PER_MS = 1_000_000;

/** The time and the number of items per kind of work. */
export interface Tally {
  readonly ms: Float64Array;
  readonly items: Float64Array;
}

const MICROSECONDS_PER_MS = 1_000;

/**
 * The CPU time of this process, including garbage collector threads. Unlike wall-clock time, it is not
 * affected by other load on the host.
 */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / MICROSECONDS_PER_MS;
}

/**
 * Measures work that needs fresh set-up each time. The `lap` callback times only the relevant parts and adds
 * them to the tally, one index per kind of work. If other subjects have much longer laps, set `sliceMs` to
 * run several laps per slice.
 */
export class Laps implements Measurable {
  /** Nanoseconds per item, by kind of work and then by run. */
  readonly runs: readonly number[][];
  readonly #lap: (tally: Tally) => void;
  readonly #tally: Tally;
  readonly #sliceMs: number;

  constructor(kinds: number, lap: (tally: Tally) => void, sliceMs = 0) {
    this.runs = Array.from({ length: kinds }, () => []);
    this.#lap = lap;
    this.#sliceMs = sliceMs;
    this.#tally = { ms: new Float64Array(kinds), items: new Float64Array(kinds) };
  }

  get elapsedMs(): number {
    return this.#tally.ms.reduce((sum, ms) => sum + ms, 0);
  }

  slice(): void {
    const until = this.elapsedMs + this.#sliceMs;
    do this.#lap(this.#tally);
    while (this.elapsedMs < until);
  }

  beginRun(): void {
    this.#tally.ms.fill(0);
    this.#tally.items.fill(0);
  }

  endRun(): void {
    this.runs.forEach((figures, kind) => {
      const items = must(this.#tally.items[kind], "a count");
      assert(items > 0, "a lap processes at least one item of every kind");
      figures.push((must(this.#tally.ms[kind], "a time") * NS_PER_MS) / items);
    });
    this.beginRun();
  }
}
