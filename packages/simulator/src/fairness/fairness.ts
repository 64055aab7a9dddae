import { Replica } from "@touchmark/consensus";
import { must } from "@touchmark/core";
import { LeaderOrdered } from "../baseline/leader-ordered.ts";
import type { CreateReplica } from "../world/host.ts";
import { createReorderingLeader, createUnfairReplica } from "./attacks.ts";
import {
  addPairCounts,
  type Latency,
  measureBytes,
  measureLatency,
  type PairCounts,
  type PairsRun,
  recordPairs,
  runPairs,
} from "./measurements.ts";
import { type OrderedPair, orderedPairs, PairTracker } from "./pairs.ts";
import { loadPlan, MESSAGE_DELAY, pairsPlan, singlesPlan } from "./plans.ts";

/**
 * Options for comparing Touchmark with leader-ordered PBFT on the same plans.
 *
 * The workload is pairs of concurrent transactions: the second is submitted through another validator before
 * the first can be delivered. A Byzantine leader and f − 1 colluders try to order the second one first.
 * Clients use correct validators, because a Byzantine one could simply drop their transactions.
 */
export interface FairnessOptions {
  /** The first seed. */
  readonly seed: number;
  /** The number of consecutive seeds. */
  readonly runs: number;
  readonly validators: number;
  readonly pairsPerRun: number;
  /** The number of transactions in the bandwidth measurement. */
  readonly transactions: number;
}

export interface FairnessRow {
  readonly protocol: string;
  readonly validators: number;
  readonly honest: PairCounts;
  readonly byzantine: PairCounts;
  /** In message delays. */
  readonly latency: Latency;
  /** Total bytes that all validators send per transaction. */
  readonly bytes: number;
}

interface ComparedProtocol {
  readonly hasLanes: boolean;
  readonly honest: CreateReplica;
  readonly byzantine: (f: number, pairTracker: PairTracker) => CreateReplica;
}

const COMPARED_PROTOCOLS: ReadonlyMap<string, ComparedProtocol> = new Map([
  [
    "touchmark",
    {
      hasLanes: true,
      honest: (config) => new Replica(config),
      byzantine: (f, pairTracker) => (config) => createUnfairReplica(config, f, pairTracker),
    },
  ],
  [
    "leader-ordered",
    {
      hasLanes: false,
      honest: (config) => new LeaderOrdered(config),
      byzantine: (_f, pairTracker) => (config) => createReorderingLeader(config, pairTracker),
    },
  ],
]);

export const FAIRNESS_PROTOCOLS: readonly string[] = [...COMPARED_PROTOCOLS.keys()];

type ReplicaFactoryFor = (byzantine: number, pairTracker: PairTracker) => CreateReplica;

interface PairsOptions {
  readonly seed: number;
  readonly validators: number;
  readonly pairs: number;
}

function pairsRun(
  { hasLanes }: ComparedProtocol,
  { seed, validators, pairs }: PairsOptions,
  create: ReplicaFactoryFor,
): PairsRun {
  const byzantine = Math.floor((validators - 1) / 3);
  const pairTracker = new PairTracker();
  const plan = pairsPlan(seed, validators, pairs);
  return { plan, createReplica: create(byzantine, pairTracker), pairTracker, byzantine, hasLanes };
}

function countPairsOverSeeds(
  compared: ComparedProtocol,
  { seed, runs, validators, pairsPerRun: pairs }: FairnessOptions,
  create: ReplicaFactoryFor,
): PairCounts {
  const counts = Array.from({ length: runs }, (_, run) =>
    runPairs(pairsRun(compared, { seed: seed + run, validators, pairs }, create)),
  );
  return counts.reduce(addPairCounts);
}

/** Returns how a protocol orders the pairs of one seed under a Byzantine leader. */
export function orderPairsUnderAttack(protocol: string, options: PairsOptions): readonly OrderedPair[] {
  const compared = must(COMPARED_PROTOCOLS.get(protocol), "the protocol's entry in COMPARED_PROTOCOLS");
  const run = pairsRun(compared, options, compared.byzantine);
  return orderedPairs(recordPairs(run).log, run.pairTracker.pairs);
}

export function measureFairness(protocol: string, options: FairnessOptions): FairnessRow {
  const compared = must(COMPARED_PROTOCOLS.get(protocol), "the protocol's entry in COMPARED_PROTOCOLS");
  const { seed, validators, transactions } = options;
  const { honest, byzantine } = compared;
  const latency = measureLatency(singlesPlan(seed, validators), honest);
  return {
    protocol,
    validators,
    honest: countPairsOverSeeds(compared, options, () => honest),
    byzantine: countPairsOverSeeds(compared, options, byzantine),
    latency: { delivery: latency.delivery / MESSAGE_DELAY, finality: latency.finality / MESSAGE_DELAY },
    bytes: measureBytes(loadPlan(seed, validators, transactions), honest),
  };
}
