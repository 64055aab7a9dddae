/**
 * Runs a plan (a run description) and measures latency, bandwidth or reordering. Reordering is counted over
 * *pairs*: two transactions submitted shortly after one another.
 */
import { type Message, message as messageSchema, type Rules } from "@touchmark/consensus";
import { bytesToKey, encode } from "@touchmark/core";
import type { TimestampOf } from "../checker/lane-timestamps.ts";
import { arrivalTimestamps, findInversions } from "../checker/ordering-linearizability.ts";
import type { RunSetup } from "../checker/property.ts";
import { RunLog } from "../checker/run-log.ts";
import { boundsOf } from "../checker/timestamps.ts";
import type { Plan } from "../plan/plan.ts";
import { Cluster } from "../run/cluster.ts";
import type { RunEvent, RunListener } from "../world/events.ts";
import type { CreateReplica } from "../world/host.ts";
import { MILLIS, toDuration, toNanos } from "../world/time.ts";
import { type PairTracker, positionsOf } from "./pairs.ts";

export interface Measurement {
  readonly pairs: number;
  /** Pairs in which the second transaction was ordered first. */
  readonly flipped: number;
  /** Pairs whose timestamps at correct validators overlap, so that either order is fair. */
  readonly overlapping: number;
  readonly overlappingFlipped: number;
  /** Violations of fair ordering, according to arrival times at correct validators. */
  readonly unfair: number;
  /** The time from submission to finality, for each transaction at each correct validator without an outage. */
  readonly latenciesMs: readonly number[];
  /** The transactions that no block contained when the run ended. They have no latency. */
  readonly unordered: number;
  /** Per transaction, between all validators, including transaction bodies. */
  readonly messages: number;
  readonly bytes: number;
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

export function assertClean(cluster: Cluster): void {
  const [failure] = cluster.failures;
  if (failure !== undefined) throw new Error(`host ${failure.host}: ${failure.detail}`);
}

export interface PairsRun {
  readonly plan: Plan;
  readonly createReplica: CreateReplica;
  readonly rules: Rules | undefined;
  readonly pairTracker: PairTracker;
  /** Validators 0 to `byzantine` − 1 are treated as Byzantine. */
  readonly byzantine: number;
  /** The validators at which latency is measured. */
  readonly healthy: readonly number[];
  readonly hasLanes: boolean;
}

export function recordPairs({ plan, createReplica, rules, pairTracker, byzantine, healthy }: PairsRun): {
  readonly log: RunLog;
  readonly cluster: Cluster;
  readonly costs: Costs;
} {
  const cluster = new Cluster({ plan, createReplica, rules });
  const { world } = cluster;
  const setup: RunSetup = {
    chain: world.chain,
    params: plan.params,
    genesis: world.genesis,
    validators: world.keys.map((key, number) => ({ key, correct: number >= byzantine })),
    electionAt: (version) => world.electionAt(version),
    verifier: world.signatures,
    healedAt: toNanos(0),
    clockErrorMax: toDuration(0),
  };

  const log = new RunLog(setup);
  const costs = new Costs(healthy);
  for (const listener of [pairTracker, costs, toLog(log, byzantine)]) cluster.listen(listener);

  cluster.runToEnd();
  assertClean(cluster);
  return { log, cluster, costs };
}

export function measurePairs(run: PairsRun): Measurement {
  const { pairTracker, hasLanes } = run;
  const { log, cluster, costs } = recordPairs(run);
  const arrivals = hasLanes ? arrivalTimestamps(log) : firstArrivals(log, cluster);
  const arrivalsOfPairs: TimestampOf = (lane, key) =>
    pairTracker.of(key) === undefined ? undefined : arrivals(lane, key);
  const unfair = findInversions(log, arrivalsOfPairs).length;
  const unordered = run.plan.submissions.length - positionsOf(log).size;
  return {
    unordered,
    ...countPairs(log, pairTracker, hasLanes ? log.timestamps : arrivals),
    unfair,
    ...costs.results,
  };
}

function countPairs(log: RunLog, pairTracker: PairTracker, timestampOf: TimestampOf) {
  const positions = positionsOf(log);
  const counts = { pairs: 0, flipped: 0, overlapping: 0, overlappingFlipped: 0 };
  for (const { first, second } of pairTracker.pairs) {
    const firstPosition = positions.get(first);
    const secondPosition = positions.get(second);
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

/** Adds up the latency and the traffic of a run. */
class Costs implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["submitted", "arrived", "sent", "delivered", "final"]);
  private readonly healthy: readonly number[];
  private readonly submitted = new Map<string, { readonly at: bigint; readonly bytes: number }>();
  /** The submission times of each height's transactions. */
  private readonly heights = new Map<number, readonly bigint[]>();
  private readonly lengths = new WeakMap<Message, number>();
  private readonly latencies: number[] = [];
  private messages = 0;
  private bytes = 0;

  constructor(healthy: readonly number[]) {
    this.healthy = healthy;
  }

  get results(): Pick<Measurement, "latenciesMs" | "messages" | "bytes"> {
    const { latencies, submitted, messages, bytes } = this;
    const latenciesMs = latencies.map((it) => it / MILLIS);
    return { latenciesMs, messages: messages / submitted.size, bytes: bytes / submitted.size };
  }

  observe(event: RunEvent): void {
    if (event.kind === "submitted") {
      this.submitted.set(bytesToKey(event.txid), event);
      // The first arrival comes from the client, not from a validator.
      this.count(-1, event.bytes);
    } else if (event.kind === "arrived") {
      this.count(1, this.submitted.get(bytesToKey(event.txid))?.bytes ?? 0);
    } else if (event.kind === "sent" && event.to !== event.host) {
      const length = this.lengths.get(event.message) ?? encode(messageSchema, event.message).length;
      this.lengths.set(event.message, length);
      this.count(1, length);
    } else if (event.kind === "delivered") {
      const { height, transactions } = event.block;
      this.heights.set(
        height,
        transactions.flatMap(({ txid }) => this.submitted.get(bytesToKey(txid))?.at ?? []),
      );
    } else if (event.kind === "final" && this.healthy.includes(event.host)) {
      for (const at of this.heights.get(event.height) ?? []) this.latencies.push(Number(event.at - at));
    }
  }

  private count(messages: number, bytes: number): void {
    this.messages += messages;
    this.bytes += messages * bytes;
  }
}
