import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { coversBacklog, OpenChain } from "../../src/agreement/open-chain.ts";
import { Lane, laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { OrderEngine } from "../../src/order/order-engine.ts";
import type { Cut, LaneBatch } from "../../src/protocol/messages.ts";
import { defaultParams, type Params } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import {
  batchOf,
  CHAIN,
  EPOCH,
  keyOf,
  LANE_START,
  type Position,
  signerOf,
  T0,
  tipOf,
} from "../lanes/lane-world.ts";

const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
const signer = (i: number) => core.must(SIGNERS[i], "signer");
const HEIGHT = core.Height.of(1);

/** The open chain and lanes of one replica in a committee of four. */
class Rig {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly open: OpenChain;

  constructor(params: Partial<Params>) {
    const validators = SIGNERS.map(keyOf);
    const genesis = { digest: core.ZERO_DIGEST, time: T0, stateRoot: core.ZERO_DIGEST, validators };
    const all = { ...defaultParams(4), ...params };
    this.state = new ReplicaState({ chain: CHAIN, params: all, genesis, signer: signer(0) });
    const { table } = this.state;
    this.lanes = new LaneSet(CHAIN, table, laneCapacity(all), {
      held: () => undefined,
      forked: () => undefined,
    });
    for (const key of validators) this.lanes.admit(key, Lane.genesisPosition(T0));
    const options = { limits: all, table, hasher: CHAIN.hasher };
    this.open = new OpenChain(this.state, this.lanes, OrderEngine.atGenesis(options, T0, validators));
  }

  /** Adds one batch per element to a lane, with that many sightings of unique transactions. */
  write(lane: number, sightings: readonly number[]): LaneBatch[] {
    let prev: Position = LANE_START;
    return sightings.map((count, at) => {
      const head = (at + 1) * 100;
      const unique = Array.from({ length: count }, (_, i) => [`${lane}/${at}/${i}`, head - 50 + i] as const);
      const batch = batchOf(signer(lane), prev, head, unique);
      this.lanes.add(batch, EPOCH, T0);
      prev = tipOf(batch);
      return batch;
    });
  }

  /** Builds a cut with these tips, without validating it. */
  cut(horizon: number, tips: readonly Position[], height = 1, parent: core.Digest = core.ZERO_DIGEST): Cut {
    const cutTips = tips.map(({ seq, digest }) => ({ seq: core.Seq.of(seq), digest }));
    return {
      height: core.Height.of(height),
      parent,
      horizon: core.Nanos.of(T0 + BigInt(horizon)),
      tips: cutTips,
    };
  }

  /** The tips of the candidate on top of genesis. */
  tips(): readonly number[] {
    const candidate = this.open.candidate(HEIGHT, core.ZERO_DIGEST);
    core.assert(candidate !== undefined && "cut" in candidate, "a candidate must exist");
    expect(this.open.evaluate(this.open.add(candidate.cut)).kind).toBe("ready");
    return candidate.cut.tips.map((it) => it.seq);
  }
}

describe("the leader's candidate", () => {
  test("C-3 a lane over the live sighting limit advances only as far as the limit allows", () => {
    const rig = new Rig({ liveMax: 10 });
    rig.write(0, [1, 1]);
    rig.write(1, [3, 3, 3, 3, 3]);
    rig.write(2, [11]);
    rig.write(3, [10, 1, 0]);
    expect(rig.tips()).toEqual([2, 3, 0, 1]);
  });

  test("C-3 a lane far ahead advances only as far as the batch and byte limits allow", () => {
    const rig = new Rig({ laneAheadBatches: 4, laneAheadBytes: 3_000 });
    rig.write(0, [0, 0, 0, 0, 0, 0]);
    rig.write(1, [20, 20, 20]);
    rig.write(2, [1]);
    expect(rig.tips()).toEqual([4, 2, 1, 0]);
  });
});

describe("open cuts", () => {
  test("P-6 unreferenced cuts are discarded unless they are ancestors of a referenced cut, and can be re-added", () => {
    const rig = new Rig({});
    const written = [0, 1, 2, 3].map((lane) => rig.write(lane, [1, 1, 1]));
    const tips = (seq: number) => written.map((batches) => tipOf(core.must(batches[seq - 1], "batch")));
    const first = rig.open.add(rig.cut(100, tips(1)));
    const second = rig.open.add(rig.cut(200, tips(2), 2, first.digest));
    const other = rig.open.add(rig.cut(200, tips(2)));
    for (const open of [first, second, other]) expect(rig.open.evaluate(open).kind).toBe("ready");
    rig.open.retain((open) => open === second);
    expect(rig.open.find(first.digest)).toBe(first);
    expect(rig.open.find(second.digest)).toBe(second);
    expect(rig.open.find(other.digest)).toBe(undefined);
    expect(rig.open.evaluate(rig.open.add(other.cut)).kind).toBe("ready");
    rig.open.retain(() => false);
    for (const open of [first, second, other]) expect(rig.open.find(open.digest)).toBe(undefined);
  });

  test("P-8 a backlog excuses a slow leader only if more than f lanes have it", () => {
    const rig = new Rig({ laneAheadBatches: 8 });
    const written = [0, 1, 2, 3].map((lane) => rig.write(lane, [0, 0, 0, 0]));
    const isExcused = (longLanes: number) => {
      const tips = written.map((it, lane) => tipOf(core.must(it.at(lane < longLanes ? -1 : 0), "batch")));
      const open = rig.open.add(rig.cut(100, tips));
      expect(rig.open.evaluate(open).kind).toBe("ready");
      return coversBacklog(rig.state, open);
    };
    expect(isExcused(1)).toBe(false);
    expect(isExcused(2)).toBe(true);
  });

  test("P-6 a cut is re-evaluated when its missing parent arrives", () => {
    const rig = new Rig({});
    const written = [0, 1, 2, 3].map((lane) => rig.write(lane, [1, 1]));
    const tips = (seq: number) => written.map((batches) => tipOf(core.must(batches[seq - 1], "batch")));
    const parent = rig.cut(100, tips(1));
    const unrelated = rig.open.add(rig.cut(150, tips(1)));
    const child = rig.open.add(rig.cut(200, tips(2), 2, rig.open.digestOf(parent)));
    expect(rig.open.evaluate(child).kind).toBe("needsParent");
    rig.open.retain((open) => open !== unrelated);
    rig.open.add(parent);
    expect(rig.open.evaluate(child).kind).toBe("ready");
  });

  test("C-3 a tip too far ahead is rejected by its sequence number, before any batch is requested", () => {
    const rig = new Rig({ laneAheadBatches: 4 });
    const far = { seq: 5, digest: CHAIN.hasher.sha256(Uint8Array.of(1)) };
    const near = { seq: 4, digest: CHAIN.hasher.sha256(Uint8Array.of(1)) };
    const evaluate = (tip: Position) =>
      rig.open.evaluate(rig.open.add(rig.cut(100, [tip, LANE_START, LANE_START, LANE_START]))).kind;
    expect([evaluate(far), evaluate(near)]).toEqual(["invalid", "needsBatches"]);
  });
});
