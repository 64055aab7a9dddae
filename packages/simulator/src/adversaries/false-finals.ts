import { type Effect, finalVoteDigest, type MessageOf } from "@touchmark/consensus";
import { toDigest, View } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toSelf } from "../world/adversary.ts";

type Final = MessageOf<"final">;

const REMEMBERED_MAX = 32;
/** Added to the view of the original vote. `undefined` makes the vote plain. */
const VIEW_OFFSETS = [undefined, undefined, 0, 0, 0, -1, 1, 1_000] as const;
const INVENTED_SHARE = 0.2;

/**
 * P-11: replaces its FINAL votes with a different one for each peer, and also echoes the votes of others. A
 * vote is plain or names any view. It signs any result that was seen at the height, or an invented one.
 */
export function createFalseFinals(context: AdversaryContext): Adversary {
  const { chain, prng, signer } = context;
  const sendShare = prng.pick([0.2, 0.5, 1]);
  let seen: readonly Final[] = [];

  function falsified(original: Final): Final {
    const { view: _, ...body } = prng.pick(seen.filter((it) => it.height === original.height));
    const field = prng.pick(["digest", "stateRoot"] as const);
    if (prng.chance(INVENTED_SHARE)) body[field] = toDigest(prng.bytes(body[field].length));
    const offset = prng.pick(VIEW_OFFSETS);
    return offset === undefined
      ? body
      : { ...body, view: View.of(Math.max(0, (original.view ?? 0) + offset)) };
  }

  function attack(original: Final): readonly Effect[] {
    const validator = context.committee().indexOf(context.key);
    if (validator === undefined) return [];
    seen = [original, ...seen].slice(0, REMEMBERED_MAX);
    context.reportAttack(`sent false FINALs for height ${original.height}`);
    // Colluders would echo each other forever.
    const recipients = context
      .peers()
      .filter((it) => !context.colluders.includes(it) && prng.chance(sendShare));
    return recipients.map((to) => {
      const vote = falsified(original);
      const signature = signer.sign(finalVoteDigest(chain, vote));
      return { kind: "send", to, message: { ...vote, validator, signature } };
    });
  }

  return {
    intercept(input, effects) {
      // Its own votes reach only itself, and are falsified when they arrive.
      const kept = effects.map((it) =>
        isOutgoing(it) && it.message.kind === "final" ? toSelf(context, it.message) : it,
      );
      if (input.kind !== "message" || input.message.kind !== "final") return kept;
      return [...attack(input.message), ...kept];
    },
  };
}
