/** L-9: what each payer has spent within a window that slides with consensus time. */
import { binary, must, Nanos, optional, subtractNanos, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "../../records/fields.ts";
import { acct, type Participant } from "../../records/identity.ts";
import { QUOTA_PERIOD } from "../../records/parameters.ts";
import { type HashSecret, KeyBytes, KeyCache, NO_KEYSPACE } from "../../store/key-table.ts";
import { UndoLog } from "../../store/undo-log.ts";
import { ChargeQueue } from "./charge-queue.ts";

/**
 * Four are not keys. A registrar's "customers" share limits (I-26). The others are budgets: "renewals" (L-55),
 * "queue" (L-102) and "notices" (RC-12).
 */
const KEY_KINDS = [
  "key",
  "recovery",
  "previous",
  "session",
  "machine",
  "validator",
  "customers",
  "staff",
  "appointee",
  "renewals",
  "queue",
  "notices",
] as const;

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

/** A participant can have many sessions, machines and managed accounts. The keys of each kind share one quota. */
export function isShared({ by }: Payer): boolean {
  return by === "session" || by === "machine" || isManaged({ by });
}

/** I-30: managed accounts that the company's key, or an administrator, has appointed. */
export function isManaged({ by }: Pick<Payer, "by">): boolean {
  return by === "staff" || by === "appointee";
}

/** How many keys it takes to use up a shared quota. */
export const KEYS_PER_SHARED_QUOTA = 2;

/** Accounts that were never verified are free to create, so they share a total. */
export const groupSchema = tuple({ payer: chargedSchema });
export type Group = ValueOf<typeof groupSchema>;

/** A registrar's customers form a group. Accounts that registered themselves share with unregistered keys. */
export function groupOf(participant: Participant | undefined): Group | undefined {
  if (participant === undefined || participant.memberSince !== undefined) return undefined;
  return { payer: participant.registrar && { account: participant.registrar, by: "customers" } };
}

/** A quota's size, and the cost charged to it within the window. */
export type Usage = Readonly<Record<"used" | "max", number>>;

/** The quota that has less left. */
export function tighterOf(a: Usage, b: Usage): Usage {
  return a.max - a.used <= b.max - b.used ? a : b;
}

/** `reduced` covers a purchase. `minimal` covers a sign-in and a payment. */
export const CUSTOMER_QUOTA = { full: 2_000, reduced: 100, minimal: 10 } as const;

/** A customer's quota shrinks as its group's total fills, but never to zero, so others cannot lock it out. */
export function customerQuota({ used, max }: Usage): number {
  if (2 * used < max) return CUSTOMER_QUOTA.full;
  return used < max ? CUSTOMER_QUOTA.reduced : CUSTOMER_QUOTA.minimal;
}

const OVERDRAFT_MAX = 2_000;

/**
 * The cost at which a transaction is stopped. It may overdraw a little. Otherwise each retry would waste the quota
 * that had just become free, and the transaction would never complete.
 */
export function workAllowance({ used, max }: Usage): number {
  return Math.max(max - used, Math.min(max, OVERDRAFT_MAX));
}

/** The cost charged within the window to a quota, or to one key of a shared quota. */
interface Total {
  sum: number;
  /** For a key's total, the total of the quota that the key shares. */
  readonly shared: Total | undefined;
  /**
   * The limit of one key in a shared quota. The quota's total counts each key only up to this limit, so a key
   * that overdraws cannot take the other keys' part.
   */
  keyMax: number;
  /** The keys of a shared quota that have charges in the window. */
  keys: Set<Total> | undefined;
}

function newTotal(shared: Total | undefined): Total {
  return { sum: 0, shared, keyMax: 0, keys: undefined };
}

/** Counts again, so that the total does not depend on when the limit changed or the node started. */
function setKeyMax(shared: Total, keyMax: number): void {
  if (keyMax === shared.keyMax) return;
  shared.keyMax = keyMax;
  shared.sum = 0;
  for (const { sum } of shared.keys ?? []) shared.sum += Math.min(sum, keyMax);
}

/** A negative cost is a refund. */
function charge(total: Total, cost: number): void {
  const { shared, sum } = total;
  total.sum += cost;
  if (shared === undefined) return;
  shared.sum += Math.min(total.sum, shared.keyMax) - Math.min(sum, shared.keyMax);
  shared.keys ??= new Set();
  if (total.sum === 0) shared.keys.delete(total);
  else shared.keys.add(total);
}

const sharingKey = tuple({ payer: payerSchema, sender: binary(32) });

export class QuotaUsage {
  private readonly lookupKey: KeyBytes;
  private readonly undo: UndoLog;
  private readonly totals = new KeyCache<Total>();
  private readonly unregistered = newTotal(undefined);
  private readonly charges = new ChargeQueue<Total>();
  private rotatedAt = Nanos.of(0n);
  private lastPayer: Payer | undefined;
  private lastTotal = this.unregistered;

  constructor(secret: HashSecret, undo: UndoLog = new UndoLog()) {
    this.undo = undo;
    this.lookupKey = new KeyBytes(secret);
  }

  /** The usage of the payer's quota of size `max`, or of the sender's part if that has less left. */
  usageOf(charged: Charged, sender: Uint8Array, max: number): Usage {
    const total = this.totalOf(charged, sender);
    if (total.shared === undefined) return { used: total.sum, max };
    setKeyMax(total.shared, Math.floor(max / KEYS_PER_SHARED_QUOTA));
    return tighterOf({ used: total.sum, max: total.shared.keyMax }, { used: total.shared.sum, max });
  }

  /** The cost charged to all keys of the payer's kind. Call `usageOf` first, which sets each key's limit. */
  usedBy(charged: Charged, sender: Uint8Array): number {
    const total = this.totalOf(charged, sender);
    return (total.shared ?? total).sum;
  }

  add(charged: Charged, sender: Uint8Array, cost: number, time: Nanos): void {
    if (cost === 0) return;
    const total = this.totalOf(charged, sender);
    charge(total, cost);
    this.charges.push(total, cost, time);
    this.undo.recorder?.push(() => {
      this.charges.pop();
      charge(total, -cost);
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
    charge(total, -cost);
    this.undo.recorder?.push(() => {
      this.charges.unshift(total, cost, time);
      charge(total, cost);
    });
  };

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
    if (index < 0) index = this.totals.add(this.lookupKey, newTotal(shared));
    return must(this.totals.values[index], "a payer's total");
  }
}
