/** Counts the costly operations of all threads in shared memory, so that a scrape needs no thread message. */
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

const INDEXES = {
  signature_made: 0,
  signature_verified: 1,
  synced_write: 2,
  thread_round_trip: 3,
  thread_notification: 4,
} as const;
const KEY = "touchmark-work-counters";

const inherited = getEnvironmentData(KEY);
const memory =
  inherited instanceof SharedArrayBuffer
    ? inherited
    : new SharedArrayBuffer(Object.keys(INDEXES).length * BigUint64Array.BYTES_PER_ELEMENT);
setEnvironmentData(KEY, memory);
const counters = new BigUint64Array(memory);

export function countWork(kind: keyof typeof INDEXES, count = 1n): void {
  Atomics.add(counters, INDEXES[kind], count);
}

/** The totals since the process started. */
export function workTotals(): readonly (readonly [kind: string, total: number])[] {
  return Object.entries(INDEXES).map(([kind, at]) => [kind, Number(Atomics.load(counters, at))]);
}
