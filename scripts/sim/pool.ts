import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { RunResult } from "@touchmark/simulator";
import type { RunSpec } from "./options.ts";

/**
 * Seeds per worker message: enough to amortize messaging, and few enough for the workers to finish together.
 */
const CHUNK = 4;

/**
 * Runs allocate many short-lived objects. With the default young generation, GC takes a sixth of the time.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 32 };

export interface PoolRequest {
  readonly spec: RunSpec;
  readonly from: number;
  readonly seeds: number;
  readonly jobs: number | undefined;
  /** Return false to stop early. */
  readonly onResult: (result: RunResult) => boolean;
}

/** Runs seeds on worker threads. Results arrive in any order, and each depends only on its seed. */
export function runOnAllCores({ spec, from, seeds, jobs, onResult }: PoolRequest): Promise<void> {
  const workers = Math.min(jobs ?? availableParallelism(), Math.ceil(seeds / CHUNK));
  const end = from + seeds;
  let next = from;
  let isStopped = false;
  function takeChunk(): readonly number[] {
    const chunk: number[] = [];
    while (!isStopped && chunk.length < CHUNK && next < end) chunk.push(next++);
    return chunk;
  }
  const runs = Array.from(
    { length: workers },
    () =>
      new Promise<void>((resolve, reject) => {
        const worker = new Worker(new URL("./worker.ts", import.meta.url), {
          workerData: spec,
          resourceLimits,
        });
        function feed(): void {
          const chunk = takeChunk();
          if (chunk.length > 0) worker.postMessage(chunk);
          else void worker.terminate().then(() => resolve());
        }
        worker.on("message", (results: readonly RunResult[]) => {
          for (const result of results) if (!isStopped && !onResult(result)) isStopped = true;
          feed();
        });
        worker.on("error", reject);
        feed();
      }),
  );
  return Promise.all(runs).then(() => undefined);
}
