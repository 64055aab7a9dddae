import { must, type Nanos } from "@touchmark/core";

/** A power of two. */
const INITIAL_CAPACITY = 64;

/**
 * L-9: the charges in the quota window, oldest first. It is a ring buffer of parallel arrays, because an
 * object per charge would live long enough to burden the garbage collector.
 */
export class ChargeQueue<Total> {
  private totals = new Array<Total | undefined>(INITIAL_CAPACITY);
  private costs = new Uint32Array(INITIAL_CAPACITY);
  private times = new BigUint64Array(INITIAL_CAPACITY);
  private first = 0;
  private length = 0;

  push(total: Total, cost: number, time: Nanos): void {
    if (this.length === this.costs.length) this.grow();
    this.store(this.slotOf(this.length++), total, cost, time);
  }

  /** Reverses `push`. */
  pop(): void {
    this.totals[this.slotOf(--this.length)] = undefined;
  }

  /** Reverses the removal of the oldest charge. The queue never shrinks, so it still has the capacity. */
  unshift(total: Total, cost: number, time: bigint): void {
    this.first = this.slotOf(-1);
    this.length++;
    this.store(this.first, total, cost, time);
  }

  /** Removes the oldest charges as long as they are earlier than `time`, and passes each to `onRemoved`. */
  removeBefore(time: Nanos, onRemoved: (total: Total, cost: number, time: bigint) => void): void {
    while (this.length > 0) {
      const chargedAt = this.times[this.first] ?? 0n;
      if (chargedAt >= time) return;
      onRemoved(this.totalAt(this.first), this.costs[this.first] ?? 0, chargedAt);
      this.totals[this.first] = undefined;
      this.first = this.slotOf(1);
      this.length--;
    }
  }

  private totalAt(slot: number): Total {
    return must(this.totals[slot], "the total of a charge");
  }

  private store(slot: number, total: Total, cost: number, time: bigint): void {
    this.totals[slot] = total;
    this.costs[slot] = cost;
    this.times[slot] = time;
  }

  private slotOf(index: number): number {
    return (this.first + index) & (this.costs.length - 1);
  }

  private grow(): void {
    const capacity = 2 * this.length;
    const totals = new Array<Total | undefined>(capacity);
    const costs = new Uint32Array(capacity);
    const times = new BigUint64Array(capacity);
    for (let i = 0; i < this.length; i++) {
      const slot = this.slotOf(i);
      totals[i] = this.totals[slot];
      costs[i] = this.costs[slot] ?? 0;
      times[i] = this.times[slot] ?? 0n;
    }

    this.totals = totals;
    this.costs = costs;
    this.times = times;
    this.first = 0;
  }
}
