import { batchDigest, cutDigest, type Effect, type Message, type ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, equalBytes } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach, toSelf } from "../world/adversary.ts";

/**
 * Twins are two hosts that run correct replicas under the same key, which makes that key equivocate. In half
 * of the runs each twin sends to only part of the peers.
 */
export function createTwins(context: AdversaryContext): Adversary {
  return { intercept: (_input, effects) => effects.flatMap((effect) => route(context, effect)) };
}

function route(context: AdversaryContext, effect: Effect): readonly Effect[] {
  if (!isOutgoing(effect)) return [effect];
  const { message } = effect;
  compareWithTwin(context, message);
  if (!isSplit(context)) return [effect];
  const recipients = context.peers().filter((key) => sendsTo(context, key));
  if (effect.kind === "send") return sendsTo(context, effect.to) ? [effect] : [];
  return [...toEach(recipients, message), toSelf(context, message)];
}

/** Whether each twin sends to only part of the peers. Derived from the key, so both agree. */
function isSplit(context: AdversaryContext): boolean {
  return (context.key[0] ?? 0) % 2 === 0;
}

function sendsTo(context: AdversaryContext, peer: ValidatorKey): boolean {
  return equalBytes(peer, context.key) || (peer[0] ?? 0) % 2 === context.twinIndex % 2;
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

function compareWithTwin(context: AdversaryContext, message: Message): void {
  if (message.kind === "batch" && !equalBytes(message.batch.lane, context.key)) return;
  const signed = statement(context, message);
  if (signed === undefined) return;
  const before = context.shared.get(signed.slot);
  if (before === undefined) context.shared.set(signed.slot, signed.value);
  else if (before !== signed.value) context.reportAttack(`equivocated on ${signed.slot}`);
}
