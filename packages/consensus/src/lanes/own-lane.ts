import { assert, type Digest, type Epoch, Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import { isValidatorKey, type ValidatorKey } from "../committee.ts";
import type { LaneBatch } from "../messages.ts";
import type { Params } from "../params.ts";
import { batchDigest, type Chain, type DigestSigner } from "../signing.ts";
import type { TransactionRecord } from "../transactions.ts";

export interface Ready {
  readonly record: TransactionRecord;
  readonly timestamp: Nanos;
}

const SIGHTING_BYTES_MAX = 45;

/**
 * The lane that this replica signs: the log of "I first held this transaction in full at that stamp".
 *
 * A stamp is taken on arrival, before verification; a sighting goes out after it. So the lane's promise (its
 * head) must stay below every arrival that is still being verified, or a slow verification would turn into
 * a broken promise.
 */
export class OwnLane {
  private readonly chain: Chain;
  private readonly params: Params;
  private readonly signer: DigestSigner;
  readonly key: ValidatorKey;
  /** S-1: no later stamp may be at or below this. */
  private last: Nanos;
  private seq = Seq.of(0);
  private tip: Digest = ZERO_DIGEST;
  private head: Nanos;
  /** The stamps of what arrived and isn't judged yet, in their order. */
  private readonly pending = new Map<number, Nanos>();
  /** Judged good, not yet in a batch. */
  private readonly ready: Ready[] = [];
  lastSentAt: Nanos | undefined;

  constructor(chain: Chain, params: Params, signer: DigestSigner, genesisTime: Nanos) {
    const key = signer.publicKey;
    assert(isValidatorKey(key), "a lane's key is 32 bytes");
    this.chain = chain;
    this.params = params;
    this.signer = signer;
    this.key = key;
    this.last = genesisTime;
    this.head = genesisTime;
  }

  /** S-3: goes on behind the newest batch that was signed before the restart. */
  resume(newest: LaneBatch): void {
    this.seq = newest.seq;
    this.tip = batchDigest(this.chain, newest);
    this.head = newest.head;
    if (newest.head > this.last) this.last = newest.head;
  }

  /** What arrived and isn't judged yet counts as never held. */
  abandon(): readonly number[] {
    const refs = [...this.pending.keys()];
    this.pending.clear();
    return refs;
  }

  /** S-1: the stamp of something that arrives now. */
  timestamp(now: Nanos): Nanos {
    const next = this.last + 1n;
    this.last = now > next ? now : Nanos.of(next);
    return this.last;
  }

  arrived(ref: number, now: Nanos): void {
    this.pending.set(ref, this.timestamp(now));
  }

  /** The stamp of what was under verification; none if it took too long and was dropped. */
  judged(ref: number): Nanos | undefined {
    const timestamp = this.pending.get(ref);
    this.pending.delete(ref);
    return timestamp;
  }

  /** S-1: what is unverified for too long counts as never held, so that it can't hold the promise back. */
  dropOverdue(now: Nanos): readonly number[] {
    const overdue: number[] = [];
    for (const [ref, timestamp] of this.pending) {
      if (now - timestamp <= this.params.verifyHold) break;
      overdue.push(ref);
      this.pending.delete(ref);
    }
    return overdue;
  }

  private get oldestPending(): Nanos | undefined {
    for (const timestamp of this.pending.values()) return timestamp;
    return undefined;
  }

  /** When the oldest unverified arrival is dropped. */
  get nextOverdue(): Nanos | undefined {
    const oldest = this.oldestPending;
    return oldest === undefined ? undefined : Nanos.of(oldest + this.params.verifyHold + 1n);
  }

  sight(record: TransactionRecord, timestamp: Nanos): void {
    // Verification may finish out of order; a batch goes by stamps.
    let at = this.ready.length;
    while (at > 0 && (this.ready[at - 1]?.timestamp ?? 0n) > timestamp) at--;
    this.ready.splice(at, 0, { record, timestamp });
  }

  /** The last arrival that is fully judged: nothing at or below it is open. */
  private get judgedUntil(): Nanos | undefined {
    const oldest = this.oldestPending;
    return oldest === undefined ? undefined : Nanos.of(oldest - 1n);
  }

  /** Whether a sighting could go out now. */
  get hasSightings(): boolean {
    const [first] = this.ready;
    const until = this.judgedUntil;
    return first !== undefined && (until === undefined || first.timestamp <= until);
  }

  get isFull(): boolean {
    return this.ready.length >= this.sightingsMax;
  }

  private get sightingsMax(): number {
    return Math.min(
      this.params.batchSightingsMax,
      Math.floor(this.params.batchBytesMax / SIGHTING_BYTES_MAX),
    );
  }

  get pendingCount(): number {
    return this.pending.size;
  }

  /**
   * S-1, S-7: the next batch, signed; none if the promise can't move. The head is the time, or what the
   * others have promised already if that is later, but below whatever is still under verification.
   */
  seal(
    epoch: Epoch,
    now: Nanos,
    foreignHead: Nanos,
  ): { batch: LaneBatch; sighted: readonly Ready[] } | undefined {
    const until = this.judgedUntil;
    const taken: Ready[] = [];
    for (const it of this.ready) {
      if (taken.length >= this.sightingsMax || (until !== undefined && it.timestamp > until)) break;
      taken.push(it);
    }
    const rest = this.ready[taken.length];
    let head = now > foreignHead ? now : foreignHead;
    if (this.last > head) head = this.last;
    if (until !== undefined && until < head) head = until;
    // A batch that is full leaves sightings behind, whose stamps the head may not pass.
    if (rest !== undefined && rest.timestamp <= head) head = Nanos.of(rest.timestamp - 1n);
    if (head <= this.head) return undefined;
    this.ready.splice(0, taken.length);
    const sightings = taken.map((it) => ({ txid: it.record.txid, timestamp: it.timestamp }));
    const body = { epoch, lane: this.key, seq: Seq.of(this.seq + 1), prev: this.tip, head, sightings };
    const digest = batchDigest(this.chain, body);
    const batch: LaneBatch = { ...body, signature: this.signer.sign(digest) };
    assert(
      taken.every((it) => it.timestamp > this.head && it.timestamp <= head),
      "S-1: stamps lie between the heads",
    );
    this.seq = body.seq;
    this.tip = digest;
    this.head = head;
    if (head > this.last) this.last = head;
    this.lastSentAt = now;
    return { batch, sighted: taken };
  }
}
