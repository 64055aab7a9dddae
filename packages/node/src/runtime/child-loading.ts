/**
 * N-660: Node terminates a worker's child together with the worker, and can abort the process if the child is
 * loading modules. Each worker therefore has a flag that is set while its child loads. The flag is in shared memory,
 * because a failed worker handles no messages. It covers one loading child at a time.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { getEnvironmentData, setEnvironmentData, type Worker } from "node:worker_threads";
import { waitForChange } from "./wait-for-change.ts";

const OWN_FLAG_KEY = "touchmark-child-loading";
const PARENT_FLAG_KEY = "touchmark-parent-loading";
const LOADING = 1;
/** Loading can take tens of seconds on an overloaded host. */
const WAIT_MS_MAX = 60_000;
const CHECK_MS = 10;

/** The main thread has no flag. */
function flagIn(key: string): Int32Array | undefined {
  const flag: unknown = getEnvironmentData(key);
  return flag instanceof Int32Array ? flag : undefined;
}

const own = flagIn(OWN_FLAG_KEY);
const parent = flagIn(PARENT_FLAG_KEY);
const workerFlags = new WeakMap<Worker, Int32Array>();

// This runs after an uncaught exception, but not after `terminate`.
if (own !== undefined) process.on("exit", () => waitForChange(own, LOADING, WAIT_MS_MAX));
// A blocked parent cannot see that this thread has failed to load.
if (parent !== undefined) process.on("exit", markLoaded);

function clear(flag: Int32Array | undefined): void {
  if (flag === undefined) return;
  Atomics.store(flag, 0, 0);
  Atomics.notify(flag, 0);
}

/** Sets this thread's flag until the new worker calls `markLoaded` or exits. */
export function trackLoading(create: () => Worker): Worker {
  const flag = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  setEnvironmentData(OWN_FLAG_KEY, flag);
  setEnvironmentData(PARENT_FLAG_KEY, own);
  if (own !== undefined) Atomics.store(own, 0, LOADING);
  const worker = create();
  workerFlags.set(worker, flag);
  return worker.once("exit", () => {
    clear(own);
    clear(flag);
  });
}

export function markLoaded(): void {
  clear(parent);
}

export async function waitForChildOf(worker: Worker): Promise<void> {
  const flag = workerFlags.get(worker);
  const deadline = performance.now() + WAIT_MS_MAX;
  while (flag !== undefined && Atomics.load(flag, 0) === LOADING && performance.now() < deadline) {
    await sleep(CHECK_MS);
  }
}
