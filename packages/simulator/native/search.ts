import { availableParallelism } from "node:os";
import { inspect } from "node:util";
import { Worker } from "node:worker_threads";
import type { RandomRun } from "../src/index.ts";
import type { RunSpec } from "./options.ts";

/** Runs allocate many short-lived objects. With the default young generation, GC takes a sixth of the time. */
const resourceLimits = { maxYoungGenerationSizeMb: 32, maxOldGenerationSizeMb: 2_048 };
/** No run takes this long, unless a replica loops forever. */
const SILENCE_MAX_MS = 120_000;

interface SearchRequest {
  readonly spec: RunSpec;
  readonly from: number;
  readonly seeds: number;
  readonly seconds: number;
  readonly jobs: number | undefined;
}

/** One worker's share of a search: the seeds from `from` up to `end`, in steps of `step`. */
export interface WorkerTask extends Pick<SearchRequest, "spec" | "from" | "seconds"> {
  readonly end: number;
  readonly step: number;
}

/** A replica looped forever, ran out of memory or could not be loaded. */
export class WorkerFailure extends Error {}

/** Searches on worker threads until the seeds or the time are used up. Returns the first run that fails. */
export async function search(
  { seeds, jobs, ...request }: SearchRequest,
  onRun: (run: RandomRun) => void,
): Promise<RandomRun | undefined> {
  const step = Math.min(jobs ?? availableParallelism(), seeds);
  const workers = Array.from({ length: step }, (_, index) => {
    const workerData: WorkerTask = {
      ...request,
      from: request.from + index,
      end: request.from + seeds,
      step,
    };
    return new Worker(new URL("./worker.ts", import.meta.url), { workerData, resourceLimits });
  });

  const { promise, resolve, reject } = Promise.withResolvers<RandomRun | undefined>();
  let running = workers.length;
  for (const [index, worker] of workers.entries()) {
    let seed = request.from + index;
    const fail = () => reject(new WorkerFailure(`The run of seed ${seed} does not end.`));
    const silence = setTimeout(fail, SILENCE_MAX_MS);

    worker.on("message", (run: RandomRun) => {
      seed += step;
      silence.refresh();
      onRun(run);
      if (run.violations.length > 0) resolve(run);
    });
    worker.on("error", (cause) => reject(new WorkerFailure(`A worker failed: ${inspect(cause)}`, { cause })));
    worker.on("exit", () => {
      clearTimeout(silence);
      running -= 1;
      if (running === 0) resolve(undefined);
    });
  }

  try {
    return await promise;
  } finally {
    await Promise.all(workers.map((it) => it.removeAllListeners("message").terminate()));
  }
}
