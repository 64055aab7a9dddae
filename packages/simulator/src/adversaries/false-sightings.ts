/** Adversaries that sight transactions which do not exist or were already ordered. */
import type { Effect, LaneBatch, Sighting } from "@touchmark/consensus";
import { bytesToKey, Nanos, type Txid, toTxid } from "@touchmark/core";
import type { Adversary, AdversaryContext } from "../world/adversary.ts";
import type { SimTransaction } from "../world/transactions.ts";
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
/** Shortest and longest pause of the lane, in nanoseconds. A paused lane's head does not advance. */
const SHORTEST_SLEEP = 500_000_000;
const LONGEST_SLEEP = 4_000_000_000;

/**
 * Sights already ordered transactions again, and rebroadcasts their bodies. In half of the runs it also
 * backdates these sightings. A timestamp must exceed the lane's head, so it first pauses the lane to keep the
 * head old.
 */
class Replayer {
  readonly lane: LaneRewriter;
  private readonly world: AdversaryContext;
  private readonly sleeps: boolean;
  private readonly ordered = new Map<string, SimTransaction>();
  private wakesAt: bigint | undefined;

  constructor(world: AdversaryContext) {
    this.world = world;
    this.sleeps = world.prng.chance(0.5);
    this.lane = new LaneRewriter(world, (batch, prevHead) => this.rewrite(batch, prevHead));
  }

  recordDeliveries(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind !== "deliver") continue;
      for (const { txid } of effect.block.transactions) {
        const transaction = this.world.pool.find(txid);
        if (transaction !== undefined) this.ordered.set(bytesToKey(txid), transaction);
      }
    }
  }

  private rewrite(batch: LaneBatch, prevHead: Nanos): ReturnType<Rewrite> {
    const { prng } = this.world;
    if (this.wakesAt !== undefined) {
      if (batch.head < this.wakesAt) return "swallow";
      this.wakesAt = undefined;
      return this.sightAgain(batch, (at) => Nanos.of(prevHead + BigInt(at + 1)));
    }
    if (this.ordered.size === 0 || prng.chance(0.5)) return undefined;
    if (!this.sleeps) return this.sightAgain(batch, () => batch.head);
    this.wakesAt = batch.head + BigInt(prng.between(SHORTEST_SLEEP, LONGEST_SLEEP));
    return "swallow";
  }

  private sightAgain(
    batch: LaneBatch,
    timestampOf: (at: number) => Nanos,
  ): { readonly head: Nanos; readonly sightings: readonly Sighting[] } {
    const { world } = this;
    const size = world.prng.between(1, OLD_MAX);
    const old = world.prng.shuffle([...this.ordered.values()]).slice(0, size);
    for (const it of old) world.sendBody(it, world.peers());
    world.reportAttack(`replayed ${old.length} ordered transactions`);
    const replayed = old.map(({ metadata }, at) => ({ txid: metadata.txid, timestamp: timestampOf(at) }));
    const sightings = [...replayed, ...batch.sightings].sort((a, b) => Number(a.timestamp - b.timestamp));
    return { head: batch.head, sightings };
  }
}

export function createReplayedTransactions(world: AdversaryContext): Adversary {
  const replayer = new Replayer(world);
  return {
    intercept(_input, effects) {
      replayer.recordDeliveries(effects);
      return replayer.lane.intercept(effects);
    },
  };
}
