/**
 * Reconstructs the lanes for the order audit: which lanes exist at each height, and which batches each cut
 * adds.
 */
import {
  batchDigest,
  Committee,
  type Cut,
  type LaneAdvance,
  type LaneBatch,
  type Params,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, bytesToKey, Epoch, equalBytes, type Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import type { ChainGenesis } from "../../execution/chain-genesis.ts";
import type { ArchivedHeight } from "../../execution/chain-reader.ts";
import type { OutcomeRecord } from "../../execution/tables.ts";

/** The position of a lane after the last cut. */
type LanePosition = Pick<LaneAdvance, "tip" | "head">;

/** The batches that one cut adds to a lane. */
export interface LanePath extends RosterLane, LanePosition {
  readonly batches: readonly LaneBatch[];
}

interface FollowResult {
  readonly paths: readonly LanePath[];
  /** If not empty, the order of this height cannot be computed. */
  readonly errors: readonly string[];
}

/** S-1, C-1: Follows every lane from genesis, batch by batch, up to the tips in each cut. */
export class LanePaths {
  private readonly chain: ChainGenesis["chain"];
  private readonly genesisPosition: LanePosition;
  private readonly positions = new Map<string, LanePosition>();

  constructor({ chain, genesis }: Pick<ChainGenesis, "chain" | "genesis">) {
    this.chain = chain;
    this.genesisPosition = { tip: { seq: Seq.min, digest: ZERO_DIGEST }, head: genesis.time };
  }

  /** Returns the batches that a height adds to each lane, or a description of each inconsistency. */
  follow(lanes: readonly RosterLane[], { cut, batches }: ArchivedHeight): FollowResult {
    const errors: string[] = [];
    const byLane = new Map<string, LaneBatch[]>(lanes.map(({ key }) => [bytesToKey(key), []]));
    for (const { digest, batch } of batches) {
      const name = bytesToHex(digest);
      const lane = batch && byLane.get(bytesToKey(batch.lane));
      if (batch === undefined) errors.push(`batch ${name} is missing`);
      else if (!equalBytes(batchDigest(this.chain, batch), digest))
        errors.push(`batch ${name} does not match its digest`);
      else if (lane === undefined) errors.push(`batch ${name} belongs to no lane of this height`);
      else lane.push(batch);
    }
    if (cut.tips.length !== lanes.length)
      errors.push(`the cut has ${cut.tips.length} tips, expected ${lanes.length}`);
    if (errors.length > 0) return { paths: [], errors };
    const paths = lanes.map((lane, i) =>
      this.pathOf(lane, cut.tips[i], byLane.get(bytesToKey(lane.key)) ?? []),
    );
    return {
      paths: paths.filter((it) => typeof it !== "string"),
      errors: paths.filter((it) => typeof it === "string"),
    };
  }

  private pathOf(
    lane: RosterLane,
    tip: Cut["tips"][number] | undefined,
    batches: readonly LaneBatch[],
  ): LanePath | string {
    let { tip: at, head } = this.positions.get(bytesToKey(lane.key)) ?? this.genesisPosition;
    for (const batch of batches) {
      if (batch.seq !== at.seq + 1 || !equalBytes(batch.prev, at.digest) || !hasValidTimestamps(batch, head))
        return `batch ${batch.seq} of lane ${bytesToHex(lane.key)} does not extend batch ${at.seq}`;
      at = { seq: batch.seq, digest: batchDigest(this.chain, batch) };
      head = batch.head;
    }
    if (tip === undefined || tip.seq !== at.seq || !equalBytes(tip.digest, at.digest))
      return `the batches of lane ${bytesToHex(lane.key)} do not end at the cut's tip`;
    return { ...lane, tip, head, batches };
  }

  /** Advances each lane to its tip once the height has been audited. */
  settle(paths: readonly LanePath[]): void {
    for (const { key, tip, head } of paths) this.positions.set(bytesToKey(key), { tip, head });
  }
}

/**
 * S-1: Timestamps must increase strictly, lie after the previous head, and not exceed the batch's own head.
 */
function hasValidTimestamps({ sightings, head }: LaneBatch, previousHead: Nanos): boolean {
  let last: bigint = previousHead;
  for (const { timestamp } of sightings) {
    if (timestamp <= last) return false;
    last = timestamp;
  }
  return last <= head && head > previousHead;
}

/** E-1: Validators that have a lane from height `from` on but are not in the set yet. */
interface Joiners {
  readonly from: number;
  readonly keys: readonly ValidatorKey[];
}

/** A lane at some height. Lanes are listed in the order of the cut's tips. */
export interface RosterLane {
  readonly key: ValidatorKey;
  /** E-1: False for the lanes of joining and suspended validators, which do not affect the order. */
  readonly counts: boolean;
}

/** E-1: Derives the validator set and the lanes of each height from the outcomes of earlier heights. */
export class LaneRoster {
  private readonly params: Pick<Params, "window" | "epochHeights">;
  private set: Committee;
  private epochEnd: number;
  private joiners: readonly Joiners[] = [];
  /** Every validator that has ever had a lane. */
  private readonly admitted = new Set<string>();
  private readonly suspendedLanes = new Set<string>();

  constructor(params: Pick<Params, "window" | "epochHeights">, validators: readonly ValidatorKey[]) {
    this.params = params;
    this.set = new Committee(Epoch.of(0), validators);
    this.epochEnd = params.epochHeights;
    this.admit(validators);
  }

  get committee(): Committee {
    return this.set;
  }

  lanesAt(height: number): readonly RosterLane[] {
    const joiners = this.joiners.findLast((it) => it.from <= height)?.keys ?? [];
    const members = this.set.keys.map((key) => ({ key, counts: !this.suspendedLanes.has(bytesToKey(key)) }));
    return [...members, ...joiners.map((key) => ({ key, counts: false }))];
  }

  /** The validator set that votes after this height. */
  nextSet({ height, nextValidators }: OutcomeRecord): readonly ValidatorKey[] {
    return (height === this.epochEnd ? nextValidators : undefined) ?? this.set.keys;
  }

  /** Applies the outcome of the next height. */
  executed(outcome: OutcomeRecord): void {
    const { height, nextValidators, suspends, joiners } = outcome;
    // An epoch ends W heights after a set change becomes due, or at its regular end if that is earlier.
    const isDue = suspends || nextValidators !== undefined;
    if (isDue) this.epochEnd = Math.min(this.epochEnd, height + this.params.window);
    this.admit(joiners);
    this.join(height, joiners);
    if (height === this.epochEnd) this.startNextEpoch(outcome);
  }

  private admit(keys: readonly ValidatorKey[]): void {
    for (const key of keys) this.admitted.add(bytesToKey(key));
  }

  private join(height: number, keys: readonly ValidatorKey[]): void {
    const nonMembers = this.nonMembers(keys);
    const last = this.joiners.at(-1)?.keys ?? [];
    if (last.length === nonMembers.length && nonMembers.every((key, i) => equalBytes(last[i] ?? key, key)))
      return;
    this.joiners = [...this.joiners, { from: height + this.params.window, keys: nonMembers }];
  }

  private nonMembers(keys: readonly ValidatorKey[]): readonly ValidatorKey[] {
    return keys.filter((key) => this.set.indexOf(key) === undefined);
  }

  private startNextEpoch({ height, nextValidators, suspended }: OutcomeRecord): void {
    const keys = nextValidators ?? this.set.keys;
    this.admit(keys);
    for (const key of suspended)
      if (this.admitted.has(bytesToKey(key))) this.suspendedLanes.add(bytesToKey(key));
    this.set = new Committee(Epoch.of(this.set.epoch + 1), keys);
    this.epochEnd = height + this.params.epochHeights;
    // A validator that is still joining keeps its lane across the epoch boundary.
    const joining = this.nonMembers(this.joiners.at(-1)?.keys ?? []);
    this.joiners = joining.length === 0 ? [] : [{ from: 0, keys: joining }];
  }
}
