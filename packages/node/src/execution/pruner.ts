/** N-49, N-393: decides which heights to delete, and deletes them in small steps between blocks. */
import { DAY, Height } from "@touchmark/core";
import { unlessDamaged } from "../storage/damage-reports.ts";
import type { ChainStore } from "./chain-store.ts";

/** A height is pruned only if it is older than both limits. */
interface Retention {
  /** Y-1: the number of latest heights to keep, so that lagging peers can still request them. */
  readonly heights: number;
  /** How long to keep blocks, in nanoseconds of consensus time. */
  readonly time: bigint;
}

export interface PruningOptions {
  /** By default, every block is kept. */
  readonly retention?: Retention;
  /** The number of latest heights whose cuts and batches are kept. By default, those of every stored block. */
  readonly laneHeights?: number;
}

/** Converts `storage.retention-days` and `storage.archive`. Zero days keeps every block. `heights` is `retainedHeights`. */
export function pruningOf(days: number, isArchive: boolean, heights: number): PruningOptions {
  return {
    ...(days > 0 && { retention: { heights, time: BigInt(days) * DAY } }),
    ...(!isArchive && { laneHeights: heights }),
  };
}

/** After each step, the pruner rests for this many times the step's duration. */
const REST_FACTOR = 4;
/** Deleting a height's lanes takes a few writes, however large the height is. */
const LANE_HEIGHTS_PER_STEP = 64;

export class Pruner {
  private readonly store: ChainStore;
  private readonly options: PruningOptions;
  /** The lowest heights whose block and whose lanes are to be kept. */
  private blocksEnd = 0;
  private lanesEnd = 0;
  restMs = 0;

  constructor(store: ChainStore, options: PruningOptions) {
    this.store = store;
    this.options = options;
  }

  /** Y-1: declares that no restart will need the heights below this one. */
  allowPruning(below: Height): void {
    const { retention, laneHeights = Number.POSITIVE_INFINITY } = this.options;
    if (retention !== undefined) {
      this.blocksEnd = unlessDamaged(() => this.firstRetained(below, retention)) ?? 0;
    }
    this.lanesEnd = Math.max(this.blocksEnd, Math.min(below, this.store.height - laneHeights));
  }

  get hasWork(): boolean {
    return this.store.first < this.blocksEnd || this.hasLanesBelow(this.lanesEnd);
  }

  step(): void {
    const startedAt = performance.now();
    // N-404: a damaged record pauses pruning until the next `allowPruning`, and does not stop the node.
    if (unlessDamaged(() => this.removeOldest()) === undefined) [this.blocksEnd, this.lanesEnd] = [0, 0];
    this.restMs = REST_FACTOR * (performance.now() - startedAt);
  }

  /** Returns the lowest height that is still stored. */
  private removeOldest(): Height {
    const { store } = this;
    // Lanes go first, because they refer to the certificates that are deleted with the blocks.
    for (let i = 0; i < LANE_HEIGHTS_PER_STEP && this.hasLanesBelow(this.lanesEnd); i++) {
      store.removeFirstLanes();
    }
    if (store.first < this.blocksEnd && !this.hasLanesBelow(store.first + 1)) store.removeFirst();
    return store.first;
  }

  private hasLanesBelow(height: number): boolean {
    const { firstLanes } = this.store;
    return firstLanes !== undefined && firstLanes < height;
  }

  private firstRetained(below: Height, retention: Retention): number {
    const { store } = this;
    const latest = store.blocks.block(store.height)?.horizon;
    if (latest === undefined) return 0;
    const limit = Math.min(below, store.height - retention.heights);
    const oldest = latest - retention.time;
    let [first, end]: [number, number] = [store.first, Math.max(store.first, limit)];
    // Horizons increase with height, so binary search finds the first height within the retention time.
    while (first < end) {
      const middle = Math.floor((first + end) / 2);
      const horizon = store.blocks.block(Height.of(middle))?.horizon;
      if (horizon === undefined || horizon < oldest) first = middle + 1;
      else end = middle;
    }
    return end;
  }
}
