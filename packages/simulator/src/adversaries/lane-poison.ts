import type { Effect, Input, LaneBatch, ValidatorKey } from "@touchmark/consensus";
import { addNanos, bytesToKey, Duration, equalBytes, Nanos } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach, toSelf } from "../world/adversary.ts";
import { MILLIS, toDuration } from "../world/time.ts";
import { createSender, type SimTransaction } from "../world/transactions.ts";
import { LaneRewriter, type Rewrite } from "./lane-rewriter.ts";

const BYTES = 100;
const BATCH_MAX = 40;
/** Enough to exhaust the reduced lane capacity (`liveMax`, S-6) that most runs with this adversary use. */
const TRANSACTIONS_MAX = 512;
/** Milliseconds by which the bodies follow the batch, so that victims first see the txids in this lane. */
const REVEAL_DELAYS = [0, 8, 8, 30, 90] as const;
/**
 * Milliseconds added to a transaction's validity period. The aim is that it is just long enough for the
 * victims to sight the transaction, but too short by the time other validators receive it (S-2 a).
 */
const MARGINS = [1, 20, 70, 300] as const;
/**
 * How the colluders choose transactions and victims:
 * - apart: each has its own transactions and victims, to fill as many lanes as possible;
 * - together: all f carry the same transactions for the same victims;
 * - around: all carry the same transactions, and the victims vary by transaction.
 */
const STRATEGIES = ["apart", "together", "around"] as const;

interface PendingReveal {
  readonly at: bigint;
  readonly transactions: readonly SimTransaction[];
}

/**
 * Tries to exhaust the lane capacity of correct validators (S-6). It creates transactions, sights them with
 * timestamps so far ahead that they are never ordered, and sends the bodies to only f victims. The victims'
 * sightings then use up capacity for a full TTL (the maximum validity period). Colluders may sight the same
 * transactions, because the more lanes carry one, the closer to expiry a victim still accepts it (S-2 a).
 */
class LanePoison implements Adversary {
  private readonly world: AdversaryContext;
  private readonly lane: LaneRewriter;
  private readonly ahead: Duration;
  private readonly validFor: bigint;
  private readonly revealDelay: bigint;
  private readonly hidesBatches: boolean;
  private readonly strategy: (typeof STRATEGIES)[number];
  private remaining: number;
  private now = 0n;
  private sharedCursor = 0;
  private firstOwn: SimTransaction | undefined;
  private readonly pendingReveals: PendingReveal[] = [];

  constructor(world: AdversaryContext) {
    const { prng, params } = world;
    const { f } = world.committee();
    const { ttl, minValidity, liveMax } = params;
    this.world = world;

    this.ahead = prng.pick([Duration.of(0n), Duration.of(ttl / 2n), Duration.of((ttl * 4n) / 5n)]);
    const steps = BigInt(prng.chance(0.4) ? 0 : prng.between(0, f + 1));
    const margin = toDuration(prng.pick(MARGINS) * MILLIS);
    this.validFor = (minValidity * steps) / BigInt(f + 1) + margin;
    this.revealDelay = toDuration(prng.pick(REVEAL_DELAYS) * MILLIS);
    this.hidesBatches = prng.chance(0.4);

    // Derived from the genesis digest so that all colluders choose the same strategy.
    this.strategy = STRATEGIES[(world.genesis.digest[0] ?? 0) % STRATEGIES.length] ?? "apart";
    this.remaining = Math.min(liveMax, TRANSACTIONS_MAX);
    this.lane = new LaneRewriter(world, (batch) => this.rewrite(batch));
  }

  intercept(input: Input, effects: readonly Effect[]): readonly Effect[] {
    this.now = input.now;
    this.revealDue();
    const altered = this.lane.intercept(effects);
    return this.hidesBatches ? altered.flatMap((effect) => this.hide(effect)) : altered;
  }

  sendsBody(): boolean {
    return false;
  }

  private revealDue(): void {
    for (
      let next = this.pendingReveals[0];
      next !== undefined && next.at <= this.now;
      next = this.pendingReveals[0]
    ) {
      this.pendingReveals.shift();
      for (const it of next.transactions) this.world.sendBody(it, this.victimsOf(it));
    }
  }

  private rewrite({ head }: LaneBatch): ReturnType<Rewrite> {
    const { world } = this;
    const maxCount = Math.min(this.remaining, BATCH_MAX, world.params.batchSightingsMax);
    // Real transactions from clients and peers are never sighted.
    if (maxCount === 0) return { head, sightings: [] };

    const count = world.prng.between(1, maxCount);
    const shared = this.strategy === "apart" ? [] : this.sharedTransactions(head, count);
    const own = Array.from({ length: count - shared.length }, () => this.make(head));

    this.sharedCursor += own.length;
    this.firstOwn ??= own[0];
    this.remaining -= count;
    this.pendingReveals.push({ at: this.now + this.revealDelay, transactions: [...shared, ...own] });
    world.reportAttack(`poisoned the lane with ${own.length} new and ${shared.length} shared transactions`);

    const timestamp = addNanos(head, this.ahead);
    const poison = [...shared, ...own].map(({ metadata }) => ({ txid: metadata.txid, timestamp }));
    return { head: timestamp, sightings: poison };
  }

  /** Recent transactions of other colluders that have not expired yet. */
  private sharedTransactions(head: Nanos, maxCount: number): readonly SimTransaction[] {
    const { colluderTransactions } = this.world;
    const fresh: SimTransaction[] = [];
    while (this.sharedCursor < colluderTransactions.length && fresh.length < maxCount) {
      const it = colluderTransactions[this.sharedCursor];
      this.sharedCursor += 1;
      if (it !== undefined && it.metadata.validUntil > head) fresh.push(it);
    }
    return fresh;
  }

  private make(head: Nanos): SimTransaction {
    const sender = createSender(this.world.prng, "known", 0);
    return this.world.createTransaction(sender, Nanos.of(head + this.validFor), BYTES);
  }

  private victimsOf({ metadata }: SimTransaction): readonly ValidatorKey[] {
    const { colluders, committee, genesis, key } = this.world;
    const { keys, f } = committee();
    const isColluder = (it: ValidatorKey): boolean => colluders.some((other) => equalBytes(it, other));
    const correct = keys.filter((it) => !isColluder(it));
    const number = colluders.findIndex((it) => equalBytes(it, key));
    const first = (genesis.digest[1] ?? 0) + (this.strategy === "apart" ? number * f : 0);
    const from = (this.strategy === "around" ? (metadata.txid[0] ?? 0) : first) % Math.max(1, correct.length);
    return [...correct.slice(from), ...correct.slice(0, from)].slice(0, Math.max(1, f));
  }

  private hide(effect: Effect): readonly Effect[] {
    const { world } = this;
    if (this.firstOwn === undefined || this.strategy === "around") return [effect];
    if (!isOutgoing(effect) || effect.message.kind !== "batch") return [effect];
    if (!equalBytes(effect.message.batch.lane, world.key)) return [effect];
    const victims = this.victimsOf(this.firstOwn);
    if (effect.kind === "broadcast") {
      return [...toEach(victims, effect.message), toSelf(world, effect.message)];
    }
    const recipients = new Set([...victims, world.key].map(bytesToKey));
    return recipients.has(bytesToKey(effect.to)) ? [effect] : [];
  }
}

export function createLanePoison(world: AdversaryContext): Adversary {
  return new LanePoison(world);
}
