import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const MS = core.MILLISECOND;

function kindsSent(node: SmallNode, since: bigint): readonly string[] {
  return [...new Set(node.sent.filter(({ at }) => at >= since).map(({ message }) => message.kind))]
    .filter((kind) => kind !== "getSnapshot") // Y-1: a stalled replica occasionally requests a snapshot.
    .toSorted();
}

describe("an idle network", () => {
  test("a replica needs a block from its first sighting until finality, also if it is cut off", () => {
    const cluster = new SmallCluster(4);
    const needsBlock = () => cluster.nodes.map((it) => it.replica.needsBlock());
    cluster.run(T0 + 2_000n * MS);
    expect(needsBlock()).toEqual([false, false, false, false]);

    cluster.drops = (from, to) => from !== to;
    cluster.submit(cluster.now + MS, "a", 1);
    cluster.run(T0 + 5_000n * MS);
    expect(cluster.at(1).replica.needsBlock()).toBe(true);

    cluster.drops = (from, to, message) => from !== to && ["final", "finality"].includes(message.kind);
    cluster.run(T0 + 15_000n * MS);
    expect(needsBlock()).toEqual([true, true, true, true]);

    cluster.drops = () => false;
    cluster.run(T0 + 25_000n * MS);
    expect(needsBlock()).toEqual([false, false, false, false]);
  });

  test("P-6 a replica that missed the last height catches up although no work is pending", () => {
    const cluster = new SmallCluster(4);
    const late = cluster.at(3);
    cluster.submit(T0 + MS, "a");
    cluster.crash(late);
    cluster.run(T0 + 2_000n * MS);
    for (const index of [0, 1, 2]) expect(cluster.at(index).finalAt.has(1)).toBe(true);
    cluster.restart(late);
    cluster.run(T0 + 8_000n * MS);
    expect(late.blocks.has(1)).toBe(true);
    expect(late.finalAt.has(1)).toBe(true);
    // Once all replicas are up to date, only pings and pongs are sent.
    const since = cluster.now;
    cluster.run(since + 20_000n * MS);
    for (const node of cluster.nodes) expect(kindsSent(node, since + MS)).toEqual(["ping", "pong"]);
  });

  test("P-6 trace (q): a replica that missed NEW-VIEW receives it in response to its ping", () => {
    const cluster = new SmallCluster(4);
    const late = cluster.at(3);
    cluster.crash(cluster.at(0));
    cluster.drops = (_, to, message) => message.kind === "newView" && to === late;
    cluster.submit(T0 + MS, "a", 1);
    cluster.run(T0 + 4_000n * MS);
    const entered = (node: SmallNode) => node.events.some(({ event }) => event.kind === "newView");
    cluster.restart(late);
    cluster.run(T0 + 5_000n * MS);
    expect(entered(cluster.at(1))).toBe(true);
    expect(entered(late)).toBe(false);
    cluster.drops = () => false;
    cluster.run(T0 + 12_000n * MS);
    expect(entered(late)).toBe(true);
  });
});

test("P-5 a replica that receives only batches and finality certificates does not time out while the chain advances", () => {
  const cluster = new SmallCluster(4, { params: { viewTimeout: core.Duration.of(3_000n * MS) } });
  const late = cluster.at(3);
  const allowedKinds = new Set(["finality", "batch"]);
  cluster.drops = (from, to, message) => from !== to && to === late && !allowedKinds.has(message.kind);
  for (let i = 0; i < 80; i++) cluster.submit(T0 + MS + BigInt(i) * 100n * MS, `t${i}`);
  cluster.run(T0 + 8_000n * MS);
  const hasTimedOut = (node: SmallNode) => node.events.some(({ event }) => event.kind === "complained");
  expect([late.blocks.size, hasTimedOut(late)]).toEqual([0, false]);
  // It does time out once it sees no progress at all.
  allowedKinds.clear();
  cluster.run(T0 + 12_000n * MS);
  expect(hasTimedOut(late)).toBe(true);
});
