import ipaddr from "ipaddr.js";
import { HttpError } from "./http-error.ts";

export const RATE_WINDOW_MS = 60_000;
const CONCURRENT_MAX = 8;
const ADDRESSES_MAX = 100_000;
/** A subscriber usually controls a whole IPv6 /64 network. */
const IPV6_PREFIX_BYTES = 8;

export function networkOf(address: string): string {
  if (!ipaddr.isValid(address)) return "invalid";
  return ipaddr.process(address).toByteArray().slice(0, IPV6_PREFIX_BYTES).join(".");
}

/** Limits the costly requests that each API key has in progress. */
export class ConcurrencyLimit {
  private readonly noun: string;
  private readonly counts = new Map<string, number>();

  constructor(noun: string) {
    this.noun = noun;
  }

  /** Returns the function to call when the request has ended. */
  enter(caller: string): () => void {
    if (this.counts.get(caller) === CONCURRENT_MAX) {
      const detail = `This API key has ${CONCURRENT_MAX} ${this.noun} in progress. Repeat this one later.`;
      throw new HttpError(429, "RATE_LIMITED", detail);
    }
    const add = (change: number) => void this.counts.set(caller, (this.counts.get(caller) ?? 0) + change);
    add(1);
    return () => add(-1);
  }
}

/** Limits the requests of callers without an API key, because each can cost many requests to the node. */
export class RateLimit {
  private readonly limit: number;
  private readonly counts = new Map<string, number>();
  private windowStartMs = 0;

  constructor(requestsPerMinute: number) {
    this.limit = requestsPerMinute;
  }

  /** Counts a request, and returns whether it is within the limit. */
  allows(address: string, nowMs: number): boolean {
    if (nowMs - this.windowStartMs >= RATE_WINDOW_MS || this.counts.size >= ADDRESSES_MAX) {
      this.counts.clear();
      this.windowStartMs = nowMs;
    }
    const network = networkOf(address);
    const count = (this.counts.get(network) ?? 0) + 1;
    this.counts.set(network, count);
    return count <= this.limit;
  }

  refund(address: string): void {
    const count = this.counts.get(networkOf(address)) ?? 0;
    if (count > 0) this.counts.set(networkOf(address), count - 1);
  }
}
