import { expect, test } from "vitest";
import { ms, RunBuilder } from "./run-builder.ts";

const BOTH = ["ordering-linearizability", "ordering-linearizability-arrivals"];

test("a transaction that all validators saw before any saw another must be ordered first", () => {
  const run = new RunBuilder().submit("A").submit("B").batches(30, { A: 10, B: 20 });
  run.block({
    horizon: ms(31),
    order: [
      ["B", ms(21)],
      ["A", ms(21.000001)],
    ],
  });
  // The order also differs from the one recomputed from the cut.
  expect(run.violated()).toEqual([...BOTH, "deterministic-order"]);
});

test("ordering the earlier transaction in a later block is a violation", () => {
  const run = new RunBuilder().submit("A").submit("B").batches(30, { A: 10, B: 20 });
  run.block({ horizon: ms(31), order: [["B", ms(21)]] }).batches(50);
  run.block({ horizon: ms(51), order: [["A", ms(31.000001)]] });
  expect(run.violated()).toEqual([...BOTH, "inclusion", "deterministic-order"]);
});

test("never ordering the earlier transaction is a violation", () => {
  const run = new RunBuilder().submit("A").submit("B").batches(30, { A: 10, B: 20 });
  run.block({ horizon: ms(31), order: [["B", ms(21)]] });
  expect(run.violated()).toEqual([...BOTH, "inclusion", "deterministic-order"]);
});

test("transactions whose correct timestamps overlap may be in either order", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A").submit("B");
  run.batch(0, ms(30), { A: ms(10), B: ms(19) }).batch(1, ms(31), { B: ms(18), A: ms(20) });
  run.batch(2, ms(32), { A: ms(12), B: ms(21) }).batch(3, ms(33), { A: ms(11), B: ms(15) });
  run.block({
    horizon: ms(31),
    order: [
      ["A", ms(11)],
      ["B", ms(18)],
    ],
  });
  expect(run.violated()).toEqual([]);
  expect(run.violations(["ordering-linearizability"])).toEqual([]);
});

test("O-1 a Byzantine lane's timestamps do not affect the bounds", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A").submit("B");
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane), { A: ms(10 + lane), B: ms(20 + lane) });
  run.batch(3, ms(33), { B: ms(1), A: ms(29) });
  run.block({
    horizon: ms(31),
    order: [
      ["A", ms(11)],
      ["B", ms(20)],
    ],
  });
  expect(run.violated()).toEqual([]);
});

test("a transaction that one correct validator never sighted may be overtaken", () => {
  // Lane 0 sights A at 10 but is not in the cut. Lane 2 reaches 32 without sighting A.
  const run = new RunBuilder({ byzantine: [3] }).submit("A").submit("B");
  run.batch(0, ms(30), { A: ms(10) }).batch(1, ms(31), { A: ms(11), B: ms(21) });
  run.batch(2, ms(32), { B: ms(22) }).batch(3, ms(33), { B: ms(20) });
  run.block({ horizon: ms(31), order: [["B", ms(21)]], tips: [0] });
  expect(run.violated()).toEqual([]);
});

test("without Byzantine validators, one missing sighting does not remove the guarantee", () => {
  const run = new RunBuilder().submit("A").submit("B");
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane), { A: ms(10 + lane), B: ms(20 + lane) });
  run.batch(3, ms(33), { B: ms(23) });
  run.block({
    horizon: ms(31),
    order: [
      ["B", ms(21)],
      ["A", ms(21.000001)],
    ],
  });
  expect(run.violated()).toEqual([...BOTH, "deterministic-order"]);
});

test("O-2 a transaction may be overtaken only after it has expired", () => {
  const run = (validUntil: number): readonly string[] => {
    const builder = new RunBuilder().submit("A", { validUntil: ms(validUntil) }).submit("B");
    builder
      .batches(30, { A: 10 })
      .block({ horizon: ms(31) })
      .batches(50, { B: 40 });
    builder.block({ horizon: ms(51), order: [["B", ms(41)]] });
    return builder.violations(["ordering-linearizability"]).map((it) => it.property);
  };
  expect(run(31)).toEqual([]);
  expect(run(32)).toEqual(["ordering-linearizability"]);
});

test("the order is not checked with more than f Byzantine validators", () => {
  const run = new RunBuilder({ byzantine: [2, 3] }).submit("A").submit("B").batches(30, { A: 10, B: 20 });
  run.block({
    horizon: ms(31),
    order: [
      ["B", ms(21)],
      ["A", ms(21.000001)],
    ],
  });
  expect(run.violated()).toEqual(["deterministic-order"]);
});

test("E-1 a new validator set orders by its own members' timestamps, including a joiner's earlier ones", () => {
  const run = new RunBuilder({ joiners: 1, params: { window: 1 } }).submit("A").submit("B");
  run.batches(30).block({ horizon: ms(31) });
  const keys = [0, 1, 2, 4].flatMap((host) => run.keys.slice(host, host + 1));
  run.executed({ nextValidators: keys });
  for (const lane of [0, 1, 2, 3]) run.batch(lane, ms(50 + lane), { A: ms(40 + lane) });
  // The departing validator sighted A first but no longer counts.
  run.batch(4, ms(54), { A: ms(45), B: ms(46) });
  run.block({ horizon: ms(31.5), order: [], tips: [1, 1, 1, 1] }).executed({ nextValidators: keys });
  run.changeSet([0, 1, 2, 4]);
  for (const lane of [0, 1, 2]) run.batch(lane, ms(70 + lane), { B: ms(60 + lane) });
  run.block({
    horizon: ms(70),
    epoch: 1,
    order: [
      ["B", ms(60)],
      ["A", ms(60.000001)],
    ],
  });
  const [violation] = run.violations(["ordering-linearizability"]);
  expect(violation?.detail).toContain("seen by no correct validator before");
});

test("without Byzantine validators, one early sighting of the later transaction does not remove the guarantee", () => {
  const run = new RunBuilder().submit("A").submit("B").batches(30, { A: 10 });
  run
    .batch(0, ms(40), { B: ms(31) })
    .batch(1, ms(41), { B: ms(35) })
    .batch(2, ms(42), { B: ms(36) });
  expect(
    run
      .batch(3, ms(43))
      .block({
        horizon: ms(41),
        order: [
          ["A", ms(11)],
          ["B", ms(35)],
        ],
      })
      .violated(),
  ).toEqual([]);
  const early = new RunBuilder().submit("A").submit("B");
  early.batch(0, ms(30), { B: ms(5), A: ms(10) });
  for (const lane of [1, 2, 3]) early.batch(lane, ms(30 + lane), { A: ms(10 + lane), B: ms(20 + lane) });
  early.block({
    horizon: ms(31),
    order: [
      ["B", ms(21)],
      ["A", ms(21.000001)],
    ],
  });
  expect(early.violated()).toEqual([...BOTH, "deterministic-order"]);
});

test("timestamp ranges that touch allow either order", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A").submit("B");
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane), { A: ms(10 + lane), B: ms(12 + lane) });
  run.batch(3, ms(33), { B: ms(1) });
  // c is 11 for A and 12 for B. A's highest correct timestamp equals B's lowest.
  run.block({
    horizon: ms(31),
    order: [
      ["B", ms(12)],
      ["A", ms(12.000001)],
    ],
  });
  expect(run.violations(["ordering-linearizability"])).toEqual([]);
});

test("S-2 a sighting outside the validity window violates lane-integrity only", () => {
  const run = new RunBuilder()
    .submit("A", { validUntil: ms(300_011.5) })
    .submit("B")
    .batches(30, { A: 10, B: 20 });
  // A has c = 11, more than a TTL before its validUntil, so O-2 excludes it.
  run.block({ horizon: ms(31), order: [["B", ms(21)]] });
  expect(run.violated()).toEqual(["lane-integrity"]);
});
