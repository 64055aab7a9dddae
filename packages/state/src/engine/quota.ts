/** L-9: what each payer has spent within a window that slides with consensus time (ADR 39). */
import { binary, must, Nanos, optional, subtractNanos, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "../records/fields.ts";
import { acct } from "../records/identity.ts";
import { QUOTA_PERIOD } from "../records/parameters.ts";
import { type HashSecret, KeyBytes, KeyCache } from "../store/key-table.ts";

/**
 * Identifies a quota. A participant has one per kind of key, so a stolen session key, for example, cannot use
 * up the quota of the key that would revoke it.
 */
const payer = tuple({
  account: acct,
  by: choice(["key", "recovery", "previous", "session", "machine", "validator"]),
});
export type Payer = ValueOf<typeof payer>;

/** All unregistered keys share one quota (`undefined`), because new keys are free to create. */
export const chargedSchema = optional(payer);
export type Charged = Payer | undefined;

/** A participant can have many sessions and machines. The keys of each kind share one quota. */
function isShared(charged: Charged): boolean {
  return charged?.by === "session" || charged?.by === "machine";
}

/** How many keys it takes to use up a shared quota. */
const KEYS_PER_SHARED_QUOTA = 2;

interface Total {
  sum: number;
}

/** The totals that a transaction is charged to. `key` exists only in a shared quota. */
interface Totals {
  readonly quota: Total;
  readonly key: Total | undefined;
}

interface Charge {
  readonly totals: Totals;
  readonly cost: number;
  readonly time: Nanos;
}

/** Expired charges are removed from `charges` in bulk, once there are at least this many. */
const COMPACT_AFTER = 4_096;
const totalKey = tuple({ charged: chargedSchema, sender: optional(binary(32)) });
/** The key prefix for in-memory tables, which belong to no keyspace. */
export const NO_KEYSPACE = 0;

export class QuotaUsage {
  private readonly lookupKey: KeyBytes;
  private readonly totals = new KeyCache<Total>();
  private rotatedAt = Nanos.of(0n);
  private charges: Charge[] = [];
  private first = 0;
  private last: { readonly charged: Charged; readonly totals: Totals } | undefined;
  /**
   * The limit of one key in a shared quota. The quota's total counts each key only up to this limit, so a key
   * that overdraws cannot take the other keys' part.
   */
  private keyMax = 0;

  constructor(secret: HashSecret) {
    this.lookupKey = new KeyBytes(secret);
  }

  /** The limit that `cost` would exceed, if any. `max` is the size of the payer's quota. */
  findExceeded(
    charged: Charged,
    sender: Uint8Array,
    cost: number,
    max: number,
  ): { readonly used: number; readonly max: number } | undefined {
    const { quota, key } = this.totalsOf(charged, sender);
    if (key !== undefined) {
      this.setKeyMax(Math.floor(max / KEYS_PER_SHARED_QUOTA));
      if (key.sum + cost > this.keyMax) return { used: key.sum, max: this.keyMax };
    }
    return quota.sum + cost > max ? { used: quota.sum, max } : undefined;
  }

  add(charged: Charged, sender: Uint8Array, cost: number, time: Nanos): void {
    if (cost === 0) return;
    const totals = this.totalsOf(charged, sender);
    this.adjust(totals, cost);
    this.charges.push({ totals, cost, time });
  }

  /** Moves the window forward. This cannot be undone, so a dry run must not call it (L-24). */
  advance(now: Nanos): void {
    const from = subtractNanos(now, QUOTA_PERIOD);
    this.slide(from);
    // A total not looked up since the last `rotate` has no charges left in the window, so it can be evicted.
    if (from > this.rotatedAt) {
      this.totals.rotate();
      this.rotatedAt = now;
      this.last = undefined;
    }
  }

  private adjust({ quota, key }: Totals, change: number): void {
    if (key === undefined) {
      quota.sum += change;
      return;
    }
    quota.sum += Math.min(key.sum + change, this.keyMax) - Math.min(key.sum, this.keyMax);
    key.sum += change;
  }

  /** Recounts the window, so that the totals do not depend on when the limit changed or the node started. */
  private setKeyMax(keyMax: number): void {
    if (keyMax === this.keyMax) return;
    const current = this.charges.slice(this.first);
    for (const { totals, cost } of current) this.adjust(totals, -cost);
    this.keyMax = keyMax;
    for (const { totals, cost } of current) this.adjust(totals, cost);
  }

  /**
   * Remembers the last result, because a transaction is charged right after its quota is checked. Each
   * transaction has its own `Payer` object, so the same object implies the same sender.
   */
  private totalsOf(charged: Charged, sender: Uint8Array): Totals {
    if (this.last !== undefined && this.last.charged === charged) return this.last.totals;
    const quota = this.totalOf(charged, undefined);
    const totals = { quota, key: isShared(charged) ? this.totalOf(charged, sender) : undefined };
    this.last = { charged, totals };
    return totals;
  }

  private totalOf(charged: Charged, sender: Uint8Array | undefined): Total {
    this.lookupKey.set(NO_KEYSPACE, totalKey, { charged, sender });
    let index = this.totals.find(this.lookupKey);
    if (index < 0) index = this.totals.add(this.lookupKey, { sum: 0 });
    return must(this.totals.values[index], "a payer's total");
  }

  private slide(from: Nanos): void {
    for (let charge = this.charges[this.first]; charge !== undefined && charge.time < from; ) {
      this.adjust(charge.totals, -charge.cost);
      this.first++;
      charge = this.charges[this.first];
    }
    if (this.first < COMPACT_AFTER || this.first * 2 < this.charges.length) return;
    this.charges = this.charges.slice(this.first);
    this.first = 0;
  }
}
