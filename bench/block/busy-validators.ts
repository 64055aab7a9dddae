import { assert, type Prng } from "@touchmark/core";
import { median } from "../harness.ts";
import { type Handled, ReplicaCluster } from "../replica-cluster.ts";

/**
 * What a transaction costs a validator that has one core for everything, at the rate that it bears: replicas run on the
 * simulator's clock, and each is busy for as long as its work takes on this machine. New transactions come as soon as
 * others are ordered. What counts is work, and not waiting.
 */
export interface Costs {
  /** Of one signature, in nanoseconds: paid for each message that a replica is given, and for each transaction. */
  readonly signature: number;
  /** Of executing and storing one transaction. */
  readonly execution: number;
}

export interface Crowd {
  /** Transactions that are on their way at any time. */
  readonly underWay: number;
  /** That are ordered in each run, at least. */
  readonly transactions: number;
  readonly runs: number;
}

/** In a millisecond: more than anybody bears, and few enough that they come one after the other. */
const ARRIVING_MAX = 20;
/** Of the simulator's milliseconds: a run that takes more has come to a standstill. */
const STEPS_MAX = 100_000;

export function busyNanos(prng: Prng, validators: number, costs: Costs, crowd: Crowd): number {
  let [busy, ordered, arrived] = [0, 0, 0];
  const watch = ({ seat, input, effects, nanos }: Handled): number => {
    let takes = nanos;
    if (input.kind === "message") takes += costs.signature;
    if (input.kind === "checked") takes += costs.signature * input.contents.length;
    for (const effect of effects) {
      if (effect.kind !== "deliver") continue;
      const { length } = effect.block.transactions;
      takes += costs.execution * length;
      if (seat === cluster.seats[0]) ordered += length;
    }
    busy += takes;
    return takes;
  };
  const cluster = new ReplicaCluster(prng, validators, watch);
  const run = (): number => {
    const before = ordered;
    busy = 0;
    for (let step = 0; ordered - before < crowd.transactions; step++) {
      assert(step < STEPS_MAX, "blocks are ordered all the time");
      const arriving = Math.min(crowd.underWay + ordered - arrived, ARRIVING_MAX);
      arrived += arriving;
      cluster.step(arriving);
    }
    return busy / validators / (ordered - before);
  };
  // At first everything starts, and is compiled.
  run();
  return median(Array.from({ length: crowd.runs }, run));
}
