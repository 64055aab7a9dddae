import { bytesToKey, MILLISECOND, Nanos, SECOND } from "@touchmark/core";
import type { Committee, ValidatorKey } from "../protocol/committee.ts";
import type { Params } from "../protocol/params.ts";
import { compareTimes, maxTime, minTime } from "../protocol/time.ts";

interface Sample {
  /** The peer's clock minus the local clock. */
  readonly offset: bigint;
  /** Half the round trip. The real offset differs from `offset` by at most this much. */
  readonly error: bigint;
  readonly nonce: Nanos;
  readonly measuredAt: Nanos;
}

/** A slower round trip gives too imprecise an offset. A host that stalls repeatedly must allow more (P-9). */
export const ROUND_TRIP_MAX = 2n * SECOND;
/** The ping interval until the clock is confirmed. Peers respond to four pings per second. */
const UNCONFIRMED_PING_INTERVAL = 300n * MILLISECOND;

/**
 * S-7: estimates peers' clocks from their signed replies to pings, and decides whether they confirm the local
 * clock. Unlike batches, pings never pause.
 */
export class PeerClocks {
  private readonly params: Params;
  private readonly stallGrace: (now: Nanos) => bigint;
  private readonly samples = new Map<string, Sample>();
  /** The send times of the pings that may still get a response, oldest first. They are also the nonces. */
  private pings: readonly Nanos[] = [];
  /** Caches the reference offset, which is read after every input. */
  private cached: { f: number; from: bigint; until: bigint; offset: bigint | undefined } | undefined;
  /** Whether the replica may sign timestamps and lane heads. */
  isConfirmed = false;

  constructor(params: Params, stallGrace: (now: Nanos) => bigint = () => 0n) {
    this.params = params;
    this.stallGrace = stallGrace;
  }

  /** Returns the nonce for a new ping if one is due. */
  pingDue(now: Nanos, isUrgent = false): Nanos | undefined {
    if (now < this.nextPing(isUrgent)) return undefined;
    this.pings = [...this.pings.filter((it) => this.isAwaited(it, now)), now];
    return now;
  }

  private isAwaited(nonce: Nanos, now: Nanos): boolean {
    return now - nonce <= ROUND_TRIP_MAX + this.stallGrace(now);
  }

  nextPing(isUrgent = false): Nanos {
    const last = this.pings.at(-1);
    const { pingInterval } = this.params;
    const interval = isUrgent ? minTime<bigint>(UNCONFIRMED_PING_INTERVAL, pingInterval) : pingInterval;
    return Nanos.of(last === undefined ? 0n : last + interval);
  }

  /** E-1: drops former validators' clock samples. With them, more than f samples could be faulty. */
  keepOnly(keys: readonly ValidatorKey[]): void {
    const members = new Set(keys.map(bytesToKey));
    for (const key of this.samples.keys()) if (!members.has(key)) this.samples.delete(key);
    this.cached = undefined;
  }

  /** The local clock may have jumped, so no earlier measurement applies. */
  reset(): void {
    this.keepOnly([]);
    this.pings = [];
    this.isConfirmed = false;
  }

  onPong(peer: ValidatorKey, nonce: Nanos, time: Nanos, now: Nanos): void {
    if (!this.pings.includes(nonce) || !this.isAwaited(nonce, now)) return;
    const key = bytesToKey(peer);
    // Only the first response counts. A delayed replay would make the peer's clock appear slow.
    if ((this.samples.get(key)?.nonce ?? -1n) >= nonce) return;
    this.cached = undefined;
    const error = (now - nonce) / 2n;
    this.samples.set(key, { offset: time + error - now, error, nonce, measuredAt: now });
  }

  /**
   * Confirms the local clock if a quorum of validators' clocks agree with it. It then stays confirmed while
   * peers are down or lie, until f + 1 of them show that it is ahead.
   */
  review({ quorum, f }: Committee, isMember: boolean, now: Nanos): void {
    const { clockAheadMax } = this.params;
    let agreeing = isMember ? 1 : 0;
    let behind = 0;
    for (const { offset, error } of this.freshSamples(now)) {
      if (offset + error < -clockAheadMax) behind++;
      else if (offset - error <= clockAheadMax) agreeing++;
    }
    this.isConfirmed = agreeing >= quorum || (this.isConfirmed && behind <= f);
  }

  /** The (f + 1)-th highest recently measured peer clock. Some correct clock is at least this high. */
  reference(f: number, now: Nanos): Nanos | undefined {
    const offset = this.referenceOffset(f, now);
    if (offset === undefined) return undefined;
    // A Byzantine peer's offset may overflow the range of `Nanos`.
    return Nanos.of(minTime(maxTime(now + offset, 0n), Nanos.max));
  }

  private referenceOffset(f: number, now: Nanos): bigint | undefined {
    const { cached } = this;
    if (cached?.f === f && now >= cached.from && now <= cached.until) return cached.offset;
    const fresh = this.freshSamples(now);
    const offset = fresh.map((it) => it.offset).sort((a, b) => compareTimes(b, a))[f];
    const oldest = fresh.reduce((min, it) => minTime(min, it.measuredAt), now);
    this.cached = { f, from: now, until: oldest + this.params.clockSampleTtl, offset };
    return offset;
  }

  hasFreshSample(peer: ValidatorKey, now: Nanos): boolean {
    const sample = this.samples.get(bytesToKey(peer));
    return sample !== undefined && now - sample.measuredAt <= this.params.clockSampleTtl;
  }

  private freshSamples(now: Nanos): readonly Sample[] {
    return [...this.samples.values()].filter((it) => now - it.measuredAt <= this.params.clockSampleTtl);
  }
}
