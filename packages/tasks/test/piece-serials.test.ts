import { patternOf } from "@touchmark/state";
import { expect, test } from "vitest";
import { checkSerials, expandSerials } from "../src/domains/production/serials.ts";

test("a range keeps its padding and suffix, and must be ascending and written in full", () => {
  expect(expandSerials(["X", "A7-09b..A7-11b", "9..10"])).toEqual([
    "X",
    "A7-09b",
    "A7-10b",
    "A7-11b",
    "9",
    "10",
  ]);
  for (const text of ["PIN-2..PIN-1", "PIN-1..5", "A..B", "1..65537", "1..2..3"])
    expect(() => expandSerials([text])).toThrow("invalid range");
});

test("only consecutive serial numbers have a pattern", () => {
  expect(patternOf(["PIN-099", "PIN-100"])).toMatchObject({ prefix: "PIN-", start: 99, digits: 3 });
  for (const serials of [["PIN-1", "PIN-3"], ["A"], [`${"A".repeat(33)}1`]])
    expect(patternOf(serials)).toBeUndefined();
});

test("PC-7 repeated, empty, long and unprintable serial numbers are rejected", () => {
  expect(() => checkSerials(["A", "B", "A"])).toThrow("A occurs twice");
  for (const serial of ["", "A\nB", "é".repeat(33)])
    expect(() => checkSerials([serial])).toThrow("invalid serial number");
});

test("all ranges together expand to at most one full batch", () => {
  expect(expandSerials(["1..65535", "X"])).toHaveLength(65_536);
  for (const more of ["X", "1..2"])
    expect(() => expandSerials(["1..65536", more])).toThrow("more than 65536");
});
