import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { LaneBatch, Tip } from "../../src/protocol/messages.ts";
import { chainOf, LANE_START, laneWorld, tipOf } from "./lane-world.ts";

const START: Tip = { seq: core.Seq.of(0), digest: core.ZERO_DIGEST };
const nth = (chain: readonly LaneBatch[], i: number): LaneBatch => core.must(chain[i], "batch");
const seqs = (path: readonly { readonly batch: LaneBatch }[] | undefined) => path?.map((it) => it.batch.seq);

function forkedWorld() {
  const world = laneWorld();
  const trunk = chainOf(world.signer, 4);
  const branch = chainOf(world.signer, 4, tipOf(nth(trunk, 1)), "other ");
  for (const batch of [...trunk, ...branch]) world.add(batch);
  return { ...world, trunk, branch };
}

describe("paths", () => {
  test("C-1 a path follows one branch in ascending order", () => {
    const { lane, trunk, branch } = forkedWorld();
    expect(seqs(lane.path(START, tipOf(nth(trunk, 3))))).toEqual([1, 2, 3, 4]);
    expect(seqs(lane.path(tipOf(nth(trunk, 0)), tipOf(nth(branch, 1))))).toEqual([2, 3, 4]);
    expect(seqs(lane.path(tipOf(nth(trunk, 1)), tipOf(nth(branch, 3))))).toEqual([3, 4, 5, 6]);
  });

  test("C-1 the path from a tip to itself is empty", () => {
    const { lane, trunk } = forkedWorld();
    expect(lane.path(START, START)).toEqual([]);
    const tip = tipOf(nth(trunk, 2));
    expect(lane.path(tip, tip)).toEqual([]);
  });

  test("C-1 there is no path backwards, across branches, through a gap or to a wrong sequence number", () => {
    const { lane, trunk, branch } = forkedWorld();
    expect(lane.path(tipOf(nth(trunk, 2)), tipOf(nth(trunk, 1)))).toBe(undefined);
    expect(lane.path(tipOf(nth(trunk, 2)), tipOf(nth(branch, 3)))).toBe(undefined);
    const { digest } = tipOf(nth(trunk, 3));
    for (const seq of [0, 3, 5]) {
      expect(lane.path(START, { seq: core.Seq.of(seq), digest })).toBe(undefined);
      expect(lane.path(tipOf(nth(trunk, 3)), { seq: core.Seq.of(seq), digest })).toBe(undefined);
    }
    const unknown = core.toDigest(new Uint8Array(32).fill(7));
    expect(lane.path(START, { seq: core.Seq.of(2), digest: unknown })).toBe(undefined);
  });
});

describe("markNeeded", () => {
  test("S-3 returns the highest missing ancestor of a tip", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 6);
    for (const i of [0, 1, 4]) world.add(nth(chain, i));
    const idAt = (i: number) => ({ lane: world.lane.key, ...tipOf(nth(chain, i)) });
    expect(world.lane.markNeeded(tipOf(nth(chain, 5)))).toEqual(idAt(5));
    expect(world.lane.markNeeded(tipOf(nth(chain, 2)))).toEqual(idAt(2));
    expect(world.lane.markNeeded(tipOf(nth(chain, 1)))).toBe(undefined);
    expect(world.lane.markNeeded(START)).toBe(undefined);
  });

  test("S-3 returns nothing for a branch that a delivered cut has ruled out", () => {
    const { lane, lanes, trunk, branch } = forkedWorld();
    lanes.settle(lane.key, tipOf(nth(trunk, 3)));
    expect(lane.markNeeded(tipOf(nth(branch, 1)))).toBe(undefined);
  });
});

describe("beyond and newest", () => {
  test("O-5 beyond returns the batches on the branch of the newest batch", () => {
    const { lane, trunk } = forkedWorld();
    expect(seqs(lane.beyond(START))).toEqual([1, 2, 3, 4, 5, 6]);
    // The other branch is longer, so this one has no successors on the main branch.
    expect(lane.beyond(tipOf(nth(trunk, 3)))).toEqual([]);
  });

  test("S-5 of two equally long branches, the first received is the newest", () => {
    const world = laneWorld();
    const [a, b] = [chainOf(world.signer, 2, LANE_START, "a"), chainOf(world.signer, 2, LANE_START, "b")];
    for (const batch of [...a, ...b]) world.add(batch);
    expect(world.lane.newest).toMatchObject(tipOf(nth(a, 1)));
    world.lanes.settle(world.lane.key, tipOf(nth(b, 0)));
    expect(world.lane.newest).toMatchObject(tipOf(nth(b, 1)));
  });

  test("C-1 settling a tip that is not held changes nothing", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 3);
    world.add(nth(chain, 0));
    world.lanes.settle(world.lane.key, tipOf(nth(chain, 2)));
    expect(world.lane.settled.seq).toBe(0);
    expect(world.table.size).toBe(1);
  });
});
