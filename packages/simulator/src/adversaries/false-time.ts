/** Adversaries that lie about time, in their lane's timestamps or in clock probes. */
import { type Effect, type MessageOf, pongDigest, type ValidatorKey } from "@touchmark/consensus";
import { addNanos, bytesToKey, DAY, Duration, MILLISECOND, MINUTE, Nanos, SECOND } from "@touchmark/core";
import type { Adversary, AdversaryContext } from "../world/adversary.ts";
import { LaneRewriter } from "./lane-rewriter.ts";

/** Backdates every sighting to just after its previous head, and keeps the head as low as possible. */
export function createPastTimestamps(world: AdversaryContext): Adversary {
  const lane = new LaneRewriter(world, ({ sightings }, prevHead) => {
    if (sightings.length === 0) return undefined;
    world.reportAttack(`backdated ${sightings.length} timestamps`);
    const early = sightings.map(({ txid }, at) => ({ txid, timestamp: Nanos.of(prevHead + BigInt(at + 1)) }));
    return { head: Nanos.of(prevHead + BigInt(sightings.length)), sightings: early };
  });
  return { intercept: (_input, effects) => lane.intercept(effects) };
}

const TIME_SHIFTS: readonly Duration[] = [
  Duration.of(50n * MILLISECOND),
  SECOND,
  Duration.of(10n * SECOND),
  MINUTE,
  DAY,
];

/** Moves its timestamps and its lane head into the future. */
export function createFutureTimestamps(world: AdversaryContext): Adversary {
  const shift = world.prng.pick(TIME_SHIFTS);
  const lane = new LaneRewriter(world, ({ head, sightings }) => {
    if (sightings.length === 0 && world.prng.chance(0.5)) return undefined;
    world.reportAttack(`moved ${sightings.length} timestamps and the head ${shift} ns ahead`);
    const late = sightings.map(({ txid, timestamp }) => ({ txid, timestamp: addNanos(timestamp, shift) }));
    return { head: addNanos(head, shift), sightings: late };
  });
  return { intercept: (_input, effects) => lane.intercept(effects) };
}

/** The largest encodable time. */
const MAX_TIME = 0xffff_ffff_ffff_ffffn;
/** False clock readings: extreme values, and offsets just beyond the tolerance of S-7. */
const LIES: readonly ((time: bigint) => bigint)[] = [
  () => MAX_TIME,
  () => 0n,
  (time) => time + DAY,
  (time) => time - DAY,
  (time) => time + 2n * SECOND,
  (time) => time - 2n * SECOND,
];
/** Probability that an erratic liar answers a ping truthfully and then switches to a new false reading. */
const CHANGE_SHARE = 0.1;

/**
 * Reports a false time in its replies to clock pings (S-7). In half of the runs all peers get the same lie.
 */
class Liar implements Adversary {
  private readonly world: AdversaryContext;
  private readonly isErratic: boolean;
  private readonly commonLie: number | undefined;
  private readonly lieByPeer = new Map<string, number>();

  constructor(world: AdversaryContext) {
    const { prng } = world;
    this.world = world;
    this.commonLie = prng.chance(0.5) ? prng.below(LIES.length) : undefined;
    this.isErratic = prng.chance(0.5);
  }

  intercept(_input: unknown, effects: readonly Effect[]): readonly Effect[] {
    return effects.map((effect): Effect => {
      if (effect.kind !== "send" || effect.message.kind !== "pong") return effect;
      return { ...effect, message: this.lie(effect.message, effect.to) };
    });
  }

  private lie(message: MessageOf<"pong">, to: ValidatorKey): MessageOf<"pong"> {
    const { chain, prng, signer } = this.world;
    const peer = bytesToKey(to);
    if (this.isErratic && prng.chance(CHANGE_SHARE)) {
      this.lieByPeer.delete(peer);
      return message;
    }
    const number = this.lieByPeer.get(peer) ?? this.commonLie ?? prng.below(LIES.length);
    this.lieByPeer.set(peer, number);
    const time = LIES[number]?.(message.time) ?? MAX_TIME;
    const lie = { ...message, time: Nanos.of(time < 0n ? 0n : time) };
    this.world.reportAttack(`reported a false clock reading of ${lie.time}`);
    return { ...lie, signature: signer.sign(pongDigest(chain, lie)) };
  }
}

export function createLyingClocks(world: AdversaryContext): Adversary {
  return new Liar(world);
}
