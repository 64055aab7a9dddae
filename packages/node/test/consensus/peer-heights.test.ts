import { Committee, type PeerKey } from "@touchmark/consensus";
import { compareBytes, Epoch, Height } from "@touchmark/core";
import { expect, test } from "vitest";
import { PeerHeights } from "../../src/consensus/committees.ts";
import { keyOf } from "../p2p/nodes.ts";

function committeeOf(...numbers: readonly number[]): Committee {
  return new Committee(Epoch.of(0), numbers.map(keyOf).sort(compareBytes));
}

function report(heights: PeerHeights, from: PeerKey, height: number): void {
  heights.record(from, Height.of(height));
}

test("N-74 the network height is the one that f + 1 validators report, whatever f liars or followers claim", () => {
  const heights = new PeerHeights();
  const committee = committeeOf(1, 2, 3, 4);
  report(heights, keyOf(1), 999);
  report(heights, keyOf(9), 999);
  expect(heights.networkHeight(committee)).toBe(undefined);
  report(heights, keyOf(2), 20);
  report(heights, keyOf(3), 19);
  expect(heights.networkHeight(committee)).toBe(20);
});

test("N-74, E-2 a sole validator needs no reports", () => {
  const heights = new PeerHeights();
  expect(heights.networkHeight(committeeOf(1))).toBe(0);
  report(heights, keyOf(1), 30);
  expect(heights.networkHeight(committeeOf(1))).toBe(30);
});

test("N-23 a validator's lag is measured when its ping arrives, and does not grow until the next ping", () => {
  const heights = new PeerHeights();
  heights.ownHeight = 20;
  report(heights, keyOf(1), 17);
  report(heights, keyOf(2), 21);
  heights.ownHeight = 90;
  expect([1, 2, 3].map((it) => heights.blocksBehind(keyOf(it)))).toEqual([3, 0, undefined]);
});

test.each([
  ["a liar reports its own low height", [3, 100], undefined],
  ["two validators contradict that liar", [3, 100, 100], 100],
  ["a liar reports a distant height", [999, 3, 3], 3],
])("N-74 the confirmed height of a validator at height 3, if %s", (_, reports, expected) => {
  const heights = new PeerHeights();
  for (const [i, height] of reports.entries()) report(heights, keyOf(i + 2), height);
  expect(heights.confirmedHeight(committeeOf(1, 2, 3, 4), keyOf(1), 7)).toBe(expected);
});

test("N-74 a confirmation outlasts one failure and one liar, but not the loss of the connections", () => {
  const heights = new PeerHeights();
  const committee = committeeOf(1, 2, 3, 4);
  const confirmed = () => heights.confirmedHeight(committee, keyOf(1), 7);
  for (const it of [2, 3, 4]) report(heights, keyOf(it), 3);
  expect(confirmed()).toBe(3);
  heights.peerDown(keyOf(4), committee);
  report(heights, keyOf(2), 999);
  expect(confirmed()).toBe(3);
  heights.peerDown(keyOf(2), committee);
  report(heights, keyOf(4), 100);
  expect(confirmed()).toBeUndefined();
});
