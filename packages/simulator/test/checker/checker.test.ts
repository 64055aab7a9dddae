import { AssertionFailed } from "@touchmark/core";
import { expect, test } from "vitest";
import { PROPERTY_NAMES } from "../../src/checker/property.ts";
import { goodRun, ms, RunBuilder } from "./run-builder.ts";

test("a valid run has no violations", () => {
  const run = goodRun()
    .batches(50)
    .block({ horizon: ms(51) });
  expect(run.violations()).toEqual([]);
});

test("a valid run with a single validator has no violations", () => {
  const run = new RunBuilder({ n: 1 }).submit("A").batches(30, { A: 10 });
  expect(run.block({ horizon: ms(30), order: [["A", ms(10)]] }).violations()).toEqual([]);
});

test("violations are reported with the most specific property first", () => {
  const run = new RunBuilder().submit("A").submit("B").batches(30, { A: 10, B: 20 });
  run.block({
    horizon: ms(31),
    order: [
      ["B", ms(21)],
      ["A", ms(22)],
    ],
  });
  const properties = run.violations().map((it) => it.property);
  const indexes = properties.map((it) => PROPERTY_NAMES.indexOf(it));
  expect(indexes).toEqual([...indexes].sort((a, b) => a - b));
  expect(properties[0]).toBe("ordering-linearizability");
});

test("only the named properties are checked", () => {
  const run = goodRun().halt(0);
  expect(run.violated()).toEqual(["agreement"]);
  expect(run.violations(["validity"])).toEqual([]);
});

test("at most five violations are reported per property", () => {
  const run = goodRun();
  for (let i = 0; i < 1_000; i++) run.halt(0);
  expect(run.violations()).toHaveLength(5);
});

test("finishing a checker twice throws", () => {
  const checker = goodRun().checker();
  checker.finish({ at: ms(1) });
  expect(() => checker.finish({ at: ms(1) })).toThrow(AssertionFailed);
});

test("the checker subscribes only to the event kinds that its properties need", () => {
  const run = goodRun();
  const { kinds } = run.checker();
  for (const kind of [
    "started",
    "arrived",
    "sent",
    "received",
    "delivered",
    "executed",
    "final",
    "replicaEvent",
  ] as const) {
    expect(kinds.has(kind)).toBe(true);
  }
  expect(run.checker(["validity"]).kinds.has("received")).toBe(false);
});
