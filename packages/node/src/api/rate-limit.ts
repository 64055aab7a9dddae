/** Request rates per client address. The size and concurrency limits are in limits.ts. */
import rateLimit from "@fastify/rate-limit";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { Problem } from "./problems.ts";
import type { Route } from "./router.ts";

/** N-100: Each class has its own counter, so a client that reads heavily can still submit. */
type RouteClass = "read" | "search" | "submit";

/** The rate of each class, as a multiple of `api.reads-per-second`. */
const RATE_FACTORS: Readonly<Record<RouteClass, number>> = { read: 1, search: 0.1, submit: 4 };
const WINDOW_SECONDS = 2;
/** Counters per class. The least recently used one is dropped first. */
const ADDRESSES_MAX = 32_768;

/** Lists and proofs count as searches because they read hundreds of state entries. */
export function routeClassOf({ method, path, query }: Pick<Route, "method" | "path" | "query">): RouteClass {
  // The API thread itself verifies the signature of a sign-in.
  if (path === "/v1/auth/token") return "search";
  // A count of copies sends a request to every peer.
  if (path === "/v1/files/{id}/copies") return "search";
  // Earnings are added up over all of an account's payments.
  if (path === "/v1/balances/{id}/earnings") return "search";
  if (method === "POST") return "submit";
  return "limit" in query || path.startsWith("/v1/proofs/") ? "search" : "read";
}

/**
 * Counts `cost` requests, or throws RATE_LIMITED if the client has none left in the current window. A cost
 * above the remainder uses up the window, so a bulk submission larger than the limit is still possible.
 */
export type RateLimiter = (request: FastifyRequest, kind: RouteClass, cost: number) => Promise<void>;

/** N-100: One counter per client address and route class. Returns undefined if the rate is 0 (no limit). */
export async function createRateLimiter(
  app: FastifyInstance,
  readsPerSecond: number,
): Promise<RateLimiter | undefined> {
  if (readsPerSecond === 0) return undefined;
  await app.register(rateLimit, {
    global: false,
    timeWindow: WINDOW_SECONDS * 1_000,
    keyGenerator: (request) => request.origin.source,
  });
  const counterOf = (kind: RouteClass) => {
    const perSecond = Math.max(1, readsPerSecond * RATE_FACTORS[kind]);
    const options = { max: perSecond * WINDOW_SECONDS, cache: ADDRESSES_MAX };
    return app.createRateLimit(options);
  };
  const counters = { read: counterOf("read"), search: counterOf("search"), submit: counterOf("submit") };
  return async (request, kind, cost) => {
    // The plugin can only add one to a counter.
    for (let counted = 0; counted < cost; counted++) {
      const result = await counters[kind](request);
      if (result.isAllowed || !result.isExceeded) continue;
      if (counted > 0) return;
      throw new Problem("RATE_LIMITED", kind, { "retry-after": `${result.ttlInSeconds}` });
    }
  };
}
