import { uptime } from "node:os";
import { Nanos } from "@touchmark/core";
import type { Log } from "../telemetry/log.ts";
import type { Clock } from "./clock.ts";
import { NANOS_PER_MS, type TimeSources, wallAtEdge, wallAtStart, wallNow } from "./wall-edge.ts";

export interface ClockListener {
  /** The machine's wall clock was set by so much. The node's own goes on as if it hadn't been, until it is started again. */
  jumped(by: bigint): void;
  /** The process, or the whole machine, stood still for so long. */
  stoodStill(nanos: bigint): void;
}

const SECOND = 1_000n * NANOS_PER_MS;
const CHECK_EVERY_MS = 10_000;
/** The most by which the clock goes faster or slower than the machine's: half a millisecond in a second. */
const SLEW_MAX = 500e-6;
/** A smaller one is as good as measured: nothing is made up for. */
const GAP_LEAST = 1_000n;
/** No drift makes that much between two checks: the wall clock was set. */
const JUMP_LEAST = 100n * NANOS_PER_MS;
const STILL_LEAST = 2n * SECOND;

const THIS_MACHINE: TimeSources = {
  monotonic: () => process.hrtime.bigint(),
  wall: () => Date.now(),
  uptime,
};

function size(value: bigint): bigint {
  return value < 0n ? -value : value;
}

/**
 * N-20: the monotonic clock, anchored to wall time when the node starts. Where the two drift apart it follows wall
 * time, by no more than SLEW_MAX. Whoever sets the wall clock doesn't move it. Only after the machine slept, when the
 * monotonic clock has missed that time, is it moved, and then forward.
 */
export class NodeClock implements Clock {
  private readonly sources: TimeSources;
  private readonly listener: ClockListener;
  /** Own time less monotonic time, at the newest check. */
  private offset: bigint;
  /** What is to be made up for since that check, at which pace. */
  private pace = 0;
  private gap = 0;
  /** By how much the wall clock was set since the start. */
  private ignored = 0n;
  private checkedAt: bigint;
  private upAt: number;
  private last = 0n;
  private readonly timer: NodeJS.Timeout;

  private constructor(listener: ClockListener, sources: TimeSources, notBefore: bigint) {
    this.listener = listener;
    this.sources = sources;
    const least = notBefore - sources.monotonic();
    const found = wallAtStart(sources);
    // The next check tells how far off the machine's clock is.
    this.offset = found > least ? found : least;
    this.checkedAt = sources.monotonic();
    this.upAt = sources.uptime();
    this.timer = setInterval(() => this.check(), CHECK_EVERY_MS);
    this.timer.unref();
  }

  /** Time that the chain has seen is over: a clock that stands before it is wrong, and nothing would ever be due by it. */
  static start(listener: ClockListener, notBefore = 0n, sources: TimeSources = THIS_MACHINE): NodeClock {
    return new NodeClock(listener, sources, notBefore);
  }

  /** The same, with what it notices in the log. */
  static startFor(log: Pick<Log, "warn">, notBefore: Nanos | undefined): NodeClock {
    const warn = (what: string) => (nanos: bigint) => log.warn(what, { nanos: String(nanos) });
    const jumped = warn("the machine's clock was set; the node's goes on");
    return NodeClock.start({ jumped, stoodStill: warn("the process stood still") }, notBefore);
  }

  close(): void {
    clearInterval(this.timer);
  }

  now(): Nanos {
    const monotonic = this.sources.monotonic();
    const time = monotonic + this.offsetAt(monotonic);
    // Some machines' monotonic clocks have gone back, in spite of their name.
    if (time > this.last) this.last = time;
    return Nanos.of(this.last);
  }

  /** Looks at the wall clock, for a millisecond at most: it waits for the next one to begin. */
  check(): void {
    const { sources } = this;
    const slept = this.noticeStandstill();
    const edge = wallAtEdge(sources);
    const monotonic = sources.monotonic();
    const offset = this.offsetAt(monotonic);
    const behind = (edge ?? wallNow(sources)) - this.ignored - offset;
    this.offset = offset;
    this.checkedAt = monotonic;
    this.pace = 0;
    // Apart from the sleep, which the wall clock has seen and the monotonic one hasn't.
    const apart = behind - slept;
    if (size(apart) >= JUMP_LEAST) {
      this.offset += slept;
      this.ignored += apart;
      this.listener.jumped(apart);
    } else if (slept > 0n) this.offset += behind;
    else if (edge !== undefined && size(behind) >= GAP_LEAST) {
      this.gap = Number(behind);
      const wanted = this.gap / (CHECK_EVERY_MS * Number(NANOS_PER_MS));
      this.pace = Math.max(-SLEW_MAX, Math.min(SLEW_MAX, wanted));
    }
  }

  /** N-21: for how long the machine slept. A process that was stopped alone has missed nothing, and is told of it too. */
  private noticeStandstill(): bigint {
    const elapsed = this.sources.monotonic() - this.checkedAt;
    const up = this.sources.uptime();
    const slept = BigInt(Math.round((up - this.upAt) * Number(SECOND))) - elapsed;
    this.upAt = up;
    const late = elapsed - BigInt(CHECK_EVERY_MS) * NANOS_PER_MS;
    const missed = slept >= STILL_LEAST ? slept : 0n;
    const still = missed > 0n ? missed : late;
    if (still >= STILL_LEAST) this.listener.stoodStill(still);
    return missed;
  }

  private offsetAt(monotonic: bigint): bigint {
    const { pace, gap, offset } = this;
    if (pace === 0) return offset;
    const made = Number(monotonic - this.checkedAt) * pace;
    return offset + BigInt(Math.trunc(Math.abs(made) < Math.abs(gap) ? made : gap));
  }
}
