import type { Prng } from "@touchmark/core";
import type { TimeSources } from "../../src/clock/clock.ts";

export const MS = 1_000_000n;
export const SECOND = 1_000n * MS;
const START = 1_780_000_000_000n * MS + 345_678n;

/** Time sources that a test controls. Each reading also takes a random number of nanoseconds. */
export class FakeTime implements TimeSources {
  /** Time since boot, including sleep. */
  elapsed = 0n;
  private slept = 0n;
  /** The error of the wall clock. */
  wallError = 0n;
  /** How much faster the wall clock runs than the monotonic clock, in parts per million. */
  drift = 0n;
  private driftedAt = 0n;
  private drifted = 0n;
  private readonly prng: Prng;
  private readonly callNanosMax: number;

  constructor(prng: Prng, callNanosMax = 2_000) {
    this.prng = prng;
    this.callNanosMax = callNanosMax;
  }

  /** The time on a perfect wall clock. */
  get trueTime(): bigint {
    return START + this.elapsed + this.drifted;
  }

  pass(nanos: bigint): void {
    this.elapsed += nanos;
    const due = (this.elapsed - this.driftedAt) / 1_000_000n;
    this.drifted += due * this.drift;
    this.driftedAt += due * 1_000_000n;
  }

  sleep(nanos: bigint): void {
    this.slept += nanos;
    this.pass(nanos);
  }

  private call(): void {
    this.pass(BigInt(this.prng.between(20, this.callNanosMax)));
  }

  monotonic = (): bigint => {
    this.call();
    return 7_000_000_000n + this.elapsed - this.slept;
  };

  wall = (): number => {
    this.call();
    return Number((this.trueTime + this.wallError) / MS);
  };

  uptime = (): number => Number(this.elapsed / (10n * MS)) / 100;
}
