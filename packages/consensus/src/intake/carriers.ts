import type { Carrier, TransactionRecord } from "../order/transaction-table.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** S-2, S-6: tracks which lanes, including the local one, carry each unordered transaction. */
export class Carriers {
  private readonly state: ReplicaState;
  /** The records whose `carriers` are set. */
  private carried: TransactionRecord[] = [];
  /** Transactions carried by the lanes of at least f + 1 validators, which is enough to order them. */
  widelyCarried: TransactionRecord[] = [];

  constructor(state: ReplicaState) {
    this.state = state;
  }

  /** O-1, E-1: the lanes of future and suspended validators do not count towards the f + 1. */
  counts(lane: Carrier): boolean {
    return !lane.dead && this.state.committee.indexOf(lane.key) !== undefined;
  }

  /** Returns true if this lane is the (f + 1)-th to carry it, or undefined if the sighting is not counted. */
  add(lane: Carrier, counts: boolean, record: TransactionRecord, timestamp: bigint): boolean | undefined {
    if (record.carriers === undefined) {
      record.carriers = [lane];
      this.carried.push(record);
    } else if (record.carriers.includes(lane)) return undefined;
    else record.carriers.push(lane);
    if (!counts) return undefined;
    record.carrierCount++;
    if (record.lowestTimestamp === undefined || timestamp < record.lowestTimestamp) {
      record.lowestTimestamp = timestamp;
    }
    const isShared = record.carrierCount === this.state.committee.f + 1;
    if (isShared) this.widelyCarried.push(record);
    return isShared;
  }

  /** E-1: a new committee changes which lanes count, and possibly f. */
  recount(): void {
    for (const record of this.carried) {
      record.carrierCount = (record.carriers ?? []).filter((lane) => this.counts(lane)).length;
    }
    this.widelyCarried = this.carried.filter(({ carrierCount }) => carrierCount > this.state.committee.f);
  }

  /** Drops the transactions that are ordered, expired or unreferenced. */
  forgetFinished(): void {
    this.carried = this.carried.filter((record) => {
      if (!this.state.isFinished(record) && record.refCount > 0) return true;
      record.carriers = undefined;
      record.carrierCount = 0;
      record.lowestTimestamp = undefined;
      return false;
    });
    this.widelyCarried = this.widelyCarried.filter(({ carriers }) => carriers !== undefined);
  }
}
