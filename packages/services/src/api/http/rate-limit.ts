import { Problem } from "@touchmark/api";

const WINDOW_MS = 2_000;
/** The counter with the oldest window is dropped first. */
const ADDRESSES_MAX = 32_768;

/** N-100: counts each address's transactions, because the scheduler cannot measure their cost to consensus. */
export class TransactionRateLimiter {
  perSecond: number;
  private readonly counters = new Map<string, { readonly windowEnd: number; used: number }>();

  /** 0 disables the limit. */
  constructor(perSecond: number) {
    this.perSecond = perSecond;
  }

  /** Throws RATE_LIMITED if the window is used up. `count` may exceed the remainder, so any batch is possible. */
  admit(address: string, count: number): void {
    const { counters, perSecond } = this;
    if (perSecond === 0) return;
    const now = performance.now();
    let counter = counters.get(address);
    if (counter === undefined || now >= counter.windowEnd) {
      counters.delete(address);
      if (counters.size >= ADDRESSES_MAX) counters.delete(counters.keys().next().value ?? address);
      counter = { windowEnd: now + WINDOW_MS, used: 0 };
      counters.set(address, counter);
    }
    if (counter.used >= (perSecond * WINDOW_MS) / 1_000) {
      throw new Problem("RATE_LIMITED", `An address may submit ${perSecond} transactions per second.`, {
        "retry-after": `${Math.ceil((counter.windowEnd - now) / 1_000)}`,
      });
    }
    counter.used += count;
  }
}
