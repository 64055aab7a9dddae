import type { Checkpoint, WalRecord } from "@touchmark/consensus";
import type { Prng } from "@touchmark/core";
import type { StorageStage } from "./events.ts";
import type { Executor } from "./executor.ts";
import { MILLIS, type Scheduler, type SimTime } from "./time.ts";

export interface DiskSpeed {
  readonly min: SimTime;
  readonly spread: SimTime;
}

interface Waiter {
  /** The number of records that must be durable before the callback runs. */
  readonly records: number;
  readonly run: () => void;
}

/**
 * Models a host's WAL with group commit: a sync takes time and covers all records appended when it started. A
 * crash keeps the synced records and a random prefix of the unsynced ones.
 */
export class Disk {
  private readonly scheduler: Pick<Scheduler, "now" | "after">;
  private readonly prng: Prng;
  private readonly speed: DiskSpeed;
  /** A planted fault sets this to false, so callbacks do not wait for the sync. */
  private readonly waits: boolean;
  private readonly records: WalRecord[] = [];
  /** Records truncated from the start of the WAL. All counts and indexes include them. */
  private deleted = 0;
  private durable = 0;
  /** The sync in progress. */
  private syncing: { readonly startedAt: SimTime; covered: number } | undefined;
  private waiters: Waiter[] = [];
  private factor = 1;
  private lost = 0;

  constructor(scheduler: Pick<Scheduler, "now" | "after">, prng: Prng, speed: DiskSpeed, waits: boolean) {
    this.scheduler = scheduler;
    this.prng = prng;
    this.speed = speed;
    this.waits = waits;
  }

  /** The number of records appended and not lost, including truncated ones. */
  get size(): number {
    return this.deleted + this.records.length;
  }

  get durableSize(): number {
    return this.durable;
  }

  /** The number of records lost in crashes. */
  get lostRecords(): number {
    return this.lost;
  }

  append(record: WalRecord): void {
    this.records.push(record);
    const { now } = this.scheduler;
    if (this.syncing === undefined) this.sync();
    // Records appended at the same instant share a sync.
    else if (this.syncing.startedAt === now) this.syncing.covered = this.size;
  }

  /** Y-1: truncates durable records before `index`. */
  deleteBefore(index: number): void {
    const count = Math.min(index, this.durable) - this.deleted;
    if (count <= 0) return;
    this.records.splice(0, count);
    this.deleted += count;
  }

  /**
   * P-7: runs the callback once all records appended so far are durable, or immediately if they already are.
   */
  whenDurable(run: () => void): void {
    const isSynced = this.waiters.length === 0 && this.durable === this.size;
    if (isSynced || !this.waits) run();
    else this.waiters.push({ records: this.size, run });
  }

  slow(factor: number): void {
    this.factor = factor;
  }

  crash(): void {
    const unsynced = this.size - this.durable;
    this.truncateTo(this.durable + (unsynced === 0 ? 0 : this.prng.below(unsynced + 1)));
  }

  /** Keeps only the first `keepCount` records, as if an old backup had been restored. */
  wipe(keepCount: number): void {
    this.truncateTo(Math.min(this.deleted + keepCount, this.durable));
  }

  /** The records that a starting host recovers. */
  read(): readonly WalRecord[] {
    return [...this.records];
  }

  private truncateTo(count: number): void {
    this.lost += this.size - count;
    this.records.length = count - this.deleted;
    this.durable = count;
    this.syncing = undefined;
    this.waiters = [];
  }

  private sync(): void {
    const sample = this.prng.fraction();
    const delay = Math.ceil((this.speed.min + this.speed.spread * sample * sample * sample) * this.factor);
    const sync = { startedAt: this.scheduler.now, covered: this.size };
    this.syncing = sync;
    this.scheduler.after(delay, () => {
      // Ignore a sync that was interrupted by a crash.
      if (this.syncing === sync) this.synced(sync.covered);
    });
  }

  private synced(covered: number): void {
    this.durable = covered;
    this.syncing = undefined;
    if (this.size > covered) this.sync();

    const { waiters } = this;
    let count = 0;
    // A callback may enqueue further callbacks, which run in order after the existing ones.
    for (const waiter of waiters) {
      if (waiter.records > this.durable || this.waiters !== waiters) break;
      count += 1;
      waiter.run();
    }
    // A callback that crashed the host has replaced the list, which must then stay as it is.
    if (this.waiters === waiters) this.waiters = waiters.slice(count);
  }
}

/** Maximum delay between the two truncation steps. */
const SECOND_STEP_DELAY_MAX = 200 * MILLIS;

/** Y-1: truncates the WAL before a checkpoint in two steps, so that a crash can interrupt it. */
export class WalTruncator {
  private readonly disk: Disk;
  private readonly executor: Executor;
  private readonly prng: Prng;
  private readonly after: (delay: SimTime, run: () => void) => void;

  constructor(disk: Disk, executor: Executor, prng: Prng, after: (delay: SimTime, run: () => void) => void) {
    this.disk = disk;
    this.executor = executor;
    this.prng = prng;
    this.after = after;
  }

  /** The checkpoint must be the newest record in the WAL. */
  onCheckpoint({ finality }: Checkpoint, onStage: (stage: StorageStage) => void): void {
    const { disk, executor, prng } = this;
    const checkpointIndex = disk.size - 1;
    disk.whenDurable(() => {
      onStage("synced");
      executor.whenDurable(finality.height, () => {
        disk.deleteBefore(prng.below(checkpointIndex + 1));
        onStage("flushed");
        this.after(prng.below(SECOND_STEP_DELAY_MAX), () => {
          disk.deleteBefore(checkpointIndex);
          onStage("truncated");
        });
      });
    });
  }
}
