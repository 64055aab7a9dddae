/**
 * Measures a protocol on pairs of concurrent transactions. The second of a pair is submitted through another
 * validator before the first can be delivered. With a Byzantine leader, it and f − 1 colluders try to order the
 * second one first. Clients use correct validators, because a Byzantine one could simply drop their transactions.
 */
import type { Protocol } from "../run/run.ts";
import { maxFaulty } from "../search/set-changes.ts";
import type { CreateReplica } from "../world/host.ts";
import { inLeaderOrder } from "../world/leader-order.ts";
import { createReorderingReplica, createUnfairReplica } from "./attacks.ts";
import { type Measurement, measurePairs, type PairsRun, recordPairs } from "./measurements.ts";
import { type OrderedPair, orderedPairs, PairTracker } from "./pairs.ts";
import { healthyValidators, type PairsOptions, pairSubmissions, pairsPlan } from "./plans.ts";

export type Leader = "honest" | "Byzantine";

function pairsRun(protocol: Protocol, leader: Leader, options: PairsOptions): PairsRun {
  const byzantine = maxFaulty(options.validators);
  const pairTracker = new PairTracker(pairSubmissions(options));
  const hasLanes = protocol.properties.includes("lane-integrity");
  const attack = hasLanes ? createUnfairReplica : createReorderingReplica;
  const createReplica: CreateReplica = (config, rules) => {
    const replica = protocol.createReplica(config, rules);
    const colluders = inLeaderOrder(config.genesis.validators, rules.election).slice(0, byzantine);
    return leader === "honest" ? replica : attack(replica, config, colluders, pairTracker);
  };
  const healthy = healthyValidators(options.validators, options.outages);
  return {
    plan: pairsPlan(options),
    createReplica,
    rules: protocol.rules,
    pairTracker,
    byzantine,
    healthy,
    hasLanes,
  };
}

/** Returns how a protocol orders the pairs of one seed under a Byzantine leader. */
export function orderPairsUnderAttack(protocol: Protocol, options: PairsOptions): readonly OrderedPair[] {
  const run = pairsRun(protocol, "Byzantine", options);
  return orderedPairs(recordPairs(run).log, run.pairTracker.pairs);
}

export function measureProtocol(protocol: Protocol, leader: Leader, options: PairsOptions): Measurement {
  return measurePairs(pairsRun(protocol, leader, options));
}
