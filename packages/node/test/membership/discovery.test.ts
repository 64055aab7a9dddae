import { equalBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { Discovery } from "../../src/membership/discovery.ts";
import { keyOf } from "../p2p/nodes.ts";

const NODES = [1, 2, 3, 4, 5].map((n) => ({ n, key: keyOf(n), addresses: [] }));

/** Dials two followers, and always picks the first unused candidate. */
class Rig {
  permitted = [1, 2, 3, 4, 5];
  connected: readonly number[] = [];
  isCutOff = false;
  private readonly discovery = new Discovery({
    target: 2,
    candidates: () => NODES.filter(({ n }) => this.permitted.includes(n)),
    connected: () => this.connected.map(keyOf),
    isCutOff: () => this.isCutOff,
    random: () => 0,
  });

  after(rounds: number): readonly number[] {
    const chosen = Array.from({ length: rounds }, () => this.discovery.next()).at(-1) ?? [];
    return NODES.filter(({ key }) => chosen.some((it) => equalBytes(it.key, key))).map(({ n }) => n);
  }
}

test("N-422 inbound connections do not count towards the target", () => {
  const rig = new Rig();
  rig.connected = [1, 2];
  expect(rig.after(1)).toEqual([3, 4]);
});

test("N-422 an unreachable follower is replaced after three rounds, and one that is no longer permitted at once", () => {
  const rig = new Rig();
  expect(rig.after(1)).toEqual([1, 2]);
  rig.connected = [2];
  expect([rig.after(2), rig.after(1)]).toEqual([
    [1, 2],
    [2, 3],
  ]);
  rig.permitted = [3, 5];
  expect(rig.after(1)).toEqual([3, 5]);
});

test("N-422 a follower keeps working peers, unless it is cut off from the chain", () => {
  const rig = new Rig();
  rig.connected = rig.after(1);
  expect(rig.after(20)).toEqual([1, 2]);
  rig.isCutOff = true;
  expect([rig.after(4), rig.after(1)]).toEqual([
    [1, 2],
    [2, 3],
  ]);
});
