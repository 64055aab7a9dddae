import type { Block, OrderedTransaction } from "@touchmark/consensus";
import { bytesToKey, MICROSECOND } from "@touchmark/core";
import type { OwnSend, SeenBatch } from "./batches.ts";
import { latest, nameOfTransaction } from "./helpers.ts";
import type { TimestampOf } from "./lane-timestamps.ts";
import { atEnd, type Property } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import { boundsOf, Claims } from "./timestamps.ts";
import { ARRIVALS_MAX, type Arrival, type SeenTransaction } from "./transactions.ts";
import type { ValidatorSet } from "./validator-sets.ts";

/** Checks fair ordering, as `findInversions` defines it, against the timestamps in correct lanes. */
export function orderingLinearizability(log: RunLog): Property {
  return atEnd("ordering-linearizability", () => findInversions(log, log.timestamps));
}

/**
 * Checks fair ordering against real arrival times. This catches bugs that the lanes' own timestamps hide,
 * such as timestamping after verification (S-1) or a joiner that gives old transactions new timestamps (E-1).
 */
export function orderingLinearizabilityArrivals(log: RunLog): Property {
  return atEnd("ordering-linearizability-arrivals", () => findInversions(log, arrivalTimestamps(log)));
}

/**
 * Finds violations of ordering linearizability: if correct validators all saw transaction A before any saw B,
 * then A precedes B, unless A had expired at the parent of B's block. Precisely, the rule applies if late(A)
 * < early(B), where `early` and `late` are the lowest and highest consensus timestamp that Byzantine lanes
 * could bring about (`TimestampBounds`).
 *
 * The consensus timestamps c then satisfy c(A) ≤ late(A) < early(B) ≤ c(B). So any horizon that covers B also
 * covers A, and O-3 sorts A first. It is enough to compare each B with the unordered A that has the smallest
 * `late`.
 */
export function findInversions(log: RunLog, timestampOf: TimestampOf): readonly string[] {
  const claims = new Claims(log, timestampOf);
  const violations: string[] = [];
  let horizon: bigint = log.setup.genesis.time;
  for (const { block } of log.deliveries.chain) {
    const set = log.sets.of(block.epoch);
    if (set === undefined) break;
    for (const transaction of block.transactions) {
      const inversion = findInversion(claims, set, timestampOf, block, transaction, horizon);
      if (inversion !== undefined) violations.push(inversion);
    }
    horizon = block.horizon;
  }
  return violations;
}

function findInversion(
  claims: Claims,
  set: ValidatorSet,
  timestampOf: TimestampOf,
  { height }: Block,
  { txid }: OrderedTransaction,
  parentHorizon: bigint,
): string | undefined {
  const key = bytesToKey(txid);
  claims.markOrdered(key);
  const { early } = boundsOf(set, timestampOf, key);
  const first = claims.firstOpen(set, parentHorizon);
  if (early === undefined || first === undefined || first.late >= early) return undefined;
  return (
    `${nameOfTransaction(txid)} at height ${height} was seen by no correct validator before ${early}, ` +
    `but precedes ${nameOfTransaction(first.key)}, which they had seen by ${first.late}`
  );
}

/**
 * Tolerance for comparing timestamps. A rejected transaction never appears in the lane, but can still push
 * the next timestamp back by 1 ns.
 */
const SLACK = MICROSECOND;
/** On a fast clock, verification times out early. So allow a timeout after 9/10 of `verifyTimeout`. */
const HOLD_TENTHS = 9n;

type OwnBatch = SeenBatch & { readonly own: OwnSend };

/**
 * Returns the timestamps that correct lanes should have assigned: the actual one, or the one implied by the
 * real arrival time if the actual one is too late.
 *
 * S-1 gives a first arrival max(clock, last + 1), where `last` is the lane's latest timestamp or head. No
 * event records when a head was set, so a timestamp directly after the previous head or sighting is always
 * accepted.
 *
 * The actual timestamp is also accepted if the first arrival does not count, because:
 * - it was lost in a crash before it became durable (S-3);
 * - the host adopted a snapshot before the timestamp was in a batch (S-1);
 * - it was outside the transaction's validity window (S-2 a);
 * - the host declined the transaction and sighted it later (S-2 b, S-6);
 * - the host had paused its lane because its clock was no longer confirmed (S-7);
 * - verification took too long and the body was dropped (S-1).
 */
export function arrivalTimestamps(log: RunLog): TimestampOf {
  const lanes = new Map<string, Map<string, bigint>>();
  for (const lane of log.batches.ownLanes) {
    lanes.set(lane, new LaneReplay(log).replay(log.batches.ownOf(lane)));
  }
  return (lane, transaction) => lanes.get(lane)?.get(transaction);
}

class LaneReplay {
  private readonly log: RunLog;
  private readonly timestamps = new Map<string, bigint>();
  /** The lane's latest timestamp or head. Undefined after a gap of batches that were never sent. */
  private last: bigint | undefined;
  private seq = 0;

  constructor(log: RunLog) {
    this.log = log;
    this.last = log.setup.genesis.time;
  }

  replay(batches: readonly OwnBatch[]): Map<string, bigint> {
    for (const seen of batches) {
      const { seq, head, sightings } = seen.batch;
      if (seq !== this.seq + 1) this.last = undefined;
      this.seq = seq;
      seen.transactions.forEach((key, i) => {
        const timestamp = sightings[i]?.timestamp;
        if (timestamp === undefined) return;
        const effective = this.effectiveTimestamp(key, timestamp, seen);
        if (!this.timestamps.has(key)) this.timestamps.set(key, effective);
        this.last = effective;
      });
      this.last = head;
    }
    return this.timestamps;
  }

  private effectiveTimestamp(key: string, timestamp: bigint, seen: OwnBatch): bigint {
    const transaction = this.log.transactions.get(key);
    if (transaction === undefined || this.last === undefined) return timestamp;
    if (timestamp <= this.last + 1n + SLACK) return timestamp;
    const all = transaction.arrivals.get(seen.own.host) ?? [];
    const arrivals = all.filter(
      (it) => it.order < seen.own.order && this.isEligible(it, transaction, seen.own),
    );
    const [first] = arrivals;
    if (first === undefined || timestamp <= first.expected + SLACK) return timestamp;
    if (all.length > ARRIVALS_MAX || this.isExcused(first, transaction, seen.own)) return timestamp;
    return this.matchesLaterArrival(arrivals, timestamp, seen) ? timestamp : first.expected;
  }

  private isEligible(arrival: Arrival, { submitted }: SeenTransaction, own: OwnSend): boolean {
    if (arrival.incarnation !== own.incarnation) return false;
    if (submitted === undefined) return true;
    const { expected } = arrival;
    return expected < submitted.validUntil && submitted.validUntil <= expected + this.log.setup.params.ttl;
  }

  private isExcused(first: Arrival, transaction: SeenTransaction, own: OwnSend): boolean {
    const isBetween = (order: number): boolean => order > first.order && order < own.order;
    const declined = transaction.declined.get(own.host) ?? [];
    const { transactions } = this.log;
    return [...declined, ...transactions.clockStopsOf(own.host), ...transactions.adoptionsOf(own.host)].some(
      isBetween,
    );
  }

  /**
   * Whether the timestamp matches a later arrival, and the earlier ones may have timed out in verification.
   */
  private matchesLaterArrival(
    arrivals: readonly Arrival[],
    timestamp: bigint,
    { own, batch }: OwnBatch,
  ): boolean {
    const hold = this.log.setup.params.verifyTimeout;
    const clock = latest(own.clockSeen, batch.head);
    const isDropped = (it: Arrival): boolean =>
      (own.at - it.at) * 10n >= hold * HOLD_TENTHS || clock - it.expected >= hold;
    for (const arrival of arrivals.slice(1)) {
      const distance = timestamp - arrival.expected;
      if (distance > SLACK || distance < -SLACK) continue;
      return arrivals.filter((it) => it.order < arrival.order).every(isDropped);
    }
    return false;
  }
}
