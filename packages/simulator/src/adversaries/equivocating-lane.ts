import { batchDigest, type Effect, type LaneBatch, type ValidatorKey } from "@touchmark/consensus";
import { type Digest, equalBytes, Nanos, SECOND } from "@touchmark/core";
import {
  type Adversary,
  type AdversaryContext,
  isOutgoing,
  splitPeers,
  toEach,
  toSelf,
} from "../world/adversary.ts";

/** Probability that the conflicting batch is also invalid, because its head goes back in time (S-1). */
const INVALID_SHARE = 0.1;

/** Signs two different batches with one sequence number and sends each to a different group of peers. */
class LaneForker {
  private readonly world: AdversaryContext;
  private readonly deceived: readonly ValidatorKey[];
  private readonly informed: readonly ValidatorKey[];
  private readonly forkBySeq = new Map<number, LaneBatch>();
  private forkTip: Digest | undefined;
  /** How many batches it broadcasts honestly before it starts to equivocate. */
  private honestBatchesLeft: number;

  constructor(world: AdversaryContext) {
    this.world = world;
    const { first, second } = splitPeers(world);
    this.informed = first;
    this.deceived = second;
    this.honestBatchesLeft = world.prng.below(30);
  }

  intercept(effects: readonly Effect[]): Effect[] {
    return effects.flatMap((effect): readonly Effect[] => {
      if (!isOutgoing(effect) || effect.message.kind !== "batch") return [effect];
      const { message } = effect;
      if (!equalBytes(message.batch.lane, this.world.key)) return [effect];
      if (effect.kind === "send") {
        if (!this.deceived.includes(effect.to)) return [effect];
        return toEach([effect.to], { kind: "batch", batch: this.fork(message.batch) });
      }
      if (this.honestBatchesLeft > 0) {
        this.honestBatchesLeft -= 1;
        return [effect];
      }
      const other = { kind: "batch", batch: this.fork(message.batch) } as const;
      return [
        ...toEach(this.informed, message),
        ...toEach(this.deceived, other),
        toSelf(this.world, message),
      ];
    });
  }

  private fork(batch: LaneBatch): LaneBatch {
    const known = this.forkBySeq.get(batch.seq);
    if (known !== undefined) return known;
    if (this.honestBatchesLeft > 0) return batch;

    const { world } = this;
    const { chain, prng } = world;
    // Shifting the head by 1 ns or dropping the sightings both produce a different batch.
    const sightings = prng.chance(0.5) ? [] : batch.sightings;
    const isInvalid = prng.chance(INVALID_SHARE);
    const head = Nanos.of(isInvalid ? batch.head - SECOND : batch.head + 1n);
    const body = { ...batch, prev: this.forkTip ?? batch.prev, head, sightings };
    const signature = world.signer.sign(batchDigest(chain, body));
    const forked = { ...body, signature };

    this.forkTip = batchDigest(chain, forked);
    this.forkBySeq.set(batch.seq, forked);
    world.reportAttack(`equivocated on batch ${batch.seq}`);
    return forked;
  }
}

export function createEquivocatingLane(world: AdversaryContext): Adversary {
  const forker = new LaneForker(world);
  return { intercept: (_input, effects) => forker.intercept(effects) };
}
