import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import { Backoff } from "../../src/agreement/backoff.ts";
import { Lane, laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { at, batchOf, CHAIN, EPOCH, keyOf, LANE_START, signerOf, T0 } from "../lanes/lane-world.ts";

const MS = core.MILLISECOND;
const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
const signer = (index: number) => core.must(SIGNERS[index], "signer");

/** The backoff of validator 3, at the time 1 s. Validator i leads view i. */
class Rig {
  readonly state: ReplicaState;
  readonly backoff: Backoff;

  /** `heads` are those of the four lanes, in milliseconds. */
  constructor(heads: readonly number[] = [1_000, 1_000, 1_000, 1_000]) {
    const validators = SIGNERS.map(keyOf);
    const genesis = { digest: core.ZERO_DIGEST, time: T0, stateRoot: core.ZERO_DIGEST, validators };
    this.state = new ReplicaState({ chain: CHAIN, params: defaultParams(4), genesis, signer: signer(3) });
    this.state.now = at(core.SECOND);

    const listener = { held: () => undefined, forked: () => undefined };
    const lanes = new LaneSet(CHAIN, this.state.table, laneCapacity(this.state.params), listener);
    for (const [index, head] of heads.entries()) {
      lanes.admit(keyOf(signer(index)), Lane.genesisPosition(T0));
      lanes.add(batchOf(signer(index), LANE_START, head * Number(MS)), EPOCH, this.state.now);
    }

    this.backoff = new Backoff({ state: this.state, lanes });
  }

  /** The view timeout and the inclusion delay, in milliseconds. */
  get delays(): readonly number[] {
    return [Number(this.backoff.viewTimeout / MS), Number(this.backoff.inclusionDelay / MS)];
  }

  fail(...views: readonly number[]): this {
    for (const view of views) this.backoff.viewFailed(core.View.of(view));
    return this;
  }

  deliver(height: number): this {
    this.state.delivered = { ...this.state.delivered, height: core.Height.of(height) };
    this.backoff.onDelivered();
    return this;
  }

  wait(seconds: number): this {
    this.state.now = core.Nanos.of(this.state.now + BigInt(seconds) * core.SECOND);
    this.backoff.tick();
    return this;
  }
}

test("P-16 both delays double with each failed view, up to their limits", () => {
  const rig = new Rig();

  expect([0, 1, 2, 3, 4, 5, 6].map((view) => rig.fail(view).delays)).toEqual([
    [2_000, 500],
    [4_000, 1_000],
    [8_000, 2_000],
    [16_000, 4_000],
    [30_000, 8_000],
    [30_000, 16_000],
    [30_000, 16_000],
  ]);
});

test("P-16 both delays halve every 100 heights, down to their initial values", () => {
  const rig = new Rig().fail(0, 1);

  expect([99, 100, 199, 200, 300].map((height) => rig.deliver(height).delays)).toEqual([
    [4_000, 1_000],
    [2_000, 500],
    [2_000, 500],
    [1_000, 250],
    [1_000, 250],
  ]);
});

test("P-16 both delays halve every two minutes, even without a block", () => {
  const rig = new Rig().fail(0, 1);

  expect([119, 1, 119, 1].map((seconds) => rig.wait(seconds).delays)).toEqual([
    [4_000, 1_000],
    [2_000, 500],
    [2_000, 500],
    [1_000, 250],
  ]);
});

test("P-16 the delays do not halve during a view change", () => {
  const rig = new Rig().fail(0);
  rig.state.viewActive = false;

  expect(rig.wait(600).delays).toEqual([2_000, 500]);
});

test("P-16 an absent leader raises no delay, but only in the first failed view after a block", () => {
  const rig = new Rig([1, 9_000, 9_000, 9_000]);

  expect(rig.fail(0).delays).toEqual([1_000, 250]);
  expect(rig.fail(4).delays).toEqual([2_000, 500]);
  expect(rig.deliver(1).fail(8).delays).toEqual([2_000, 500]);
});

test("P-16 absent leaders do not postpone the halving", () => {
  const rig = new Rig([1, 9_000, 9_000, 9_000]).fail(1).deliver(1);

  expect(rig.wait(100).fail(4).wait(20).delays).toEqual([1_000, 250]);
});

test.each([
  ["its lane lags by only half of the timeout", [500, 1_000, 1_000, 1_000]],
  ["only this replica's lane and one in the future are ahead", [100, 900_000, 100, 1_000]],
])("P-16 a leader is not absent if %s", (_name, heads) => {
  expect(new Rig(heads).fail(0).delays).toEqual([2_000, 500]);
});

test("P-16 a leader counts itself as absent only if the lanes of a quorum lag behind its clock", () => {
  expect(new Rig([1, 1, 1, 1_000]).fail(3).delays).toEqual([1_000, 250]);
  expect(new Rig([1, 900, 900, 1_000]).fail(3).delays).toEqual([2_000, 500]);
});
