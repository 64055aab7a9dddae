import { batchDigest, cutDigest, type Message } from "@touchmark/consensus";
import { bytesToKey, equalBytes } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing } from "../world/adversary.ts";

/**
 * Twins are two hosts that run correct replicas under the same key, which makes that key equivocate. The
 * network decides which peers each twin reaches, so this adversary only reports the equivocations.
 */
export function createTwins(context: AdversaryContext): Adversary {
  return {
    intercept(_input, effects) {
      for (const effect of effects) if (isOutgoing(effect)) compareWithTwin(context, effect.message);
      return effects;
    },
  };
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
    case "custom": {
      const slot = `${message.name} ${message.view}/${message.height} ${message.signers.map((it) => it.validator)}`;
      return message.signers.length === 1 ? { slot, value: bytesToKey(message.body) } : undefined;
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
