/** Runs one worker's share of a search, and posts every run to the parent thread. */
import { parentPort, workerData } from "node:worker_threads";
import { Search } from "../src/index.ts";
import { toSearchOptions } from "./options.ts";
import type { WorkerTask } from "./search.ts";

const { spec, from, end, step, seconds }: WorkerTask = workerData;

const search = new Search(await toSearchOptions(spec));
const until = performance.now() + 1_000 * seconds;
for (let seed = from; seed < end && performance.now() < until; seed += step) {
  parentPort?.postMessage(search.next(seed));
}
