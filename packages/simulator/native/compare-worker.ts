/** Responds to each request of `sim compare` with one run. An error ends the worker, and the parent reports it. */
import { parentPort } from "node:worker_threads";
import { must } from "@touchmark/core";
import { measureProtocol, measureRecovery, NETWORKS } from "../src/index.ts";
import type { Case, Run } from "./comparison-metrics.ts";
import { loadProtocol } from "./protocol.ts";

export interface RunRequest extends Case {
  /** The name of a built-in protocol, or the file of a fork. */
  readonly source: string;
  readonly seed: number;
  readonly pairs: number;
}

async function measure({ source, network, leader, ...workload }: RunRequest): Promise<Run> {
  const protocol = await loadProtocol(source);
  const options = { ...workload, delays: must(NETWORKS.get(network), "the network's delays") };
  const measurement = measureProtocol(protocol, leader, options);
  // Leaving out the slowest transactions would improve the protocol's figures.
  if (measurement.pairs < workload.pairs)
    throw new Error(`only ${measurement.pairs} of ${workload.pairs} pairs were ordered`);
  const recoveryMs = leader === "honest" ? measureRecovery(protocol, options) : undefined;
  return { ...measurement, seed: workload.seed, recoveryMs };
}

parentPort?.on("message", async (request: RunRequest) => parentPort?.postMessage(await measure(request)));
