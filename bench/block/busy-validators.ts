import { assert, type Prng } from "@touchmark/core";
import { median } from "@touchmark/report";
import { ReplicaCluster, type Step } from "../replica-cluster.ts";

/**
 * Measures the CPU cost of a transaction for a validator with one core, at saturation. Replicas run on a
 * simulated clock, and each is busy for as long as its work takes on this host. New transactions arrive as
 * soon as others are ordered. Waiting time is not counted.
 */
export interface Costs {
  /** Nanoseconds per signature, charged for each message and each transaction. */
  readonly signature: number;
  /** Nanoseconds to execute and store one transaction. */
  readonly execution: number;
}

export interface Workload {
  /** The number of transactions in flight. */
  readonly inFlight: number;
  /** The minimum number of transactions ordered per run. */
  readonly transactions: number;
  readonly runs: number;
}

/** Arrivals per millisecond: more than a validator can sustain, but few enough to avoid one large burst. */
const ARRIVING_MAX = 20;
/** A run that needs more simulated milliseconds than this has stalled. */
const STEPS_MAX = 100_000;

export function busyNanos(prng: Prng, validators: number, costs: Costs, workload: Workload): number {
  let [busy, ordered, arrived] = [0, 0, 0];
  const onStep = ({ validator, input, effects, nanos }: Step): number => {
    let cost = nanos;
    if (input.kind === "message") cost += costs.signature;
    if (input.kind === "checked") cost += costs.signature * input.bodies.length;
    for (const effect of effects) {
      if (effect.kind !== "deliver") continue;
      const { length } = effect.block.transactions;
      cost += costs.execution * length;
      if (validator === cluster.validators[0]) ordered += length;
    }
    busy += cost;
    return cost;
  };
  const cluster = new ReplicaCluster(prng, validators, onStep);
  const run = (): number => {
    const before = ordered;
    busy = 0;
    for (let step = 0; ordered - before < workload.transactions; step++) {
      assert(step < STEPS_MAX, "the cluster keeps ordering blocks");
      const arriving = Math.min(workload.inFlight + ordered - arrived, ARRIVING_MAX);
      arrived += arriving;
      cluster.step(arriving);
    }
    return busy / validators / (ordered - before);
  };
  // Warm-up run.
  run();
  return median(Array.from({ length: workload.runs }, run));
}
