/**
 * Schedules and measures the requests of a load test. With a fixed rate, each request is *due* at a set time.
 * Without a fixed rate, several *senders* each send a request, wait for its response and repeat.
 */
import { ApiError, ClientError, systemTimer } from "@touchmark/client";
import { Latencies } from "./latencies.ts";

/** The result of a request: `ok` or an error code. */
export type RequestResult = string;

/** The result of a request that was never sent, because too many others stayed in flight. */
const NOT_SENT = "NOT_SENT";
/** Results that mean a timeout. Omitting their latency would hide the slowest requests. */
const TIMEOUTS: ReadonlySet<RequestResult> = new Set(["RECEIVED", "NODE_TIMEOUT"]);

type Request = (seq: number) => Promise<RequestResult>;

export interface LoadPlan {
  /** Requests per second. Without it, each sender sends as soon as it has a response. */
  readonly rate: number | undefined;
  /** The maximum number of requests in flight. */
  readonly concurrency: number;
  readonly ms: number;
  /** Latency targets in milliseconds. */
  readonly limits: readonly number[];
  /** A request's kind, such as `pay`. Each kind's latency is tracked separately. */
  readonly actionOf: (seq: number) => string;
  readonly stopped: AbortSignal;
}

/** The retry delay when a node sends no Retry-After. */
const DEFAULT_RETRY_MS = 100;
/**
 * The grace period: overdue requests may still be sent for this long after the planned end of the run. The
 * rest are dropped, so that a stalled network cannot prolong the run.
 */
const GRACE_MS = 5_000;
/** For short runs, the grace period is at most this multiple of the duration. */
const GRACE_FACTOR = 4;
/** The initial fraction of the run that is excluded from the throughput figure. */
const WARM_UP = 0.1;
const MICROSECONDS_IN_A_PERCENT = 10;

async function pause(ms: number, stopped: AbortSignal): Promise<void> {
  if (ms > 0) await systemTimer.sleep(ms, stopped);
}

/**
 * Runs a load plan. With a fixed rate, latency is measured from when a request was due, even if it was sent
 * later. Otherwise a backlog would hide slow responses.
 */
export class LoadRun {
  readonly results = new Map<RequestResult, number>();
  /** Latencies by kind of request. Rejections are excluded, because they are misleadingly fast. */
  readonly latencies = new Map<string, Latencies>();
  /** Latencies since the last call to `takeRecent`. */
  private recent = new Map<string, Latencies>();
  completed = 0;
  /** This process's CPU usage. If it is near 100, the load generator is the bottleneck, not the network. */
  clientCpuPercent = 0;
  /** Requests that the concurrency limit delayed. */
  delayed = 0;
  private readonly plan: LoadPlan;
  private readonly startedAt = performance.now();
  private readonly cpuBefore = process.cpuUsage();
  /** How long sending lasted. `steadySuccesses` counts the successes in that time after the warm-up. */
  private sendingMs = 0;
  private steadySuccesses = 0;
  /** Wakes the scheduler when a request finishes. */
  private onSlotFree: () => void = () => undefined;

  constructor(plan: LoadPlan) {
    this.plan = plan;
  }

  get seconds(): number {
    return this.now / 1_000;
  }

  get succeeded(): number {
    return this.results.get("ok") ?? 0;
  }

  get isInterrupted(): boolean {
    return this.plan.stopped.aborted;
  }

  /** Successes per second between the end of the warm-up and the planned end of the run. */
  get rate(): number | undefined {
    const ms = this.sendingMs - WARM_UP * this.plan.ms;
    return ms > 0 ? (1_000 * this.steadySuccesses) / ms : undefined;
  }

  /** Unsent requests count as failures. */
  get failedPercent(): number {
    const all = this.completed + this.unsent;
    return (100 * (all - this.succeeded)) / Math.max(1, all);
  }

  private get unsent(): number {
    return this.results.get(NOT_SENT) ?? 0;
  }

  takeRecent(): ReadonlyMap<string, Latencies> {
    const { recent } = this;
    this.recent = new Map();
    return recent;
  }

  run(request: Request): Promise<void> {
    const { rate } = this.plan;
    return rate === undefined ? this.runClosedLoop(request) : this.runAtRate(request, rate);
  }

  private get now(): number {
    return performance.now() - this.startedAt;
  }

  /** Each sender waits for a response before its next request, and honours Retry-After. */
  private async runClosedLoop(request: Request): Promise<void> {
    const { concurrency, ms, stopped } = this.plan;
    let next = 0;
    const send = async (): Promise<void> => {
      while (!stopped.aborted && this.now < ms) {
        const retryMs = await this.send(request, next++, this.now);
        const remainingMs = ms - this.now;
        await pause(Math.min(retryMs, remainingMs), stopped);
        // A long Retry-After must not extend the run.
        if (retryMs >= remainingMs) break;
      }
      this.endSending();
    };
    await Promise.all(Array.from({ length: concurrency }, send));
  }

  private async runAtRate(request: Request, rate: number): Promise<void> {
    const { concurrency, ms, stopped } = this.plan;
    const inFlight = new Set<Promise<unknown>>();
    const errors: unknown[] = [];
    const until = ms + Math.min(GRACE_MS, GRACE_FACTOR * ms);
    for (let seq = 0; !stopped.aborted && errors.length === 0; seq++) {
      const dueAt = (seq * 1_000) / rate;
      if (dueAt >= ms) break;
      await pause(dueAt - this.now, stopped);
      if (inFlight.size >= concurrency) {
        this.delayed++;
        await new Promise<void>((resolve) => {
          this.onSlotFree = resolve;
        });
      }
      // An interruption also aborts the requests in flight.
      if (stopped.aborted) break;
      if (this.now >= until) {
        this.results.set(NOT_SENT, Math.ceil((ms * rate) / 1_000) - seq);
        break;
      }
      const sent = this.send(request, seq, dueAt)
        .catch((error: unknown) => errors.push(error))
        .finally(() => {
          inFlight.delete(sent);
          this.onSlotFree();
        });
      inFlight.add(sent);
    }
    this.endSending();
    await Promise.all(inFlight);
    if (errors.length > 0) throw errors[0];
  }

  /** Records when the first sender finished. With fewer senders, the network is no longer under full load. */
  private endSending(): void {
    if (this.sendingMs > 0) return;
    this.sendingMs = Math.min(this.now, this.plan.ms);
    const { user, system } = process.cpuUsage(this.cpuBefore);
    this.clientCpuPercent = Math.round((user + system) / (MICROSECONDS_IN_A_PERCENT * this.now));
  }

  /** Sends one request, records its result and returns the retry delay. */
  private async send(request: Request, seq: number, dueAt: number): Promise<number> {
    // Timers can fire a fraction of a millisecond early.
    const from = Math.min(dueAt, this.now);
    const result = await request(seq).catch(resultOfError);
    const { code, retryMs } = typeof result === "string" ? { code: result, retryMs: 0 } : result;
    // An aborted request has no result to count.
    if (code === "ABORTED") return 0;
    this.results.set(code, (this.results.get(code) ?? 0) + 1);
    this.completed++;
    const { now } = this;
    if (code === "ok" && now >= WARM_UP * this.plan.ms && now <= this.plan.ms) this.steadySuccesses++;
    if (code === "ok" || TIMEOUTS.has(code)) this.recordLatency(this.plan.actionOf(seq), now - from);
    return retryMs;
  }

  private recordLatency(action: string, ms: number): void {
    for (const byAction of [this.latencies, this.recent]) {
      const histogram = byAction.get(action) ?? new Latencies(this.plan.limits);
      byAction.set(action, histogram);
      histogram.add(ms);
    }
  }
}

/** Converts an API or client error to a result. Anything else is a bug and is rethrown. */
function resultOfError(error: unknown): { readonly code: RequestResult; readonly retryMs: number } {
  if (error instanceof ApiError)
    return { code: error.code, retryMs: error.isRetryable ? (error.retryAfterMs ?? DEFAULT_RETRY_MS) : 0 };
  if (error instanceof ClientError) return { code: error.code, retryMs: DEFAULT_RETRY_MS };
  throw error;
}
