import { assert } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";

/** N-73: what one request, one client and all of them may take. */
export interface ApiLimits {
  readonly connections: number;
  /** Requests under way from one address. */
  readonly requestsPerClient: number;
  readonly headerBytes: number;
  /** A request's head and body are there by then. */
  readonly receiveMs: number;
  /** `wait` ends then, with what is known. */
  readonly waitMs: number;
  /** The loop answers by then, or the node isn't well. */
  readonly linkMs: number;
  readonly batchTransactions: number;
  readonly batchBytes: number;
  /** N-68: of an address that brings too much, no batch is taken behind one that has waited for so long. */
  readonly batchShutMs: number;
  /** Of all bodies that are read or wait. */
  readonly bodyBytes: number;
  /** Transactions whose submitters wait. */
  readonly waiting: number;
  readonly readers: number;
  readonly readersPerClient: number;
  readonly heartbeatMs: number;
  /** A reader of events that takes nothing for so long is cut off. */
  readonly slowReaderMs: number;
}

const MIB = 1024 * 1024;

export const API_LIMITS: ApiLimits = {
  connections: 2_048,
  requestsPerClient: 512,
  headerBytes: 16 * 1024,
  receiveMs: 30_000,
  waitMs: 30_000,
  linkMs: 5_000,
  batchTransactions: 1_000,
  batchBytes: 2 * MIB,
  batchShutMs: 750,
  bodyBytes: 32 * MIB,
  waiting: 50_000,
  readers: 256,
  readersPerClient: 32,
  heartbeatMs: 15_000,
  slowReaderMs: 30_000,
};

/** A page of a list. */
export const PAGE_MAX = 1_000;
export const PAGE_STANDARD = 100;

/** Bytes as JSON has them, and what stands around them. */
export function jsonBytesMax(bytes: number, items: number): number {
  return 2 * bytes + 64 * items + 64;
}

assert(API_LIMITS.batchBytes > TRANSACTION_BYTES_MAX, "a batch takes the longest transaction");
assert(
  API_LIMITS.bodyBytes >= jsonBytesMax(API_LIMITS.batchBytes, 1_000),
  "a batch is within what all may take",
);
