/**
 * Per-client rate limiting for the HTTP API. A "batch" here is one request with several transactions, and
 * under overload it can be rejected whole ("shed"). The size and concurrency limits are in limits.ts.
 */

import { isIP } from "node:net";
import type { SubmitResult } from "../mempool/ports.ts";
import { sourceOf } from "../p2p/addresses.ts";
import { busy } from "./problems.ts";
import type { Route } from "./router.ts";

/** N-100: Each class has its own bucket, so a client that reads heavily can still submit. */
type RouteClass = "read" | "search" | "submit";

/** The rate of each class, as a multiple of `api.reads-per-second`. */
const RATE_FACTORS: Readonly<Record<RouteClass, number>> = { read: 1, search: 0.1, submit: 4 };
/** Bucket capacity, in seconds of traffic. */
const BURST_SECONDS = 2;
/** Buckets per map. When the `current` map is full it replaces `previous`, whose buckets are forgotten. */
const GENERATION_SIZE = 32_768;

/** Lists and proofs count as searches because they read hundreds of state entries. */
export function routeClassOf({ method, path, query }: Pick<Route, "method" | "path" | "query">): RouteClass {
  // The API thread itself verifies the signature of a sign-in.
  if (path === "/v1/auth/token") return "search";
  if (method === "POST") return "submit";
  return "limit" in query || path.startsWith("/v1/proofs/") ? "search" : "read";
}

interface Bucket {
  tokens: number;
  updatedAt: number;
}

/** N-100: One token bucket per client address and route class. */
export class RateLimiter {
  private readonly perSecond: number;
  private readonly now: () => number;
  private current = new Map<string, Bucket>();
  private previous = new Map<string, Bucket>();

  /** A rate of 0 disables the limit. */
  constructor(perSecond: number, now: () => number) {
    this.perSecond = perSecond;
    this.now = now;
  }

  /** Takes one token. Returns the seconds to wait if the bucket is empty, otherwise undefined. */
  take(address: string, kind: RouteClass): number | undefined {
    if (this.perSecond === 0) return undefined;
    const bucket = this.bucketOf(address, kind);
    if (bucket.tokens <= 0) return Math.ceil((1 - bucket.tokens) / this.rateOf(kind));
    bucket.tokens -= 1;
    return undefined;
  }

  /** Charges extra tokens after the cost of a request is known. The balance can become negative. */
  charge(address: string, kind: RouteClass, extraTokens: number): void {
    if (this.perSecond > 0) this.bucketOf(address, kind).tokens -= extraTokens;
  }

  get bucketCount(): number {
    return this.current.size + this.previous.size;
  }

  private rateOf(kind: RouteClass): number {
    return Math.max(1, this.perSecond * RATE_FACTORS[kind]);
  }

  private bucketOf(address: string, kind: RouteClass): Bucket {
    const name = `${kind} ${address}`;
    const now = this.now();
    const rate = this.rateOf(kind);
    const capacity = rate * BURST_SECONDS;
    const known = this.current.get(name) ?? this.previous.get(name);
    const bucket = known ?? { tokens: capacity, updatedAt: now };
    bucket.tokens = Math.min(capacity, bucket.tokens + ((now - bucket.updatedAt) * rate) / 1_000);
    bucket.updatedAt = now;
    if (!this.current.has(name)) this.insert(name, bucket);
    return bucket;
  }

  /** Evicts idle buckets a whole map at a time, which approximates LRU. */
  private insert(name: string, bucket: Bucket): void {
    if (this.current.size >= GENERATION_SIZE) {
      this.previous = this.current;
      this.current = new Map();
    }
    this.current.set(name, bucket);
  }
}

export interface ClientAddress {
  /** An IPv4 address or an IPv6 /64 network. */
  readonly source: string;
  /** True for a loopback client that is not forwarding for another client. */
  readonly isLocal: boolean;
}

/**
 * N-100: Determines the client address of a request. X-Forwarded-For is honoured only from trusted proxies.
 * The client is the last entry that is not a trusted proxy, because the client can forge all earlier entries.
 */
export class ClientAddressResolver {
  private readonly proxies: ReadonlySet<string>;

  constructor(proxies: readonly string[]) {
    this.proxies = new Set(proxies.map(normalizeAddress));
  }

  resolve(remote: string, forwarded: string | undefined): ClientAddress {
    const source = sourceOf(remote);
    if (forwarded === undefined) return { source, isLocal: isLoopback(normalizeAddress(remote)) };
    if (!this.proxies.has(normalizeAddress(remote))) return { source, isLocal: false };
    const hops = forwarded.split(",").map((it) => it.trim());
    const client = hops.findLast((it) => !this.proxies.has(normalizeAddress(it)));
    return { source: client === undefined || isIP(client) === 0 ? source : sourceOf(client), isLocal: false };
  }
}

/** Converts an IPv4-mapped IPv6 address to IPv4. */
function normalizeAddress(address: string): string {
  return address.toLowerCase().replace(/^::ffff:(?=\d+\.)/, "");
}

function isLoopback(address: string): boolean {
  return address === "::1" || address.startsWith("127.");
}

interface InFlightBatches {
  /** Oldest first. */
  readonly batches: Set<{ readonly since: number }>;
  /**
   * Set when the mempool responded `busy` to most of a batch. A long wait alone does not show overload:
   * unknown senders are throttled (S-2), so one of their transactions delays a batch even on an idle node.
   */
  isOverloading: boolean;
}

/**
 * N-68: Sheds whole batches from addresses that overload the mempool. Rejecting their transactions one by one
 * would use the consensus thread just when it is overloaded.
 */
export class BatchShedder {
  private readonly shedAfterMs: number;
  private readonly nowMs: () => number;
  /** Only addresses with a batch in flight have an entry. */
  private readonly byAddress = new Map<string, InFlightBatches>();

  constructor(shedAfterMs: number, nowMs: () => number) {
    this.shedAfterMs = shedAfterMs;
    this.nowMs = nowMs;
  }

  /** Calls `send` and returns its results, or throws NODE_BUSY without calling it. */
  async submit(
    address: string,
    send: () => Promise<readonly SubmitResult[]>,
  ): Promise<readonly SubmitResult[]> {
    const batch = { since: this.nowMs() };
    const inFlight: InFlightBatches = this.byAddress.get(address) ?? {
      batches: new Set(),
      isOverloading: false,
    };
    const [oldest = batch] = inFlight.batches;
    if (inFlight.isOverloading && batch.since - oldest.since >= this.shedAfterMs)
      throw busy("An earlier batch from this address is still waiting for admission.");
    inFlight.batches.add(batch);
    this.byAddress.set(address, inFlight);
    try {
      const results = await send();
      inFlight.isOverloading ||= 2 * results.filter((it) => it.status === "busy").length > results.length;
      return results;
    } finally {
      inFlight.batches.delete(batch);
      if (inFlight.batches.size === 0) this.byAddress.delete(address);
    }
  }
}
