/**
 * N-377: all nodes restart when a ledger version starts. A client waits only for a node that has announced this, so
 * a wrong URL or a stopped node still fails at once.
 */
import { ApiError, ClientError } from "../errors.ts";
import { backoffMs, type RetryTimer, systemTimer } from "./backoff.ts";

export const UPGRADE_PAUSE_MS_MAX = 60_000;
/** How long after the announced time a pause can begin. A node keeps announcing an upgrade that is overdue. */
const LATE_MS_MAX = 10 * 60_000;
/** Keeps the time between two attempts under a second. */
const BACKOFF_STEPS_MAX = 3;

export interface UpgradePauseOptions {
  /** The last value of `onChange` in an earlier process, so that a process that starts during the pause waits too. */
  readonly dueAt?: number | undefined;
  /** Receives the announced time, in milliseconds on this computer's clock. */
  readonly onChange?: (dueAt: number | undefined) => void;
  /** Ends the wait of requests that have no signal. */
  readonly signal?: AbortSignal;
  readonly timer?: RetryTimer;
}

function isOutage(error: unknown): boolean {
  if (error instanceof ApiError) return error.status >= 500;
  return error instanceof ClientError && (error.code === "NODE_UNREACHABLE" || error.code === "NODE_TIMEOUT");
}

export class UpgradePause {
  private readonly options: UpgradePauseOptions;
  #dueAt: number | undefined;

  constructor(options: UpgradePauseOptions = {}) {
    this.options = options;
    this.#dueAt = options.dueAt;
  }

  /** The announced time, in milliseconds on this computer's clock. */
  get dueAt(): number | undefined {
    return this.#dueAt;
  }

  /** Whether the node may restart within a minute, or may be restarting. */
  get isNear(): boolean {
    const lateMs = Date.now() - (this.#dueAt ?? Number.POSITIVE_INFINITY);
    return lateMs >= -UPGRADE_PAUSE_MS_MAX && lateMs <= LATE_MS_MAX;
  }

  /** Records the time until the next upgrade. `inMs` is undefined if none is scheduled. */
  announce(inMs: number | undefined): void {
    const before = this.#dueAt;
    const dueAt = inMs === undefined ? undefined : Date.now() + inMs;
    // Each response gives a slightly different time.
    if (Math.abs((dueAt ?? 0) - (before ?? 0)) < UPGRADE_PAUSE_MS_MAX / 2) return;
    this.#dueAt = dueAt;
    this.options.onChange?.(dueAt);
  }

  /** The request must be safe to repeat. */
  async retry<T>(request: () => Promise<T>, signal = this.options.signal): Promise<T> {
    const { timer = systemTimer } = this.options;
    let deadline: number | undefined;
    // The first response of the new program ends the announcement, while other requests may still fail.
    let wasNear = this.isNear;

    for (let failures = 0; ; failures++) {
      try {
        return await request();
      } catch (error) {
        wasNear ||= this.isNear;
        if (!isOutage(error) || !wasNear || signal?.aborted === true) throw error;

        deadline ??= Date.now() + UPGRADE_PAUSE_MS_MAX;
        if (Date.now() >= deadline) {
          // The node has another problem, so later requests fail at once.
          this.announce(undefined);
          throw error;
        }
      }
      const waitMs = backoffMs(Math.min(failures, BACKOFF_STEPS_MAX), undefined, timer);
      await timer.sleep(waitMs, signal ?? new AbortController().signal);
    }
  }
}
