import { batchDigest, type Effect, type LaneBatch, type Sighting } from "@touchmark/consensus";
import { type Digest, equalBytes, Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import type { AdversaryContext } from "../world/adversary.ts";

/** The head and sightings that a Byzantine lane publishes instead of the real ones. */
interface Rewritten {
  readonly head: Nanos;
  readonly sightings: readonly Sighting[];
}

export type LaneOwner = Pick<AdversaryContext, "chain" | "genesis" | "key" | "signer">;

/** Returns undefined to keep the batch as it is, or "swallow" to drop it and reuse its sequence number. */
export type Rewrite = (batch: LaneBatch, prevHead: Nanos) => Rewritten | "swallow" | undefined;

/**
 * Rewrites a Byzantine validator's own batches, in its WAL and in outgoing messages, so that they still form
 * a well-formed lane (S-1). The validator's own replica receives the rewritten batches, as its peers do.
 */
export class LaneRewriter {
  private readonly world: LaneOwner;
  private readonly rewrite: Rewrite;
  /** Keyed by the original sequence number. Undefined for a dropped batch. */
  private readonly replaced = new Map<number, LaneBatch | undefined>();
  private readonly written = new Set<LaneBatch>();
  private last: { readonly seq: number; readonly digest: Digest; readonly head: Nanos };

  constructor(world: LaneOwner, rewrite: Rewrite) {
    this.world = world;
    this.rewrite = rewrite;
    this.last = { seq: 0, digest: ZERO_DIGEST, head: world.genesis.time };
  }

  intercept(effects: readonly Effect[]): Effect[] {
    return effects.flatMap((effect): readonly Effect[] => {
      if (effect.kind === "persist" && effect.record.kind === "batch") {
        const batch = this.replace(effect.record.batch);
        return batch === undefined ? [] : [{ kind: "persist", record: { kind: "batch", batch } }];
      }
      if (effect.kind !== "broadcast" && effect.kind !== "send") return [effect];
      if (effect.message.kind !== "batch") return [effect];
      const batch = this.replace(effect.message.batch);
      return batch === undefined ? [] : [{ ...effect, message: { kind: "batch", batch } }];
    });
  }

  private replace(batch: LaneBatch): LaneBatch | undefined {
    if (!equalBytes(batch.lane, this.world.key) || this.written.has(batch)) return batch;
    if (this.replaced.has(batch.seq)) return this.replaced.get(batch.seq);
    const rewritten = this.write(batch);
    this.replaced.set(batch.seq, rewritten);
    return rewritten;
  }

  private write(batch: LaneBatch): LaneBatch | undefined {
    const { chain, signer } = this.world;
    const wanted = this.rewrite(batch, this.last.head) ?? batch;
    if (wanted === "swallow") return undefined;
    const { head, sightings } = enforceAscending(wanted, this.last.head);
    const body = { ...batch, seq: Seq.of(this.last.seq + 1), prev: this.last.digest, head, sightings };
    const digest = batchDigest(chain, body);
    const rewritten: LaneBatch = { ...body, signature: signer.sign(digest) };
    this.last = { seq: body.seq, digest, head };
    this.written.add(rewritten);
    return rewritten;
  }
}

/** S-1: adjusts timestamps minimally, so that they ascend from above `prevHead` up to the new head. */
function enforceAscending(wanted: Rewritten, prevHead: Nanos): Rewritten {
  let last: bigint = prevHead;
  const sightings = wanted.sightings.map(({ txid, timestamp }) => {
    last = timestamp > last ? timestamp : last + 1n;
    return { txid, timestamp: Nanos.of(last) };
  });
  const minHead = sightings.at(-1)?.timestamp ?? Nanos.of(last + 1n);
  return { head: wanted.head > minHead ? wanted.head : minHead, sightings };
}
