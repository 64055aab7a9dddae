import { batchDigest, cutDigest, type Effect, type Message, type ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, equalBytes } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach, toSelf } from "../world/adversary.ts";

/**
 * Twins are two hosts that run correct replicas under the same key, which makes that key equivocate. In half
 * of the runs each twin sends to only part of the peers.
 */
export function createTwins(world: AdversaryContext): Adversary {
  return { intercept: (_input, effects) => effects.flatMap((effect) => route(world, effect)) };
}

function route(world: AdversaryContext, effect: Effect): readonly Effect[] {
  if (!isOutgoing(effect)) return [effect];
  const { message } = effect;
  compareWithTwin(world, message);
  if (!isSplit(world)) return [effect];
  const recipients = world.peers().filter((key) => sendsTo(world, key));
  if (effect.kind === "send") return sendsTo(world, effect.to) ? [effect] : [];
  return [...toEach(recipients, message), toSelf(world, message)];
}

/** Whether each twin sends to only part of the peers. Derived from the key, so both agree. */
function isSplit(world: AdversaryContext): boolean {
  return (world.key[0] ?? 0) % 2 === 0;
}

function sendsTo(world: AdversaryContext, peer: ValidatorKey): boolean {
  return equalBytes(peer, world.key) || (peer[0] ?? 0) % 2 === world.twinIndex % 2;
}

/**
 * What a message signs (`value`), and the position (`slot`) for which a correct validator signs only once.
 */
function statement(
  { chain }: AdversaryContext,
  message: Message,
): { slot: string; value: string } | undefined {
  switch (message.kind) {
    case "preprepare": {
      const slot = `preprepare ${message.epoch}/${message.view}/${message.cut.height}`;
      return { slot, value: bytesToKey(cutDigest(chain, message.epoch, message.cut)) };
    }
    case "prepare":
    case "commit": {
      const slot = `${message.kind} ${message.epoch}/${message.view}/${message.height}`;
      return { slot, value: bytesToKey(message.digest) };
    }
    case "batch":
      return { slot: `batch ${message.batch.seq}`, value: bytesToKey(batchDigest(chain, message.batch)) };
    default:
      return undefined;
  }
}

function compareWithTwin(world: AdversaryContext, message: Message): void {
  if (message.kind === "batch" && !equalBytes(message.batch.lane, world.key)) return;
  const signed = statement(world, message);
  if (signed === undefined) return;
  const before = world.shared.get(signed.slot);
  if (before === undefined) world.shared.set(signed.slot, signed.value);
  else if (before !== signed.value) world.reportAttack(`equivocated on ${signed.slot}`);
}
