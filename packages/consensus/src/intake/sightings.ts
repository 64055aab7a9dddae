import { compareBytes, Duration, type Epoch, Nanos } from "@touchmark/core";
import type { HeldBatch, Lane } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import { OwnLane } from "../lanes/own-lane.ts";
import type { PeerClocks } from "../lanes/peer-clocks.ts";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { Admission, TransactionMetadata } from "../protocol/block.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { LaneBatch } from "../protocol/messages.ts";
import { mayBeSighted } from "../protocol/rules.ts";
import { compareTimes, maxTime, minTime } from "../protocol/time.ts";
import type { CheckedBody } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import { Carriers } from "./carriers.ts";

/** A verified transaction that cannot be sighted yet. */
interface Waiting {
  readonly record: TransactionRecord;
  /** The sender is not accepted, the lane is at capacity, or the validity is too short. */
  readonly reason: "sender" | "capacity" | "validity";
}

/** S-4: when to send heartbeats, the empty batches that only advance a lane's head. */
export type HeartbeatMode = "always" | "forTransactions";

const WAITING_CODES = { sender: "SENDER", capacity: "CAPACITY", validity: "WINDOW" } as const;

export interface SightingsContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly clocks: PeerClocks;
}

/**
 * Decides which transactions this replica sights, that is, records in its lane (S-2, S-6), and when it sends
 * its batches (S-4). A lane "carries" the transactions that it has sighted.
 */
export class Sightings {
  private readonly context: SightingsContext;
  private readonly own: OwnLane;
  /** S-2 (b): the ledger's check of senders. Rejects everyone until the host supplies it at startup. */
  private admission: Admission = { accepts: () => false };
  /** Transactions in the local lane or queued for it. Each enters the lane once. */
  private sighted: TransactionRecord[] = [];
  /** S-6: local sightings that no delivered cut covers yet. */
  private uncovered: TransactionRecord[] = [];
  /** S-6: how many of this lane's sightings in delivered cuts still count towards `liveMax`. */
  coveredLive = 0;
  private readonly waiting = new Map<TransactionRecord, Waiting>();
  private readonly carriers: Carriers;
  private heartbeats = 0;
  private heartbeatGap: Duration;
  /** S-4: no consensus timestamp that this replica can foresee is above this time. */
  private neededHead = 0n;
  /** After a failed attempt to seal a batch, the earliest time to wake for another. */
  private retryAt = 0n;

  constructor(context: SightingsContext) {
    const { state } = context;
    this.context = context;
    const { chain, params, signer, config } = state;
    this.carriers = new Carriers(state);
    this.own = new OwnLane(chain, params, signer, config.genesis.time);
    this.heartbeatGap = params.batchInterval;
  }

  resume(newest: LaneBatch): void {
    this.own.resume(newest);
  }

  setAdmission(admission: Admission): void {
    this.admission = admission;
  }

  arrived(refs: readonly number[]): void {
    for (const ref of refs) this.own.arrived(ref, this.context.state.now);
  }

  /** Stores a verified body and sights it if S-2 allows. Returns its record, unless the body is unusable. */
  checked({ ref, transaction: metadata }: CheckedBody): TransactionRecord | undefined {
    const { state } = this.context;
    const timestamp = this.own.finishVerification(ref);
    // S-1: the body is invalid, or its verification timed out and its timestamp was discarded.
    if (metadata === undefined || timestamp === undefined) return undefined;

    const record = state.table.use(metadata.txid);
    const isNew = record.metadata === undefined;
    // An ordered body is held too, so that the host releases its new copy.
    if (isNew) state.table.hold(record, metadata, timestamp);
    if (isNew && record.orderedAt !== undefined) {
      this.decline(record, "ORDERED");
    } else if (isNew) {
      state.out.persist({ kind: "body", transaction: metadata, arrived: timestamp });
      this.consider(record, timestamp);
    }

    state.table.release(record);
    return record;
  }

  /** Sights a body recovered from the WAL with a new timestamp, unless the lane already contains it. */
  sightRecovered(record: TransactionRecord): void {
    if (!record.isSighted) this.consider(record, this.own.timestamp(this.context.state.now));
  }

  /** Sights, defers or declines a transaction, by validity (S-2 (a)), sender (S-2 (b)) and capacity (S-6). */
  private consider(record: TransactionRecord, timestamp: Nanos): void {
    const { metadata } = record;
    if (metadata === undefined || record.isSighted || record.orderedAt !== undefined) return;
    if (!this.context.state.runsLane) return;

    const { committee } = this.context.state;
    const carriers = record.carrierCount;
    const isTimely = this.isTimely(metadata, timestamp, carriers);

    // O-2: an ordered or expired transaction may have been sighted before, in a batch since pruned.
    const isFinished = this.context.state.isFinished(record);
    const canBeSighted = !isFinished && (isTimely || this.isTimely(metadata, timestamp, committee.n));
    if (!canBeSighted) {
      this.decline(record, "WINDOW");
      return;
    }

    if (!isTimely) {
      // S-2 (a): wait, because the required validity drops with each further lane that carries it.
      this.wait(record, "validity");
      return;
    }

    const isShared = carriers > committee.f;
    const passesSenderCheck = isShared || this.admission.accepts(metadata.sender, record.txid);
    if (!passesSenderCheck) this.wait(record, "sender");
    else if (this.hasCapacityFor(record)) this.sight(record, timestamp);
    else this.wait(record, "capacity");
  }

  private isTimely({ validUntil }: TransactionMetadata, timestamp: bigint, carriers: number): boolean {
    const { rules, params, committee } = this.context.state;
    return mayBeSighted(validUntil, timestamp, rules.lanes.validity(params), { carriers, f: committee.f });
  }

  /** The owners of the lanes that carry the transaction. They should all have its body. */
  ownersOf(record: TransactionRecord): readonly ValidatorKey[] {
    return (record.carriers ?? []).map(({ key }) => key);
  }

  /** S-6: above half its capacity, the lane accepts only transactions that another lane carries. */
  private hasCapacityFor(record: TransactionRecord): boolean {
    const { liveMax } = this.context.state.params;
    const live = this.coveredLive + this.uncovered.length;
    if (live < this.context.state.rules.lanes.unsharedCapacity(liveMax)) return true;
    return live < liveMax && record.carrierCount > 0;
  }

  private wait(record: TransactionRecord, reason: Waiting["reason"]): void {
    const { state } = this.context;
    if (this.waiting.has(record)) return;
    // More may wait if another lane carries the transaction. Those lanes' capacity bounds such transactions,
    // and nobody would send a dropped one again.
    const lanes = record.carrierCount > 0 ? state.committee.n : 1;
    if (this.waiting.size >= lanes * state.params.liveMax) {
      this.decline(record, "BUSY");
      return;
    }
    this.waiting.set(record, { record, reason });
    record.refCount++;
    this.decline(record, WAITING_CODES[reason]);
  }

  private decline(record: TransactionRecord, reason: string): void {
    this.context.state.out.observe({ kind: "declined", txid: record.txid, reason });
  }

  private sight(record: TransactionRecord, timestamp: Nanos): void {
    this.markSighted(record);
    this.noteUncovered(record, timestamp, this.settledUntil());
    this.own.sight(record, timestamp);
    this.resetBackoff();
    this.context.state.out.observe({ kind: "sighted", txid: record.txid, timestamp });
  }

  /** Records a new batch's sightings. Returns the transactions that just reached f + 1 lanes. */
  onBatchHeld(lane: Lane, batch: Pick<HeldBatch, "records" | "timestamps">): readonly TransactionRecord[] {
    const { f } = this.context.state.committee;
    const newlyShared: TransactionRecord[] = [];
    const isOwn = this.context.state.isSelf(lane.key);
    const counts = this.carriers.counts(lane);
    const settledUntil = this.settledUntil();

    let latest = 0n;
    batch.records.forEach((record, i) => {
      const timestamp = batch.timestamps[i] ?? Nanos.max;
      if (isOwn) this.noteUncovered(record, timestamp, settledUntil);
      if (this.context.state.isFinished(record)) return;
      if (isOwn) this.markSighted(record);

      const isShared = this.carriers.add(lane, counts, record, timestamp);
      if (isShared === undefined) return;
      if (isShared) newlyShared.push(record);
      // O-1: sightings after the (f + 1)-th can only lower the consensus timestamp.
      if (record.carrierCount <= f + 1) latest = timestamp;

      const waiting = this.waiting.size === 0 ? undefined : this.waiting.get(record);
      // Sight it if f + 1 lanes now override the sender check (S-2 (b)), or capacity now allows it (S-6).
      const isEligible = waiting !== undefined && (waiting.reason !== "sender" || record.carrierCount > f);
      if (isEligible && this.hasCapacityFor(record)) this.sightWaiting(record);
    });

    const { now, params } = this.context.state;
    this.neededHead = maxTime(this.neededHead, minTime(latest, now + params.clockAheadMax));
    if (newlyShared.length > 0) this.resetBackoff();
    return newlyShared;
  }

  /** E-1: a new committee changes which lanes count, and possibly f. */
  epochStarted(): void {
    this.carriers.recount();
    this.retryWaiting();
  }

  private resetBackoff(): void {
    this.heartbeats = 0;
    this.heartbeatGap = this.context.state.params.batchInterval;
  }

  /** Prevents a second sighting, also of transactions in own batches replayed from the WAL. */
  private markSighted(record: TransactionRecord): void {
    if (record.isSighted) return;
    record.isSighted = true;
    this.sighted.push(record);
    record.refCount++;
  }

  private noteUncovered(record: TransactionRecord, timestamp: bigint, settledUntil: bigint): void {
    if (record.uncoveredAt !== undefined || record.orderedAt !== undefined || timestamp <= settledUntil) {
      return;
    }
    record.uncoveredAt = timestamp;
    this.uncovered.push(record);
    record.refCount++;
  }

  /** C-3: local sightings up to this time are covered by a delivered cut or too old to count (O-2). */
  private settledUntil(): bigint {
    const { state, lanes } = this.context;
    const covered = lanes.get(this.own.key)?.settled.head ?? 0n;
    return maxTime(covered, state.delivered.horizon - state.params.ttl);
  }

  private sightWaiting(record: TransactionRecord): void {
    this.waiting.delete(record);
    this.consider(record, this.own.timestamp(this.context.state.now));
    this.context.state.table.release(record);
  }

  /** Releases transactions that delivered heights have ordered or expired, then retries the waiting ones. */
  onDelivered(): void {
    const { state } = this.context;
    const until = this.settledUntil();
    this.uncovered = this.uncovered.filter((record) => {
      if (record.orderedAt === undefined && (record.uncoveredAt ?? until) > until) return true;
      record.uncoveredAt = undefined;
      state.table.release(record);
      return false;
    });
    this.sighted = this.sighted.filter((record) => {
      if (!state.isFinished(record)) return true;
      record.isSighted = false;
      state.table.release(record);
      return false;
    });
    // S-7: a paused lane would otherwise queue every transaction until its clock is corrected.
    if (!this.context.clocks.isConfirmed) this.own.forget((record) => state.isFinished(record));
    this.carriers.forgetFinished();
    this.retryWaiting();
  }

  /** S-6: sights eligible waiting transactions, lowest timestamp first, while capacity lasts. */
  retryWaiting(): void {
    const { state } = this.context;
    const { table } = state;
    const ready: { readonly record: TransactionRecord; readonly timestamp: bigint }[] = [];
    for (const { record, reason } of this.waiting.values()) {
      const { metadata } = record;
      if (
        metadata === undefined ||
        this.context.state.isFinished(record) ||
        state.now >= metadata.validUntil
      ) {
        this.waiting.delete(record);
        table.release(record);
      } else if (this.hasCapacityFor(record) && this.isReady(record, metadata, reason)) {
        ready.push({ record, timestamp: this.lowestTimestamp(record) });
      }
    }
    ready.sort(
      (a, b) => compareTimes(a.timestamp, b.timestamp) || compareBytes(a.record.txid, b.record.txid),
    );
    for (const { record } of ready) if (this.hasCapacityFor(record)) this.sightWaiting(record);
  }

  private isReady(
    record: TransactionRecord,
    metadata: TransactionMetadata,
    reason: Waiting["reason"],
  ): boolean {
    if (reason === "sender") return this.isAccepted(record, metadata);
    return reason === "capacity" || this.isTimely(metadata, this.context.state.now, record.carrierCount);
  }

  private isAccepted(record: TransactionRecord, metadata: TransactionMetadata): boolean {
    return (
      record.carrierCount > this.context.state.committee.f ||
      this.admission.accepts(metadata.sender, record.txid)
    );
  }

  /** The earliest time at which this replica or a current validator's lane saw the transaction. */
  private lowestTimestamp(record: TransactionRecord): bigint {
    return minTime(record.arrived ?? Nanos.max, record.lowestTimestamp ?? Nanos.max);
  }

  /** S-4: whether any transaction sighted locally or by f + 1 lanes is still unordered. */
  get hasUnordered(): boolean {
    return this.sighted.length > 0 || this.carriers.widelyCarried.length > 0;
  }

  /** S-4: returns the next batch if one is due. A batch that travels with a FINAL vote does not wait (P-10). */
  batchDue(epoch: Epoch, mode: HeartbeatMode, isWithFinal = false): LaneBatch | undefined {
    const { state, clocks } = this.context;
    this.dropOverdue();
    const dueAt = this.dueAt(mode, isWithFinal);
    if (dueAt === undefined || dueAt > state.now) return undefined;

    this.retryAt = state.now + state.params.batchInterval;
    const foreignHead = this.foreignHead();
    // S-7: a head can never be taken back, so a wrong clock must not sign one.
    if (!state.rules.lanes.trustsClock(clocks.isConfirmed, state.now - foreignHead)) return undefined;

    const sealed = this.own.seal(epoch, state.now, foreignHead);
    if (sealed === undefined) return undefined;

    this.retryAt = 0n;
    if (sealed.sighted.length > 0) this.heartbeats = 0;
    else this.backOff();
    return sealed.batch;
  }

  /** Y-1: discards bodies under verification, before the replica restarts from a snapshot. */
  abandon(): void {
    const refs = this.own.abandon();
    if (refs.length > 0) this.context.state.out.push({ kind: "dropped", refs });
  }

  private dropOverdue(): void {
    const { now, out } = this.context.state;
    const refs = this.own.dropOverdue(now);
    if (refs.length > 0) out.push({ kind: "dropped", refs });
  }

  private backOff(): void {
    const { params } = this.context.state;
    this.heartbeats++;
    if (this.heartbeats < params.heartbeatsBeforeBackoff) return;
    this.heartbeatGap = Duration.of(minTime(this.heartbeatGap * 2n, params.heartbeatGapMax));
  }

  /** When the next batch is due. Undefined if the lane has nothing to send. */
  private dueAt(mode: HeartbeatMode, isWithFinal: boolean): bigint | undefined {
    const { state, lanes } = this.context;
    const { hasSightings, isFull, lastSentAt: last, head } = this.own;
    if (!hasSightings && !isFull && !this.wantsHeartbeat(mode)) return undefined;
    if (last === undefined || isFull) return 0n;
    const isUncovered = (lanes.get(this.own.key)?.settled.head ?? head) < head;
    const at = isWithFinal ? 0n : state.batching.batchAt(last, isUncovered);
    if (hasSightings) return at;
    // S-4: a head that is past every pending transaction matters only if the leader holds other batches.
    const isSpare = mode === "forTransactions" && head >= this.neededHead;
    return maxTime(at, last + maxTime(this.heartbeatGap, isSpare ? state.params.spareHeartbeatInterval : 0n));
  }

  /** S-4: a lane far ahead of the delivered cuts sends no heartbeats, which would only add to its backlog. */
  private wantsHeartbeat(mode: HeartbeatMode): boolean {
    if (mode === "forTransactions" && !this.hasUnordered) return false;
    const { state, lanes } = this.context;
    const own = lanes.get(this.own.key);
    return own === undefined || own.newest.seq - own.settled.seq < state.params.laneAheadBatches / 2;
  }

  /** The next time at which a batch may be due or the verification of a transaction times out. */
  nextBatch(mode: HeartbeatMode): Nanos | undefined {
    const overdue = this.own.nextOverdue;
    const dueAt = this.dueAt(mode, false);
    if (dueAt === undefined) return overdue;
    return Nanos.of(minTime<bigint>(maxTime(this.retryAt, dueAt), overdue ?? Nanos.max));
  }

  /**
   * S-7: the lower bound for a new head: the (f + 1)-th highest head of the other lanes. Peers' clocks limit
   * it, so that even f + 1 lanes in the future cannot move the other lanes.
   */
  private foreignHead(): Nanos {
    const { state, lanes, clocks } = this.context;
    const { committee, now, params } = state;
    const heads: Nanos[] = [];
    for (const key of state.committee.keys) {
      const lane = lanes.get(key);
      if (lane !== undefined && !state.isSelf(key)) heads.push(lane.newest.head);
    }
    heads.sort((a, b) => compareTimes(b, a));
    const limit = maxTime(now, clocks.reference(committee.f, now) ?? now) + params.clockAheadMax;
    return Nanos.of(minTime<bigint>(heads[committee.f] ?? 0n, limit));
  }

  /** Unordered transactions that f + 1 lanes carry. They can be ordered once the horizon passes them. */
  get dueSoon(): readonly TransactionRecord[] {
    return this.carriers.widelyCarried;
  }
}
