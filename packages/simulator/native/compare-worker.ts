/** Responds to each request of `sim compare` with one run. An error ends the worker, and the parent reports it. */
import { parentPort } from "node:worker_threads";
import { measureProtocol, measureRecovery, type PairsOptions } from "../src/index.ts";
import type { Case, Run } from "./comparison-metrics.ts";
import { loadProtocol } from "./protocol.ts";

export interface RunRequest extends Case, PairsOptions {
  /** The name of a built-in protocol, or the file of a fork. */
  readonly source: string;
}

async function measure({ source, leader, ...options }: RunRequest): Promise<Run> {
  const protocol = await loadProtocol(source);
  const measurement = measureProtocol(protocol, leader, options);
  // Leaving out the slowest transactions would improve the protocol's figures.
  if (measurement.unordered > 0) throw new Error(`${measurement.unordered} transactions were never ordered`);
  const recoveryMs = leader === "honest" ? measureRecovery(protocol, options) : undefined;
  return { ...measurement, seed: options.seed, recoveryMs };
}

parentPort?.on("message", async (request: RunRequest) => parentPort?.postMessage(await measure(request)));
