import { once } from "node:events";
import { getHeapStatistics } from "node:v8";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { heapLimitsOf, limitHeapGrowth } from "../../src/runtime/heaps.ts";

/**
 * Keeps each object alive for a while, as a node does with transactions, so that it dies in the old
 * generation.
 */
const LIVE_OBJECTS = 200_000;
const TOTAL_OBJECTS = 20 * LIVE_OBJECTS;
const SAMPLE_EVERY = 10_000;

/** Returns the peak heap size in bytes. */
function work(): number {
  const live: number[][] = [];
  let peak = 0;
  for (let i = 0; i < TOTAL_OBJECTS; i++) {
    live[i % LIVE_OBJECTS] = [i, i, i, i];
    if (i % SAMPLE_EVERY === 0) peak = Math.max(peak, getHeapStatistics().total_heap_size);
  }
  return peak;
}

if (isMainThread) {
  const isSmall = process.argv.includes("small");
  if (isSmall) limitHeapGrowth();
  const resourceLimits = isSmall ? heapLimitsOf("executor") : {};
  const [bytes] = await once(new Worker(new URL(import.meta.url), { resourceLimits }), "message");
  process.stdout.write(`${bytes}\n`);
} else parentPort?.postMessage(work());
