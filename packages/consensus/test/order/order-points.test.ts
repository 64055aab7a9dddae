import { Duration, isRejection, must, Prng } from "@touchmark/core";
import { JOINER_LANE_RESET } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import type { OrderPoint } from "../../src/order/point.ts";
import { FAIR_ORDER } from "../../src/protocol/rules.ts";
import { plain } from "./fixtures.ts";
import { allLanes, HandChain, type HandCut } from "./hand-chain.ts";

/** Random cuts in which each lane sights each transaction at most once, at a random time. */
function drawCuts(prng: Prng, lanes: number, cuts: number, names: readonly string[]): readonly HandCut[] {
  const plans = Array.from({ length: lanes }, () =>
    names
      .map((name) => ({ name, timestamp: BigInt(1 + prng.below(cuts * 10)) }))
      .sort((a, b) => (a.timestamp < b.timestamp ? -1 : 1))
      .filter(({ timestamp }, i, all) => i === 0 || timestamp !== all[i - 1]?.timestamp),
  );
  return Array.from({ length: cuts }, (_, cut) => {
    const [from, head] = [BigInt(cut * 10), BigInt((cut + 1) * 10)];
    return allLanes(lanes, head, (lane) =>
      must(plans[lane], "plan")
        .filter(({ timestamp }) => timestamp > from && timestamp <= head)
        .map(({ name, timestamp }) => [name, timestamp] as const),
    );
  });
}

const NAMES = Array.from({ length: 40 }, (_, i) => `transaction ${i}`);

function chainOf(lanes: number, transactions = 5): HandChain {
  const chain = new HandChain(lanes, { ttl: 10_000n, transactions });
  NAMES.forEach((name, i) => {
    chain.addBody(name, 5_000n + BigInt(i));
  });
  return chain;
}

test("P-2 sixteen stacked open cuts give the same blocks as settling each in turn", () => {
  const cuts = drawCuts(new Prng(7), 4, 40, NAMES);
  const [deep, flat] = [chainOf(4), chainOf(4)];
  const open: OrderPoint[] = [];
  let tip = deep.engine.settled;
  for (const cut of cuts) {
    tip = deep.extend(tip, cut);
    open.push(tip);
    expect(plain(tip)).toEqual(plain(flat.deliver(cut)));
    if (open.length > 16) deep.engine.settle(must(open.shift(), "point"));
  }
  for (const point of open) deep.engine.settle(point);
  expect(deep.exportState()).toEqual(flat.exportState());
});

test("P-4 competing branches do not affect each other, in any evaluation order", () => {
  const prng = new Prng(11);
  const [left, right] = [drawCuts(prng, 4, 6, NAMES), drawCuts(prng, 4, 6, NAMES)];
  const alone = [left, right].map((cuts) => {
    const chain = chainOf(4);
    return cuts.map((cut) => plain(chain.deliver(cut)));
  });
  const chain = chainOf(4);
  const tips = [chain.engine.settled, chain.engine.settled];
  for (let i = 0; i < 6; i++) {
    for (const side of prng.shuffle([0, 1])) {
      const cut = must((side === 0 ? left : right)[i], "cut");
      const point = chain.extend(must(tips[side], "tip"), cut);
      expect(plain(point)).toEqual(alone[side]?.[i]);
      tips[side] = point;
    }
  }
});

test("C-1 a point ruled out by a delivered cut cannot be extended", () => {
  const chain = new HandChain(1);
  const [left, right] = [10n, 20n].map((head) => chain.extend(chain.engine.settled, allLanes(1, head)));
  const deep = chain.extend(must(right, "right"), allLanes(1, 30n));
  chain.engine.settle(must(left, "left"));
  for (const parent of [right, deep]) {
    const result = chain.tryExtend(must(parent, "parent"), allLanes(1, 90n));
    expect(isRejection(result) && result.code).toBe("PARENT_GONE");
  }
});

test("C-1 the same cut on the same parent returns the same point", () => {
  const chain = new HandChain(1);
  chain.addBody("A", 90n);
  const cut = allLanes(1, 10n, () => [["A", 5n]]);
  const point = chain.extend(chain.engine.settled, cut);
  expect(chain.extend(chain.engine.settled, cut)).toBe(point);
  chain.engine.drop(point);
  const again = chain.extend(chain.engine.settled, cut);
  expect(again).not.toBe(point);
  expect(plain(again)).toEqual(plain(point));
});

test("O-3 the block does not depend on the order of lanes or of body arrivals", () => {
  const prng = new Prng(23);
  for (let round = 0; round < sampleSize({ quick: 10, full: 50 }); round++) {
    const lanes = prng.between(1, 10);
    const cuts = drawCuts(prng, lanes, 4, NAMES);
    const blocks = Array.from({ length: 4 }, () => {
      const chain = new HandChain(lanes, { ttl: 10_000n, transactions: 7 });
      for (const name of prng.shuffle(NAMES)) chain.addBody(name, 5_000n);
      return cuts.map((cut) => {
        const shuffled = { lanes: Object.fromEntries(prng.shuffle(Object.entries(cut.lanes))) };
        // Some replicas evaluate other cuts in between.
        if (prng.chance(0.5)) chain.tryExtend(chain.engine.settled, allLanes(lanes, 1_000_000n));
        return chain.block(chain.deliver(shuffled));
      });
    });
    for (const block of blocks) expect(block).toEqual(blocks[0]);
  }
});

test("E-1, trace (p): a joiner's earlier sightings count from its first cut as a validator", () => {
  const run = (chain: HandChain): readonly string[] => {
    for (const name of ["A", "B"]) chain.addBody(name, 900n);
    // The committee grows from three (f = 0) to four (f = 1).
    chain.deliver({
      lanes: {
        "lane 0": { head: 9n },
        "lane 1": { head: 9n },
        "lane 2": { head: 9n },
        joiner: {
          head: 30n,
          sees: [
            ["A", 10n],
            ["B", 20n],
          ],
          counts: false,
        },
      },
    });
    const point = chain.deliver({
      lanes: {
        "lane 0": {
          head: 40n,
          sees: [
            ["A", 11n],
            ["B", 21n],
          ],
        },
        "lane 1": { head: 40n },
        "lane 2": { head: 40n, sees: [["B", 12n]] },
        joiner: { head: 40n, counts: true },
      },
    });
    return chain.block(point);
  };
  expect(run(new HandChain(3))).toEqual(["A@11", "B@20"]);
  expect(run(new HandChain(3, { rules: JOINER_LANE_RESET }))).toEqual(["B@21"]);
});

test("E-1 a joiner's earlier sightings count when it takes another lane's position in a roster of the same size", () => {
  const chain = new HandChain(1);
  chain.addBody("A", 900n);
  chain.deliver({
    lanes: { "lane 0": { head: 9n }, joiner: { head: 20n, sees: [["A", 10n]], counts: false } },
  });
  const lanes = { joiner: { head: 30n }, "next joiner": { head: 30n, counts: false } };
  expect(chain.block(chain.deliver({ lanes, without: ["lane 0"] }))).toEqual(["A@10"]);
});

test("E-1 a non-counting lane affects neither timestamps nor the horizon, but S-6 still applies to it", () => {
  const chain = new HandChain(1);
  chain.addBody("A", 900n);
  const point = chain.deliver({
    lanes: {
      "lane 0": { head: 50n },
      joiner: { head: 10n, sees: [["A", 5n]], counts: false },
    },
  });
  expect([point.horizon, chain.block(point), point.liveBefore]).toEqual([50n, [], [0, 1]]);
});

test("E-1 the sightings of a lane that left no longer count, even if it returns", () => {
  const run = (without: readonly string[]): readonly (readonly string[])[] => {
    const chain = new HandChain(5);
    chain.addBody("A", 900n);
    const points = [chain.deliver(allLanes(5, 20n, (lane) => (lane === 0 ? [["A", 10n]] : [])))];
    const { "lane 0": _, ...others } = allLanes(5, 40n).lanes;
    points.push(chain.deliver({ lanes: others, without }));
    const back = allLanes(5, 60n, (lane) => (lane === 1 ? [["A", 50n]] : [])).lanes;
    points.push(chain.deliver({ lanes: { ...back, "lane 0": { head: 60n } } }));
    expect(points[2]?.liveAfter).toEqual(without.length === 0 ? [0, 0, 0, 0, 0] : [1, 0, 0, 0, 0]);
    return points.map((point) => chain.block(point));
  };
  // If lane 0 never leaves, two of five lanes have sighted A.
  expect(run([])).toEqual([[], [], ["A@50"]]);
  expect(run(["lane 0"])).toEqual([[], [], []]);
});

test("E-1 a joining lane does not reuse the id of a departed lane that open cuts still refer to", () => {
  const chain = new HandChain(5);
  for (const name of ["A", "B"]) chain.addBody(name, 900n);
  chain.deliver(allLanes(5, 20n, (lane) => (lane === 0 ? [["A", 10n]] : [])));
  const { "lane 0": _, ...others } = allLanes(5, 40n, (lane) => (lane === 1 ? [["A", 35n]] : [])).lanes;
  const left = chain.extend(chain.engine.settled, { lanes: others, without: ["lane 0"] });
  // A second timestamp orders A here, so this open cut owns lane 0's sighting.
  const { "lane 0": __, ...seen } = allLanes(5, 60n, (lane) => (lane === 2 ? [["A", 45n]] : [])).lanes;
  expect(chain.block(chain.extend(left, { lanes: seen }))).toEqual(["A@45"]);
  chain.engine.settle(left);
  // On a competing branch two lanes join. Neither may inherit lane 0's sightings or the other's.
  const { "lane 0": ___, ...quiet } = allLanes(5, 60n).lanes;
  const joined = chain.extend(left, {
    lanes: {
      ...quiet,
      "joiner 1": { head: 60n, sees: [["B", 55n]] },
      "joiner 2": { head: 60n, sees: [["B", 56n]] },
    },
  });
  expect(chain.block(joined)).toEqual(["B@56"]);
  expect(joined.liveAfter).toEqual([1, 0, 0, 0, 0, 0]);
});

test("S-6 a sighting is live if it is unordered, not ignored, and either beyond the horizon or still due", () => {
  const chain = new HandChain(4, { ttl: 100n, transactions: 1 });
  for (const [name, validUntil] of [
    ["ordered", 90n],
    ["still due", 90n],
    ["expired", 15n],
  ] as const) {
    chain.addBody(name, validUntil);
  }
  chain.deliver(
    allLanes(3, 20n, (lane) =>
      lane === 0
        ? [
            ["ordered", 5n],
            ["still due", 6n],
            ["expired", 7n],
          ]
        : [],
    ),
  );
  const point = chain.deliver(
    allLanes(4, 30n, (lane) =>
      lane === 3
        ? [
            ["ordered", 5n],
            ["still due", 6n],
            ["expired", 7n],
            ["junk", 8n],
          ]
        : [],
    ),
  );
  expect(chain.block(point)).toEqual(["ordered@21"]);
  // Before: all sightings of lanes 0 and 3. After: the transaction still due, and the junk.
  expect([point.liveBefore, point.liveAfter]).toEqual([
    [3, 0, 0, 4],
    [1, 0, 0, 2],
  ]);
  const rest = chain.deliver(allLanes(4, 107n));
  expect(chain.block(rest)).toEqual(["still due@22"]);
  expect(rest.liveAfter).toEqual([0, 0, 0, 1]);
  // T − TTL reaches the junk's timestamp.
  expect(chain.deliver(allLanes(4, 108n)).liveAfter).toEqual([0, 0, 0, 0]);
});

test("C-3 countLive predicts the live sightings that a batch would add", () => {
  const chain = new HandChain(1, { ttl: 100n });
  chain.addBody("A", 90n);
  chain.deliver(allLanes(1, 10n, () => [["A", 5n]]));
  const cut = allLanes(1, 20n, () => [
    ["A", 15n],
    ["B", 16n],
    ["C", 17n],
  ]);
  const record = (name: string) => chain.table.use(chain.idOf(name));
  const batch = { records: ["A", "B", "C"].map(record), timestamps: BigUint64Array.of(15n, 16n, 17n) };
  expect(chain.engine.countLive(chain.engine.settled, [batch])).toBe(2);
  for (const name of ["B", "C"]) chain.addBody(name, 90n);
  expect(chain.extend(chain.engine.settled, cut).liveBefore).toEqual([2]);
});

test("Y-1 the exported state is identical on all replicas, and so are the blocks that follow from it", () => {
  const cuts = drawCuts(new Prng(31), 7, 12, NAMES);
  const one = chainOf(7, 3);
  const other = chainOf(7, 3);
  cuts.forEach((cut, i) => {
    one.deliver(cut);
    // The second chain evaluates a speculative cut before each delivery, and is periodically restarted.
    other.tryExtend(other.engine.settled, allLanes(7, 9_999n));
    other.deliver(cut);
    expect(other.exportState()).toEqual(one.exportState());
    if (i % 3 === 2) {
      const restarted = other.restart();
      expect(restarted.exportState()).toEqual(one.exportState());
      for (const later of cuts.slice(i + 1, i + 4)) {
        const reference = one.restart();
        expect(reference.block(reference.deliver(later))).toEqual(
          restarted.block(restarted.extend(restarted.engine.settled, later)),
        );
        break;
      }
    }
  });
});

test("Y-1 small blocks share a chunk, and an expired chunk is not extended", () => {
  const chain = new HandChain(1, { ttl: 100n });
  const deliver = (name: string, head: bigint, validUntil: bigint): void => {
    chain.addBody(name, validUntil);
    chain.deliver(allLanes(1, head, () => [[name, head - 1n]]));
  };
  const chunks = () => chain.exportState().remembered.map((chunk) => chunk.length);
  deliver("A", 10n, 20n);
  deliver("B", 20n, 30n);
  deliver("C", 30n, 60n);
  expect(chunks()).toEqual([3]);
  // A and B are forgotten at 130, but stay in the chunk as long as C does.
  deliver("D", 140n, 150n);
  expect(chunks()).toEqual([4]);
  expect(chain.restart().exportState()).toEqual(chain.exportState());
  chain.deliver(allLanes(1, 250n));
  expect(chunks()).toEqual([]);
  deliver("E", 260n, 270n);
  expect(chunks()).toEqual([1]);
});

test("O-2 a dead transaction's body is retained until all its timely sightings are ignored", () => {
  const chain = new HandChain(4, { ttl: 100n });
  chain.addBody("A", 15n);
  const { "lane 3": _, ...others } = allLanes(4, 20n, (lane) => (lane === 0 ? [["A", 10n]] : [])).lanes;
  chain.deliver({ lanes: others });
  const before = chain.refCountOf("A");
  const dead = chain.deliver(allLanes(4, 30n, (lane) => (lane === 3 ? [["A", 12n]] : [])));
  expect([chain.block(dead), dead.liveAfter]).toEqual([[], [0, 0, 0, 0]]);
  // The second batch adds one reference.
  expect(chain.refCountOf("A")).toBe(before + 1);
  chain.deliver(allLanes(4, 129n));
  expect(chain.refCountOf("A")).toBe(before + 1);
  chain.deliver(allLanes(4, 130n));
  expect(chain.refCountOf("A")).toBe(before);
});

test("S-3 the engine holds one reference while a record is live or in an open cut, and none once it is ordered", () => {
  const chain = new HandChain(1, { ttl: 100n });
  const refCounts = (): readonly number[] => ["A", "B"].map((name) => chain.refCountOf(name));
  chain.addBody("A", 90n);
  chain.addBody("B", 90n);
  const before = refCounts();
  const left = chain.extend(
    chain.engine.settled,
    allLanes(1, 10n, () => [["A", 5n]]),
  );
  chain.extend(
    chain.engine.settled,
    allLanes(1, 11n, () => [["B", 5n]]),
  );
  // Each gains one reference from its batch and one from the engine.
  expect(refCounts()).toEqual(before.map((it) => it + 2));
  chain.engine.settle(left);
  expect(refCounts()).toEqual(before.map((it) => it + 1));
});

test("E-10 attack: a cut that a leader showed before the epoch's end is ordered again under the new limits", () => {
  const chain = chainOf(4);
  const cut = allLanes(4, 10n, () => NAMES.slice(0, 3).map((name, i) => [name, BigInt(i + 1)] as const));
  expect(chain.extend(chain.engine.settled, cut).transactions).toHaveLength(3);
  const limits = { ttl: Duration.of(chain.limits.ttl), blockTransactionsMax: 2, blockBytesMax: 100 };
  chain.engine.startEpoch(limits, FAIR_ORDER);
  expect(chain.deliver(cut).transactions).toHaveLength(2);
  expect(chain.deliver(allLanes(4, 20n, () => [])).transactions).toHaveLength(1);
});
