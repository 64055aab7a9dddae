/** The server's background tasks, and the problems that `/health` reports. */
import { systemTimer } from "@touchmark/client";
import { HttpError } from "./http-error.ts";
import type { Logger } from "./integration.ts";

const RESTART_DELAY_MS = 2_000;
/** Longer than the retry delays of the tasks, so a lasting problem is reported without interruption. */
const PROBLEM_SHOWN_MS = 20_000;

export function reasonOf(error: unknown): string {
  if (error instanceof HttpError && error.cause !== undefined) {
    return `${error.code}: ${reasonOf(error.cause)}`;
  }
  return error instanceof Error ? error.message : String(error);
}

export class Background {
  private readonly log: Logger;
  private readonly stopped = new AbortController();
  private readonly running: Promise<void>[] = [];
  private readonly problems = new Map<string, { readonly reason: string; readonly atMs: number }>();

  constructor(log: Logger) {
    this.log = log;
  }

  get signal(): AbortSignal {
    return this.stopped.signal;
  }

  /** The names of the tasks that failed recently. */
  get failing(): readonly string[] {
    return [...this.problems]
      .filter(([, it]) => Date.now() - it.atMs < PROBLEM_SHOWN_MS)
      .map(([name]) => name);
  }

  start(name: string, task: (signal: AbortSignal) => Promise<void>): void {
    this.running.push(this.supervise(name, task));
  }

  /** Logs a problem once for as long as it repeats. */
  report(name: string, error: unknown): void {
    const reason = reasonOf(error);
    const isRepeated = this.failing.includes(name) && this.problems.get(name)?.reason === reason;
    if (!isRepeated) this.log.warn(`${name}: ${reason}. Retrying.`);
    this.problems.set(name, { reason, atMs: Date.now() });
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await Promise.all(this.running);
  }

  private async supervise(name: string, task: (signal: AbortSignal) => Promise<void>): Promise<void> {
    while (!this.signal.aborted) {
      try {
        return await task(this.signal);
      } catch (error) {
        if (!this.signal.aborted) this.report(name, error);
        await systemTimer.sleep(RESTART_DELAY_MS, this.signal);
      }
    }
  }
}
