import { assert, type Digest, type Epoch, Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import type { TransactionRecord } from "../order/transaction-table.ts";
import { isValidatorKey, type ValidatorKey } from "../protocol/committee.ts";
import type { LaneBatch } from "../protocol/messages.ts";
import { type Params, sightingsPerBatch } from "../protocol/params.ts";
import { batchDigest, type Chain, type DigestSigner } from "../protocol/signing.ts";
import { maxTime, minTime } from "../protocol/time.ts";

export interface ReadySighting {
  readonly record: TransactionRecord;
  readonly timestamp: Nanos;
}

/**
 * Builds and signs this replica's lane: the record of when it first held each transaction.
 *
 * An "arrival" is a received transaction that is still being verified. It gets its timestamp at once, but its
 * sighting is published only after verification. S-1: a batch's head promises that no later sighting has a
 * timestamp at or below the head, so the head must stay below the timestamp of every arrival.
 */
export class OwnLane {
  private readonly chain: Chain;
  private readonly params: Params;
  private readonly signer: DigestSigner;
  private readonly sightingsMax: number;
  readonly key: ValidatorKey;
  /** S-1: every future timestamp must be greater than this. */
  private last: Nanos;
  private seq = Seq.of(0);
  private tip: Digest = ZERO_DIGEST;
  head: Nanos;
  /** Timestamps of bodies under verification, in arrival order. */
  private readonly pending = new Map<number, Nanos>();
  /** Sightings not yet in a batch, sorted by timestamp. */
  private ready: ReadySighting[] = [];
  lastSentAt: Nanos | undefined;

  constructor(chain: Chain, params: Params, signer: DigestSigner, genesisTime: Nanos) {
    const key = signer.publicKey;
    assert(isValidatorKey(key), "a lane key must be 32 bytes");
    this.chain = chain;
    this.params = params;
    this.signer = signer;
    this.sightingsMax = sightingsPerBatch(params);
    this.key = key;
    this.last = genesisTime;
    this.head = genesisTime;
  }

  /** S-3: continues after the newest batch signed before a restart. */
  resume(newest: LaneBatch): void {
    assert(this.lastSentAt === undefined, "S-3: a lane must resume before it signs a batch");
    this.seq = newest.seq;
    this.tip = batchDigest(this.chain, newest);
    this.head = newest.head;
    if (newest.head > this.last) this.last = newest.head;
  }

  /** Discards all arrivals, and returns the numbers by which the host identifies them. */
  abandon(): readonly number[] {
    const refs = [...this.pending.keys()];
    this.pending.clear();
    return refs;
  }

  /** S-1: assigns the next timestamp. */
  timestamp(now: Nanos): Nanos {
    this.last = Nanos.of(maxTime(now, this.last + 1n));
    return this.last;
  }

  arrived(ref: number, now: Nanos): void {
    this.pending.set(ref, this.timestamp(now));
  }

  /** Ends verification of an arrival and returns its timestamp, or undefined if it timed out. */
  finishVerification(ref: number): Nanos | undefined {
    const timestamp = this.pending.get(ref);
    this.pending.delete(ref);
    return timestamp;
  }

  /** S-1: discards arrivals whose verification timed out, so that the lane's head can advance past them. */
  dropOverdue(now: Nanos): readonly number[] {
    const overdue: number[] = [];
    for (const [ref, timestamp] of this.pending) {
      if (now - timestamp <= this.params.verifyTimeout) break;
      overdue.push(ref);
      this.pending.delete(ref);
    }
    return overdue;
  }

  private get oldestPending(): Nanos | undefined {
    for (const timestamp of this.pending.values()) return timestamp;
    return undefined;
  }

  /** When the oldest pending arrival times out. */
  get nextOverdue(): Nanos | undefined {
    const oldest = this.oldestPending;
    return oldest === undefined ? undefined : Nanos.of(oldest + this.params.verifyTimeout + 1n);
  }

  sight(record: TransactionRecord, timestamp: Nanos): void {
    // Verification can finish out of order.
    let at = this.ready.length;
    while (at > 0 && (this.ready[at - 1]?.timestamp ?? 0n) > timestamp) at--;
    this.ready.splice(at, 0, { record, timestamp });
  }

  /** Discards matching sightings that are not yet in a batch. */
  forget(matches: (record: TransactionRecord) => boolean): void {
    this.ready = this.ready.filter((it) => !matches(it.record));
  }

  /** All arrivals up to this timestamp are verified. Undefined if none are pending. */
  private get verifiedUntil(): Nanos | undefined {
    const oldest = this.oldestPending;
    return oldest === undefined ? undefined : Nanos.of(oldest - 1n);
  }

  /** Whether a sighting can be published now. */
  get hasSightings(): boolean {
    const [first] = this.ready;
    const until = this.verifiedUntil;
    return first !== undefined && (until === undefined || first.timestamp <= until);
  }

  get isFull(): boolean {
    return this.ready.length >= this.sightingsMax;
  }

  get pendingCount(): number {
    return this.pending.size;
  }

  /**
   * S-1, S-7: signs the next batch, or returns undefined if the head cannot advance. `foreignHead` is a time
   * that f + 1 other lanes have reached. The new head is the later of that and the local time, so that a slow
   * clock does not hold the lane back. It still stays below the timestamp of every arrival.
   */
  seal(
    epoch: Epoch,
    now: Nanos,
    foreignHead: Nanos,
  ): { batch: LaneBatch; sighted: readonly ReadySighting[] } | undefined {
    const until = this.verifiedUntil;
    const included: ReadySighting[] = [];
    for (const it of this.ready) {
      if (included.length >= this.sightingsMax || (until !== undefined && it.timestamp > until)) break;
      included.push(it);
    }
    const firstExcluded = this.ready[included.length];
    let head = maxTime(maxTime(now, foreignHead), this.last);
    if (until !== undefined) head = minTime(head, until);
    // The head must stay below the sightings that did not fit in this batch.
    if (firstExcluded !== undefined && firstExcluded.timestamp <= head) {
      head = Nanos.of(firstExcluded.timestamp - 1n);
    }
    if (head <= this.head) return undefined;
    this.ready.splice(0, included.length);
    const sightings = included.map((it) => ({ txid: it.record.txid, timestamp: it.timestamp }));
    const body = { epoch, lane: this.key, seq: Seq.of(this.seq + 1), prev: this.tip, head, sightings };
    const digest = batchDigest(this.chain, body);
    const batch: LaneBatch = { ...body, signature: this.signer.sign(digest) };
    assert(
      included.every((it) => it.timestamp > this.head && it.timestamp <= head),
      "S-1: timestamps must be above the previous head and at most the new head",
    );
    this.seq = body.seq;
    this.tip = digest;
    this.head = head;
    if (head > this.last) this.last = head;
    this.lastSentAt = now;
    return { batch, sighted: included };
  }
}
