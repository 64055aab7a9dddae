import type { Effect, Input, LaneBatch, ValidatorKey } from "@touchmark/consensus";
import { addNanos, bytesToKey, equalBytes, Nanos } from "@touchmark/core";
import type { Adversary, HostileWorld } from "../adversary.ts";
import { createSender, type SimTransaction } from "../transaction-pool.ts";
import { MILLIS, toDuration } from "../true-time.ts";
import { LaneRewriter, type Rewrite } from "./lane-rewriter.ts";
import { isOutgoing, toEach, toSelf } from "./outgoing.ts";

const BYTES = 100;
const BATCH_MAX = 40;
/** As many as a short lane takes (S-6). */
const TRANSACTIONS_MAX = 512;
/** How long after the batch the victims are shown the content, so that to each of them a lane carries it already. */
const SHOWN_AFTER = [0, 8, 8, 30, 90] as const;
/** S-2 (a): long enough for one more lane, and for no other. */
const MARGINS = [1, 20, 70, 300] as const;
/**
 * Whom they are shown to. Apart: each hostile lane has transactions and victims of its own, so that most lanes
 * fill up. Together: f lanes carry the same for the same victims. Around: the same for each one's own victims.
 */
const PLOTS = ["apart", "together", "around"] as const;

interface Shown {
  readonly at: bigint;
  readonly transactions: readonly SimTransaction[];
}

/**
 * Carries transactions of its own making, with stamps that are far ahead, so that they are never ordered, and
 * shows them to f victims only: whoever takes what another lane carries keeps them for a TTL, and has no room
 * for anything else (S-6). Hostile lanes carry the same ones, so that f of them vouch for each (S-2 a).
 */
class LanePoison implements Adversary {
  private readonly world: HostileWorld;
  private readonly lane: LaneRewriter;
  private readonly ahead: Nanos;
  private readonly validFor: bigint;
  private readonly shownAfter: bigint;
  private readonly hidesBatches: boolean;
  private readonly plot: (typeof PLOTS)[number];
  private left: number;
  private now = 0n;
  private plotsSeen = 0;
  private firstOwn: SimTransaction | undefined;
  private readonly shown: Shown[] = [];

  constructor(world: HostileWorld) {
    const { prng, params } = world;
    const { f } = world.committee();
    const { ttl, leastValidity, liveMax } = params;
    this.world = world;
    this.ahead = prng.pick([Nanos.of(0n), Nanos.of(ttl / 2n), Nanos.of((ttl * 4n) / 5n)]);
    const steps = BigInt(prng.chance(0.4) ? 0 : prng.between(0, f + 1));
    const margin = toDuration(prng.pick(MARGINS) * MILLIS);
    this.validFor = (leastValidity * steps) / BigInt(f + 1) + margin;
    this.shownAfter = toDuration(prng.pick(SHOWN_AFTER) * MILLIS);
    this.hidesBatches = prng.chance(0.4);
    // All of them must come to the same answer, so it follows from what they have in common.
    this.plot = PLOTS[(world.genesis.digest[0] ?? 0) % PLOTS.length] ?? "apart";
    this.left = Math.min(liveMax, TRANSACTIONS_MAX);
    this.lane = new LaneRewriter(world, (batch) => this.rewrite(batch));
  }

  turn(input: Input, effects: readonly Effect[]): readonly Effect[] {
    this.now = input.now;
    this.show();
    const turned = this.lane.turn(effects);
    return this.hidesBatches ? turned.flatMap((effect) => this.hide(effect)) : turned;
  }

  gives(): boolean {
    return false;
  }

  private show(): void {
    for (let next = this.shown[0]; next !== undefined && next.at <= this.now; next = this.shown[0]) {
      this.shown.shift();
      for (const it of next.transactions) this.world.spread(it, this.victimsOf(it));
    }
  }

  private rewrite({ head }: LaneBatch): ReturnType<Rewrite> {
    const { world } = this;
    const most = Math.min(this.left, BATCH_MAX, world.params.batchSightingsMax);
    // What clients and others send it keeps to itself.
    if (most === 0) return { head, sightings: [] };
    const count = world.prng.between(1, most);
    const shared = this.plot === "apart" ? [] : this.plotted(head, count);
    const own = Array.from({ length: count - shared.length }, () => this.make(head));
    this.plotsSeen += own.length;
    this.firstOwn ??= own[0];
    this.left -= count;
    this.shown.push({ at: this.now + this.shownAfter, transactions: [...shared, ...own] });
    world.act(`${own.length} new transactions, and ${shared.length} of another's, that shall only take room`);
    const timestamp = addNanos(head, this.ahead);
    const poison = [...shared, ...own].map(({ facts }) => ({ txid: facts.txid, timestamp }));
    return { head: timestamp, sightings: poison };
  }

  /** What the others of its kind have made lately, and somebody can still take up. */
  private plotted(head: Nanos, most: number): readonly SimTransaction[] {
    const { plots } = this.world;
    const fresh: SimTransaction[] = [];
    while (this.plotsSeen < plots.length && fresh.length < most) {
      const it = plots[this.plotsSeen];
      this.plotsSeen += 1;
      if (it !== undefined && it.facts.validUntil > head) fresh.push(it);
    }
    return fresh;
  }

  private make(head: Nanos): SimTransaction {
    const sender = createSender(this.world.prng, "known", 0);
    return this.world.plot(sender, Nanos.of(head + this.validFor), BYTES);
  }

  private victimsOf({ facts }: SimTransaction): readonly ValidatorKey[] {
    const { accomplices, committee, genesis, key } = this.world;
    const { keys, f } = committee();
    const isAccomplice = (it: ValidatorKey): boolean => accomplices.some((other) => equalBytes(it, other));
    const correct = keys.filter((it) => !isAccomplice(it));
    const number = accomplices.findIndex((it) => equalBytes(it, key));
    const first = (genesis.digest[1] ?? 0) + (this.plot === "apart" ? number * f : 0);
    const from = (this.plot === "around" ? (facts.txid[0] ?? 0) : first) % Math.max(1, correct.length);
    return [...correct.slice(from), ...correct.slice(0, from)].slice(0, Math.max(1, f));
  }

  /** Only its victims shall know that it carries what it carries. */
  private hide(effect: Effect): readonly Effect[] {
    const { world } = this;
    if (this.firstOwn === undefined || this.plot === "around") return [effect];
    if (!isOutgoing(effect) || effect.message.kind !== "batch") return [effect];
    if (!equalBytes(effect.message.batch.lane, world.key)) return [effect];
    const victims = this.victimsOf(this.firstOwn);
    if (effect.kind === "broadcast")
      return [...toEach(victims, effect.message), toSelf(world, effect.message)];
    const told = new Set([...victims, world.key].map(bytesToKey));
    return told.has(bytesToKey(effect.to)) ? [effect] : [];
  }
}

export function createLanePoison(world: HostileWorld): Adversary {
  return new LanePoison(world);
}
