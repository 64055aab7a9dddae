import { MILLISECOND, Nanos, SECOND } from "@touchmark/core";

/** A machine that was asleep isn't busy. */
const LATE_MAX = 250n * MILLISECOND;
/** So late may any timer be. */
const USUAL = 10n * MILLISECOND;
/** An interval grows by so many times itself at the most. */
const LONGER = 3n;
/** What a leader is told, and its answer, are each written and read once on their way. */
const WAITS = 4n;

/** The worst delay of this second and of the one before. */
class Worst {
  private second = 0n;
  private worst = 0n;
  private before = 0n;

  note(now: Nanos, delay: bigint): void {
    const second = now / SECOND;
    if (second !== this.second) {
      this.before = second === this.second + 1n ? this.worst : 0n;
      this.worst = 0n;
      this.second = second;
    }
    if (delay > this.worst) this.worst = delay < LATE_MAX ? delay : LATE_MAX;
  }

  at(now: Nanos): bigint {
    const passed = now / SECOND - this.second;
    if (passed > 1n) return 0n;
    return passed === 0n && this.before > this.worst ? this.before : this.worst;
  }
}

/**
 * How late this replica has been of late, at the worst: its machine is busy, and what it has received, or said, waits. So
 * it can't tell whether others are slow, and it does better to say more at a time.
 */
export class Lateness {
  private readonly wakes = new Worst();
  /** How long own batches took to come back, through the log and everything that the loop had to do meanwhile. */
  private readonly returns = new Worst();
  /** The first of them that hasn't. */
  private under: { readonly seq: number; readonly since: Nanos } | undefined;

  woken(now: Nanos, wokenFor: Nanos): void {
    this.wakes.note(now, now - wokenFor);
  }

  said(seq: number, now: Nanos): void {
    this.under ??= { seq, since: now };
  }

  heard(seq: number, now: Nanos): void {
    if (this.under === undefined || seq < this.under.seq) return;
    this.returns.note(now, now - this.under.since);
    this.under = undefined;
  }

  /** What a leader is forgiven. */
  grace(now: Nanos): bigint {
    return WAITS * this.at(now);
  }

  at(now: Nanos): Nanos {
    const waited = this.under === undefined ? 0n : now - this.under.since;
    const worst = [this.wakes.at(now), this.returns.at(now), waited].reduce((a, b) => (a > b ? a : b));
    return Nanos.of(worst < LATE_MAX ? worst : LATE_MAX);
  }

  /** By how much longer than this interval to wait, so that there is less to do for everybody: not for a slow disk. */
  pause(interval: Nanos, now: Nanos): bigint {
    const late = this.wakes.at(now);
    if (late <= USUAL) return 0n;
    const [wanted, most] = [(late - USUAL) / 2n, LONGER * interval];
    return wanted < most ? wanted : most;
  }
}
