import { mkdir, stat, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { throttled } from "@touchmark/node/runtime/progress";
import pLimit from "p-limit";
import { ignoreMissing, OWNER_ONLY_DIRECTORY } from "./disk.ts";
import { isIntact } from "./local-copies.ts";
import { type SweepParts, sweep } from "./sweep.ts";
import type { Throttle } from "./throttle.ts";

/** The delay doubles after each sweep, so a node that has just started or reconnected catches up quickly. */
const SWEEP_DELAY_MIN_MS = 2_000;
const SWEEP_DELAY_MAX_MS = 300_000;
/** Sweeps take at most a tenth of the time, however often they are requested. */
const REST_FACTOR = 9;

export interface MaintenanceOptions extends SweepParts {
  /** A file whose modification time is the end of the last scrub, so that restarts do not postpone the next. */
  readonly scrubMarker: string;
  /** 0 disables periodic scrubs. */
  readonly scrubIntervalMs: number;
  readonly throttle: Throttle;
}

/** N-186: schedules sweeps, which find lost copies, and scrubs, which find corrupt ones. */
export class Maintenance {
  private readonly options: MaintenanceOptions;
  private readonly oneSweep = pLimit(1);
  private delayMs = SWEEP_DELAY_MIN_MS;
  private restMs = 0;
  /** Undefined while a scheduled sweep runs. */
  private next: { readonly timer: NodeJS.Timeout; readonly at: number } | undefined;
  private scrubbing: Promise<unknown> | undefined;
  /** Why the latest sweep failed, if it did. */
  failure: string | undefined;

  constructor(options: MaintenanceOptions) {
    this.options = options;
    this.schedule();
  }

  get isScrubbing(): boolean {
    return this.scrubbing !== undefined;
  }

  sweepSoon(): void {
    this.delayMs = SWEEP_DELAY_MIN_MS;
    if (this.next !== undefined) this.schedule();
  }

  /** Never rejects. Resolves to the reason if the sweep failed. */
  sweep(): Promise<string | undefined> {
    return this.oneSweep(async () => {
      const startedAt = performance.now();
      const error = await this.reporting(() => sweep(this.options));
      this.restMs = Math.min(SWEEP_DELAY_MAX_MS, REST_FACTOR * (performance.now() - startedAt));
      this.failure = error;
      return error;
    });
  }

  /** Verifies every copy, then sweeps. Never rejects. */
  scrub(): Promise<unknown> {
    this.scrubbing ??= this.reporting(() => this.verifyAll()).finally(() => {
      this.scrubbing = undefined;
    });
    return this.scrubbing;
  }

  /** Call after aborting the signal. */
  async close(): Promise<void> {
    clearTimeout(this.next?.timer);
    await Promise.all([this.scrubbing, this.oneSweep(() => undefined)]);
  }

  /** Only ever moves the next sweep earlier. */
  private schedule(): void {
    const ms = Math.max(this.delayMs, this.restMs);
    const at = performance.now() + ms;
    if (this.options.signal.aborted || (this.next !== undefined && this.next.at <= at)) return;
    clearTimeout(this.next?.timer);
    this.next = { at, timer: setTimeout(() => void this.runScheduled(), ms) };
  }

  private async runScheduled(): Promise<void> {
    this.next = undefined;
    this.delayMs = Math.min(SWEEP_DELAY_MAX_MS, 2 * this.delayMs);
    await this.sweep();
    await this.reporting(() => this.scrubIfDue());
    this.schedule();
  }

  private async scrubIfDue(): Promise<void> {
    const { scrubMarker, scrubIntervalMs } = this.options;
    const last = await stat(scrubMarker).catch(ignoreMissing);
    if (scrubIntervalMs > 0 && Date.now() - (last?.mtimeMs ?? 0) >= scrubIntervalMs) void this.scrub();
  }

  private async verifyAll(): Promise<void> {
    const { store, local, throttle, telemetry, scrubMarker, signal } = this.options;
    const afterChunk = async (bytes: number): Promise<void> => {
      signal.throwIfAborted();
      await throttle.wait(bytes);
    };

    const result = { files: 0, corrupt: 0, unreadable: 0 };
    const report = throttled((step) => telemetry.log("info", "scrubbing the file store", { step }));
    for await (const content of store.list()) {
      // One unreadable file must not end the scrub. `read` has reported the error.
      const isGood = await isIntact(local.read(content), afterChunk).catch(() => undefined);
      signal.throwIfAborted();

      result.files++;
      report(`verified ${result.files} files`);
      if (isGood === undefined) result.unreadable++;
      if (isGood !== false) continue;
      result.corrupt++;
      this.sweepSoon();
    }

    await mkdir(dirname(scrubMarker), OWNER_ONLY_DIRECTORY);
    await writeFile(scrubMarker, `${new Date().toISOString()}\n`);
    if (result.files > 0) telemetry.log("info", "file scrub complete", result);
    await this.sweep();
  }

  private async reporting(task: () => Promise<void>): Promise<string | undefined> {
    const { signal, telemetry } = this.options;
    try {
      if (!signal.aborted) await task();
      return undefined;
    } catch (error) {
      if (!signal.aborted) telemetry.failed(error);
      return `${error}`;
    }
  }
}
