import { parentPort, workerData } from "node:worker_threads";
import { type RunResult, runSeed } from "@touchmark/simulator";
import { type RunSpec, toRunOptions } from "./options.ts";

/** Runs each chunk of seeds from the parent thread and posts the results back. */
function serve(spec: RunSpec): void {
  const options = toRunOptions(spec);
  parentPort?.on("message", (seeds: readonly number[]) => {
    const results: RunResult[] = seeds.map((seed) => runSeed(seed, options));
    parentPort?.postMessage(results);
  });
}

// Only scripts/sim/pool.ts starts this worker, and it always passes a RunSpec.
const workerSpec: RunSpec = workerData;
serve(workerSpec);
