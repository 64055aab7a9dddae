import { isMainThread, Worker } from "node:worker_threads";
import { heapLimitsOf, limitHeapGrowth } from "../../src/runtime/heaps.ts";

const LIVE_OBJECTS = 200_000;
const TOTAL_OBJECTS = 20 * LIVE_OBJECTS;

/** Keeps each object alive for a while, as a node does with transactions, so that it dies in the old generation. */
function work(): void {
  const live: number[][] = [];
  for (let i = 0; i < TOTAL_OBJECTS; i++) live[i % LIVE_OBJECTS] = [i, i, i, i];
}

if (isMainThread) {
  limitHeapGrowth();
  new Worker(new URL(import.meta.url), { resourceLimits: heapLimitsOf("executor") });
} else {
  work();
}
