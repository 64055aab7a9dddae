import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { ModelDefect } from "../src/files/catalogue/model-defect.ts";
import { MODEL_READ_SECONDS_MAX, type ModelReader, readModel } from "../src/files/catalogue/read-model.ts";
import type { StepBody } from "../src/files/catalogue/step.ts";

async function tessellateInWorker(bytes: Uint8Array): Promise<readonly StepBody[]> {
  await using worker = new Worker(new URL("./step-worker.ts", import.meta.url), {
    workerData: bytes,
    execArgv: [],
  });
  const signal = AbortSignal.timeout(MODEL_READ_SECONDS_MAX * 1_000);
  try {
    const [bodies] = await once(worker, "message", { signal });
    return bodies;
  } catch (cause) {
    if (!signal.aborted) throw cause;
    throw new ModelDefect(`reading it took more than ${MODEL_READ_SECONDS_MAX} seconds`, { cause });
  }
}

/** Like `readModel`, but it also measures STEP files. */
export const readModelInNode: ModelReader = (file) => readModel(file, tessellateInWorker);
