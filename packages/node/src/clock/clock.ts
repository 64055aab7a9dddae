import { uptime } from "node:os";
import { MILLISECOND, must, Nanos, SECOND } from "@touchmark/core";
import type { Log } from "../telemetry/log.ts";

/** N-20: nanoseconds since the Unix epoch. Never decreases. */
export interface Clock {
  now(): Nanos;
}

/** The host's clocks. Tests replace them. */
export interface TimeSources {
  /** Nanoseconds since an arbitrary moment. Stops while the host sleeps. */
  monotonic(): bigint;
  /** Whole milliseconds since the Unix epoch. Can be stepped at any time. */
  wall(): number;
  /** Seconds since boot, including sleep. */
  uptime(): number;
}

/** Sampling waits for the wall clock's next millisecond (an "edge"), but gives up after this long. */
const EDGE_TIMEOUT = 3n * MILLISECOND;
/** A sample is discarded if the readings around its edge are further apart: the process was preempted. */
const EDGE_WIDTH_MAX = 20_000n;
const STARTUP_SAMPLES = 7;
const STARTUP_ATTEMPTS = 21;

/**
 * N-20: wall time minus monotonic time. Wall time has only millisecond resolution, so this waits for it to
 * tick over (an "edge"), which gives the offset to tens of nanoseconds.
 */
function preciseWallOffset({ monotonic, wall }: TimeSources): bigint | undefined {
  const first = wall();
  let before = monotonic();
  const end = before + EDGE_TIMEOUT;
  while (before < end) {
    const ms = wall();
    const after = monotonic();
    if (ms !== first) {
      const isEdge = ms === first + 1 && after - before <= EDGE_WIDTH_MAX;
      return isEdge ? BigInt(ms) * MILLISECOND - (before + after) / 2n : undefined;
    }
    before = after;
  }
  return undefined;
}

/** Wall time minus monotonic time, without waiting for an edge. Accurate to a millisecond. */
function coarseWallOffset({ monotonic, wall }: TimeSources): bigint {
  return BigInt(wall()) * MILLISECOND + MILLISECOND / 2n - monotonic();
}

/** The median of several edge samples. Falls back to millisecond accuracy if none succeeds. */
function initialWallOffset(sources: TimeSources): bigint {
  const edges: bigint[] = [];
  for (let tries = 0; edges.length < STARTUP_SAMPLES && tries < STARTUP_ATTEMPTS; tries++) {
    const edge = preciseWallOffset(sources);
    if (edge !== undefined) edges.push(edge);
  }
  if (edges.length === 0) return coarseWallOffset(sources);

  const sorted = edges.toSorted((a, b) => Number(a - b));
  return must(sorted[sorted.length >> 1], "the median sample");
}

interface ClockListener {
  /** The wall clock was stepped. The node's clock ignores the step. */
  jumped(by: bigint): void;
  /** The process or the whole host was suspended for this long. */
  suspended(nanos: bigint): void;
}

const CHECK_EVERY_MS = 10_000;
/** Drift is corrected by running the clock fast or slow (slewing), by at most 0.5 ms per second. */
const SLEW_MAX = 500e-6;
/** Smaller differences are measurement noise and are not corrected. */
const GAP_MIN = 1_000n;
/** Drift cannot reach this between two checks, so the wall clock must have been stepped. */
const JUMP_MIN = 100n * MILLISECOND;
const SUSPENSION_MIN = 2n * SECOND;

const SYSTEM_SOURCES: TimeSources = {
  monotonic: () => process.hrtime.bigint(),
  wall: () => Date.now(),
  uptime,
};

function abs(value: bigint): bigint {
  return value < 0n ? -value : value;
}

/**
 * N-20: the monotonic clock, anchored to wall time at startup. It corrects drift by slewing at no more than
 * `SLEW_MAX`, and ignores steps of the wall clock. It jumps only forwards, after the host has been suspended.
 */
export class NodeClock implements Clock {
  private readonly sources: TimeSources;
  private readonly listener: ClockListener;
  /** Node time minus monotonic time at the last check. */
  private offset: bigint;
  /** The slew rate in use since the last check. It applies until `gap` nanoseconds have been corrected. */
  private slewRate = 0;
  private gap = 0;
  /** Wall time minus node time, apart from drift. */
  private ignored: bigint;
  /** The sum of the wall clock steps since startup. */
  private steps = 0n;
  private checkedAt: bigint;
  private lastUptime: number;
  private last = 0n;
  private readonly timer: NodeJS.Timeout;

  private constructor(listener: ClockListener, sources: TimeSources, notBefore: bigint) {
    this.listener = listener;
    this.sources = sources;
    const minOffset = notBefore - sources.monotonic();
    const wallOffset = initialWallOffset(sources);
    this.offset = wallOffset > minOffset ? wallOffset : minOffset;
    this.ignored = wallOffset - this.offset;
    this.checkedAt = sources.monotonic();
    this.lastUptime = sources.uptime();
    this.timer = setInterval(() => this.check(), CHECK_EVERY_MS).unref();
  }

  /**
   * Starts no earlier than `notBefore`, the chain's latest time, even if the wall clock is behind. Otherwise
   * consensus deadlines, which derive from the chain's time, would lie far in this clock's future.
   */
  static start(listener: ClockListener, notBefore = 0n, sources: TimeSources = SYSTEM_SOURCES): NodeClock {
    return new NodeClock(listener, sources, notBefore);
  }

  /** Starts a clock that logs steps and suspensions. */
  static startWithLog(log: Pick<Log, "warn">, notBefore: Nanos | undefined): NodeClock {
    const warn = (message: string) => (nanos: bigint) => log.warn(message, { nanos: String(nanos) });
    const jumped = warn("system clock was stepped; the node follows the step only if its own clock is wrong");
    const clock = NodeClock.start({ jumped, suspended: warn("process was suspended") }, notBefore);
    if (clock.ignored <= -SECOND) warn("system clock is behind the latest block; correct it")(-clock.ignored);
    return clock;
  }

  close(): void {
    clearInterval(this.timer);
  }

  now(): Nanos {
    const monotonic = this.sources.monotonic();
    const time = monotonic + this.offsetAt(monotonic);
    // Monotonic clocks have been seen to go backwards on some hosts.
    if (time > this.last) this.last = time;
    return Nanos.of(this.last);
  }

  /** Whether the wall clock has been set since startup, so that a new clock would show another time. */
  wasWallClockSet(): boolean {
    this.check();
    return abs(this.steps) >= JUMP_MIN;
  }

  /**
   * Corrects this clock against the wall clock. A large difference is a step of the wall clock, which is reported
   * and not followed. Time that the host slept is added at once, and a small difference is slewed away. Busy-waits
   * for the next millisecond boundary.
   */
  check(): void {
    const { sources } = this;
    const slept = this.detectSuspension();
    const edge = preciseWallOffset(sources);
    const monotonic = sources.monotonic();
    const offset = this.offsetAt(monotonic);
    const lag = (edge ?? coarseWallOffset(sources)) - this.ignored - offset;

    this.offset = offset;
    this.checkedAt = monotonic;
    this.slewRate = 0;

    // Only the wall clock advanced while the host slept. That difference is not a step, so subtract it.
    const step = lag - slept;
    if (abs(step) >= JUMP_MIN) {
      this.offset += slept;
      this.ignored += step;
      this.steps += step;
      this.listener.jumped(step);
    } else if (slept > 0n) {
      this.offset += lag;
    } else if (edge !== undefined && abs(lag) >= GAP_MIN) {
      this.gap = Number(lag);
      const rate = this.gap / (CHECK_EVERY_MS * Number(MILLISECOND));
      this.slewRate = Math.max(-SLEW_MAX, Math.min(SLEW_MAX, rate));
    }
  }

  /** N-21: reports any long pause, and returns how long the host slept (0 if only the process was paused). */
  private detectSuspension(): bigint {
    const elapsed = this.sources.monotonic() - this.checkedAt;
    const up = this.sources.uptime();
    const slept = BigInt(Math.round((up - this.lastUptime) * Number(SECOND))) - elapsed;
    this.lastUptime = up;
    const late = elapsed - BigInt(CHECK_EVERY_MS) * MILLISECOND;
    const missed = slept >= SUSPENSION_MIN ? slept : 0n;
    const suspension = missed > 0n ? missed : late;
    if (suspension >= SUSPENSION_MIN) this.listener.suspended(suspension);
    return missed;
  }

  private offsetAt(monotonic: bigint): bigint {
    const { slewRate, gap, offset } = this;
    if (slewRate === 0) return offset;
    const corrected = Number(monotonic - this.checkedAt) * slewRate;
    return offset + BigInt(Math.trunc(Math.abs(corrected) < Math.abs(gap) ? corrected : gap));
  }
}
