import { cutDigest, type Effect, type MessageOf, voteDigest } from "@touchmark/consensus";
import type { Adversary, AdversaryContext } from "../world/adversary.ts";
import { CutForger } from "./cut-forger.ts";

const STEPS_MAX = 8;

/**
 * Proposes cuts that omit the recent batches of some lanes. That is a leader's only influence on the order.
 */
class StaleTipsLeader {
  private readonly world: AdversaryContext;
  private readonly forger: CutForger;
  private readonly victims: ReadonlySet<number>;
  private readonly replaced = new Map<string, MessageOf<"preprepare">>();

  constructor(world: AdversaryContext, forger: CutForger) {
    this.world = world;
    this.forger = forger;
    const { indexes, n } = world.committee();
    this.victims = new Set(world.prng.shuffle(indexes).slice(0, world.prng.between(1, n)));
  }

  intercept(effects: readonly Effect[]): Effect[] {
    return effects.map((effect): Effect => {
      if (effect.kind === "broadcast" && effect.message.kind === "preprepare") {
        return { kind: "broadcast", message: this.stale(effect.message) };
      }
      if (effect.kind === "persist" && effect.record.kind === "sent") {
        const { message } = effect.record;
        if (message.kind !== "preprepare") return effect;
        return { kind: "persist", record: { kind: "sent", message: this.stale(message) } };
      }
      return effect;
    });
  }

  private stale(message: MessageOf<"preprepare">): MessageOf<"preprepare"> {
    const { world } = this;
    const name = `${message.epoch}/${message.view}/${message.cut.height}`;
    const known = this.replaced.get(name);
    if (known !== undefined) return known;

    const steps = world.prng.between(1, STEPS_MAX);
    const cut = this.forger.forge(message.cut, (lane) => (this.victims.has(lane) ? steps : 0));
    const at = {
      epoch: message.epoch,
      view: message.view,
      height: cut.height,
      digest: cutDigest(world.chain, message.epoch, cut),
    };
    const signature = world.signer.sign(voteDigest(world.chain, "preprepare", at));
    const stale = { ...message, cut, signature };

    this.replaced.set(name, stale);
    world.reportAttack(`proposed stale tips at height ${cut.height}`);
    return stale;
  }
}

export function createStaleTips(world: AdversaryContext): Adversary {
  const forger = new CutForger(world);
  const leader = new StaleTipsLeader(world, forger);
  return {
    intercept(input, effects) {
      forger.watch(input, effects);
      return leader.intercept(effects);
    },
  };
}
