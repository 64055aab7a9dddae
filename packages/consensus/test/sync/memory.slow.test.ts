import { bytesToHex, must, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { assertOneChain, hashesOf, MS, orderOf } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

/** Counts the objects reachable from `root`, and their properties, elements and entries. */
function countEntries(root: object): number {
  const seen = new Set<unknown>([root]);
  let count = 0;
  for (const value of seen) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) continue;
    const isCollection = value instanceof Map || value instanceof Set;
    // The index of ordered txids creates its fixed number of shards on first use.
    const fields = Object.entries(value).flatMap(([name, field]) => (name === "shards" ? [] : [field]));
    for (const child of isCollection ? [...value.keys(), ...value.values()] : fields) {
      count++;
      seen.add(child);
    }
  }
  return count;
}

/** Orders one transaction in each of `heights` blocks. */
function load(cluster: SmallCluster, heights: number): void {
  for (let i = 0; i < heights; i++) {
    cluster.submit(cluster.now + MS, `t${cluster.now}`);
    cluster.run(cluster.now + 50n * MS);
  }
}

test("Y-1 a replica's retained objects do not grow with the number of final heights, or after a restart", () => {
  const cluster = new SmallCluster(4);
  const node = cluster.at(1);
  // P-3: results are kept for 64 heights.
  load(cluster, 68);
  const before = countEntries(node.replica);
  load(cluster, 60);
  expect(node.finalAt.size).toBe(128);
  // Retaining one entry per height would add 60.
  expect(countEntries(node.replica) - before).toBeLessThan(30);
  cluster.restart(node);
  // P-6: replayed votes are dropped at the next retransmission, a second later.
  load(cluster, 24);
  expect(orderOf(node)).toHaveLength(152);
  expect(countEntries(node.replica) - before).toBeLessThan(30);
});

test("Y-1, O-2 a body is released two windows after it is final, and is declined if it arrives again", () => {
  const cluster = new SmallCluster(4);
  const node = cluster.at(1);
  const txid = cluster.submit(T0 + MS, "first");
  const releases = (): number => node.released.filter((it) => it === txid).length;
  cluster.run(T0 + 50n * MS);
  load(cluster, 7);
  expect([node.finalAt.size, releases()]).toEqual([8, 0]);
  load(cluster, 1);
  expect(releases()).toBe(1);
  const again = cluster.submit(cluster.now + MS, "first");
  load(cluster, 2);
  expect(node.events.map(({ event }) => event)).toContainEqual({ kind: "declined", txid, reason: "ORDERED" });
  expect(node.released).toContain(again);
  expect(orderOf(node).filter((it) => it === bytesToHex(txid))).toHaveLength(1);
});

test("Y-1 the bodies of a large block are released when the next block is final", () => {
  const cluster = new SmallCluster(4);
  load(cluster, 1);
  const txids = Array.from({ length: 520 }, (_, i) => cluster.submit(cluster.now + MS, `large ${i}`));
  cluster.run(cluster.now + 100n * MS);
  load(cluster, 1);
  expect(cluster.at(1).finalAt.size).toBeLessThan(8);
  expect(cluster.at(1).released).toContain(txids.at(-1));
});

test("P-7, Y-1 after every node loses executed heights whose bodies it released, the WAL restores them", () => {
  const cluster = new SmallCluster(4, { params: { snapshotEvery: 10 } });
  load(cluster, 32);
  const hashes = hashesOf(cluster.at(0));
  const durableHeights = [9, 12, 19, 20];
  for (const node of cluster.nodes) {
    const durable = must(durableHeights[node.index], "height");
    expect(node.released.length).toBeGreaterThan(durable);
    for (const height of node.executed.keys()) if (height > durable) node.executed.delete(height);
    node.archive.rollBack(durable);
    cluster.restart(node);
  }
  // The network has no bodies either, so a fetch would throw.
  cluster.bodies.clear();
  cluster.run(cluster.now + SECOND);
  for (const node of cluster.nodes) {
    const checkpoint = node.adopted.at(-1) ?? 0;
    expect(checkpoint).toBe([0, 10, 10, 20][node.index]);
    expect(hashesOf(node)).toEqual(hashes.slice(checkpoint));
    for (const block of node.blocks.values())
      expect(node.archive.block(block.height)?.cut).toEqual(block.cut);
  }
  load(cluster, 2);
  assertOneChain(cluster);
  for (const node of cluster.nodes) expect(node.finalAt.size).toBeGreaterThan(hashes.length);
});

test("Y-1 a replica that adopts a snapshot releases the bodies of the blocks that it had in memory", () => {
  const cluster = new SmallCluster(4, { params: { snapshotEvery: 8, retainedHeights: 8 } });
  const node = cluster.at(3);
  load(cluster, 3);
  const ordered = orderOf(node);
  cluster.drops = (from, to) => from !== to && (from === node || to === node);
  load(cluster, 26);
  expect([ordered.length, node.released.length]).toEqual([3, 0]);
  cluster.drops = () => false;
  cluster.run(cluster.now + 5n * SECOND);
  expect(node.adopted).toHaveLength(1);
  expect(node.released.map(bytesToHex)).toEqual(expect.arrayContaining([...ordered]));
});
