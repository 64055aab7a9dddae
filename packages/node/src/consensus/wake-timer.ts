import type { Nanos } from "@touchmark/core";
import type { Clock } from "../clock/clock.ts";

const NANOS_PER_MS = 1_000_000n;
/** A longer wait is cut into pieces: the clock may be slewed meanwhile. */
const WAIT_MAX_MS = 10_000;

/** A tick at a time by the node's clock; a later wish replaces an earlier one. */
export class WakeTimer {
  private readonly clock: Clock;
  private readonly tick: () => void;
  private timer: NodeJS.Timeout | undefined;
  private at: bigint | undefined;

  constructor(clock: Clock, tick: () => void) {
    this.clock = clock;
    this.tick = tick;
  }

  set(at: Nanos): void {
    this.at = at;
    this.arm();
  }

  cancel(): void {
    this.at = undefined;
    clearTimeout(this.timer);
  }

  private arm(): void {
    if (this.at === undefined) return;
    clearTimeout(this.timer);
    const wait = this.at - this.clock.now();
    // Rounded up: a tick that comes too early finds nothing to do, and asks for another.
    const ms = wait <= 0n ? 0 : Number((wait + NANOS_PER_MS - 1n) / NANOS_PER_MS);
    this.timer = setTimeout(() => this.fire(), Math.min(ms, WAIT_MAX_MS));
  }

  private fire(): void {
    if (this.at === undefined) return;
    if (this.clock.now() < this.at) {
      this.arm();
      return;
    }
    this.at = undefined;
    this.tick();
  }
}
