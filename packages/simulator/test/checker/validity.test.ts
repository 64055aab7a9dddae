import { expect, test } from "vitest";
import { goodRun, ms, RunBuilder } from "./run-builder.ts";

test("delivering a transaction that no client submitted is a violation", () => {
  const run = new RunBuilder().batches(30, { A: 10 }).block({ horizon: ms(31), order: [["A", ms(11)]] });
  expect(run.violated()).toEqual(["validity", "deterministic-order"]);
});

test("delivering a transaction before it is submitted is a violation", () => {
  const run = new RunBuilder()
    .batches(30, { A: 10 })
    .block({ horizon: ms(31), order: [["A", ms(11)]] })
    .submit("A");
  expect(run.violated()).toEqual(["validity"]);
});

test("V-1 delivering a transaction whose body reached only Byzantine hosts is a violation", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A").arrive(3, "A", ms(9));
  run
    .batch(0, ms(30), { A: ms(10) }, { arrives: false })
    .batch(1, ms(31))
    .batch(2, ms(32))
    .batch(3, ms(33), { A: ms(11) });
  run.block({ horizon: ms(31), order: [["A", ms(11)]] });
  expect(run.violated()).toEqual(["lane-integrity", "validity"]);
});

test("a submitted transaction whose body reached a correct host is valid", () => {
  expect(goodRun().violated()).toEqual([]);
});
