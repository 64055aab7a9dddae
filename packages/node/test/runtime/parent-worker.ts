/** A worker that starts this file again as its child. While the child loads, the worker throws or blocks forever. */
import { parentPort, Worker, workerData } from "node:worker_threads";
import { markLoaded, trackLoading } from "../../src/runtime/child-loading.ts";

const { isLoaded, fault } = workerData;
if (fault === undefined) {
  Atomics.store(isLoaded, 0, 1);
  setImmediate(markLoaded);
} else {
  trackLoading(() => new Worker(new URL(import.meta.url), { workerData: { isLoaded } }));
  setImmediate(() => {
    if (fault === "throws") throw new Error("the parent failed");
    parentPort?.postMessage("started");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)), 0, 0);
  });
}
// Keeps the child alive, because its exit would also end the wait.
parentPort?.on("message", () => undefined);
