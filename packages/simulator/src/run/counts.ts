import type { RunEvent, RunListener } from "../world/events.ts";

/** Statistics for one or more runs. */
export interface RunCounts {
  readonly heights: number;
  readonly transactions: number;
  readonly viewChanges: number;
  readonly crashes: number;
  readonly partitions: number;
  /** The number of attacks, by adversary. */
  readonly attacks: ReadonlyMap<string, number>;
  /** Simulated nanoseconds. */
  readonly virtualTime: number;
  /** The number of scheduler callbacks that ran. */
  readonly entries: number;
}

export const NO_COUNTS: RunCounts = {
  heights: 0,
  transactions: 0,
  viewChanges: 0,
  crashes: 0,
  partitions: 0,
  attacks: new Map(),
  virtualTime: 0,
  entries: 0,
};

export function addCounts(a: RunCounts, b: RunCounts): RunCounts {
  const attacks = new Map(a.attacks);
  for (const [adversary, count] of b.attacks) attacks.set(adversary, (attacks.get(adversary) ?? 0) + count);
  return {
    heights: a.heights + b.heights,
    transactions: a.transactions + b.transactions,
    viewChanges: a.viewChanges + b.viewChanges,
    crashes: a.crashes + b.crashes,
    partitions: a.partitions + b.partitions,
    attacks,
    virtualTime: a.virtualTime + b.virtualTime,
    entries: a.entries + b.entries,
  };
}

/**
 * Computes the `RunCounts` of one run from its events. A height or a view counts once, however many hosts
 * report it.
 */
export class RunCounter implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["delivered", "crashed", "network", "attack", "replicaEvent"]);
  private readonly transactionsByHeight = new Map<number, number>();
  private readonly views = new Set<string>();
  private readonly attacks = new Map<string, number>();
  private epoch = 0;
  private crashes = 0;
  private partitions = 0;

  observe(event: RunEvent): void {
    if (event.kind === "delivered") {
      this.epoch = Math.max(this.epoch, event.block.epoch);
      this.transactionsByHeight.set(event.block.height, event.block.transactions.length);
    } else if (event.kind === "crashed") {
      this.crashes += 1;
    } else if (event.kind === "network" && event.change === "partition") {
      this.partitions += 1;
    } else if (event.kind === "attack") {
      this.attacks.set(event.adversary, (this.attacks.get(event.adversary) ?? 0) + 1);
    } else if (event.kind === "replicaEvent" && event.replicaEvent.kind === "newView") {
      // Every host reports the new view, but it counts as one view change.
      this.views.add(`${this.epoch} ${event.replicaEvent.view}`);
    }
  }

  counts(virtualTime: number, entries: number): RunCounts {
    let transactions = 0;
    for (const count of this.transactionsByHeight.values()) transactions += count;
    return {
      heights: this.transactionsByHeight.size,
      transactions,
      viewChanges: this.views.size,
      crashes: this.crashes,
      partitions: this.partitions,
      attacks: this.attacks,
      virtualTime,
      entries,
    };
  }
}
