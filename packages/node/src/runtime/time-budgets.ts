import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";

/** N-57: the share of a thread's time that a group of peers may use together, on average and in a burst. */
const THREAD_SHARE = 0.25;
const BURST_MS = 2_000;

/** A small request can cost hundreds of database reads, so the limit counts time instead of requests or bytes. */
export class TimeBudgets {
  /** When each peer's used time is paid off. It is kept by key, so that reconnecting does not reset it. */
  private readonly paidAt = new Map<string, number>();

  isExhausted(peer: PeerKey): boolean {
    return ((this.paidAt.get(bytesToKey(peer)) ?? 0) - performance.now()) * THREAD_SHARE > BURST_MS;
  }

  /** Charges the time until `work` returns, which excludes what it awaits. */
  charge<T>(peer: PeerKey, work: () => T): T {
    const [name, startedAt] = [bytesToKey(peer), performance.now()];
    for (const [other, at] of this.paidAt) if (at < startedAt) this.paidAt.delete(other);
    try {
      return work();
    } finally {
      const from = this.paidAt.get(name) ?? startedAt;
      // The peers that are in debt divide the share equally.
      const debtors = this.paidAt.set(name, from).size;
      this.paidAt.set(name, from + ((performance.now() - startedAt) * debtors) / THREAD_SHARE);
    }
  }
}
