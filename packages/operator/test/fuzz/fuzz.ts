import { bytesToHex, Prng } from "@touchmark/core";
import { mutate } from "./inputs.ts";

/** A decoder of untrusted bytes. */
export interface Target {
  readonly name: string;
  /** Generates a valid or almost valid input. */
  sample(prng: Prng): Uint8Array;
  /** Returns whether the input is accepted. Throwing counts as a failure. */
  accepts(bytes: Uint8Array, prng: Prng): boolean;
}

interface Finding {
  readonly target: string;
  /** Reproduces the input. */
  readonly seed: number;
  readonly bytes: string;
  readonly error: string;
}

export interface FuzzCounts {
  readonly cases: number;
  readonly accepted: number;
  readonly finding: Finding | undefined;
}

/** Runs cases with consecutive seeds until one fails or `isDone` returns true. */
export function fuzz(target: Target, from: number, isDone: (cases: number) => boolean): FuzzCounts {
  let accepted = 0;
  let cases = 0;
  for (; !isDone(cases); cases++) {
    const seed = from + cases;
    const prng = new Prng(seed);
    const bytes = mutate(prng, target.sample(prng), target.sample(prng));
    try {
      // Pass a copy, so that a finding reports the original bytes.
      if (target.accepts(bytes.slice(), prng)) accepted += 1;
    } catch (error) {
      const stack = error instanceof Error ? `${error.stack}` : String(error);
      return {
        cases: cases + 1,
        accepted,
        finding: { target: target.name, seed, bytes: bytesToHex(bytes), error: stack },
      };
    }
  }
  return { cases, accepted, finding: undefined };
}

const CLOCK_CHECK_INTERVAL = 64;

/** Stops after `ms` milliseconds. */
export function stopAfter(ms: number): (cases: number) => boolean {
  const end = performance.now() + ms;
  return (cases) => cases % CLOCK_CHECK_INTERVAL === 0 && performance.now() >= end;
}
