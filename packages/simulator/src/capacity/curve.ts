/** Raises the load on a cluster step by step, until the cluster no longer keeps up. */
import { must } from "@touchmark/core";
import { mean, median, quantile } from "@touchmark/report";
import type { Resources } from "../world/resources.ts";
import { MILLIS, SECONDS, type SimTime } from "../world/time.ts";
import { BATCH, Load, type LoadSetup } from "./load.ts";

/** Transfers per second. Light loads are further apart, because they differ little. */
const FIRST_RATE = 500;
const LIGHT_RATE_MAX = 4_000;
const RATE_STEP = 1.4;
/** A simulation of higher rates would need too much memory. */
const RATE_MAX = 50_000;
/** The in-flight limit (N-68) needs time to follow a higher rate. */
const SETTLE = 0.75 * SECONDS;
/** These are short, because a simulated second of 31 busy validators takes about ten real seconds. */
const MEASURE = SECONDS;
const MEASURE_SATURATED = 2 * SECONDS;
/** A cluster that finalizes no block for this long has a throughput of zero. */
const BLOCK_WAIT_MAX = 10 * SECONDS;
/** A cluster that finalizes a smaller share of the offered load is saturated. */
const FINAL_SHARE_MIN = 0.9;
/** A resource with this utilisation is saturated. It never reaches 1, because the stages of a block wait for each other. */
const SATURATED = 0.85;
/** The in-flight limit is the cause if transfers wait for admission for this share of their latency. */
const QUEUED_SHARE = 0.2;

/** The time for which each resource has been busy. A pool of threads or cores counts as its mean. */
const BUSY_TIMES = {
  "consensus thread": (it) => it.consensus.cpuTime,
  "verifier threads": (it) => mean(it.verifiers.map(({ cpuTime }) => cpuTime)),
  "executor thread": (it) => it.executor.cpuTime,
  "API thread": (it) => it.api.cpuTime,
  cores: (it, { hardware }) => it.cpuTime / hardware.cores,
  link: (it) => it.linkTime,
} as const satisfies Record<string, (host: Resources, setup: LoadSetup) => number>;

export interface CurvePoint {
  /** Transfers per second. */
  readonly offered: number;
  readonly throughput: number;
  /** From a client's request until the transfer is final at the client's validator. */
  readonly medianMs: number;
  readonly p99Ms: number;
  /** From 0 to 1 for each resource, on the host where it is busiest. */
  readonly utilisation: Readonly<Record<string, number>>;
  readonly busiest: string;
  /** What saturates. Only the last point of a curve has a limit. */
  readonly limit: string | undefined;
}

/** `start` and `end` have the busy time of each resource on each host. */
function utilisationBetween(start: readonly number[][], end: readonly number[][], elapsed: SimTime) {
  return Object.fromEntries(
    Object.keys(BUSY_TIMES).map((name, at) => {
      const times = must(end[at], name).map((it, host) => it - (start[at]?.[host] ?? 0));
      return [name, Math.min(1, Math.max(...times) / elapsed)];
    }),
  );
}

/** Blocks are large, so the measurement starts and ends when one becomes final at the first host. */
function measure(load: Load, setup: LoadSetup, offered: number, length: SimTime): CurvePoint {
  const { cluster, resources } = load;
  const runToBlock = (after: SimTime) => {
    load.run(after);
    const before = load.finalAtFirstHost;
    load.run(BLOCK_WAIT_MAX, () => load.finalAtFirstHost > before);
    const busy = Object.values(BUSY_TIMES).map((timeOf) => resources.map((it) => timeOf(it, setup)));
    return { at: cluster.now, transfers: load.finalAtFirstHost, finals: load.finals.length, busy };
  };

  const start = runToBlock(0);
  const end = runToBlock(length);

  const elapsed = end.at - start.at;
  const utilisation = utilisationBetween(start.busy, end.busy, elapsed);
  const throughput = ((end.transfers - start.transfers) * SECONDS) / elapsed;
  const finals = load.finals.slice(start.finals);
  const latencies = finals.length === 0 ? [Number.NaN] : finals.map((it) => it.latency / MILLIS);

  const queuedShare = mean(finals.map((it) => it.queued / it.latency));
  const [busiest, share] = Object.entries(utilisation).reduce((a, b) => (b[1] > a[1] ? b : a));
  const protocolLimit = queuedShare >= QUEUED_SHARE ? "in-flight limit" : "block rate";
  const cause = share >= SATURATED ? busiest : protocolLimit;
  const limit = throughput < FINAL_SHARE_MIN * offered ? cause : undefined;

  return {
    offered,
    throughput,
    medianMs: median(latencies),
    p99Ms: quantile(latencies, 0.99),
    utilisation,
    busiest,
    limit,
  };
}

/** Clients send batches at even intervals, whether or not earlier ones are final. */
export function* capacityCurve(setup: LoadSetup): Iterable<CurvePoint> {
  const load = new Load(setup);
  let rate = FIRST_RATE;
  const send = (): void => {
    load.send();
    load.cluster.world.scheduler.after(Math.round((BATCH * SECONDS) / rate), send);
  };
  send();
  for (;;) {
    load.run(SETTLE);
    const first = measure(load, setup, rate, MEASURE);
    // Blocks grow for a while after the rate rises, which can make the first result too low.
    const point = first.limit === undefined ? first : measure(load, setup, rate, MEASURE_SATURATED);
    yield point;
    if (point.limit !== undefined || rate >= RATE_MAX) return;
    rate = Math.round(rate * (rate < LIGHT_RATE_MAX ? 2 : RATE_STEP));
  }
}
