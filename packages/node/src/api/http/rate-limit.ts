/** Request rates per client address. The size and concurrency limits are in limits.ts. */
import { Problem } from "@touchmark/api";
import type { Route } from "../router.ts";

/** N-100: Each class has its own counter, so a client that reads heavily can still submit. */
type RouteClass = "read" | "search" | "submit";

/** The rates for each client address. 0 disables a limit. */
export interface RateSettings {
  readonly readsPerSecond?: number;
  readonly transactionsPerSecond?: number;
}

/** The rate of searches, as a multiple of `api.reads-per-second`. */
const SEARCH_FACTOR = 0.1;
const WINDOW_MS = 2_000;
/** Counters per class. The one with the oldest window is dropped first. */
const ADDRESSES_MAX = 32_768;

/** Lists count as searches because they read hundreds of state entries. */
export function routeClassOf({ method, query, isExpensive }: Route): RouteClass {
  if (isExpensive === true) return "search";
  if (method === "POST") return "submit";
  return "limit" in query ? "search" : "read";
}

interface Counter {
  readonly windowEnd: number;
  used: number;
}

/** N-100: One counter per client address and route class. */
export class RateLimiter {
  private readonly perSecond: Readonly<Record<RouteClass, number>>;
  private readonly counters = {
    read: new Map<string, Counter>(),
    search: new Map<string, Counter>(),
    submit: new Map<string, Counter>(),
  };

  constructor({ readsPerSecond: read = 0, transactionsPerSecond: submit = 0 }: RateSettings) {
    this.perSecond = { read, search: Math.ceil(read * SEARCH_FACTOR), submit };
  }

  /** Counts one request, or throws RATE_LIMITED if the address has none left in the current window. */
  admit(address: string, kind: RouteClass): void {
    if (this.perSecond[kind] === 0) return;
    const now = performance.now();
    const counter = this.counterOf(address, kind, now);
    if (counter.used >= (this.perSecond[kind] * WINDOW_MS) / 1_000)
      throw new Problem("RATE_LIMITED", kind, {
        "retry-after": `${Math.ceil((counter.windowEnd - now) / 1_000)}`,
      });
    counter.used++;
  }

  /**
   * Counts the further items of an admitted request, or throws RATE_LIMITED if concurrent requests have used
   * up the window. The items may exceed the remainder, so a bulk submission above the limit is still possible.
   */
  admitMore(address: string, kind: RouteClass, count: number): void {
    if (count <= 0 || this.perSecond[kind] === 0) return;
    this.admit(address, kind);
    this.counterOf(address, kind, performance.now()).used += count - 1;
  }

  private counterOf(address: string, kind: RouteClass, now: number): Counter {
    const counters = this.counters[kind];
    const current = counters.get(address);
    if (current !== undefined && now < current.windowEnd) return current;
    counters.delete(address);
    if (counters.size >= ADDRESSES_MAX) counters.delete(counters.keys().next().value ?? address);
    const counter = { windowEnd: now + WINDOW_MS, used: 0 };
    counters.set(address, counter);
    return counter;
  }
}
