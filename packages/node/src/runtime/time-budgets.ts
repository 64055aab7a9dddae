import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";

/** N-57: the share of a thread's time that a group of peers may use together, on average and in a burst. */
const THREAD_SHARE = 0.25;
const BURST_MS = 2_000;
/** Reads that mostly wait, as on a slow disk, can occupy the thread for at most twice `THREAD_SHARE`. */
const WALL_TIME_WEIGHT = 0.5;
/** T-18: the share of the thread's time in which the tree of the next secret is built. */
const ROTATION_SHARE = 0.5;
/** A block runs between any two steps, so a short wait within a step delays it only that long. */
const FREE_WAIT_MS = 50;
/** The shortest pause, relative to the wall time of a step. Steps that wait for a slow disk also occupy the thread. */
const REST_RATIO_MIN = 0.25;
const MICROSECONDS_PER_MS = 1_000;

export interface Elapsed {
  readonly cpuMs: number;
  readonly wallMs: number;
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / MICROSECONDS_PER_MS;
}

/** On a busy host, wall time includes the work of other threads, and can be several times the CPU time. */
export function startStopwatch(): () => Elapsed {
  const startedAt = performance.now();
  const cpuBefore = threadCpuMs();
  return () => {
    const wallMs = performance.now() - startedAt;
    return { wallMs, cpuMs: Math.min(wallMs, threadCpuMs() - cpuBefore) };
  };
}

/** N-57: what a peer pays for a read on the executor thread. */
export function readCostMs({ cpuMs, wallMs }: Elapsed): number {
  return Math.max(cpuMs, WALL_TIME_WEIGHT * wallMs);
}

/** T-18: the pause after one step of a rotation. */
export function rotationRestMs({ cpuMs, wallMs }: Elapsed): number {
  return Math.max(REST_RATIO_MIN * wallMs, Math.max(cpuMs, wallMs - FREE_WAIT_MS) / ROTATION_SHARE - wallMs);
}

/** A small request can cost hundreds of database reads, so the limit counts time instead of requests or bytes. */
export class TimeBudgets {
  /** When each peer's used time is paid off. It is kept by key, so that reconnecting does not reset it. */
  private readonly paidAt = new Map<string, number>();
  private readonly costMs: (elapsed: Elapsed) => number;

  constructor(costMs = ({ wallMs }: Elapsed): number => wallMs) {
    this.costMs = costMs;
  }

  isExhausted(peer: PeerKey): boolean {
    return ((this.paidAt.get(bytesToKey(peer)) ?? 0) - performance.now()) * THREAD_SHARE > BURST_MS;
  }

  /** Charges the time until `work` returns, which excludes what it awaits. */
  charge<T>(peer: PeerKey, work: () => T): T {
    const name = bytesToKey(peer);
    const startedAt = performance.now();
    for (const [other, at] of this.paidAt) if (at < startedAt) this.paidAt.delete(other);
    const elapsed = startStopwatch();
    try {
      return work();
    } finally {
      const from = this.paidAt.get(name) ?? startedAt;
      // The peers that are in debt divide the share equally.
      const debtors = this.paidAt.set(name, from).size;
      this.paidAt.set(name, from + (this.costMs(elapsed()) * debtors) / THREAD_SHARE);
    }
  }
}
