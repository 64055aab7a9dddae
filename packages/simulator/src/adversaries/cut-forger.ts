import {
  batchDigest,
  type Cut,
  cutDigest,
  type Effect,
  type Input,
  type LaneBatch,
  type Message,
  type Tip,
} from "@touchmark/consensus";
import { bytesToKey, type Digest, must, Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import { compareBigints } from "../checker/helpers.ts";
import type { AdversaryContext } from "../world/adversary.ts";

interface KnownBatch {
  readonly tip: Tip;
  readonly prev: Digest;
  readonly head: Nanos;
}

/**
 * Records every batch and cut it observes, so that it can derive a different valid cut from a proposal. The
 * new cut ends some lanes at an earlier batch (not before the parent cut does) and has a recomputed horizon
 * (C-2).
 */
export class CutForger {
  private readonly world: AdversaryContext;
  private readonly batches = new Map<string, KnownBatch>();
  private readonly cuts = new Map<string, Cut>();

  constructor(world: AdversaryContext) {
    this.world = world;
  }

  watch(input: Input, effects: readonly Effect[]): void {
    if (input.kind === "message") this.learn(input.message);
    for (const effect of effects) {
      if (effect.kind === "send" || effect.kind === "broadcast") this.learn(effect.message);
      else if (effect.kind === "deliver") this.cuts.set(bytesToKey(effect.block.digest), effect.block.cut);
    }
  }

  private learn(message: Message): void {
    if (message.kind === "batch") this.learnBatch(message.batch);
    else if (message.kind === "preprepare") {
      this.cuts.set(bytesToKey(cutDigest(this.world.chain, message.epoch, message.cut)), message.cut);
    }
  }

  private learnBatch(batch: LaneBatch): void {
    const digest = batchDigest(this.world.chain, batch);
    this.batches.set(bytesToKey(digest), {
      tip: { seq: batch.seq, digest },
      prev: batch.prev,
      head: batch.head,
    });
  }

  /** Returns a cut at the same height with older tips. If no valid one is known, the result violates C-2. */
  forge(cut: Cut, stepsBack: (lane: number) => number): Cut {
    const parent = this.cuts.get(bytesToKey(cut.parent));
    const tips = cut.tips.map((tip, lane) =>
      this.moveBack(tip, stepsBack(lane), parent?.tips[lane]?.seq ?? 0),
    );
    const horizon = this.horizonOf(tips);
    const parentHorizon = parent?.horizon ?? this.world.genesis.time;
    const isNew = tips.some((tip, lane) => tip !== cut.tips[lane]);
    if (isNew && horizon !== undefined && horizon > parentHorizon) return { ...cut, tips, horizon };
    return { ...cut, horizon: Nanos.of(cut.horizon + 1n) };
  }

  private moveBack(tip: Tip, steps: number, minSeq: number): Tip {
    let at = tip;
    for (let step = 0; step < steps && at.seq > minSeq; step++) {
      const known = this.batches.get(bytesToKey(at.digest));
      if (known === undefined) return at;
      const seq = Seq.of(at.seq - 1);
      at = { seq, digest: seq === 0 ? ZERO_DIGEST : known.prev };
    }
    return at;
  }

  /** C-2: the (f+1)-th smallest head. Joiners' lanes follow the validators' lanes and do not count. */
  private horizonOf(tips: readonly Tip[]): Nanos | undefined {
    const { n, f } = this.world.committee();
    const heads: Nanos[] = [];
    for (const tip of tips.slice(0, n)) {
      const head = tip.seq === 0 ? this.world.genesis.time : this.batches.get(bytesToKey(tip.digest))?.head;
      if (head === undefined) return undefined;
      heads.push(head);
    }

    if (heads.length <= f) return undefined;
    heads.sort(compareBigints);
    return must(heads[f], "a head");
  }
}
