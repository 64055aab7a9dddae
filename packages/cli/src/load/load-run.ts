/**
 * Sends the requests of a load test from one process. In an open loop, each request is *due* at a set time.
 * In a closed loop, several *senders* each send a request, wait for its response and repeat.
 */
import { setImmediate } from "node:timers/promises";
import { ApiError, ClientError, InputError, systemTimer, TransactionError } from "@touchmark/client";
import { ConcurrencyLimit } from "./concurrency-limit.ts";
import { dueTimeOf, durationOf, requestCountOf, type Stage } from "./schedule.ts";

/** The result of a request: `ok` or an error code. */
export type RequestResult = string;

/** The result of a step in a workload file that did not end in time. */
export const STEP_TIMEOUT = "STEP_TIMEOUT";

/** A request that has been sent. */
export interface Request {
  /** The kind of request, such as `pay`. Each action's latency is tracked separately. */
  readonly action: string;
  readonly isRead: boolean;
  readonly result: Promise<RequestResult>;
}

/** A finished request. Times are milliseconds since the start of the run. */
export interface Sample extends Pick<Request, "action" | "isRead"> {
  readonly code: RequestResult;
  readonly dueAt: number;
  /** Until then, the request was waiting or being built in the generator. */
  readonly sentAt: number;
  readonly endedAt: number;
}

export interface LoadPlan {
  readonly stages: readonly Stage[];
  /** The maximum number of requests in flight. */
  readonly concurrency: number;
  /** If set, `runLoad` keeps only as many requests in flight as the network completes in this time. */
  readonly stepMs?: number | undefined;
  /** With several processes, this one sends the requests whose number modulo `count` is `index`. */
  readonly share?: { readonly index: number; readonly count: number };
  /** Receives the workload's unexpected errors, and must stop the run. By default they are thrown. */
  readonly onError?: (error: unknown) => void;
}

export interface RunSummary {
  /** Requests that waited for the concurrency limit, or behind a request that did. */
  readonly delayed: number;
  /** Requests that were never sent, because too many others stayed in flight. */
  readonly unsent: number;
  /** If the process's CPU usage is near 100, the load generator is the bottleneck, not the network. */
  readonly cpuPercent: number;
  /** Whether the run was stopped before its last response. */
  readonly isInterrupted: boolean;
}

type Counts = Pick<RunSummary, "delayed" | "unsent">;

/** The retry delay when a node sends no Retry-After. */
const DEFAULT_RETRY_MS = 100;
/**
 * The grace period: overdue requests may still be sent for this long after the planned end of the run. The
 * rest are dropped, so that a stalled network cannot prolong the run.
 */
const GRACE_MS = 5_000;
/** For short runs, the grace period is at most this multiple of the duration. */
const GRACE_FACTOR = 4;
const MICROSECONDS_IN_A_PERCENT = 10;
const WHOLE = { index: 0, count: 1 } as const;

/**
 * Calls `send` for each request when it is due, and waits for all of them. `dueAt` is on the clock of
 * `performance.now`. The first error ends the run, and is thrown.
 */
export async function sendOnSchedule(
  { stages, concurrency, share = WHOLE }: LoadPlan,
  send: (seq: number, dueAt: number) => Promise<unknown>,
  stopped: AbortSignal = new AbortController().signal,
  limit?: ConcurrencyLimit,
): Promise<Counts> {
  const startedAt = performance.now();
  const ms = durationOf(stages);
  const until = startedAt + ms + Math.min(GRACE_MS, GRACE_FACTOR * ms);

  const inFlight = new Set<Promise<unknown>>();
  const errors: unknown[] = [];
  let onSlotFree: () => void = () => undefined;
  let delayed = 0;
  let unsent = 0;
  let blockedUntil = 0;

  for (let seq = share.index; errors.length === 0; seq += share.count) {
    const due = dueTimeOf(stages, seq);
    if (due === undefined) break;

    const waitMs = startedAt + due - performance.now();
    // A generator that is late must still read its responses.
    await (waitMs > 0 ? systemTimer.sleep(waitMs, stopped) : setImmediate());
    if (inFlight.size >= (limit?.value ?? concurrency)) {
      await new Promise<void>((resolve) => {
        onSlotFree = resolve;
      });
      blockedUntil = performance.now();
    }
    if (stopped.aborted) break;

    const isDelayed = startedAt + due < blockedUntil;
    if (performance.now() >= until) {
      unsent = Math.ceil((requestCountOf(stages) - seq) / share.count);
      if (isDelayed) delayed += unsent;
      break;
    }
    if (isDelayed) delayed++;

    // Timers can fire a fraction of a millisecond early.
    const sent = send(seq, Math.min(startedAt + due, performance.now()))
      .catch((error: unknown) => errors.push(error))
      .finally(() => {
        inFlight.delete(sent);
        onSlotFree();
      });
    inFlight.add(sent);
  }

  await Promise.all(inFlight);
  if (errors.length > 0) throw errors[0];
  return { delayed, unsent };
}

/**
 * Runs `concurrency` senders, each with one request in flight, until the stages end. Senders above the current
 * `limit` pause. `send` returns how long its sender must wait before the next request.
 */
async function sendInClosedLoop(
  { stages, concurrency, share = WHOLE }: LoadPlan,
  send: (seq: number, dueAt: number) => Promise<number>,
  stopped: AbortSignal,
  limit?: ConcurrencyLimit,
): Promise<Counts> {
  const until = performance.now() + durationOf(stages);
  let next = 0;
  // The processes of a run interleave their sequence numbers, so that no two use the same.
  const takeSeq = (): number => {
    const seq = share.index + share.count * next;
    next += 1;
    return seq;
  };

  const runSender = async (sender: number): Promise<void> => {
    while (!stopped.aborted && performance.now() < until) {
      const isActive = sender < (limit?.value ?? concurrency);
      const retryMs = isActive ? await send(takeSeq(), performance.now()) : DEFAULT_RETRY_MS;

      const remainingMs = until - performance.now();
      if (retryMs > 0) await systemTimer.sleep(Math.max(0, Math.min(retryMs, remainingMs)), stopped);
      // A long Retry-After must not extend the run.
      if (retryMs >= remainingMs) break;
    }
  };

  await Promise.all(Array.from({ length: concurrency }, (_, sender) => runSender(sender)));
  return { delayed: 0, unsent: 0 };
}

/** Runs a plan, and passes each finished request to `record`. `stopped` must also abort the requests. */
export async function runLoad(
  plan: LoadPlan,
  request: (seq: number) => Request,
  record: (sample: Sample) => void,
  stopped: AbortSignal = new AbortController().signal,
): Promise<RunSummary> {
  const startedAt = performance.now();
  const cpuBefore = process.cpuUsage();
  const { concurrency, stepMs, onError, share = WHOLE } = plan;
  const limit = stepMs === undefined ? undefined : new ConcurrencyLimit(concurrency, stepMs, share.count);

  const measure = async (seq: number, dueAt: number): Promise<number> => {
    const { action, isRead, result } = request(seq);
    const sentAt = performance.now() - startedAt;
    const { code, retryMs } = await result.then((it) => ({ code: it, retryMs: 0 }), resultOfError);
    const endedAt = performance.now() - startedAt;
    if (code === "ok" && !isRead) limit?.recordFinal(endedAt);
    // An aborted request has no result to count.
    if (code !== "ABORTED") record({ action, isRead, code, dueAt: dueAt - startedAt, sentAt, endedAt });
    return retryMs;
  };
  const send = (seq: number, dueAt: number) =>
    measure(seq, dueAt).catch((error: unknown) => {
      if (onError === undefined) throw error;
      onError(error);
      return 0;
    });

  const isOpenLoop = plan.stages.every((it) => it.rates !== undefined);
  const sendAll = isOpenLoop ? sendOnSchedule : sendInClosedLoop;
  const counts = await sendAll(plan, send, stopped, limit);

  const { user, system } = process.cpuUsage(cpuBefore);
  const ms = performance.now() - startedAt;
  const cpuPercent = Math.round((user + system) / (MICROSECONDS_IN_A_PERCENT * ms));
  return { ...counts, cpuPercent, isInterrupted: stopped.aborted };
}

/**
 * Converts a refusal or a network error to a result. `retryMs` is 0 if a retry cannot succeed. Any other error is a
 * bug and is rethrown.
 */
export function resultOfError(error: unknown): { readonly code: RequestResult; readonly retryMs: number } {
  if (error instanceof ApiError) {
    const retryMs = Math.max(error.retryAfterMs ?? 0, DEFAULT_RETRY_MS);
    return { code: error.code, retryMs: error.isRetryable ? retryMs : 0 };
  }
  if (error instanceof ClientError) return { code: error.code, retryMs: DEFAULT_RETRY_MS };
  if (error instanceof TransactionError || error instanceof InputError) {
    return { code: error.code, retryMs: 0 };
  }
  throw error;
}
