import { execFile } from "node:child_process";
import { type Committee, type Params, type PeerKey, ROUND_TRIP_MAX } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, Duration, equalBytes, must, type Nanos, SECOND } from "@touchmark/core";
import { durationInWords } from "@touchmark/light";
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

/** S-7: why the node's clock cannot be used. */
export interface ClockFault {
  /** True if f + 1 validators contradict the clock. False if too few have confirmed it. */
  readonly isWrong: boolean;
  readonly message: string;
}

export interface ClockMonitorOptions {
  readonly key: PeerKey;
  readonly params: Pick<Params, "clockAheadMax" | "clockSampleTtl">;
  /** Called with each check while the clock has a fault. */
  readonly onFault: () => void;
  readonly now: () => Nanos;
  readonly committee: () => Committee | undefined;
  readonly tracking: () => Promise<Tracking | undefined>;
  readonly log: Pick<Log, "warn">;
}

const CHECK_INTERVAL_MS = 1_000;
/** Querying chrony starts a process, so it is done only every three minutes. */
const CHECKS_PER_CHRONY_QUERY = 180;
/** Peers need a moment to connect after a start, so a shorter wait for confirmation is not a fault. */
const UNCONFIRMED_MAX = 5n * SECOND;
/** The hex digits of a key that identify a validator in a message. */
const KEY_DIGITS = 8;
/** A message names at most this many validators. */
const NAMED_MAX = 8;
const WARNING_INTERVAL_MS = 600_000;
/** A skew of 50 ms starts to affect timestamps (S-1, S-7). Synchronised clocks differ by about 50 µs. */
const SKEW_WARNING_NANOS = 50_000_000;
const UNCERTAINTY_WARNING_SECONDS = 0.01;
const NANOS_PER_SECOND = 1e9;
const NANOS_PER_MS = 1e6;

/** For example "1 hour ahead". Rounded to whole seconds. */
function offsetInWords(offset: bigint): string {
  const seconds = ((offset < 0n ? -offset : offset) + SECOND / 2n) / SECOND;
  const duration = Duration.of(seconds * SECOND < Duration.max ? seconds * SECOND : Duration.max);
  return `${durationInWords(duration)} ${offset < 0n ? "behind" : "ahead"}`;
}

interface Measurement extends LaneClock {
  /** Unlike `offset`, this is not limited to the safe integers, which cover only 104 days. */
  readonly exactOffset: bigint;
}

/** `contradicting` are the validators whose clocks are all ahead of this node's, or all behind it. */
function wrongClockFault(contradicting: readonly Measurement[], committee: Committee): ClockFault {
  const sorted = contradicting.toSorted((a, b) => Number(a.exactOffset - b.exactOffset));
  const offset = offsetInWords(-must(sorted[sorted.length >> 1], "the median offset").exactOffset);
  const fix = "Correct the system clock. The node then resumes by itself.";
  return {
    isWrong: true,
    message: `This node's clock is ${offset}, according to ${contradicting.length} of ${committee.n} validators. ${fix}`,
  };
}

/** N-23: tracks this node's clock and the other validators' clocks, and logs warnings about skew. */
export class ClockMonitor {
  private readonly options: ClockMonitorOptions;
  private readonly clocks = new Map<string, Measurement>();
  private readonly futureLanes = new Map<string, Nanos>();
  private readonly warnedAt = new Map<string, number>();
  private tracking: Tracking | undefined;
  private checkCount = 0;
  /** Undefined unless the replica waits for its clock to be confirmed. */
  private unconfirmedSince: Nanos | undefined;
  /** The result of the latest check. */
  fault: ClockFault | undefined;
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
    const exactOffset = time + roundTrip / 2n - now;
    const offset = Number(exactOffset);
    // Clamp the offset, because a Byzantine validator can report any time.
    const bounded = Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, offset));
    this.clocks.set(bytesToKey(key), {
      key,
      offset: bounded,
      exactOffset,
      measuredAt: now,
      roundTrip: Duration.of(roundTrip),
    });
  }

  get report(): ClockReport {
    const { tracking } = this;
    return {
      uncertainty: tracking === undefined ? undefined : Math.ceil(tracking.uncertainty * NANOS_PER_SECOND),
      lanes: this.lanes.map(({ exactOffset: _, ...lane }) => lane),
    };
  }

  setConfirmed(isConfirmed: boolean): void {
    this.unconfirmedSince = isConfirmed ? undefined : this.options.now();
  }

  /** S-7: a lane's head can never move back, so only a new key gives its validator a usable lane. */
  reportFutureLane(key: PeerKey, head: Nanos): void {
    this.futureLanes.set(bytesToKey(key), head);
    this.warn(
      "a validator's lane is in the future and cannot order transactions; its operator must correct the clock, " +
        "and replace the key with `touchmark node recover key` and `touchmark node validator replace`",
      { key: bytesToHex(key), head: offsetInWords(head - this.options.now()) },
    );
  }

  /** The number of current validators whose lanes are in the future. */
  get futureLaneCount(): number {
    const now = this.options.now();
    const keys = this.options.committee()?.keys ?? [];
    return keys.filter((key) => (this.futureLanes.get(bytesToKey(key)) ?? 0n) > now).length;
  }

  /** The samples that are recent enough to use. */
  get fresh(): readonly Measurement[] {
    const now = this.options.now();
    return this.lanes.filter((it) => now - it.measuredAt <= this.options.params.clockSampleTtl);
  }

  /** N-1000: this node's time, corrected by as much as f + 1 validators agree that it is wrong. */
  get networkTime(): bigint {
    const now = this.options.now();
    if (this.fault?.isWrong !== true) return now;

    const f = this.options.committee()?.f ?? 0;
    const offsets = this.fresh.map((it) => it.exactOffset).sort((a, b) => Number(a - b));
    const low = offsets[f] ?? 0n;
    const high = offsets.at(-1 - f) ?? 0n;
    return now + (low < 0n ? low : 0n) + (high > 0n ? high : 0n);
  }

  /** S-7: whether a validator's timestamps cannot count. A node with a wrong clock reports only its own. */
  isUnusable(key: PeerKey): boolean {
    if (this.fault?.isWrong === true) return equalBytes(key, this.options.key);
    if ((this.futureLanes.get(bytesToKey(key)) ?? 0n) > this.options.now()) return true;
    const clock = this.clocks.get(bytesToKey(key));
    return clock !== undefined && Math.abs(clock.offset) > this.toleranceOf(clock);
  }

  private toleranceOf({ roundTrip }: Measurement): bigint {
    return this.options.params.clockAheadMax + roundTrip / 2n;
  }

  private findFault(committee: Committee): ClockFault | undefined {
    const { key: ownKey } = this.options;
    const now = this.options.now();
    const { fresh } = this;
    const ahead = fresh.filter((it) => it.exactOffset > this.toleranceOf(it));
    const behind = fresh.filter((it) => it.exactOffset < -this.toleranceOf(it));

    const isValidator = committee.indexOf(ownKey) !== undefined;
    const agreeing = fresh.length - ahead.length - behind.length + Number(isValidator);
    const isAgreed = agreeing >= committee.quorum;
    const contradicting = [ahead, behind].find((it) => it.length > committee.f);
    if (contradicting !== undefined && !isAgreed) return wrongClockFault(contradicting, committee);

    const unconfirmedFor = now - (this.unconfirmedSince ?? now);
    if (!isValidator || unconfirmedFor < UNCONFIRMED_MAX) return undefined;

    const reasons = committee.keys.flatMap((key) => {
      const name = `Validator ${bytesToHex(key).slice(0, KEY_DIGITS)}`;
      const clock = fresh.find((it) => equalBytes(it.key, key));
      if (clock === undefined) return equalBytes(key, ownKey) ? [] : `${name} does not respond.`;
      const differs = ahead.includes(clock) || behind.includes(clock);
      return differs ? `${name} has a clock that is ${offsetInWords(clock.exactOffset)}.` : [];
    });

    const need = `This node signs no timestamps until ${committee.quorum - 1} other validators agree with its clock.`;
    return { isWrong: false, message: [need, ...reasons.slice(0, NAMED_MAX)].join(" ") };
  }

  private checkFault(): void {
    const committee = this.options.committee();
    const { fault: before } = this;
    this.fault = committee && this.findFault(committee);
    if (this.fault === undefined) return;
    if (this.fault.isWrong !== before?.isWrong) this.warnedAt.clear();
    this.warn("clock not confirmed", { reason: this.fault.message });
    this.options.onFault();
  }

  async check(): Promise<void> {
    this.checkFault();

    const isQueryDue = this.checkCount % CHECKS_PER_CHRONY_QUERY === 0;
    this.checkCount++;
    if (isQueryDue) this.tracking = await this.options.tracking();

    const { tracking, lanes } = this;
    if (tracking?.isSynchronised === false) this.warn("system clock is not synchronised (chrony)", {});
    else if (tracking !== undefined && tracking.uncertainty > UNCERTAINTY_WARNING_SECONDS) {
      this.warn("system clock error is high (chrony)", { ms: tracking.uncertainty * 1_000 });
    }
    if (lanes.length < 2 || this.fault?.isWrong === true) return;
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
  private get lanes(): readonly Measurement[] {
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
