import { parentPort, workerData } from "node:worker_threads";
import { hostileWalk } from "./hostile/walk.ts";
import { faultsOf } from "./options.ts";
import type { WalkSpec } from "./pool.ts";
import { walk } from "./walk.ts";

// Started by pool.ts with a WalkSpec. Receives seeds and replies with results.
const { ops, isHostile, faultName }: WalkSpec = workerData;
const plantedFault = faultName === undefined ? undefined : faultsOf(isHostile).get(faultName);

parentPort?.on("message", (seed: number) => {
  parentPort?.postMessage((isHostile ? hostileWalk : walk)(seed, { ops, plantedFault }));
});
