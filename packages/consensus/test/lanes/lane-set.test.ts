import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Lane, UNLINKED_MAX } from "../../src/lanes/lane.ts";
import { hasValidTimestamps } from "../../src/lanes/lane-set.ts";
import type { LaneBatch } from "../../src/protocol/messages.ts";
import {
  batchOf,
  chainOf,
  LANE_START,
  type LaneWorld,
  laneWorld,
  signerOf,
  T0,
  tipOf,
  txidOf,
} from "./lane-world.ts";

const key = (batch: LaneBatch): string => core.bytesToKey(tipOf(batch).digest);
const GENESIS_TIP = { seq: core.Seq.of(0), digest: core.ZERO_DIGEST };
const nth = (chain: readonly LaneBatch[], i: number): LaneBatch => core.must(chain[i], "batch");
const seqsHeld = (world: LaneWorld): number[] => world.held.map((it) => it.batch.seq);

describe("linking", () => {
  test("S-3 batches that arrive in order are linked immediately", () => {
    const world = laneWorld();
    for (const batch of chainOf(world.signer, 5)) expect(world.add(batch).kind).toBe("held");
    expect(seqsHeld(world)).toEqual([1, 2, 3, 4, 5]);
    expect(world.lane.newest.seq).toBe(5);
    expect(world.lanes.version).toBe(5);
  });

  test("S-3 a batch after a gap waits, and the lowest gap is reported for fetching", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 5);
    const gapAt = (i: number) => ({ lane: nth(chain, i).lane, ...tipOf(nth(chain, i)) });
    expect(world.add(nth(chain, 4))).toEqual({ kind: "unlinked", lane: world.lane });
    expect(world.lane.lowestGap()).toEqual(gapAt(3));
    expect(world.add(nth(chain, 0)).kind).toBe("held");
    expect(world.add(nth(chain, 2)).kind).toBe("unlinked");
    expect(world.lane.lowestGap()).toEqual(gapAt(1));
    expect(world.add(nth(chain, 3)).kind).toBe("unlinked");
    expect(seqsHeld(world)).toEqual([1]);
    expect(world.add(nth(chain, 1)).kind).toBe("held");
    expect(world.lane.lowestGap()).toBe(undefined);
    expect(seqsHeld(world)).toEqual([1, 2, 3, 4, 5]);
  });

  test("S-3 the same chain results for any arrival order and any duplicates", () => {
    for (let seed = 1; seed <= 50; seed++) {
      const prng = new core.Prng(seed);
      const world = laneWorld();
      const chain = chainOf(world.signer, 30);
      for (const batch of prng.shuffle([...chain, ...chain])) world.add(batch);
      expect(seqsHeld(world)).toEqual(chain.map((it) => it.seq));
      expect(world.evidence).toEqual([]);
    }
  });

  test("S-3 a held or settled batch is reported as known", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 3);
    for (const batch of chain) world.add(batch);
    expect(world.add(nth(chain, 1)).kind).toBe("known");
    world.lanes.settle(world.lane.key, tipOf(nth(chain, 1)));
    expect(world.add(nth(chain, 1)).kind).toBe("known");
  });

  test("S-3 unlinked batches are bounded, and the highest are dropped first", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, UNLINKED_MAX + 12);
    for (const batch of chain.slice(1)) world.add(batch);
    world.add(nth(chain, 0));
    // The last eleven batches exceeded the limit.
    expect(world.lane.newest.seq).toBe(UNLINKED_MAX + 1);
    for (const batch of chain) world.add(batch);
    expect(world.lane.newest.seq).toBe(chain.length);
  });

  test("S-3 rejects a batch from an unknown lane or from more than one epoch ahead", () => {
    const world = laneWorld();
    const foreign = batchOf(signerOf(9), LANE_START, 10);
    expect(world.add(foreign)).toEqual({ kind: "invalid", reason: "UNKNOWN_LANE" });
    const early = batchOf(world.signer, LANE_START, 10, [], core.Epoch.of(2));
    expect(world.add(early)).toEqual({ kind: "invalid", reason: "LATER_EPOCH" });
    expect(world.add(batchOf(world.signer, LANE_START, 10, [], core.Epoch.of(1))).kind).toBe("held");
  });

  test("S-1 rejects a batch whose number, head or timestamps do not follow its predecessor", () => {
    const world = laneWorld();
    const first = batchOf(world.signer, LANE_START, 100, [["a", 50]]);
    world.add(first);
    const position = tipOf(first);
    const wrongSeq = batchOf(world.signer, { seq: 2, digest: position.digest }, 200);
    const headStands = batchOf(world.signer, position, 100);
    const timestampTooLow = batchOf(world.signer, position, 200, [["b", 100]]);
    for (const batch of [wrongSeq, headStands, timestampTooLow])
      expect(world.add(batch)).toEqual({ kind: "invalid", reason: "DOES_NOT_FOLLOW" });
    expect(world.lane.newest.seq).toBe(1);
    expect(world.add(batchOf(world.signer, position, 200, [["b", 101]])).kind).toBe("held");
  });

  test("S-1 rejects heads and timestamps at or below the genesis time", () => {
    const world = laneWorld();
    expect(world.add(batchOf(world.signer, LANE_START, 0)).kind).toBe("invalid");
    expect(world.add(batchOf(world.signer, LANE_START, 10, [["a", 0]])).kind).toBe("invalid");
    expect(world.add(batchOf(world.signer, LANE_START, 1, [["a", 1]])).kind).toBe("held");
  });
});

describe("evidence", () => {
  test.each([0, 1])(
    "S-5 two batches with one sequence number are reported once, in either order (%i)",
    (order) => {
      const world = laneWorld();
      const chain = chainOf(world.signer, 3);
      const position = tipOf(nth(chain, 0));
      const other = batchOf(world.signer, position, 25, [["other", 15]]);
      const pair = order === 0 ? [nth(chain, 1), other] : [other, nth(chain, 1)];
      world.add(nth(chain, 0));
      for (const batch of [...pair, nth(chain, 2), batchOf(world.signer, position, 26)]) world.add(batch);
      expect(world.evidence).toEqual([{ first: pair[0], second: pair[1] }]);
      expect(world.lane.forked).toBe(true);
      // Either branch may still be committed, so both are held.
      expect(world.lane.find(key(other))).not.toBe(undefined);
      expect(world.lane.find(key(nth(chain, 2)))).not.toBe(undefined);
    },
  );

  test("S-5 a batch with invalid timestamps is evidence and is not held", () => {
    const past = (signer: core.Signer) => batchOf(signer, LANE_START, 10, [["a", 11]]);
    const back = (signer: core.Signer) =>
      batchOf(signer, LANE_START, 50, [
        ["a", 30],
        ["b", 20],
      ]);
    const same = (signer: core.Signer) =>
      batchOf(signer, LANE_START, 50, [
        ["a", 30],
        ["b", 30],
      ]);
    for (const make of [past, back, same]) {
      const world = laneWorld();
      const batch = make(world.signer);
      expect(hasValidTimestamps(batch)).toBe(false);
      expect(world.add(batch)).toEqual({ kind: "invalid", reason: "INVALID_TIMESTAMPS" });
      expect(world.evidence).toEqual([{ first: batch, second: undefined }]);
      world.add(batch);
      expect(world.evidence.length).toBe(1);
      expect(world.lane.find(key(batch))).toBe(undefined);
    }
  });

  test("S-5 conflicting batches are evidence even if their predecessor is missing", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 3);
    const other = batchOf(world.signer, tipOf(nth(chain, 1)), 35, [["other", 25]]);
    expect(world.add(nth(chain, 2)).kind).toBe("unlinked");
    world.add(other);
    expect(world.evidence).toEqual([{ first: nth(chain, 2), second: other }]);
  });

  test("S-5 evidence is accepted for settled sequence numbers and for unlinked batches", () => {
    const settled = laneWorld();
    const chain = chainOf(settled.signer, 3);
    for (const batch of chain) settled.add(batch);
    settled.lanes.settle(settled.lane.key, tipOf(nth(chain, 2)));
    const other = batchOf(settled.signer, tipOf(nth(chain, 0)), 25);
    for (const world of [settled, laneWorld()]) {
      world.lanes.addEvidence({ first: nth(chain, 1), second: other });
      world.lanes.addEvidence({ first: other, second: nth(chain, 1) });
      expect(world.evidence).toEqual([{ first: nth(chain, 1), second: other }]);
    }
  });

  test("S-5 a late batch is a conflict while the digest of the settled one is retained", () => {
    const world = laneWorld({ batches: 100, bytes: 100_000, settledDigests: 2 });
    const chain = chainOf(world.signer, 6);
    for (const batch of chain) {
      world.add(batch);
      world.lanes.settle(world.lane.key, tipOf(batch));
    }
    const late = (i: number) => batchOf(world.signer, tipOf(nth(chain, i - 1)), i * 10 + 7);
    for (const batch of chain) expect(world.add(batch).kind).toBe("known");
    expect(world.add(late(3)).kind).toBe("known");
    for (const i of [4, 5])
      expect(world.add(late(i))).toMatchObject({ kind: "conflict", settled: tipOf(nth(chain, i)) });
    expect(world.lane.settled).toMatchObject(tipOf(nth(chain, 5)));
  });

  test("S-5 a Byzantine lane's branches are bounded, but batches that a cut needs are still accepted", () => {
    const world = laneWorld({ batches: 20, bytes: 1_000_000, settledDigests: 10 });
    const chain = chainOf(world.signer, 30);
    for (const batch of chain.slice(0, 10)) world.add(batch);
    for (let i = 0; i < 50; i++) world.add(batchOf(world.signer, LANE_START, 1_000 + i));
    expect(world.held.length).toBe(20);
    expect(world.add(nth(chain, 10))).toEqual({ kind: "invalid", reason: "LANE_FULL" });
    // V-1: a cut needs batch 30. Sent newest first, each batch marks its predecessor as needed.
    for (const batch of chain.slice(10).reverse()) {
      expect(world.lane.markNeeded(tipOf(nth(chain, 29)))).toEqual({ lane: batch.lane, ...tipOf(batch) });
      const { version } = world.lanes;
      world.add(batch);
      expect(world.lanes.version).toBeGreaterThan(version);
    }
    expect(world.lane.markNeeded(tipOf(nth(chain, 29)))).toBe(undefined);
    expect(world.lane.path(GENESIS_TIP, tipOf(nth(chain, 29)))?.length).toBe(30);
    world.lanes.settle(world.lane.key, tipOf(nth(chain, 29)));
    expect(world.table.size).toBe(0);
    expect(world.add(batchOf(world.signer, tipOf(nth(chain, 29)), 5_000)).kind).toBe("held");
  });

  test("S-5 held and unlinked bytes are bounded, except for the replica's own batches", () => {
    const world = laneWorld({ batches: 1_000, bytes: 2_000, settledDigests: 10 });
    const chain = chainOf(world.signer, 40);
    for (const batch of chain) world.add(batch);
    const held = world.held.length;
    expect(held).toBeGreaterThan(5);
    expect(world.held.reduce((sum, it) => sum + it.bytes, 0)).toBeLessThanOrEqual(2_000);
    for (const batch of chain) world.lanes.add(batch, core.Epoch.of(0), T0, true);
    expect(world.held.length).toBe(40);
    const waiting = laneWorld({ batches: 1_000, bytes: 2_000, settledDigests: 10 });
    for (const batch of chain.slice(1)) waiting.add(batch);
    waiting.add(nth(chain, 0));
    expect(waiting.held.length).toBeGreaterThan(2);
    expect(waiting.held.length).toBeLessThanOrEqual(held);
  });

  test("S-5 settling retains only the branches that descend from the tip, and releases the rest", () => {
    const world = laneWorld();
    const trunk = chainOf(world.signer, 4);
    for (const batch of trunk) world.add(batch);
    const branches = trunk.flatMap((batch, i) =>
      [0, 1].map((turn) => chainOf(world.signer, 3, tipOf(batch), `${i}/${turn} `)),
    );
    for (const batch of branches.flat()) world.add(batch);
    world.lanes.settle(world.lane.key, tipOf(nth(trunk, 1)));
    const isHeld = (batch: LaneBatch) => world.lane.find(key(batch)) !== undefined;
    expect(trunk.map(isHeld)).toEqual([false, false, true, true]);
    // The branches off the first batch are removed. Those off the other three remain.
    expect(branches.map((branch) => branch.filter(isHeld).length)).toEqual([0, 0, 3, 3, 3, 3, 3, 3]);
    world.lanes.settle(world.lane.key, tipOf(nth(core.must(branches[4], "branch"), 2)));
    expect(world.table.size).toBe(0);
  });

  test("S-5 a needed batch replaces an unlinked batch with the same predecessor", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 3);
    const other = batchOf(world.signer, tipOf(nth(chain, 0)), 27);
    world.add(other);
    expect(world.lane.markNeeded(tipOf(nth(chain, 1)))).toMatchObject(tipOf(nth(chain, 1)));
    world.add(nth(chain, 1));
    expect(world.lane.markNeeded(tipOf(nth(chain, 1)))).toMatchObject(tipOf(nth(chain, 0)));
    world.add(other);
    world.add(nth(chain, 0));
    expect(world.lane.newest).toMatchObject(tipOf(nth(chain, 1)));
  });

  test("S-5 a forked lane shrinks to its capacity when the cuts that needed it are discarded", () => {
    const world = laneWorld({ batches: 8, bytes: 1_000_000, settledDigests: 10 });
    const [mainBranch, branch] = [chainOf(world.signer, 6), chainOf(world.signer, 12, LANE_START, "b")];
    for (const batch of mainBranch) world.add(batch);
    const needAll = (batches: readonly LaneBatch[]) => {
      for (const batch of [...batches].reverse()) {
        world.lane.markNeeded(tipOf(nth(batches, batches.length - 1)));
        world.add(batch);
      }
    };
    needAll(branch);
    expect(world.held.length).toBe(18);
    // A cut that covers the branch's tenth batch is still open.
    world.lanes.trim(() => [tipOf(nth(branch, 9))]);
    const isHeld = (batch: LaneBatch) => world.lane.find(key(batch)) !== undefined;
    expect(branch.map(isHeld)).toEqual([...new Array(10).fill(true), false, false]);
    expect(world.lane.path(GENESIS_TIP, tipOf(nth(branch, 9)))?.length).toBe(10);
    world.lanes.trim(() => []);
    expect(branch.filter(isHeld).length).toBe(8);
    expect(mainBranch.filter(isHeld).length).toBe(0);
    expect(world.table.size).toBe(8);
    expect(world.lane.newest.seq).toBe(8);
    // The lane is at capacity, but accepts batches again once a cut needs them.
    expect(world.add(nth(branch, 8))).toEqual({ kind: "invalid", reason: "LANE_FULL" });
    needAll(branch.slice(8));
    expect(world.lane.path(GENESIS_TIP, tipOf(nth(branch, 11)))?.length).toBe(12);
    world.lanes.settle(world.lane.key, tipOf(nth(branch, 11)));
    expect(world.table.size).toBe(0);
  });

  test("E-1 a dead lane counts as forked and accepts no more batches", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 2);
    world.add(nth(chain, 0));
    world.lane.dead = true;
    expect(world.lane.forked).toBe(true);
    expect(world.add(nth(chain, 1))).toEqual({ kind: "invalid", reason: "DEAD_LANE" });
  });

  test("S-5 invalid evidence is ignored", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 3);
    const foreign = chainOf(signerOf(9), 2);
    const innocent = [
      { first: nth(chain, 0), second: undefined },
      { first: nth(chain, 0), second: nth(chain, 0) },
      { first: nth(chain, 0), second: nth(chain, 1) },
      { first: nth(chain, 0), second: nth(foreign, 0) },
      { first: nth(foreign, 0), second: batchOf(signerOf(9), LANE_START, 77) },
    ];
    for (const evidence of innocent) world.lanes.addEvidence(evidence);
    expect(world.evidence).toEqual([]);
    expect(world.lane.forked).toBe(false);
  });
});

describe("records", () => {
  test("O-2 a transaction record is released when its batch is settled or ruled out", () => {
    const world = laneWorld();
    const chain = chainOf(world.signer, 6);
    const branch = chainOf(world.signer, 3, tipOf(nth(chain, 1)), "other ");
    for (const batch of [...chain, ...branch]) world.add(batch);
    expect(world.table.size).toBe(9);
    world.lanes.settle(world.lane.key, tipOf(nth(chain, 3)));
    expect(world.lane.settled).toMatchObject(tipOf(nth(chain, 3)));
    expect(world.table.size).toBe(2);
    expect(world.lane.find(key(nth(branch, 2)))).toBe(undefined);
    expect(world.lane.beyond(world.lane.settled).map((it) => it.batch.seq)).toEqual([5, 6]);
    world.lanes.settle(world.lane.key, tipOf(nth(chain, 5)));
    expect(world.table.size).toBe(0);
    expect(world.lane.newest.seq).toBe(6);
  });

  test("O-2 a record has one reference per batch that sights it", () => {
    const world = laneWorld();
    const first = batchOf(world.signer, LANE_START, 10, [
      ["a", 1],
      ["b", 2],
      ["c", 3],
    ]);
    const second = batchOf(world.signer, tipOf(first), 20, [["a", 11]]);
    for (const batch of [first, second]) world.add(batch);
    expect(world.table.find(txidOf("a"))?.refCount).toBe(2);
    world.lanes.settle(world.lane.key, tipOf(first));
    expect(world.table.find(txidOf("a"))?.refCount).toBe(1);
    expect(world.table.find(txidOf("b"))).toBe(undefined);
  });

  test("S-5 after a fork is settled, only the chosen branch can be extended", () => {
    const world = laneWorld();
    const [a, b] = [chainOf(world.signer, 4, LANE_START, "a"), chainOf(world.signer, 4, LANE_START, "b")];
    for (const batch of [...a.slice(0, 3), ...b.slice(0, 3)]) world.add(batch);
    world.lanes.settle(world.lane.key, tipOf(nth(b, 1)));
    expect(world.lane.newest).toMatchObject(tipOf(nth(b, 2)));
    expect(world.add(nth(b, 3)).kind).toBe("held");
    expect(world.add(nth(a, 3)).kind).not.toBe("held");
    expect(world.lane.beyond(world.lane.settled).map((it) => it.key)).toEqual([
      key(nth(b, 2)),
      key(nth(b, 3)),
    ]);
  });
});

describe("admitting a known lane", () => {
  test("E-1 leaves the lane unchanged", () => {
    const world = laneWorld();
    for (const batch of chainOf(world.signer, 2)) world.add(batch);
    expect(world.lanes.admit(world.lane.key, Lane.genesisPosition(T0))).toBe(world.lane);
    expect(world.lane.newest.seq).toBe(2);
  });
});
