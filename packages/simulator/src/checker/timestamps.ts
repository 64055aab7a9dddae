import { compareBigints } from "./helpers.ts";
import type { TimestampOf } from "./lane-timestamps.ts";
import type { RunLog } from "./run-log.ts";
import type { ValidatorSet } from "./validator-sets.ts";

/** The timestamps that the correct validators of a set gave a transaction, sorted. */
function timestampsIn(set: ValidatorSet, timestampOf: TimestampOf, transaction: string): readonly bigint[] {
  const timestamps: bigint[] = [];
  for (const lane of set.correct) {
    const timestamp = timestampOf(lane, transaction);
    if (timestamp !== undefined) timestamps.push(timestamp);
  }
  return timestamps.sort(compareBigints);
}

/**
 * Bounds on a transaction's consensus timestamp c that no Byzantine lane can move: early ≤ c ≤ late. Let b be
 * the actual number of Byzantine validators, and a correct timestamp one from a correct lane.
 *
 * - `early` is the (f + 1 − b)-th smallest correct timestamp, because at most b of the f + 1 smallest are
 *   Byzantine.
 * - `late` is the (2f + 1)-th smallest correct timestamp. A cut may leave out f of those lanes, but f + 1
 *   remain.
 *
 * With n = 3f + 1 and b = f these are the lowest and highest correct timestamps. Both are undefined if b > f.
 * `late` is also undefined if too few correct lanes sighted the transaction.
 */
export interface TimestampBounds {
  readonly early: bigint | undefined;
  readonly late: bigint | undefined;
}

export function boundsOf(set: ValidatorSet, timestampOf: TimestampOf, transaction: string): TimestampBounds {
  if (set.byzantine > set.f) return { early: undefined, late: undefined };
  const timestamps = timestampsIn(set, timestampOf, transaction);
  return { early: timestamps[set.f - set.byzantine], late: timestamps[2 * set.f] };
}

/** A transaction that enough correct validators sighted to guarantee it a position in the order. */
export interface Claim {
  readonly key: string;
  /** Upper bound of its consensus timestamp. See `TimestampBounds`. */
  readonly late: bigint;
  readonly validUntil: bigint;
}

/**
 * Tracks the transactions that any block with horizon ≥ `late` must contain, unless they are already ordered
 * or expired. It skips a transaction if too few correct lanes sighted it, or if a correct lane sighted it
 * outside its validity window (S-2 a).
 */
export class Claims {
  private readonly log: RunLog;
  private readonly timestampOf: TimestampOf;
  private readonly ordered = new Set<string>();
  private readonly bySet = new Map<number, { readonly list: readonly Claim[]; at: number }>();

  constructor(log: RunLog, timestampOf: TimestampOf) {
    this.log = log;
    this.timestampOf = timestampOf;
  }

  markOrdered(key: string): void {
    this.ordered.add(key);
  }

  isOrdered(key: string): boolean {
    return this.ordered.has(key);
  }

  /** The unordered, unexpired claim with the smallest `late`. Later calls resume the search from it. */
  firstOpen(set: ValidatorSet, parentHorizon: bigint): Claim | undefined {
    const claims = this.bySet.get(set.epoch) ?? { list: this.claimsFor(set), at: 0 };
    this.bySet.set(set.epoch, claims);
    const isClosed = (it: Claim): boolean => this.ordered.has(it.key) || it.validUntil <= parentHorizon;
    let first = claims.list[claims.at];
    while (first !== undefined && isClosed(first)) first = claims.list[++claims.at];
    return first;
  }

  private claimsFor(set: ValidatorSet): readonly Claim[] {
    const { ttl } = this.log.setup.params;
    const claims: Claim[] = [];
    for (const { key, submitted } of this.log.transactions.all) {
      const { late } = boundsOf(set, this.timestampOf, key);
      if (late === undefined || submitted === undefined) continue;
      const { validUntil } = submitted;
      const isAdmissible = (timestamp: bigint): boolean =>
        timestamp < validUntil && validUntil <= timestamp + ttl;
      if (timestampsIn(set, this.log.timestamps, key).every(isAdmissible)) {
        claims.push({ key, late, validUntil });
      }
    }
    return claims.sort((a, b) => compareBigints(a.late, b.late) || (a.key < b.key ? -1 : 1));
  }
}
