/** A "step" is the change that one cut makes to the ordering state. */
import type { Nanos } from "@touchmark/core";
import type { OrderLane } from "./sighting-pool.ts";
import type { Entry, TransactionRecord } from "./transaction-table.ts";

/** The parts of a batch that ordering uses: one record and one timestamp per sighting. */
export interface SightedBatch {
  readonly records: readonly TransactionRecord[];
  readonly timestamps: BigUint64Array;
}

/** The batches that a cut adds to one lane. `added` counts the sightings stored from them. */
export interface LaneStep {
  readonly lane: OrderLane;
  readonly batches: readonly SightedBatch[];
  added: number;
}

/** A transaction that leaves the pending set, because it is ordered or can never be ordered. */
export interface Departure {
  readonly entry: Entry;
  /** Its `validUntil`, if the block contains it. */
  readonly orderedUntil: Nanos | undefined;
  /** The entry's previous values, for undoing the step. */
  newest: number;
  orderedBefore: Nanos | undefined;
}

/** The reversible changes that one cut makes to the order state. */
export class Step {
  readonly parentHorizon: bigint;
  readonly lanes: readonly LaneStep[];
  departures: readonly Departure[] = [];
  /** While the step is undone, keeps the entries of its sightings from being freed. */
  parked: Entry[] = [];

  constructor(parentHorizon: bigint, lanes: readonly LaneStep[]) {
    this.parentHorizon = parentHorizon;
    this.lanes = lanes;
  }
}
