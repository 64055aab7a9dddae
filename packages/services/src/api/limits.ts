import { BATCH_BYTES_MAX, BATCH_MAX, COMBINED_BYTES_MAX, jsonBytesMax } from "@touchmark/api";
import { LISTENER_LIMITS, type ListenerLimits } from "@touchmark/client/native";
import { assert } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";

/** N-73: Size, time and concurrency limits of the API. `bodyBytes`, `subscribers` and `downloads` are per group (N-100). */
export interface ApiLimits extends ListenerLimits {
  /** Above this many requests in progress, each address may have only a few. */
  readonly requests: number;
  /** Concurrent requests from one address. */
  readonly requestsPerClient: number;
  /** Longest wait for `wait=final`. After that the current status is returned. */
  readonly waitMs: number;
  /** Timeout for calls to the consensus thread. */
  readonly linkMs: number;
  /** Total size of the request bodies above `smallBodyBytes` that are being read or processed. */
  readonly bodyBytes: number;
  readonly bodyBytesPerClient: number;
  /** Above this many awaited transactions, each address may await only `BATCH_MAX`. */
  readonly waiting: number;
  readonly subscribers: number;
  readonly subscribersPerClient: number;
  readonly downloads: number;
  readonly downloadsPerClient: number;
  readonly heartbeatMs: number;
  /** An event subscriber that accepts no data for this long is disconnected. */
  readonly slowSubscriberMs: number;
}

const MIB = 1024 * 1024;

export const API_LIMITS: ApiLimits = {
  ...LISTENER_LIMITS,
  requests: 4_096,
  requestsPerClient: 512,
  waitMs: 30_000,
  linkMs: 5_000,
  bodyBytes: 32 * MIB,
  bodyBytesPerClient: 8 * MIB,
  waiting: 50_000,
  subscribers: 256,
  subscribersPerClient: 32,
  downloads: 128,
  downloadsPerClient: 16,
  heartbeatMs: 15_000,
  slowSubscriberMs: 30_000,
};

assert(
  API_LIMITS.connectionsPerClient > API_LIMITS.requestsPerClient + API_LIMITS.subscribersPerClient,
  "a client at its limits must get a 429, and keep its connections",
);
assert(COMBINED_BYTES_MAX <= API_LIMITS.smallBodyBytes, "a combined submission must need no body budget");
assert(BATCH_BYTES_MAX > TRANSACTION_BYTES_MAX, "a batch must fit the largest transaction");
assert(
  API_LIMITS.bodyBytesPerClient >= jsonBytesMax(BATCH_BYTES_MAX, BATCH_MAX),
  "the body budget must fit the largest batch",
);
