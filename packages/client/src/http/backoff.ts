/** Sleep and randomness for retries. Tests replace it. */
import { ApiError } from "../errors.ts";

export interface RetryTimer {
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  random(): number;
}

const BACKOFF_MIN_MS = 100;
const BACKOFF_MAX_MS = 5_000;
/** The longest Retry-After that the client honours. */
const RETRY_AFTER_MAX_MS = 30_000;

export const systemTimer: RetryTimer = {
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      if (signal.aborted) {
        resolve();
        return;
      }
      const end = () => {
        clearTimeout(timer);
        signal.removeEventListener("abort", end);
        resolve();
      };
      const timer = setTimeout(end, ms);
      signal.addEventListener("abort", end);
    }),
  random: () => Math.random(),
};

/** Exponential backoff with jitter. A Retry-After from the node takes precedence. */
export function backoffMs(failures: number, retryAfterMs: number | undefined, timer: RetryTimer): number {
  if (retryAfterMs !== undefined) return Math.min(retryAfterMs, RETRY_AFTER_MAX_MS);
  const ceiling = Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** Math.min(failures, 10));
  return ceiling / 2 + (ceiling / 2) * timer.random();
}

/** The total time to wait for a busy node. At the default rate limit, 1,000 proofs take 20 seconds. */
const BUSY_WAIT_MS_MAX = 30_000;

/** Repeats requests for which a node sends Retry-After. A large assembly needs more proofs than its rate limit allows. */
export class BusyRetries {
  private readonly timer: RetryTimer;
  private waitedMs = 0;

  constructor(timer: RetryTimer) {
    this.timer = timer;
  }

  async run<T>(request: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await request();
      } catch (error) {
        if (!(error instanceof ApiError) || error.retryAfterMs === undefined) throw error;
        const waitMs = Math.max(error.retryAfterMs, BACKOFF_MIN_MS);
        this.waitedMs += waitMs;
        if (this.waitedMs > BUSY_WAIT_MS_MAX) throw error;
        await this.timer.sleep(waitMs, new AbortController().signal);
      }
    }
  }
}
