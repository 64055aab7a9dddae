/** Adversaries that drop or delay messages but never alter them. */
import type { Effect, LaneBatch, ValidatorKey } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach, toSelf } from "../world/adversary.ts";
import { toSimTime } from "../world/time.ts";

/** Stops sending to some or all peers, either from the start or after a random number of messages. */
export function createSilent(world: AdversaryContext): Adversary {
  const { prng } = world;
  let messagesLeft = prng.chance(0.5) ? 0 : prng.below(400);
  const ignoredPeers = prng.chance(0.5)
    ? undefined
    : new Set(prng.shuffle(world.peers()).slice(prng.below(2)));
  return {
    intercept(_input, effects) {
      return effects.flatMap((effect): readonly Effect[] => {
        if (!isOutgoing(effect)) return [effect];
        if (messagesLeft > 0) {
          messagesLeft -= 1;
          return [effect];
        }
        if (effect.kind === "send" && ignoredPeers?.has(effect.to) === false) return [effect];
        world.reportAttack(`dropped ${effect.message.kind}`);
        if (effect.kind === "send" || ignoredPeers === undefined) return [];
        const recipients = world.peers().filter((key) => !ignoredPeers.has(key));
        return [...recipients, world.key].map((to) => ({ kind: "send", to, message: effect.message }));
      });
    },
    sendsBody: () => messagesLeft > 0,
  };
}

/**
 * Proposal delay as a fraction of the view timeout. Below 1, the timeout need not fire, so validators must
 * remove the leader by complaining that it is slow (P-8).
 */
const TIMEOUT_FRACTIONS = [0.2, 0.5, 0.8, 0.95] as const;
/** Maximum delay of all other messages, in thousandths of the view timeout. */
const OTHERS_MAX = 400;

/** Follows the protocol but delays its messages. As leader it proposes just before the view times out. */
export function createSlow(world: AdversaryContext): Adversary {
  const { prng } = world;
  const timeout = toSimTime(world.params.viewTimeout);
  const proposalDelay = Math.floor(timeout * prng.pick(TIMEOUT_FRACTIONS));
  const otherDelay = prng.chance(0.3) ? 0 : Math.floor((timeout * prng.between(1, OTHERS_MAX)) / 1_000);
  return {
    intercept(_input, effects) {
      return effects.filter((effect) => {
        if (!isOutgoing(effect)) return true;
        const delay = effect.message.kind === "preprepare" ? proposalDelay : otherDelay;
        if (delay === 0) return true;
        world.reportAttack(`delayed ${effect.message.kind}`);
        world.later(delay, [effect]);
        return false;
      });
    },
  };
}

/**
 * Sends its newest batch to one peer and the previous batch to the rest, so that this peer can know more of
 * the lane than the leader. This tests V-2: the peer must announce the batch to the leader before it may
 * reject a cut that omits the batch.
 */
export function createSelectiveLane(world: AdversaryContext): Adversary {
  const { prng } = world;
  const fixed = prng.chance(0.5) && world.peers().length > 0 ? prng.pick(world.peers()) : undefined;
  let previous: LaneBatch | undefined;
  let newest: LaneBatch | undefined;

  function selected(batch: LaneBatch): Effect[] {
    const peers = world.peers();
    if (peers.length === 0) return [toSelf(world, { kind: "batch", batch })];
    const chosen: ValidatorKey = fixed ?? prng.pick(peers);
    if (newest !== undefined && newest.seq < batch.seq) previous = newest;
    newest = batch;
    const others = peers.filter((key) => key !== chosen);
    world.reportAttack(`sent batch ${batch.seq} to one peer only`);
    const stale: Effect[] = previous === undefined ? [] : toEach(others, { kind: "batch", batch: previous });
    return [...stale, ...toEach([chosen], { kind: "batch", batch }), toSelf(world, { kind: "batch", batch })];
  }

  return {
    intercept(_input, effects) {
      return effects.flatMap((effect): readonly Effect[] => {
        if (!isOutgoing(effect) || effect.message.kind !== "batch") return [effect];
        const { batch } = effect.message;
        if (!equalBytes(batch.lane, world.key)) return [effect];
        if (effect.kind === "broadcast") return selected(batch);
        return newest !== undefined && batch.seq >= newest.seq ? [] : [effect];
      });
    },
  };
}

/** Sends its batches to a random subset of peers and ignores all batch requests. */
export function createWithheldBatches(world: AdversaryContext): Adversary {
  const { prng } = world;
  return {
    intercept(input, effects) {
      const isRequest = input.kind === "message" && input.message.kind === "getBatches";
      let withheld = 0;
      const altered = effects.flatMap((effect): readonly Effect[] => {
        if (!isOutgoing(effect) || effect.message.kind !== "batch") return [effect];
        const { message } = effect;
        if (effect.kind === "send") {
          if (!isRequest) return [effect];
          withheld += 1;
          return [];
        }
        if (!equalBytes(message.batch.lane, world.key)) return [effect];
        const recipients = prng.shuffle(world.peers()).slice(0, prng.below(world.peers().length + 1));
        world.reportAttack(`sent batch ${message.batch.seq} to only ${recipients.length} peers`);
        return [...toEach(recipients, message), toSelf(world, message)];
      });
      if (withheld > 0) world.reportAttack(`withheld ${withheld} requested batches`);
      return altered;
    },
  };
}

/** Sights transactions but sends their bodies to at most two peers. */
export function createWithheldBodies(world: AdversaryContext): Adversary {
  const { prng } = world;
  const allowedPeers = new Set(prng.shuffle(world.peers()).slice(0, prng.below(3)));
  return {
    intercept: (_input, effects) => effects,
    sendsBody(_transaction, to) {
      if (allowedPeers.has(to)) return true;
      world.reportAttack("withheld a transaction body");
      return false;
    },
  };
}
