import { once } from "node:events";
import { getHeapStatistics } from "node:v8";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { keepHeapsSmall } from "../../src/runtime/heaps.ts";

/** A thread keeps each thing until so many others have come, as a node keeps transactions: then it is old garbage. */
const KEPT = 200_000;
const MADE = 40 * KEPT;
const LOOK_EVERY = 10_000;

/** The most bytes that its heap ever took. */
function work(): number {
  const kept: number[][] = [];
  let most = 0;
  for (let i = 0; i < MADE; i++) {
    kept[i % KEPT] = [i, i, i, i];
    if (i % LOOK_EVERY === 0) most = Math.max(most, getHeapStatistics().total_heap_size);
  }
  return most;
}

if (isMainThread) {
  if (process.argv.includes("small")) keepHeapsSmall();
  const [bytes] = await once(new Worker(new URL(import.meta.url)), "message");
  process.stdout.write(`${bytes}\n`);
} else parentPort?.postMessage(work());
