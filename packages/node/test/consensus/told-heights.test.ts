import { Committee, type PeerKey } from "@touchmark/consensus";
import { compareBytes, Epoch, Height } from "@touchmark/core";
import { expect, test } from "vitest";
import { ToldHeights } from "../../src/consensus/told-heights.ts";
import { keyOf } from "../p2p/nodes.ts";

function committeeOf(...numbers: readonly number[]): Committee {
  return new Committee(Epoch.of(0), numbers.map(keyOf).sort(compareBytes));
}

function heard(told: ToldHeights, from: PeerKey, height: number): void {
  told.note(from, Height.of(height));
}

test("N-74 what f + 1 have reached is believed, whatever f liars and those without a seat say", () => {
  const told = new ToldHeights();
  const committee = committeeOf(1, 2, 3, 4);
  heard(told, keyOf(1), 999);
  heard(told, keyOf(9), 999);
  expect(told.believed(committee)).toBe(undefined);
  heard(told, keyOf(2), 20);
  heard(told, keyOf(3), 19);
  expect(told.believed(committee)).toBe(20);
});

test("N-74, E-2 the only validator has nobody to hear of, and who follows it hears it", () => {
  const told = new ToldHeights();
  expect(told.believed(committeeOf(1))).toBe(0);
  heard(told, keyOf(1), 30);
  expect(told.believed(committeeOf(1))).toBe(30);
});
