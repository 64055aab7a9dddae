import { bytesToKey, type Epoch, equalBytes, type Nanos } from "@touchmark/core";
import type { TransactionRecord, TransactionTable } from "../order/transaction-table.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { LaneBatch, MessageOf, Tip } from "../protocol/messages.ts";
import { type BatchInfo, batchDigest, batchInfo, type Chain } from "../protocol/signing.ts";
import { type AddResult, type HeldBatch, Lane, type LaneCapacity, type LanePosition } from "./lane.ts";

export type Evidence = Omit<MessageOf<"evidence">, "kind">;

export interface LaneListener {
  /** Called when a batch is linked into its lane. */
  held(lane: Lane, held: HeldBatch): void;
  /** S-5: called when the lane's owner is first proven faulty. */
  forked(lane: Lane, evidence: Evidence): void;
}

/** S-1: timestamps must strictly increase and not exceed the head. A violation is evidence. */
export function hasValidTimestamps(batch: LaneBatch): boolean {
  let last = -1n;
  for (const { timestamp } of batch.sightings) {
    if (timestamp <= last) return false;
    last = timestamp;
  }
  return last <= batch.head;
}

/** All known lanes, by owner key. Validates and links incoming batches, and detects equivocation. */
export class LaneSet {
  private readonly chain: Chain;
  private readonly table: TransactionTable;
  private readonly capacity: LaneCapacity;
  private readonly listener: LaneListener;
  private readonly byKey = new Map<string, Lane>();
  /** A lookup by object identity. It avoids converting committee keys to strings on hot paths. */
  private byObject = new WeakMap<ValidatorKey, Lane>();
  /** Incremented whenever the lanes change, to invalidate results computed from them. */
  version = 0;

  constructor(chain: Chain, table: TransactionTable, capacity: LaneCapacity, listener: LaneListener) {
    this.chain = chain;
    this.table = table;
    this.capacity = capacity;
    this.listener = listener;
  }

  /** Adds a lane that starts at `from`. An existing lane is returned unchanged. */
  admit(key: ValidatorKey, from: LanePosition): Lane {
    const mapKey = bytesToKey(key);
    const known = this.byKey.get(mapKey);
    if (known !== undefined) {
      this.byObject.set(key, known);
      return known;
    }
    const lane = new Lane(key, from, this.capacity);
    this.byKey.set(mapKey, lane);
    this.byObject.set(key, lane);
    return lane;
  }

  forget(key: ValidatorKey): void {
    this.byKey.delete(bytesToKey(key));
    // The cache may hold this lane under several key objects and cannot be searched, so reset it.
    this.byObject = new WeakMap();
  }

  get(key: ValidatorKey): Lane | undefined {
    return this.byObject.get(key) ?? this.byKey.get(bytesToKey(key));
  }

  get all(): Iterable<Lane> {
    return this.byKey.values();
  }

  get size(): number {
    return this.byKey.size;
  }

  /** Adds a verified batch. `isOwn` batches (signed locally or read from the WAL) bypass capacity. */
  add(batch: LaneBatch, epochNow: Epoch, now: Nanos, isOwn = false): AddResult {
    const lane = this.get(batch.lane);
    if (lane === undefined) return { kind: "invalid", reason: "UNKNOWN_LANE" };
    if (batch.epoch > epochNow + 1) return { kind: "invalid", reason: "LATER_EPOCH" };

    const info = batchInfo(this.chain, batch);
    if (lane.find(info.key) !== undefined) return { kind: "known" };

    if (!hasValidTimestamps(batch)) {
      this.fork(lane, { first: batch, second: undefined });
      return { kind: "invalid", reason: "INVALID_TIMESTAMPS" };
    }
    if (batch.seq <= lane.settled.seq) return this.compareWithSettled(lane, batch, info);

    const other = lane.firstAt(batch.seq)?.batch;
    if (other !== undefined) this.fork(lane, { first: other, second: batch });
    if (lane.dead) return { kind: "invalid", reason: "DEAD_LANE" };
    if (!isOwn && !lane.hasCapacityFor(info)) return { kind: "invalid", reason: "LANE_FULL" };

    const added = this.link(lane, batch, info, now);
    if (added.kind === "held") this.linkSuccessors(lane, added.held, now, isOwn);
    // V-1: a cut needs this batch, but the previous batch of the lane is missing. Changing `version` makes
    // the replica validate the cut again, and so request the missing batch.
    else if (added.kind === "unlinked" && lane.isNeeded(info.key)) this.version++;
    return added;
  }

  /** S-5: a conflict proves the owner faulty even if a delivered block covers the first batch. */
  private compareWithSettled(lane: Lane, { seq }: LaneBatch, info: BatchInfo): AddResult {
    const digest = lane.forked ? undefined : lane.settledDigests.at(seq);
    if (digest === undefined || equalBytes(digest, info.digest)) return { kind: "known" };
    return { kind: "conflict", lane, settled: { lane: lane.key, seq, digest } };
  }

  /** S-3: links the chain of batches that were waiting for this one. */
  private linkSuccessors(lane: Lane, held: HeldBatch, now: Nanos, isOwn: boolean): void {
    let { key } = held;
    for (let next = lane.takeSuccessor(key); next !== undefined; next = lane.takeSuccessor(key)) {
      const info = batchInfo(this.chain, next);
      if (!isOwn && !lane.hasCapacityFor(info)) return;
      if (this.link(lane, next, info, now).kind !== "held") return;
      key = info.key;
    }
  }

  /**
   * S-5: marks the lane as forked if the evidence is valid. Returns false if the lane is unknown. No evidence
   * exists against a correct validator, because it sends one valid batch per sequence number (S-3).
   */
  addEvidence(evidence: Evidence): boolean {
    const { first, second } = evidence;
    const lane = this.get(first.lane);
    if (lane === undefined) return false;
    const isProof =
      second === undefined
        ? !hasValidTimestamps(first)
        : this.get(second.lane) === lane &&
          second.seq === first.seq &&
          !equalBytes(batchDigest(this.chain, first), batchDigest(this.chain, second));
    if (isProof) this.fork(lane, evidence);
    return true;
  }

  private fork(lane: Lane, evidence: Evidence): void {
    if (lane.forked) return;
    lane.prove();
    this.version++;
    this.listener.forked(lane, evidence);
  }

  private link(lane: Lane, batch: LaneBatch, info: BatchInfo, now: Nanos): AddResult {
    const prev = lane.positionAt(info.prevKey);
    if (prev === undefined) {
      if (batch.seq <= lane.settled.seq + 1) return { kind: "invalid", reason: "OTHER_BRANCH" };
      const other = lane.addUnlinked(batch, info);
      if (other !== undefined) this.addEvidence({ first: other, second: batch });
      return { kind: "unlinked", lane };
    }
    const first = batch.sightings[0];
    const follows =
      batch.seq === prev.seq + 1 &&
      batch.head > prev.head &&
      (first === undefined || first.timestamp > prev.head);
    if (!follows) return { kind: "invalid", reason: "DOES_NOT_FOLLOW" };
    return { kind: "held", held: this.hold(lane, batch, info, now) };
  }

  private hold(lane: Lane, batch: LaneBatch, info: BatchInfo, now: Nanos): HeldBatch {
    const timestamps = new BigUint64Array(batch.sightings.length);
    const records: TransactionRecord[] = [];
    // All lanes carry the same txids. Sharing one copy lets the decoded copies be collected while young.
    const sightings = batch.sightings.map(({ txid, timestamp }, i) => {
      timestamps[i] = timestamp;
      const record = this.table.use(txid);
      records.push(record);
      return { txid: record.txid, timestamp };
    });

    const { digest, key, prevKey, bytes } = info;
    const shared = { ...batch, sightings };
    const held: HeldBatch = { digest, key, prevKey, bytes, batch: shared, records, timestamps, heldAt: now };

    lane.hold(held);
    this.version++;
    this.listener.held(lane, held);
    return held;
  }

  /** Removes the batches that a delivered cut covers, and releases their transaction records. */
  settle(key: ValidatorKey, tip: Tip): void {
    this.release(this.get(key)?.settle(tip) ?? []);
  }

  /** S-5: shrinks each faulty owner's lane to its capacity, but keeps batches that undelivered cuts need. */
  trim(tipsOf: (lane: Lane) => readonly Tip[]): void {
    for (const lane of this.byKey.values()) {
      lane.forgetNeeds();
      if (lane.forked) this.release(lane.trim(tipsOf(lane)));
    }
    this.version++;
  }

  private release(dropped: readonly HeldBatch[]): void {
    for (const { records } of dropped) for (const record of records) this.table.release(record);
  }
}
