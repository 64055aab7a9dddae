import { expect, test } from "vitest";
import { ReplacementKeys } from "../../src/membership/replacement-keys.ts";

const keyOf = (seed: number) => new Uint8Array(32).fill(seed);

test("one key per member may connect as its replacement, and only until that member leaves", () => {
  const [member, first, second] = [keyOf(1), keyOf(2), keyOf(3)];
  let members = [member];
  const keys = new ReplacementKeys(() => members);
  const allowed = () => [first, second].filter((it) => keys.isAllowed(it));
  expect(keys.allow(first, keyOf(9))).toBe(false);
  expect(allowed()).toEqual([]);
  expect(keys.allow(first, member)).toBe(true);
  expect(allowed()).toEqual([first]);
  keys.allow(second, member);
  expect(allowed()).toEqual([second]);
  members = [keyOf(4)];
  expect(allowed()).toEqual([]);
});
