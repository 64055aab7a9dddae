/**
 * N-650: applies the storage budgets (L-55) before a transaction is stored. The ledger counts only executed
 * transactions, so the node keeps its own level for each budget, which also counts those that are still pending
 * or are never ordered. That level is raised to the ledger's from time to time, so a restart does not reset it.
 */

import { type BudgetPort, type Charge, type Denial, mayBeSighted, type Validity } from "@touchmark/consensus";
import { bytesToKey, MINUTE, must, type Nanos, type Schema, SECOND } from "@touchmark/core";
import {
  type Allowance,
  type Budget,
  budgetUsage,
  CLIENT_LEVEL_MAX,
  type Envelope,
  envelopeSchema,
  LEVEL_MAX,
  levelOfBytes,
  type Registry,
  reserveShareOfBody,
  SMALL_BUDGET_BYTES,
  selectBudgets,
  senderOf,
  storeKey,
  transactionPrefix,
  validUntilOf,
} from "@touchmark/engine";

/** The latest executed state. */
export interface BudgetLedger {
  /** Returns the sender's allowance, or undefined if the state does not accept the sender. */
  allowanceOf(sender: Uint8Array): Allowance | undefined;
  /** The budget's level at the time of the latest block. */
  budgetLevel(budget: Budget): bigint;
  /** L-100: the total of the budget's charges that an import allowance has paid instead. */
  refundedBytes(budget: Budget): number;
}

export interface SenderBudgetsOptions {
  readonly chainId: string;
  readonly registry: Registry;
  readonly params: Validity;
  readonly ledger: BudgetLedger;
  now(): Nanos;
  /** A monotonic clock, so that a wrong wall clock neither empties nor fills the budgets. */
  elapsed(): bigint;
}

interface Bucket {
  /** When the level reaches zero, on the monotonic clock. */
  emptyAt: bigint;
  /** How much has been charged since the ledger's level was read. */
  chargedSinceRead: bigint;
  /** The ledger's `refundedBytes` when they were last applied. */
  refundedBytes?: number;
  readAt?: bigint;
}

/** The ledger's level is read again after charges of this size. It also counts receipts and new state. */
const LEDGER_READ_INTERVAL = MINUTE;
/** A full bucket gets no charges, so it is read by time. Otherwise its refunds would not arrive. */
const FULL_READ_INTERVAL = SECOND;
/**
 * Below this level a sender does not need its refunds, which saves a database read. An old refund can therefore
 * cancel newer charges, but only once, only about this much, and never below the ledger's level.
 */
const REFUND_READ_LEVEL = 2n * MINUTE;
const EVICTION_INTERVAL = MINUTE;
/** Up to this many buckets are kept even if they are empty, because creating one costs a database read. */
const BUCKETS_KEPT = 16_384;
/** An unknown sender's transaction is only written to the WAL, together with a record of this size. */
const WAL_RECORD_BYTES = 256;
const UNKNOWN_SENDERS = { bytesPerDay: SMALL_BUDGET_BYTES };

const OVER_BUDGET: Denial = { status: "rejected", code: "BUDGET_EXCEEDED" };
const OUTSIDE_WINDOW: Denial = { status: "rejected", code: "OUTSIDE_WINDOW" };
/** The sender may be known after the next block, so its client should try again. */
const BUSY: Denial = { status: "busy" };

/** S-2 (a): the widest validity, which applies once f + 1 lanes carry a transaction. */
const WIDELY_CARRIED = { carriers: 1, f: 0 };

/** What a transaction adds to the level of each bucket that pays for it. */
type Costs = readonly { readonly bucket: Bucket; readonly level: bigint }[];

function levelAt({ emptyAt }: Bucket, now: bigint): bigint {
  return emptyAt > now ? emptyAt - now : 0n;
}

export class SenderBudgets implements BudgetPort<Uint8Array> {
  private readonly options: SenderBudgetsOptions;
  private readonly chainPrefix: Uint8Array;
  private readonly envelope: Schema<Envelope>;
  private readonly buckets = new Map<string, Bucket>();
  /** The ledger returns the same budgets for each transaction of a sender, and encoding an id is slow. */
  private readonly names = new WeakMap<Budget, string>();
  /** Keys cost nothing to create, so all unknown senders share one budget. */
  private readonly unknown: Bucket = { emptyAt: 0n, chargedSinceRead: 0n };
  private evictedAt = 0n;

  constructor(options: SenderBudgetsOptions) {
    this.options = options;
    this.envelope = envelopeSchema(options.registry);
    this.chainPrefix = transactionPrefix(options.chainId);
  }

  check(body: Uint8Array): Denial | undefined {
    const costs = this.costsOf(body, CLIENT_LEVEL_MAX, this.options.elapsed());
    return "status" in costs ? costs : undefined;
  }

  charge(body: Uint8Array, source: "client" | "peer"): Charge | Denial {
    // Anyone can resend another sender's expired transactions, so they must be neither stored nor charged.
    const validUntil = must(validUntilOf(body), "the validity of a verified transaction");
    if (!mayBeSighted(validUntil, this.options.now(), this.options.params, WIDELY_CARRIED)) {
      return OUTSIDE_WINDOW;
    }
    const now = this.options.elapsed();
    const costs = this.costsOf(body, source === "client" ? CLIENT_LEVEL_MAX : LEVEL_MAX, now);
    if ("status" in costs) return costs;
    for (const { bucket, level } of costs) {
      bucket.emptyAt = now + levelAt(bucket, now) + level;
      bucket.chargedSinceRead += level;
    }
    const refund = (): void => {
      for (const { bucket, level } of costs) bucket.emptyAt -= level;
    };
    return { status: "charged", refund };
  }

  private costsOf(body: Uint8Array, levelMax: bigint, now: bigint): Costs | Denial {
    this.evictEmpty(now);
    const sender = must(senderOf(this.chainPrefix, body), "the sender of a queued transaction");
    const { registry, ledger } = this.options;
    const allowance = ledger.allowanceOf(sender);
    if (allowance === undefined) {
      const level = levelOfBytes(UNKNOWN_SENDERS, body.length + WAL_RECORD_BYTES);
      return levelAt(this.unknown, now) <= levelMax ? [{ bucket: this.unknown, level }] : BUSY;
    }
    const budgets = selectBudgets(allowance, {
      levelMax,
      levelOf: (it) => levelAt(this.bucketOf(it, now), now),
      reserveShare: () => reserveShareOfBody(registry, this.envelope, body),
    });
    const bytes = body.length + allowance.overhead;
    return (
      budgets?.map((it) => ({ bucket: this.bucketOf(it, now), level: levelOfBytes(it, bytes) })) ??
      OVER_BUDGET
    );
  }

  /** A budget whose size has changed gets a new bucket, which starts at the ledger's level. */
  private bucketOf(budget: Budget, now: bigint): Bucket {
    const name =
      this.names.get(budget) ?? `${budget.bytesPerDay} ${bytesToKey(storeKey(budgetUsage, budget.id))}`;
    this.names.set(budget, name);
    let bucket = this.buckets.get(name);
    if (bucket === undefined) {
      bucket = { emptyAt: now, chargedSinceRead: LEDGER_READ_INTERVAL };
      this.buckets.set(name, bucket);
    }
    const isStale =
      levelAt(bucket, now) > CLIENT_LEVEL_MAX && now - (bucket.readAt ?? now) >= FULL_READ_INTERVAL;
    if (isStale || bucket.chargedSinceRead >= LEDGER_READ_INTERVAL) {
      if (levelAt(bucket, now) > REFUND_READ_LEVEL) this.applyRefunds(bucket, budget);
      const emptyAt = now + this.options.ledger.budgetLevel(budget);
      if (emptyAt > bucket.emptyAt) bucket.emptyAt = emptyAt;
      bucket.chargedSinceRead = 0n;
      bucket.readAt = now;
    }
    return bucket;
  }

  /** Only execution shows whether an import allowance pays, so the charge is returned afterwards. */
  private applyRefunds(bucket: Bucket, budget: Budget): void {
    const refunded = this.options.ledger.refundedBytes(budget);
    bucket.emptyAt -= levelOfBytes(budget, refunded - (bucket.refundedBytes ?? 0));
    bucket.refundedBytes = refunded;
  }

  private evictEmpty(now: bigint): void {
    if (this.buckets.size <= BUCKETS_KEPT || now - this.evictedAt < EVICTION_INTERVAL) return;
    this.evictedAt = now;
    for (const [name, { emptyAt }] of this.buckets) if (emptyAt < now) this.buckets.delete(name);
  }
}
