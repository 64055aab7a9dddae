import {
  BATCH_IDS_MAX,
  type BatchId,
  batchDigest,
  type Effect,
  type LaneBatch,
  type Message,
  type ValidatorKey,
} from "@touchmark/consensus";
import { equalBytes, Seq, toDigest, View } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach, toSelf } from "../world/adversary.ts";

const DIGEST_BYTES = 32;
/** Most offers list at most this many fake batches. A few list as many as the message format allows. */
const INVENTED_MAX = 4;
const FULL_OFFERS_MAX = 4;
const FULL_OFFER_SHARE = 0.02;
/** How far a fake sequence number may run ahead of the real one. */
const AHEAD_MAX = 1_000;

/**
 * This adversary is the first to announce its batches to the leader (V-2), and adds fake ids to each
 * announcement. It never sends the leader the batches themselves. A leader that requested a batch only from the first
 * validator to offer it would therefore fail to include the batch in time.
 */
class HiddenOffers implements Adversary {
  private readonly world: AdversaryContext;
  private epoch = 0;
  private view = 0;
  private fullOffers = 0;

  constructor(world: AdversaryContext) {
    this.world = world;
  }

  intercept(input: Parameters<Adversary["intercept"]>[0], effects: readonly Effect[]): readonly Effect[] {
    if (input.kind === "message") this.trackView(input.message);
    const isRequest = input.kind === "message" && input.message.kind === "getBatches";
    const leader = this.leader();
    if (equalBytes(leader, this.world.key)) return effects;
    return effects.flatMap((effect): readonly Effect[] => {
      if (!isOutgoing(effect) || effect.message.kind !== "batch") return [effect];
      const { batch } = effect.message;
      if (effect.kind === "send" && isRequest) return [];
      if (!equalBytes(batch.lane, this.world.key)) return [effect];
      if (effect.kind === "send") return equalBytes(effect.to, leader) ? [] : [effect];
      const others = this.world.peers().filter((key) => !equalBytes(key, leader));
      return [
        this.offer(batch, leader),
        ...toEach(others, effect.message),
        toSelf(this.world, effect.message),
      ];
    });
  }

  private trackView(message: Message): void {
    const { epoch } = this.world.committee();
    if (epoch !== this.epoch) {
      this.epoch = epoch;
      this.view = 0;
    }
    if (message.kind !== "newView" && message.kind !== "preprepare") return;
    if (message.epoch === epoch && message.view > this.view) this.view = message.view;
  }

  private leader(): ValidatorKey {
    const committee = this.world.committee();
    return committee.keyOf(committee.leaderOf(this.view));
  }

  private offer(batch: LaneBatch, to: ValidatorKey): Effect {
    const { chain, prng } = this.world;
    const isFull = this.fullOffers < FULL_OFFERS_MAX && prng.chance(FULL_OFFER_SHARE);
    if (isFull) this.fullOffers++;

    const invented = Array.from(
      { length: isFull ? BATCH_IDS_MAX - 1 : prng.below(INVENTED_MAX + 1) },
      (): BatchId => ({
        lane: batch.lane,
        seq: Seq.of(batch.seq + prng.between(1, AHEAD_MAX)),
        digest: toDigest(prng.bytes(DIGEST_BYTES)),
      }),
    );

    const own: BatchId = { lane: batch.lane, seq: batch.seq, digest: batchDigest(chain, batch) };
    const { epoch } = this.world.committee();
    this.world.reportAttack(
      `withheld batch ${batch.seq} from the leader and offered it with ${invented.length} fakes`,
    );
    const view = View.of(this.view);
    return { kind: "send", to, message: { kind: "offer", epoch, view, batches: [own, ...invented] } };
  }
}

export function createHiddenOffers(world: AdversaryContext): Adversary {
  return new HiddenOffers(world);
}
