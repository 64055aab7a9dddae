import { type Effect, type MessageOf, pongDigest, type ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, DAY, Nanos, SECOND } from "@touchmark/core";
import type { Adversary, HostileWorld } from "../adversary.ts";

/** The last time that the format can write. */
const LAST = 0xffff_ffff_ffff_ffffn;
/** What a clock is said to show instead of what it shows: times far away, and just beyond what S-7 lets pass. */
const LIES: readonly ((time: bigint) => bigint)[] = [
  () => LAST,
  () => 0n,
  (time) => time + DAY,
  (time) => time - DAY,
  (time) => time + 2n * SECOND,
  (time) => time - 2n * SECOND,
];
/** One pong in so many is true, or the lie is another one than before. */
const CHANGES = 0.1;

/** Lies about its clock when it is asked (S-7): in half of the runs the same to everybody, else differently to each. */
class Liar implements Adversary {
  private readonly world: HostileWorld;
  private readonly isFickle: boolean;
  private readonly common: number | undefined;
  private readonly told = new Map<string, number>();

  constructor(world: HostileWorld) {
    const { prng } = world;
    this.world = world;
    this.common = prng.chance(0.5) ? prng.below(LIES.length) : undefined;
    this.isFickle = prng.chance(0.5);
  }

  turn(_input: unknown, effects: readonly Effect[]): readonly Effect[] {
    return effects.map((effect): Effect => {
      if (effect.kind !== "send" || effect.message.kind !== "pong") return effect;
      return { ...effect, message: this.lie(effect.message, effect.to) };
    });
  }

  private lie(message: MessageOf<"pong">, to: ValidatorKey): MessageOf<"pong"> {
    const { chain, prng, signer } = this.world;
    const peer = bytesToKey(to);
    if (this.isFickle && prng.chance(CHANGES)) {
      this.told.delete(peer);
      return message;
    }
    const number = this.told.get(peer) ?? this.common ?? prng.below(LIES.length);
    this.told.set(peer, number);
    const time = LIES[number]?.(message.time) ?? LAST;
    const lie = { ...message, time: Nanos.of(time < 0n ? 0n : time) };
    this.world.act(`its clock is said to show ${lie.time}`);
    return { ...lie, signature: signer.sign(pongDigest(chain, lie)) };
  }
}

export function createLyingClocks(world: HostileWorld): Adversary {
  return new Liar(world);
}
