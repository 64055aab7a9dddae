import { execFile } from "node:child_process";
import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, Duration, must, type Nanos } from "@touchmark/core";
import type { Log, LogFields } from "../telemetry/log.ts";

/** The state of the system clock according to chrony. */
export interface Tracking {
  readonly isSynchronised: boolean;
  /** Maximum error in seconds: the offset, plus the root dispersion, plus half the root delay. */
  readonly uncertainty: number;
}

const CHRONY_TIMEOUT_MS = 2_000;
/** Column indexes in the CSV output of `chronyc -c tracking`. */
const FIELDS = { offset: 4, rootDelay: 10, rootDispersion: 11, leap: 13 } as const;

/** N-22: returns undefined if the text is not a tracking report. */
export function parseTracking(text: string): Tracking | undefined {
  const fields = text.trim().split(",");
  const numberAt = (index: number): number => Number.parseFloat(fields[index] ?? "");
  const offset = numberAt(FIELDS.offset);
  const uncertainty = Math.abs(offset) + numberAt(FIELDS.rootDispersion) + numberAt(FIELDS.rootDelay) / 2;
  const leap = fields[FIELDS.leap];
  if (!Number.isFinite(uncertainty) || uncertainty < 0 || leap === undefined) return undefined;
  return { isSynchronised: leap !== "Not synchronised", uncertainty };
}

/** Resolves to undefined if chrony is not installed or does not respond. */
export function queryChrony(): Promise<Tracking | undefined> {
  return new Promise((resolve) => {
    execFile("chronyc", ["-n", "-c", "tracking"], { timeout: CHRONY_TIMEOUT_MS }, (error, stdout) =>
      resolve(error === null ? parseTracking(stdout) : undefined),
    );
  });
}

/** N-23: the latest measurement of a validator's clock. */
export interface LaneClock {
  readonly key: PeerKey;
  /** Nanoseconds by which the validator's clock is ahead of this node's. Negative if it is behind. */
  readonly offset: number;
  readonly measuredAt: Nanos;
  readonly roundTrip: Duration;
}

export interface ClockReport {
  /** Maximum error of the system clock in nanoseconds. Undefined without chrony. */
  readonly uncertainty: number | undefined;
  readonly lanes: readonly LaneClock[];
}

export interface ClockMonitorOptions {
  readonly now: () => Nanos;
  readonly committee: () => Committee | undefined;
  readonly tracking: () => Promise<Tracking | undefined>;
  readonly log: Pick<Log, "warn">;
}

/** A slower round trip is too imprecise to measure a clock (S-7). */
const ROUND_TRIP_MAX = 2_000_000_000n;
const CHECK_INTERVAL_MS = 10_000;
/** Querying chrony starts a process, so it is done only every three minutes. */
const CHECKS_PER_CHRONY_QUERY = 18;
const WARNING_INTERVAL_MS = 600_000;
/** A skew of 50 ms starts to affect timestamps (S-1, S-7). Synchronised clocks differ by about 50 µs. */
const SKEW_WARNING_NANOS = 50_000_000;
const UNCERTAINTY_WARNING_SECONDS = 0.01;
const NANOS_PER_SECOND = 1e9;
const NANOS_PER_MS = 1e6;

/** N-23: tracks this node's clock and the other validators' clocks, and logs warnings about skew. */
export class ClockMonitor {
  private readonly options: ClockMonitorOptions;
  private readonly clocks = new Map<string, LaneClock>();
  private readonly warnedAt = new Map<string, number>();
  private tracking: Tracking | undefined;
  private checkCount = 0;
  private readonly timer: NodeJS.Timeout;

  constructor(options: ClockMonitorOptions) {
    this.options = options;
    this.timer = setInterval(() => void this.check(), CHECK_INTERVAL_MS).unref();
    void this.check();
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** S-7: records a signed pong. Its nonce is the time at which this node sent the ping. */
  recordPong(key: PeerKey, { nonce, time }: { readonly nonce: Nanos; readonly time: Nanos }): void {
    const now = this.options.now();
    const roundTrip = now - nonce;
    if (roundTrip < 0n || roundTrip > ROUND_TRIP_MAX) return;
    const offset = Number(time + roundTrip / 2n - now);
    // Clamp the offset, because a Byzantine validator can report any time.
    const bounded = Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, offset));
    this.clocks.set(bytesToKey(key), {
      key,
      offset: bounded,
      measuredAt: now,
      roundTrip: Duration.of(roundTrip),
    });
  }

  get report(): ClockReport {
    const { tracking } = this;
    return {
      uncertainty: tracking === undefined ? undefined : Math.ceil(tracking.uncertainty * NANOS_PER_SECOND),
      lanes: this.lanes,
    };
  }

  /** S-7: this node's clock is so far ahead that the replica has stopped assigning timestamps. */
  warnAhead(by: Duration): void {
    this.warn("local clock is ahead of the other validators; timestamps are suspended", {
      ms: Number(by) / NANOS_PER_MS,
    });
  }

  async check(): Promise<void> {
    if (this.checkCount % CHECKS_PER_CHRONY_QUERY === 0) this.tracking = await this.options.tracking();
    this.checkCount += 1;
    const { tracking, lanes } = this;
    if (tracking?.isSynchronised === false) this.warn("system clock is not synchronised (chrony)", {});
    else if (tracking !== undefined && tracking.uncertainty > UNCERTAINTY_WARNING_SECONDS) {
      this.warn("system clock error is high (chrony)", { ms: tracking.uncertainty * 1_000 });
    }
    if (lanes.length < 2) return;
    // If a majority is honest, the median lies between two honest values.
    const offsets = lanes.map(({ offset }) => offset).sort((a, b) => a - b);
    const median = must(offsets[offsets.length >> 1], "the median offset");
    if (Math.abs(median) >= SKEW_WARNING_NANOS) {
      this.warn("local clock differs from the other validators", { ms: -median / NANOS_PER_MS });
    }
    for (const { key, offset } of lanes) {
      const skew = offset - median;
      if (Math.abs(skew) < SKEW_WARNING_NANOS) continue;
      this.warn("a validator's clock differs from the others", {
        key: bytesToHex(key),
        ms: skew / NANOS_PER_MS,
      });
    }
  }

  /** The clocks of the current validators. Former validators no longer influence consensus time. */
  private get lanes(): readonly LaneClock[] {
    const keys = this.options.committee()?.keys ?? [];
    return keys.flatMap((key) => this.clocks.get(bytesToKey(key)) ?? []);
  }

  private warn(message: string, fields: LogFields): void {
    const name = `${message} ${fields["key"] ?? ""}`;
    const now = performance.now();
    const warnedAt = this.warnedAt.get(name);
    if (warnedAt !== undefined && now - warnedAt < WARNING_INTERVAL_MS) return;
    this.warnedAt.set(name, now);
    this.options.log.warn(message, fields);
  }
}
