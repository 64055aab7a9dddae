import { bytesToKey, type Duration, durationBetween, Nanos } from "@touchmark/core";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { Params } from "../protocol/params.ts";
import { compareTimes, maxTime, minTime } from "../protocol/time.ts";

interface Offset {
  /** The peer's clock minus the local clock. */
  readonly offset: bigint;
  readonly measuredAt: Nanos;
}

/** A slower round trip gives too imprecise an offset. */
const ROUND_TRIP_MAX = 2_000_000_000n;

/** S-7: estimates peers' clocks from their signed replies to pings. Unlike batches, pings never pause. */
export class PeerClocks {
  private readonly params: Params;
  private readonly offsets = new Map<string, Offset>();
  /** The send time of the last ping, which is also its nonce. */
  private lastPing: Nanos | undefined;
  /** Caches the reference offset, which is read after every input. */
  private cached: { f: number; from: bigint; until: bigint; offset: bigint | undefined } | undefined;

  constructor(params: Params) {
    this.params = params;
  }

  /** Returns the nonce for a new ping if one is due. */
  pingDue(now: Nanos): Nanos | undefined {
    if (this.lastPing !== undefined && now < this.lastPing + this.params.pingInterval) return undefined;
    this.lastPing = now;
    return now;
  }

  get nextPing(): Nanos {
    return this.lastPing === undefined ? Nanos.of(0n) : Nanos.of(this.lastPing + this.params.pingInterval);
  }

  /** E-1: drops former validators' clock samples. With them, more than f samples could be faulty. */
  keepOnly(keys: readonly ValidatorKey[]): void {
    const members = new Set(keys.map(bytesToKey));
    for (const key of this.offsets.keys()) if (!members.has(key)) this.offsets.delete(key);
    this.cached = undefined;
  }

  onPong(peer: ValidatorKey, nonce: Nanos, time: Nanos, now: Nanos): void {
    if (this.lastPing !== nonce) return;
    const roundTrip = now - nonce;
    if (roundTrip < 0n || roundTrip > ROUND_TRIP_MAX) return;
    const key = bytesToKey(peer);
    // Only the first response counts. A delayed replay would make the peer's clock appear slow.
    if ((this.offsets.get(key)?.measuredAt ?? -1n) >= nonce) return;
    this.cached = undefined;
    this.offsets.set(key, { offset: time + roundTrip / 2n - now, measuredAt: now });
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
    if (cached !== undefined && cached.f === f && now >= cached.from && now <= cached.until) {
      return cached.offset;
    }
    const fresh: bigint[] = [];
    let oldest: bigint = now;
    let isCacheable = true;
    for (const { offset, measuredAt } of this.offsets.values()) {
      const age = now - measuredAt;
      if (age < 0n) isCacheable = false;
      if (age < 0n || age > this.params.clockSampleTtl) continue;
      fresh.push(offset);
      if (measuredAt < oldest) oldest = measuredAt;
    }
    fresh.sort((a, b) => compareTimes(b, a));
    const offset = fresh[f];
    this.cached = isCacheable
      ? { f, from: now, until: oldest + this.params.clockSampleTtl, offset }
      : undefined;
    return offset;
  }

  /** How far the local clock is ahead of `reference`, if that exceeds `clockAheadMax` (S-7). */
  ahead(f: number, now: Nanos): Duration | undefined {
    const reference = this.reference(f, now);
    if (reference === undefined || now <= reference + this.params.clockAheadMax) return undefined;
    return durationBetween(reference, now);
  }
}
