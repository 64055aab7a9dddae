import type { Params } from "@touchmark/consensus";
import { expect, test } from "vitest";
import { ms, RunBuilder } from "./run-builder.ts";

test("omitting a transaction that all correct validators sighted by the horizon is a violation", () => {
  const run = new RunBuilder()
    .submit("A")
    .batches(30, { A: 10 })
    .block({ horizon: ms(31) });
  expect(run.violated()).toEqual(["inclusion", "deterministic-order"]);
});

test("a transaction whose timestamps are above the horizon may be omitted", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A");
  // The consensus timestamp is at least 31.5 whatever the Byzantine lane sends, and the horizon is 31.
  run
    .batch(0, ms(30))
    .batch(1, ms(32), { A: ms(31.5) })
    .batch(2, ms(33), { A: ms(32) })
    .batch(3, ms(31));
  expect(run.block({ horizon: ms(31) }).violated()).toEqual([]);
});

test("without Byzantine validators, three of four sightings require inclusion", () => {
  const run = new RunBuilder().submit("A");
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane), { A: ms(10 + lane) });
  run.batch(3, ms(33)).block({ horizon: ms(31) });
  expect(run.violated()).toEqual(["inclusion", "deterministic-order"]);
});

test("a transaction that only one of three correct validators sighted may be omitted", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A");
  run
    .batch(0, ms(30))
    .batch(1, ms(31), { A: ms(11) })
    .batch(2, ms(32))
    .batch(3, ms(33));
  expect(run.block({ horizon: ms(31) }).violated()).toEqual([]);
});

test("O-2 an expired transaction may be omitted", () => {
  const run = new RunBuilder().submit("A", { validUntil: ms(31) }).batches(30, { A: 10 });
  run
    .block({ horizon: ms(31) })
    .batches(50)
    .block({ horizon: ms(51) });
  expect(run.violations(["inclusion"]).map((it) => it.detail.slice(0, 8))).toEqual(["height 1"]);
});

/** Lane 0 is slow: its sightings at 10 and 11 ms make A and B due after the horizon has passed them. */
function slowLane(params: Partial<Params>): RunBuilder {
  const run = new RunBuilder({ params }).submit("A").submit("B");
  run
    .batch(1, ms(31), { A: ms(12) })
    .batch(2, ms(32), { B: ms(13) })
    .batch(3, ms(33), { B: ms(31.000001) });
  return run.batch(0, ms(34), { A: ms(10), B: ms(11) }).block({ horizon: ms(31), tips: [0] });
}

test("C-2 a full block that advances the horizon by 1 ns may defer due transactions", () => {
  const run = slowLane({ blockTransactionsMax: 1 });
  run.block({ horizon: ms(31.000001), order: [["A", ms(31.000001)]] });
  run.block({ horizon: ms(32), order: [["B", ms(31.000002)]] });
  expect(run.violated()).toEqual([]);
});

test("C-2 a block counts as full if the largest pending transaction would not fit", () => {
  const run = slowLane({ blockBytesMax: 399 });
  run.block({ horizon: ms(31.000001), order: [["A", ms(31.000001)]] });
  expect(run.violated()).toEqual([]);
});

test("C-2 a block with spare capacity must include due transactions even if the horizon advances by 1 ns", () => {
  const run = slowLane({ blockTransactionsMax: 2, blockBytesMax: 400 });
  run.block({ horizon: ms(31.000001), order: [["A", ms(31.000001)]] });
  expect(run.violated()).toEqual(["inclusion", "deterministic-order"]);
});

test("C-2 a block may lower its horizon to stay within the byte limit", () => {
  const params = { blockBytesMax: 300 };
  const run = new RunBuilder({ params }).submit("A").submit("B");
  run.batches(30, { A: 10, B: 20 });
  run.block({ horizon: ms(20.999999), order: [["A", ms(11)]] });
  run.block({ horizon: ms(31), order: [["B", ms(21)]] });
  expect(run.violated()).toEqual([]);
});

test("C-2 a full block that omits a transaction instead of lowering its horizon is a violation", () => {
  const run = new RunBuilder({ params: { blockTransactionsMax: 1 } })
    .submit("A")
    .submit("B")
    .batches(30, { A: 10, B: 20 });
  run.block({ horizon: ms(31), order: [["A", ms(11)]] });
  expect(run.violated()).toEqual(["inclusion", "deterministic-order"]);
});

test("inclusion is not checked with more than f Byzantine validators", () => {
  const run = new RunBuilder({ n: 6, byzantine: [4, 5] })
    .submit("A")
    .batches(30, { A: 10 })
    .block({ horizon: ms(31) });
  expect(run.violated()).toEqual(["deterministic-order"]);
});
