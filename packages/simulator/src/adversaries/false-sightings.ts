/** Adversaries that sight transactions which do not exist or were already sighted. */
import type { LaneBatch, Sighting } from "@touchmark/consensus";
import { Nanos, type Txid, toTxid } from "@touchmark/core";
import type { Adversary, AdversaryContext } from "../world/adversary.ts";
import { createSender, type SimTransaction } from "../world/transactions.ts";
import { LaneRewriter, type Rewrite } from "./lane-rewriter.ts";

const TXID_BYTES = 32;
const JUNK_MAX = 20;
/** Share of runs with a flood large enough to overflow the peers' request queues (S-2 d). */
const FLOOD_SHARE = 0.15;
const FLOOD_TXIDS = 6_000;
const FLOOD_BATCH_MAX = 1_000;

/** Sights transactions that do not exist, so their bodies can never be fetched. */
export function createJunkTxids(world: AdversaryContext): Adversary {
  const { prng } = world;
  const junk = (): Txid => toTxid(prng.bytes(TXID_BYTES));
  let flood = prng.chance(FLOOD_SHARE) ? FLOOD_TXIDS : 0;
  const lane = new LaneRewriter(world, ({ head, sightings }) => {
    if (prng.chance(0.5)) return undefined;
    const capacity = Math.max(1, FLOOD_BATCH_MAX - sightings.length);
    const count = flood > 0 ? Math.min(flood, capacity) : prng.between(1, JUNK_MAX);
    flood = Math.max(0, flood - count);
    const extra = Array.from({ length: count }, () => ({ txid: junk(), timestamp: head }));
    world.reportAttack(`${extra.length} invented txids`);
    return { head, sightings: [...sightings, ...extra] };
  });
  return { intercept: (_input, effects) => lane.intercept(effects) };
}

const OLD_MAX = 6;
/** A lane's last few transactions are usually still pending. */
const RECENT_MAX = 3;
const OWN_TRANSACTIONS_MAX = 4;
const OWN_TRANSACTION_BYTES = 100;
/** Shortest and longest pause of the lane, in nanoseconds. A paused lane's head does not advance. */
const SHORTEST_SLEEP = 500_000_000;
const LONGEST_SLEEP = 4_000_000_000;

/**
 * Sights pending, ordered and expired transactions again, in the same batch or a later one, and rebroadcasts their
 * bodies. In half of the runs it also backdates these sightings. A timestamp must exceed the lane's head, so it
 * first pauses the lane to keep the head old.
 */
class Replayer {
  readonly lane: LaneRewriter;
  private readonly world: AdversaryContext;
  private readonly sleeps: boolean;
  private readonly sighted: SimTransaction[] = [];
  private ownCount = 0;
  private withheld: SimTransaction | undefined;
  private wakesAt: bigint | undefined;

  constructor(world: AdversaryContext) {
    this.world = world;
    this.sleeps = world.prng.chance(0.5);
    this.lane = new LaneRewriter(world, (batch, prevHead) => this.rewrite(batch, prevHead));
  }

  private rewrite(batch: LaneBatch, prevHead: Nanos): ReturnType<Rewrite> {
    const { prng } = this.world;
    this.sighted.push(...batch.sightings.flatMap((it) => this.world.pool.find(it.txid) ?? []));
    if (this.wakesAt !== undefined) {
      if (batch.head < this.wakesAt) return "swallow";
      this.wakesAt = undefined;
      return this.sightAgain(batch, (at) => Nanos.of(prevHead + BigInt(at + 1)));
    }
    if (this.sighted.length === 0 || prng.chance(0.3)) return undefined;
    if (!this.sleeps || prng.chance(0.7)) return this.sightAgain(batch, () => batch.head);
    this.wakesAt = batch.head + BigInt(prng.between(SHORTEST_SLEEP, LONGEST_SLEEP));
    return "swallow";
  }

  /** S-2 (b): correct lanes refuse this transaction, so its repeated sightings stay live until they are too old. */
  private addOwnTransaction(now: Nanos): void {
    const { world } = this;
    const sender = createSender(world.prng, "unknown", 0);
    const validUntil = Nanos.of(now + world.params.ttl / 2n);
    this.sighted.push(world.createTransaction(sender, validUntil, OWN_TRANSACTION_BYTES));
    this.ownCount++;
  }

  /**
   * O-2: returns a transaction to sight whose body is withheld for more than one TTL. Correct lanes then sight it
   * when only some of this lane's sightings are too old.
   */
  private withhold(now: Nanos): SimTransaction {
    const { world } = this;
    const { ttl } = world.params;
    const transaction =
      this.withheld ??
      world.createTransaction(
        createSender(world.prng, "known", 0),
        Nanos.of(now + 2n * ttl),
        OWN_TRANSACTION_BYTES,
      );
    const isDue = transaction.metadata.validUntil - now < (2n * ttl) / 3n;
    if (isDue) world.sendBody(transaction, world.peers());
    this.withheld = isDue ? undefined : transaction;
    return transaction;
  }

  private sightAgain(
    batch: LaneBatch,
    timestampOf: (at: number) => Nanos,
  ): { readonly head: Nanos; readonly sightings: readonly Sighting[] } {
    const { world } = this;
    const { prng } = world;
    if (this.ownCount < OWN_TRANSACTIONS_MAX && prng.chance(0.2)) this.addOwnTransaction(batch.head);

    const candidates = prng.chance(0.5) ? this.sighted.slice(-RECENT_MAX) : this.sighted;
    const old = Array.from({ length: prng.between(1, OLD_MAX) }, () => prng.pick(candidates));
    for (const it of new Set(old)) world.sendBody(it, world.peers());
    world.reportAttack(`replayed ${old.length} transactions`);

    const replayed = [...old, this.withhold(batch.head)].map(({ metadata }, at) => ({
      txid: metadata.txid,
      timestamp: timestampOf(at),
    }));
    const sightings = [...replayed, ...batch.sightings].sort((a, b) => Number(a.timestamp - b.timestamp));
    return { head: batch.head, sightings };
  }
}

export function createReplayedTransactions(world: AdversaryContext): Adversary {
  const { lane } = new Replayer(world);
  return { intercept: (_input, effects) => lane.intercept(effects) };
}
