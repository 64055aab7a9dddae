/**
 * Runs a plan (a run description) and measures latency, bandwidth or reordering. Reordering is counted over
 * *pairs*: two transactions submitted shortly after one another.
 */
import { type Message, message as messageSchema } from "@touchmark/consensus";
import { bytesToKey, encode } from "@touchmark/core";
import { arrivalTimestamps, findInversions } from "../checker/ordering-linearizability.ts";
import type { RunSetup } from "../checker/property.ts";
import { RunLog } from "../checker/run-log.ts";
import { boundsOf, type TimestampOf } from "../checker/timestamps.ts";
import type { Plan } from "../plan/plan.ts";
import { Cluster } from "../run/cluster.ts";
import type { RunEvent, RunListener } from "../world/events.ts";
import type { CreateReplica } from "../world/host.ts";
import { toDuration, toNanos } from "../world/time.ts";
import { type PairTracker, positionsOf } from "./pairs.ts";

export interface PairCounts {
  readonly pairs: number;
  /** Pairs in which the second transaction was ordered first. */
  readonly flipped: number;
  /** Pairs whose timestamps at correct validators overlap, so that either order is fair. */
  readonly overlapping: number;
  readonly overlappingFlipped: number;
  /** Violations of fair ordering, judged by lane timestamps. Undefined for a protocol without lanes. */
  readonly timestampViolations: number | undefined;
  /** Violations of fair ordering, judged by arrival times at correct validators. */
  readonly arrivalViolations: number;
}

export function addPairCounts(a: PairCounts, b: PairCounts): PairCounts {
  const hasTimestamps = a.timestampViolations !== undefined && b.timestampViolations !== undefined;
  return {
    pairs: a.pairs + b.pairs,
    flipped: a.flipped + b.flipped,
    overlapping: a.overlapping + b.overlapping,
    overlappingFlipped: a.overlappingFlipped + b.overlappingFlipped,
    timestampViolations: hasTimestamps ? a.timestampViolations + b.timestampViolations : undefined,
    arrivalViolations: a.arrivalViolations + b.arrivalViolations,
  };
}

/** When a transaction first reached each correct host. Used as its timestamp if the protocol has no lanes. */
function firstArrivals(log: RunLog, cluster: Cluster): TimestampOf {
  const numbers = new Map(cluster.hosts.map((it) => [bytesToKey(it.key), it.number]));
  return (lane, transaction) => {
    const number = numbers.get(lane);
    const arrivals = log.transactions.get(transaction)?.arrivals;
    return number === undefined ? undefined : arrivals?.get(number)?.[0]?.expected;
  };
}

/** Forwards events to the log, marking the first validators as Byzantine. */
function toLog(log: RunLog, byzantine: number): RunListener {
  return {
    kinds: new Set(RunLog.kinds),
    observe: (event) =>
      log.observe(event.kind === "started" ? { ...event, correct: event.host >= byzantine } : event),
  };
}

function assertClean(cluster: Cluster): void {
  const [failure] = cluster.failures;
  if (failure !== undefined) throw new Error(`host ${failure.host}: ${failure.detail}`);
}

export interface PairsRun {
  readonly plan: Plan;
  readonly createReplica: CreateReplica;
  readonly pairTracker: PairTracker;
  /** Validators 0 to `byzantine` − 1 are treated as Byzantine. */
  readonly byzantine: number;
  readonly hasLanes: boolean;
}

export function recordPairs({ plan, createReplica, pairTracker, byzantine }: PairsRun): {
  readonly log: RunLog;
  readonly cluster: Cluster;
} {
  const cluster = new Cluster({ plan, createReplica });
  const { world } = cluster;
  const setup: RunSetup = {
    chain: world.chain,
    params: plan.params,
    genesis: world.genesis,
    validators: world.keys.map((key, number) => ({ key, correct: number >= byzantine })),
    verifier: world.signatures,
    healedAt: toNanos(0),
    clockErrorMax: toDuration(0),
  };
  const log = new RunLog(setup);
  for (const listener of [pairTracker, toLog(log, byzantine)]) cluster.listen(listener);
  cluster.runToEnd();
  assertClean(cluster);
  return { log, cluster };
}

export function runPairs(run: PairsRun): PairCounts {
  const { pairTracker, hasLanes } = run;
  const { log, cluster } = recordPairs(run);
  const arrivals = hasLanes ? arrivalTimestamps(log) : firstArrivals(log, cluster);
  return {
    ...countPairs(log, pairTracker, hasLanes ? log.timestamps : arrivals),
    timestampViolations: hasLanes ? findInversions(log, log.timestamps).length : undefined,
    arrivalViolations: findInversions(log, arrivals).length,
  };
}

function countPairs(log: RunLog, pairTracker: PairTracker, timestampOf: TimestampOf) {
  const positions = positionsOf(log);
  const counts = { pairs: 0, flipped: 0, overlapping: 0, overlappingFlipped: 0 };
  for (const { first, second } of pairTracker.pairs) {
    const [firstPosition, secondPosition] = [positions.get(first), positions.get(second)];
    if (firstPosition === undefined || secondPosition === undefined) continue;
    const isFlipped = secondPosition.position < firstPosition.position;
    counts.pairs += 1;
    if (isFlipped) counts.flipped += 1;
    const set = log.sets.newest;
    const { late } = boundsOf(set, timestampOf, first);
    const { early } = boundsOf(set, timestampOf, second);
    if (late === undefined || early === undefined || late < early) continue;
    counts.overlapping += 1;
    if (isFlipped) counts.overlappingFlipped += 1;
  }
  return counts;
}

/** Mean nanoseconds from submission to delivery and to finality, over all transactions and hosts. */
export interface Latency {
  readonly delivery: number;
  readonly finality: number;
}

export function measureLatency(plan: Plan, createReplica: CreateReplica): Latency {
  const cluster = new Cluster({ plan, createReplica });
  const submittedAt = new Map<string, bigint>();
  const heights = new Map<number, bigint>();
  const sums = { delivery: 0n, finality: 0n, deliveries: 0n, finals: 0n };
  cluster.listen({
    kinds: new Set(["submitted", "delivered", "final"]),
    observe: (event) => {
      if (event.kind === "submitted") submittedAt.set(bytesToKey(event.txid), event.at);
      else if (event.kind === "delivered") {
        for (const { txid } of event.block.transactions) {
          const at = submittedAt.get(bytesToKey(txid)) ?? event.at;
          heights.set(event.block.height, at);
          sums.delivery += event.at - at;
          sums.deliveries += 1n;
        }
      } else if (event.kind === "final") {
        const at = heights.get(event.finality.height);
        if (at === undefined) return;
        sums.finality += event.at - at;
        sums.finals += 1n;
      }
    },
  });
  cluster.runToEnd();
  assertClean(cluster);
  return {
    delivery: Number(sums.delivery) / Number(sums.deliveries),
    finality: Number(sums.finality) / Number(sums.finals),
  };
}

/** Total bytes that validators send per transaction: encoded messages plus transaction bodies. */
export function measureBytes(plan: Plan, createReplica: CreateReplica): number {
  const cluster = new Cluster({ plan, createReplica });
  const lengths = new WeakMap<Message, number>();
  let bytes = 0;
  const lengthOf = (message: Message): number => {
    const known = lengths.get(message) ?? encode(messageSchema, message).length;
    lengths.set(message, known);
    return known;
  };
  const bytesPerBody = plan.submissions[0]?.bytes ?? 0;
  cluster.listen({
    kinds: new Set<RunEvent["kind"]>(["sent", "arrived"]),
    observe: (event) => {
      if (event.kind === "sent" && event.to !== event.host) bytes += lengthOf(event.message);
      else if (event.kind === "arrived") bytes += bytesPerBody;
    },
  });
  cluster.runToEnd();
  assertClean(cluster);
  // Exclude the client's submission, which is not traffic between validators.
  return bytes / plan.submissions.length - bytesPerBody;
}
