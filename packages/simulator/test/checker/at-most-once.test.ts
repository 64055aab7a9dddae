import { expect, test } from "vitest";
import { goodRun, ms, RunBuilder } from "./run-builder.ts";

test("O-2 ordering a transaction in two blocks is a violation", () => {
  const run = goodRun()
    .batches(50)
    .block({ horizon: ms(51), order: [["A", ms(31.000001)]] });
  expect(run.violated()).toEqual(["at-most-once", "deterministic-order"]);
});

test("O-2 ordering a transaction twice in one block is a violation", () => {
  const run = new RunBuilder().submit("A").batches(30, { A: 10 });
  run.block({
    horizon: ms(31),
    order: [
      ["A", ms(11)],
      ["A", ms(11.000001)],
    ],
  });
  expect(run.violated()).toEqual(["at-most-once", "deterministic-order"]);
});

test("P-7 redelivering a height after a restart is not a duplicate", () => {
  const run = goodRun().crash(0, ms(52)).start(0, "restart", ms(53));
  for (const block of run.blocks) run.deliver(block, 0);
  expect(run.violated()).toEqual([]);
});

test("O-2 ordering a transaction after the parent's horizon reached its validUntil is a violation", () => {
  const run = (validUntil: number): readonly string[] => {
    const builder = new RunBuilder().submit("A", { validUntil: ms(validUntil) }).batches(30, { A: 10 });
    builder.block({ horizon: ms(31) }).batches(50);
    builder.block({ horizon: ms(51), order: [["A", ms(31.000001), validUntil < 31.000001]] });
    return builder.violations(["at-most-once"]).map((it) => it.property);
  };
  expect(run(31)).toEqual(["at-most-once"]);
  expect(run(31.000001)).toEqual([]);
});

test("O-4 a transaction must be marked expired exactly when its time is past its validUntil", () => {
  const run = (time: number, expired: boolean): readonly string[] => {
    const builder = new RunBuilder().submit("A", { validUntil: ms(20) }).batches(30, { A: 10 });
    builder.block({ horizon: ms(31), order: [["A", ms(time), expired]] });
    return builder.violations(["at-most-once"]).map((it) => it.property);
  };
  expect(run(11, false)).toEqual([]);
  expect(run(20, false)).toEqual([]);
  expect(run(20, true)).toEqual(["at-most-once"]);
  expect(run(20.000001, true)).toEqual([]);
  expect(run(20.000001, false)).toEqual(["at-most-once"]);
});

test("O-4 a transaction ordered shortly before its validUntil need not be marked expired", () => {
  const run = new RunBuilder().submit("A").submit("B", { validUntil: ms(13.5) });
  run.batches(30, { A: 10, B: 10.000001 });
  expect(
    run
      .block({
        horizon: ms(31),
        order: [
          ["A", ms(11)],
          ["B", ms(11.000001)],
        ],
      })
      .violated(),
  ).not.toContain("at-most-once");
});
