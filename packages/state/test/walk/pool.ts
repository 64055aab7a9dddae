import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { WalkResult } from "./walk.ts";

/** Settings passed to every worker. */
export interface WalkSpec {
  readonly ops: number;
  readonly isHostile: boolean;
  /** The name of a planted fault. */
  readonly faultName: string | undefined;
}

export interface PoolRequest {
  readonly spec: WalkSpec;
  readonly seed: number;
  readonly walks: number;
  readonly jobs: number | undefined;
  /** Return false to stop early. */
  readonly onResult: (result: WalkResult) => boolean;
}

/** Runs walks on worker threads. Results arrive in any order. */
export function walkOnAllCores({ spec, seed, walks, jobs, onResult }: PoolRequest): Promise<unknown> {
  const end = seed + walks;
  let next = seed;
  let isStopped = false;
  const runWorker = () =>
    new Promise<void>((resolve, reject) => {
      const worker = new Worker(new URL("./worker.ts", import.meta.url), { workerData: spec });
      const feed = () => {
        if (!isStopped && next < end) worker.postMessage(next++);
        else void worker.terminate().then(() => resolve());
      };
      worker.on("message", (result: WalkResult) => {
        if (!isStopped && !onResult(result)) isStopped = true;
        feed();
      });
      worker.on("error", reject);
      feed();
    });
  const workers = Math.min(jobs ?? availableParallelism(), walks);
  return Promise.all(Array.from({ length: workers }, runWorker));
}
