/** L-9: what each payer has spent within a window that slides with consensus time (ADR 39). */
import { binary, must, Nanos, optional, subtractNanos, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { QUOTA_PERIOD } from "../../records/parameters.ts";
import { type HashSecret, KeyBytes, KeyCache, NO_KEYSPACE } from "../../store/key-table.ts";
import { UndoLog } from "../../store/undo-log.ts";
import { ChargeQueue } from "./charge-queue.ts";

/** "customers" is not a key. It names the budgets that a registrar's customers share (I-26). */
const KEY_KINDS = ["key", "recovery", "previous", "session", "machine", "validator", "customers"] as const;

/**
 * Identifies a quota. A participant has one per kind of key, so a stolen session key, for example, cannot use
 * up the quota of the key that would revoke it.
 */
export const payerSchema = tuple({
  account: acct,
  by: choice(KEY_KINDS),
});
export type Payer = ValueOf<typeof payerSchema>;

/** All unregistered keys share one quota (`undefined`), because new keys are free to create. */
export const chargedSchema = optional(payerSchema);
export type Charged = Payer | undefined;

/** A participant can have many sessions and machines. The keys of each kind share one quota. */
export function isShared({ by }: Payer): boolean {
  return by === "session" || by === "machine";
}

/** How many keys it takes to use up a shared quota. */
export const KEYS_PER_SHARED_QUOTA = 2;

/** The cost charged within the window to a quota, or to one key of a shared quota. */
interface Total {
  sum: number;
  /** For a key's total, the total of the quota that the key shares. */
  readonly shared: Total | undefined;
}

const sharingKey = tuple({ payer: payerSchema, sender: binary(32) });

export class QuotaUsage {
  private readonly lookupKey: KeyBytes;
  private readonly undo: UndoLog;
  private readonly totals = new KeyCache<Total>();
  private readonly unregistered: Total = { sum: 0, shared: undefined };
  private readonly charges = new ChargeQueue<Total>();
  private rotatedAt = Nanos.of(0n);
  private lastPayer: Payer | undefined;
  private lastTotal = this.unregistered;
  /**
   * The limit of one key in a shared quota. The quota's total counts each key only up to this limit, so a key
   * that overdraws cannot take the other keys' part.
   */
  private keyMax = 0;

  constructor(secret: HashSecret, undo: UndoLog = new UndoLog()) {
    this.undo = undo;
    this.lookupKey = new KeyBytes(secret);
  }

  /** The limit that `cost` would exceed, if any. `max` is the size of the payer's quota. */
  findExceeded(
    charged: Charged,
    sender: Uint8Array,
    cost: number,
    max: number,
  ): { readonly used: number; readonly max: number } | undefined {
    const total = this.totalOf(charged, sender);
    if (total.shared !== undefined) {
      this.setKeyMax(Math.floor(max / KEYS_PER_SHARED_QUOTA));
      if (total.sum + cost > this.keyMax) return { used: total.sum, max: this.keyMax };
    }
    const used = (total.shared ?? total).sum;
    return used + cost > max ? { used, max } : undefined;
  }

  add(charged: Charged, sender: Uint8Array, cost: number, time: Nanos): void {
    if (cost === 0) return;
    const total = this.totalOf(charged, sender);
    this.charge(total, cost);
    this.charges.push(total, cost, time);
    this.undo.recorder?.push(() => {
      this.charges.pop();
      this.refund(total, cost);
    });
  }

  /** Moves the window forward. Rolling back a transaction does not undo this, so a dry run must not call it (L-24). */
  advance(now: Nanos): void {
    const from = subtractNanos(now, QUOTA_PERIOD);
    this.charges.removeBefore(from, this.expire);
    // A total not looked up since the last `rotate` has no charges left in the window, so it can be evicted.
    if (from > this.rotatedAt) this.rotate(now);
  }

  private rotate(now: Nanos): void {
    const { rotatedAt } = this;
    this.undo.recorder?.push(this.totals.undoOfRotation());
    this.undo.recorder?.push(() => {
      this.rotatedAt = rotatedAt;
      this.lastPayer = undefined;
    });
    this.totals.rotate();
    this.rotatedAt = now;
    this.lastPayer = undefined;
  }

  private readonly expire = (total: Total, cost: number, time: bigint): void => {
    this.refund(total, cost);
    this.undo.recorder?.push(() => {
      this.charges.unshift(total, cost, time);
      this.charge(total, cost);
    });
  };

  private readonly charge = (total: Total, cost: number): void => {
    if (total.shared !== undefined)
      total.shared.sum += Math.min(total.sum + cost, this.keyMax) - Math.min(total.sum, this.keyMax);
    total.sum += cost;
  };

  private readonly refund = (total: Total, cost: number): void => this.charge(total, -cost);

  /** Recounts the window, so that the totals do not depend on when the limit changed or the node started. */
  private setKeyMax(keyMax: number): void {
    if (keyMax === this.keyMax) return;
    this.charges.forEach(this.refund);
    this.keyMax = keyMax;
    this.charges.forEach(this.charge);
  }

  /**
   * Remembers the last result, because a transaction is charged right after its quota is checked. Each
   * transaction has its own `Payer` object, so the same object implies the same sender.
   */
  private totalOf(charged: Charged, sender: Uint8Array): Total {
    if (charged === undefined) return this.unregistered;
    if (charged === this.lastPayer) return this.lastTotal;
    // The prefix of the lookup key tells the kinds of key apart.
    this.lookupKey.set(NO_KEYSPACE + 1 + KEY_KINDS.indexOf(charged.by), acct, charged.account);
    let total = this.findOrAdd(undefined);
    if (isShared(charged)) {
      this.lookupKey.set(NO_KEYSPACE, sharingKey, { payer: charged, sender });
      total = this.findOrAdd(total);
    }
    this.lastPayer = charged;
    this.lastTotal = total;
    return total;
  }

  private findOrAdd(shared: Total | undefined): Total {
    let index = this.totals.find(this.lookupKey);
    if (index < 0) index = this.totals.add(this.lookupKey, { sum: 0, shared });
    return must(this.totals.values[index], "a payer's total");
  }
}
