import { parentPort, workerData } from "node:worker_threads";
import { PLANTED_FAULTS } from "./planted-faults/faults.ts";
import type { WalkSpec } from "./pool.ts";
import { walk } from "./walk.ts";

// Started by pool.ts with a WalkSpec. Receives seeds and replies with results.
const { ops, faultName }: WalkSpec = workerData;
const plantedFault = faultName === undefined ? undefined : PLANTED_FAULTS.get(faultName);

parentPort?.on("message", (seed: number) => {
  parentPort?.postMessage(walk(seed, { ops, plantedFault }));
});
