/** Aggregates the samples of a load test. Memory does not grow with the length of the run. */
import { Latencies } from "./latencies.ts";
import { type RequestResult, type RunSummary, type Sample, STEP_TIMEOUT } from "./load-run.ts";
import type { Window } from "./resources.ts";
import { durationOf, rateAt, rateOf, type Stage } from "./schedule.ts";

/** The result of a request that was never sent. */
export const NOT_SENT = "NOT_SENT";
/** Results that mean a timeout. Omitting their latency would hide the slowest requests. */
export const TIMEOUTS: ReadonlySet<RequestResult> = new Set([
  "RECEIVED",
  "NODE_TIMEOUT",
  "OUTCOME_PENDING",
  STEP_TIMEOUT,
]);
/** The initial fraction of the run that is excluded from the throughput figure. */
const WARM_UP = 0.1;
const MS_PER_SECOND = 1_000;
/** The timeline has about this many periods, unless they would be shorter than a second. */
const TIMELINE_PERIODS = 120;
const RAMP_PARTS_MAX = 10;
const RAMP_PART_MIN_MS = 2_000;

/** Rejections have no latency, because they are misleadingly fast. */
function latencyOf({ code, dueAt, endedAt }: Sample): number | undefined {
  return code === "ok" || TIMEOUTS.has(code) ? endedAt - dueAt : undefined;
}

/** The requests of a part of the run. Reads have their own latencies, because they do not wait for finality. */
export class Period {
  readonly from: number;
  readonly to: number;
  /** The planned requests per second. */
  readonly target: number | undefined;
  readonly transactions = new Latencies();
  readonly reads = new Latencies();
  /** The two parts of a latency: from when a request was due until it was sent, and from then until its result. */
  readonly queueTimes = new Latencies();
  readonly networkTimes = new Latencies();
  succeeded = 0;
  failed = 0;
  /** The failures other than timeouts and unsent requests. */
  rejected = 0;
  /** The requests that were due in the period and have a result. Only stages count them. */
  due = 0;

  constructor(from: number, to: number, target?: number) {
    this.from = from;
    this.to = to;
    this.target = target;
  }

  /** The latencies of the transactions, or of the reads if there are no transactions. */
  get latencies(): Latencies {
    return this.transactions.count > 0 ? this.transactions : this.reads;
  }

  count({ code }: Sample): void {
    if (code === "ok") this.succeeded++;
    else this.failed++;
    if (code !== "ok" && !TIMEOUTS.has(code)) this.rejected++;
  }

  time(sample: Sample): void {
    const ms = latencyOf(sample);
    this.queueTimes.add(sample.sentAt - sample.dueAt);
    if (ms === undefined) return;
    (sample.isRead ? this.reads : this.transactions).add(ms);
    this.networkTimes.add(sample.endedAt - sample.sentAt);
  }
}

/** One period per stage. A ramp has several, so that each has nearly one rate. */
function periodsOf(stages: readonly Stage[]): readonly Period[] {
  return stages.flatMap((stage, index) => {
    const start = durationOf(stages.slice(0, index));
    if (stage.rates?.from === stage.rates?.to) return [new Period(start, start + stage.ms, rateOf(stage))];
    const parts = Math.max(1, Math.min(RAMP_PARTS_MAX, Math.floor(stage.ms / RAMP_PART_MIN_MS)));
    const timeOf = (part: number) => start + (part * stage.ms) / parts;
    return Array.from(
      { length: parts },
      (_, part) => new Period(timeOf(part), timeOf(part + 1), rateAt(stages, timeOf(part + 0.5))),
    );
  });
}

function added<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): Value {
  map.set(key, value);
  return value;
}

function increment<Key>(counts: Map<Key, number>, key: Key, by = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + by);
}

/**
 * Counts each sample in the totals, in its stage and in its interval of the timeline. It keeps only counters and
 * histograms, and no samples.
 */
export class Measurements {
  readonly stages: readonly Stage[];
  readonly results = new Map<RequestResult, number>();
  /** The number of failures, by action and result. */
  readonly failures = new Map<string, Map<RequestResult, number>>();
  /** By action, in the order of their first results. */
  readonly latencies = new Map<string, Latencies>();
  /** The number of finished requests, by action. */
  readonly counts = new Map<string, number>();
  readonly total: Period;
  /** The length of the timeline's periods. */
  readonly intervalMs: number;
  isInterrupted = false;
  delayed = 0;
  /** The CPU usage of the busiest generator process. */
  clientCpuPercent = 0;
  private readonly limits: readonly number[];
  private readonly periods: readonly Period[];
  private readonly intervals = new Map<number, Period>();
  private recent = new Period(0, 0);
  /** The successes after the warm-up, by action. */
  private readonly steadySuccesses = new Map<string, number>();
  private stoppedAt = Number.POSITIVE_INFINITY;

  /** `limits` are latency targets in milliseconds. */
  constructor(stages: readonly Stage[], limits: readonly number[] = []) {
    this.stages = stages;
    this.limits = limits;
    this.total = new Period(0, durationOf(stages));
    this.periods = periodsOf(stages);
    this.intervalMs = MS_PER_SECOND * Math.ceil(this.total.to / MS_PER_SECOND / TIMELINE_PERIODS);
  }

  readonly record = (sample: Sample): void => {
    const { action, code, dueAt, endedAt } = sample;
    increment(this.results, code);
    increment(this.counts, action);
    if (code !== "ok") {
      const failures =
        this.failures.get(action) ?? added(this.failures, action, new Map<RequestResult, number>());
      increment(failures, code);
    } else if (endedAt >= WARM_UP * this.total.to && endedAt <= this.ms) {
      increment(this.steadySuccesses, action);
    }

    const ms = latencyOf(sample);
    if (ms !== undefined) {
      const latencies =
        this.latencies.get(action) ?? added(this.latencies, action, new Latencies(this.limits));
      latencies.add(ms);
    }

    for (const period of [this.total, this.recent]) {
      period.count(sample);
      period.time(sample);
    }

    // A period has the latency and the failures of the requests that were due in it, because a timeout can end
    // long after the run. It has the throughput of the requests that ended in it.
    const countedAt = code === "ok" ? endedAt : dueAt;
    this.intervalAt(dueAt).time(sample);
    this.intervalAt(countedAt).count(sample);
    if (countedAt <= this.ms) this.periods.find((it) => countedAt < it.to)?.count(sample);

    const stage = this.periods.find((it) => dueAt < it.to);
    if (stage === undefined) return;
    stage.time(sample);
    stage.due++;
  };

  /** Adds the summary of one process, after the samples of all processes. */
  addSummary({ delayed, unsent, cpuPercent, isInterrupted }: RunSummary): void {
    this.isInterrupted ||= isInterrupted;
    this.delayed += delayed;
    this.clientCpuPercent = Math.max(this.clientCpuPercent, cpuPercent);
    if (unsent > 0) increment(this.results, NOT_SENT, unsent);
    // The unsent requests are the last of the schedule.
    let remaining = unsent;
    for (const period of this.periods.toReversed()) {
      const planned = Math.ceil(((period.target ?? 0) * (period.to - period.from)) / MS_PER_SECOND);
      // Rounding must not move any into the periods before the last one that sent a request.
      const count =
        period.queueTimes.count > 0 ? remaining : Math.min(remaining, Math.max(0, planned - period.due));
      period.failed += count;
      period.due += count;
      remaining -= count;
    }
  }

  /** Records that no request was sent after this time. */
  stop(at: number): void {
    this.stoppedAt = Math.min(this.stoppedAt, at);
  }

  /** How long requests were sent. */
  get ms(): number {
    return Math.min(this.total.to, this.stoppedAt);
  }

  /** The run without its warm-up. */
  get measured(): Window {
    return { from: WARM_UP * this.ms, to: this.ms };
  }

  get completed(): number {
    return this.total.succeeded + this.total.failed;
  }

  /** Successes per second between the end of the warm-up and the end of the run. */
  get rate(): number | undefined {
    return this.steadyRate([...this.steadySuccesses.values()].reduce((sum, it) => sum + it, 0));
  }

  /** Confirmed orders per second in the same time. Undefined for a workload without orders. */
  get orderRate(): number | undefined {
    if (!this.counts.has("order.place")) return undefined;
    return this.steadyRate(this.steadySuccesses.get("order.confirm") ?? 0);
  }

  private steadyRate(count: number): number | undefined {
    const ms = this.ms - WARM_UP * this.total.to;
    return ms > 0 ? (MS_PER_SECOND * count) / ms : undefined;
  }

  /** Unsent requests count as failures. */
  get failedPercent(): number {
    const all = this.completed + (this.results.get(NOT_SENT) ?? 0);
    return (100 * (all - this.total.succeeded)) / Math.max(1, all);
  }

  /** The stages and the parts of ramps that started. */
  get stagePeriods(): readonly Period[] {
    return this.periods.filter((it) => it.from < this.ms);
  }

  /** Periods of equal length. A last period that is incomplete is omitted. */
  get timeline(): readonly Period[] {
    const count = Math.floor(this.ms / this.intervalMs);
    return Array.from({ length: count }, (_, at) => this.intervalAt(at * this.intervalMs));
  }

  /** Converts a count within a period to a count per second. */
  perSecond({ from, to }: Period, count: number): number {
    return (MS_PER_SECOND * count) / ((from < this.stoppedAt ? Math.min(to, this.stoppedAt) : to) - from);
  }

  /** The requests that ended since the previous call. */
  takeRecent(): Period {
    const { recent } = this;
    this.recent = new Period(0, 0);
    return recent;
  }

  private intervalAt(time: number): Period {
    const { intervals, intervalMs, stages } = this;
    const index = Math.floor(time / intervalMs);
    const from = index * intervalMs;
    return (
      intervals.get(index) ??
      added(intervals, index, new Period(from, from + intervalMs, rateAt(stages, from + intervalMs / 2)))
    );
  }
}
