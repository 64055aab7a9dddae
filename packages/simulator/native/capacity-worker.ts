/** Simulates one curve of `sim compare capacity`, and posts each point to the parent thread. */
import { parentPort, workerData } from "node:worker_threads";
import { capacityCurve, type LoadSetup } from "../src/index.ts";
import { loadProtocol } from "./protocol.ts";

/** The protocol is a name or a path, because functions cannot be cloned. */
export type CurveTask = Omit<LoadSetup, "protocol"> & { readonly protocol: string };

const task: CurveTask = workerData;
for (const point of capacityCurve({ ...task, protocol: await loadProtocol(task.protocol) })) {
  parentPort?.postMessage(point);
}
