/** A worker that records in shared memory that it has loaded. It throws if it has no `workerData`. */
import { workerData } from "node:worker_threads";
import { WorkerRpc, workerPort } from "../../src/runtime/worker-rpc.ts";

new WorkerRpc(workerPort(), { handlers: {}, origin: { code: "EXECUTOR_FAILED", at: "test" } });
Atomics.store(workerData, 0, 1);
