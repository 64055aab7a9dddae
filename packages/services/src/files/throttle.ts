import { setTimeout } from "node:timers/promises";

/** Unused time counts up to this much, so that small transfers never wait. */
const BURST_MS = 50;

/** N-185: spaces out transfers so that their total stays under a rate. */
export class Throttle {
  private readonly bytesPerMs: number;
  private freeAt = Number.NEGATIVE_INFINITY;

  constructor(bytesPerSecond: number) {
    this.bytesPerMs = bytesPerSecond / 1_000;
  }

  /** Reserves the bytes, and returns the milliseconds to wait before transferring them. */
  reserve(bytes: number, now: number): number {
    this.freeAt = Math.max(this.freeAt, now - BURST_MS) + bytes / this.bytesPerMs;
    return Math.max(0, this.freeAt - now);
  }

  async wait(bytes: number): Promise<void> {
    const ms = this.reserve(bytes, performance.now());
    if (ms > 0) await setTimeout(ms);
  }
}
