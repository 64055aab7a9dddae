/** Runs one worker's share of a search, and posts every run to the parent thread. */
import { parentPort, workerData } from "node:worker_threads";
import { applyMutant } from "./mutant.ts";
import type { WorkerTask } from "./search.ts";

const { spec, mutant, from, end, step, seconds }: WorkerTask = workerData;
// A mutant takes effect only in modules that are loaded after it.
if (mutant !== undefined) applyMutant(mutant);
const { Search } = await import("@touchmark/simulator");
const { toSearchOptions } = await import("./options.ts");

const search = new Search(await toSearchOptions(spec));
const until = performance.now() + 1_000 * seconds;
for (let seed = from; seed < end && performance.now() < until; seed += step)
  parentPort?.postMessage(search.next(seed));
