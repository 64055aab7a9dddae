import { batchDigest, type Cut, type LaneAdvance, type LaneBatch } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, equalBytes, type Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import type { ChainGenesis } from "../../execution/chain-genesis.ts";
import type { ArchivedHeight } from "../../execution/chain-reader.ts";
import type { RosterLane } from "./lane-roster.ts";

/** Where the cuts have left a lane. */
type LanePlace = Pick<LaneAdvance, "tip" | "head">;

/** What one cut adds of a lane. */
export interface LanePath extends RosterLane, LanePlace {
  readonly batches: readonly LaneBatch[];
}

interface Followed {
  readonly paths: readonly LanePath[];
  /** With any of these the height can't be computed. */
  readonly faults: readonly string[];
}

/** S-1, C-1: follows every lane from the genesis on, batch by batch, as far as the cuts say. */
export class LanePaths {
  private readonly chain: ChainGenesis["chain"];
  private readonly beginning: LanePlace;
  private readonly places = new Map<string, LanePlace>();

  constructor({ chain, genesis }: Pick<ChainGenesis, "chain" | "genesis">) {
    this.chain = chain;
    this.beginning = { tip: { seq: Seq.least, digest: ZERO_DIGEST }, head: genesis.time };
  }

  /** What a height adds to each lane; or what is wrong with the lanes, a line each. */
  follow(lanes: readonly RosterLane[], { cut, batches }: ArchivedHeight): Followed {
    const faults: string[] = [];
    const byLane = new Map<string, LaneBatch[]>(lanes.map(({ key }) => [bytesToKey(key), []]));
    for (const { digest, batch } of batches) {
      const name = bytesToHex(digest);
      const lane = batch && byLane.get(bytesToKey(batch.lane));
      if (batch === undefined) faults.push(`the batch ${name} isn't there`);
      else if (!equalBytes(batchDigest(this.chain, batch), digest))
        faults.push(`the batch ${name} isn't the one that its lane's owner made`);
      else if (lane === undefined) faults.push(`the batch ${name} is of no lane of this height`);
      else lane.push(batch);
    }
    if (cut.tips.length !== lanes.length) faults.push(`${cut.tips.length} tips for ${lanes.length} lanes`);
    if (faults.length > 0) return { paths: [], faults };
    const paths = lanes.map((lane, i) =>
      this.pathOf(lane, cut.tips[i], byLane.get(bytesToKey(lane.key)) ?? []),
    );
    return {
      paths: paths.filter((it) => typeof it !== "string"),
      faults: paths.filter((it) => typeof it === "string"),
    };
  }

  private pathOf(
    lane: RosterLane,
    tip: Cut["tips"][number] | undefined,
    batches: readonly LaneBatch[],
  ): LanePath | string {
    let { tip: at, head } = this.places.get(bytesToKey(lane.key)) ?? this.beginning;
    for (const batch of batches) {
      if (batch.seq !== at.seq + 1 || !equalBytes(batch.prev, at.digest) || !keepsPromises(batch, head))
        return `batch ${batch.seq} of lane ${bytesToHex(lane.key)} doesn't follow batch ${at.seq}`;
      at = { seq: batch.seq, digest: batchDigest(this.chain, batch) };
      head = batch.head;
    }
    if (tip === undefined || tip.seq !== at.seq || !equalBytes(tip.digest, at.digest))
      return `the batches of lane ${bytesToHex(lane.key)} don't lead to the cut's tip`;
    return { ...lane, tip, head, batches };
  }

  /** The height is computed: the next one goes on from its tips. */
  settle(paths: readonly LanePath[]): void {
    for (const { key, tip, head } of paths) this.places.set(bytesToKey(key), { tip, head });
  }
}

/** S-1: stamps ascend, from behind the head before to the own head. */
function keepsPromises({ sightings, head }: LaneBatch, headBefore: Nanos): boolean {
  let last: bigint = headBefore;
  for (const { timestamp } of sightings) {
    if (timestamp <= last) return false;
    last = timestamp;
  }
  return last <= head && head > headBefore;
}
