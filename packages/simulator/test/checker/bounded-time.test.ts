import type { OrderedTransaction } from "@touchmark/consensus";
import { type Duration, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { duration, goodRun, ms, RunBuilder } from "./run-builder.ts";

const TIME_VIOLATIONS = ["bounded-time", "deterministic-order"];

function violationsForTime(time: Nanos, timestamps = 10): readonly string[] {
  const run = new RunBuilder({ byzantine: [3] }).submit("A");
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane), { A: ms(timestamps + lane) });
  run.batch(3, ms(33), { A: ms(timestamps + 1) });
  return run.block({ horizon: ms(31), order: [["A", time]] }).violated();
}

test("O-1 a time must lie between the lowest and highest correct timestamps", () => {
  expect(violationsForTime(ms(11))).toEqual([]);
  expect(violationsForTime(ms(9.999999))).toEqual(TIME_VIOLATIONS);
  expect(violationsForTime(ms(12.000001))).toEqual(TIME_VIOLATIONS);
});

test("O-1 a wrong time within the bounds violates only deterministic-order", () => {
  expect(violationsForTime(ms(12))).toEqual(["deterministic-order"]);
});

test("O-4 a time may exceed the highest timestamp only to be 1 ns after the previous time", () => {
  const run = (time: number): readonly string[] => {
    const builder = new RunBuilder().submit("A").submit("B").batches(30, { A: 10, B: 20 });
    const order = [
      ["B", ms(21)],
      ["A", ms(time)],
    ] as const;
    const block = builder.block({ horizon: ms(31), order });
    return block.violations(["bounded-time"]).map((it) => it.property);
  };
  expect(run(21.000001)).toEqual([]);
  expect(run(21.000002)).toEqual(["bounded-time"]);
});

test("O-4 the time of a late transaction must be after the parent's horizon", () => {
  const run = (time: Nanos): readonly string[] => {
    const builder = new RunBuilder().submit("A").submit("B");
    builder.batches(30, { B: 20 }).batch(0, ms(60)).batch(1, ms(61)).batch(2, ms(62));
    builder.block({ horizon: ms(60), order: [["B", ms(21)]] });
    // Lane 3 sighted A at 40 and lane 0 at 63, so its consensus timestamp is 63.
    builder.batch(3, ms(63), { A: ms(40) }).batch(0, ms(80), { A: ms(63) });
    return builder
      .block({ horizon: ms(61), order: [["A", time]] })
      .violations(["bounded-time"])
      .map((it) => it.detail);
  };
  expect(run(ms(63))).toEqual([]);
  expect(run(ms(60))).toHaveLength(1);
});

test("O-4 a time at or below the parent's horizon or timersUntil is a violation", () => {
  const builder = goodRun().submit("C").submit("D").batches(50, { C: 35, D: 28 });
  builder.block({
    horizon: ms(51),
    order: [
      ["D", ms(29)],
      ["C", ms(36)],
    ],
  });
  expect(builder.violations(["bounded-time"])[0]?.detail).toContain("is not after");
});

test("O-4 two transactions with the same time are a violation", () => {
  const run = new RunBuilder({ clockErrorMax: duration(1) })
    .submit("A")
    .submit("B")
    .batches(30, { A: 10, B: 10.1 });
  run.block({
    horizon: ms(31),
    order: [
      ["A", ms(11)],
      ["B", ms(11)],
    ],
  });
  expect(run.violated()).toEqual(TIME_VIOLATIONS);
});

test("C-1 a decreasing horizon is a violation", () => {
  const run = goodRun()
    .batches(50)
    .block({ horizon: ms(30) });
  expect(run.violated()).toEqual(TIME_VIOLATIONS);
});

test("C-2 a horizon ahead of every correct clock is a violation", () => {
  const run = (clockErrorMax: Duration): readonly string[] =>
    new RunBuilder({ clockErrorMax })
      .batches(30)
      .block({ horizon: ms(31), at: ms(20) })
      .violated();
  expect(run(duration(11))).toEqual([]);
  expect(run(duration(10))).toEqual(["bounded-time"]);
});

test("O-4 timersUntil must equal the horizon in an empty block", () => {
  const run = (timersUntil: Nanos): readonly string[] =>
    goodRun()
      .batches(50)
      .block({ horizon: ms(51), timersUntil })
      .violated();
  expect(run(ms(51))).toEqual([]);
  expect(run(ms(52))).toEqual(TIME_VIOLATIONS);
});

test("O-4 timersUntil must match the last transaction time after times are pushed forward", () => {
  const run = (timersUntil: Nanos): readonly string[] => {
    const builder = new RunBuilder().submit("A").submit("B").batches(30);
    builder.block({ horizon: ms(31) });
    for (const lane of [0, 1, 2, 3]) {
      const timestamp = ms(30 + lane + 0.000001);
      builder.batch(lane, Nanos.of(timestamp + 1n), { A: timestamp, B: Nanos.of(timestamp + 1n) });
    }
    const order = [["A", ms(31.000001)] as const, ["B", ms(31.000002)] as const];
    return builder.block({ horizon: ms(31.000002), order, timersUntil }).violated();
  };
  expect(run(ms(31.000002))).toEqual([]);
  expect(run(ms(31.000003))).toEqual(TIME_VIOLATIONS);
});

test("a time based only on Byzantine timestamps is a violation", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A");
  for (const lane of [0, 1, 2]) run.arrive(lane, "A", ms(10)).batch(lane, ms(30 + lane));
  run.batch(3, ms(33), { A: ms(11) }).block({ horizon: ms(31), order: [["A", ms(11)]] });
  expect(run.violated()).toEqual(TIME_VIOLATIONS);
});

test("a block horizon that differs from the cut's is a violation", () => {
  const run = goodRun().batches(50);
  const block = run.makeBlock({ horizon: ms(51) });
  const transactions: readonly OrderedTransaction[] = [];
  for (const host of run.correct)
    run.deliver({ ...block, horizon: ms(52), timersUntil: ms(52), transactions }, host, ms(53));
  expect(run.violated()).toEqual(TIME_VIOLATIONS);
});
