import * as core from "@touchmark/core";
import { describe, expect, test, vi } from "vitest";
import type { Message } from "../../src/protocol/messages.ts";
import { RECENT_ENDS_MAX } from "../../src/protocol/messages.ts";
import { assertOneChain, hashesOf, MS, signedTwice } from "../support/cluster-checks.ts";
import { SmallCluster, type SmallNode } from "../support/small-cluster.ts";

const PARAMS = { snapshotEvery: 4, retainedHeights: 8 };

function clusterOf(params: { readonly epochHeights?: number } = {}): SmallCluster {
  return new SmallCluster(4, { params: { ...PARAMS, ...params } });
}

/** Produces `count` heights with one transaction each. */
function order(cluster: SmallCluster, count: number, entry = 0): void {
  const from = cluster.now;
  for (let i = 0; i < count; i++) cluster.submit(from + BigInt(30 * i + 1) * MS, `${from} ${i}`, entry);
  cluster.run(from + BigInt(30 * count + 20) * MS);
}

function highestOf(node: SmallNode): number {
  return Math.max(0, ...node.blocks.keys());
}

function votesOf(node: SmallNode, since: bigint): number {
  return node.sent.filter(({ at, message }) => at >= since && message.kind === "prepare").length;
}

/** Checks that the blocks both nodes have are equal, and returns their number. */
function countCommonBlocks(node: SmallNode, other: SmallNode): number {
  const both = [...node.blocks.keys()].filter((height) => other.blocks.has(height));
  for (const height of both) {
    const [a, b] = [node, other].map((it) => core.must(it.blocks.get(height), "block").blockHash);
    expect(a).toEqual(b);
  }
  return both.length;
}

describe("snapshot sync", () => {
  test("Y-1 a replica offline for longer than blocks are retained adopts a snapshot and resumes voting", () => {
    const cluster = clusterOf();
    const offline = cluster.at(3);
    order(cluster, 5);
    cluster.crash(offline);
    order(cluster, 20);
    expect(highestOf(cluster.at(0)) - highestOf(offline)).toBeGreaterThan(PARAMS.retainedHeights);
    cluster.restart(offline);
    order(cluster, 5);
    cluster.run(cluster.now + 2_000n * MS);
    const rejoinedAt = cluster.now;
    order(cluster, 12);
    cluster.run(cluster.now + 1_000n * MS);
    assertOneChain(cluster);
    const adoptedHeight = core.must(offline.adopted.at(-1), "height");
    expect(adoptedHeight).toBeGreaterThan(12);
    expect(Math.min(...[...offline.blocks.keys()].filter((it) => it > adoptedHeight))).toBe(
      adoptedHeight + 1,
    );
    expect(countCommonBlocks(offline, cluster.at(0))).toBeGreaterThan(10);
    expect(highestOf(offline)).toBe(highestOf(cluster.at(0)));
    expect(votesOf(offline, rejoinedAt)).toBeGreaterThan(5);
    for (const node of cluster.nodes) expect([node.halted, signedTwice(node)]).toEqual([undefined, []]);
  });

  test("Y-1 a replica offline for a shorter time fetches only blocks", () => {
    const cluster = clusterOf();
    const offline = cluster.at(3);
    order(cluster, 2);
    cluster.crash(offline);
    order(cluster, 6);
    cluster.restart(offline);
    order(cluster, 6);
    cluster.run(cluster.now + 2_000n * MS);
    expect(offline.adopted).toEqual([]);
    expect(hashesOf(offline)).toEqual(hashesOf(cluster.at(0)));
  });

  test("Y-1, S-3 a replica with no data adopts a snapshot from a later epoch and signs nothing", () => {
    const cluster = clusterOf({ epochHeights: 6 });
    const lost = cluster.at(2);
    order(cluster, 2);
    cluster.crash(lost);
    order(cluster, 20);
    lost.records = [];
    lost.executed.clear();
    const sent = lost.sent.length;
    cluster.restart(lost, true);
    cluster.run(cluster.now + 8_000n * MS);
    order(cluster, 10);
    cluster.run(cluster.now + 1_000n * MS);
    assertOneChain(cluster);
    expect(lost.adopted.length).toBeGreaterThan(0);
    expect(highestOf(lost)).toBe(highestOf(cluster.at(0)));
    const kinds = new Set(lost.sent.slice(sent).map(({ message }) => message.kind));
    for (const kind of ["batch", "prepare", "commit", "final", "viewChange"])
      expect(kinds).not.toContain(kind);
  });

  test("Y-1, P-7 a replica recovers from a crash before its adopted state was durable", () => {
    const cluster = clusterOf();
    const offline = cluster.at(3);
    order(cluster, 5);
    cluster.crash(offline);
    order(cluster, 20);
    cluster.restart(offline);
    order(cluster, 3);
    for (
      let i = 0;
      i < 8_000 &&
      !offline.records.some((it) => it.kind === "checkpoint" && it.checkpoint.finality.height > 12);
      i++
    ) {
      cluster.run(cluster.now + MS / 4n);
    }
    const adoptedHeight = core.must(offline.adopted.at(-1), "height");
    cluster.crash(offline);
    // The installed state had not reached the disk.
    for (const height of offline.executed.keys())
      if (height >= adoptedHeight) offline.executed.delete(height);
    cluster.restart(offline);
    order(cluster, 12);
    cluster.run(cluster.now + 2_000n * MS);
    order(cluster, 4);
    assertOneChain(cluster);
    expect(highestOf(offline)).toBe(highestOf(cluster.at(0)));
    expect([offline.halted, signedTwice(offline)]).toEqual([undefined, []]);
  });

  test("Y-1 a replica whose block sync was overtaken by cuts and batches still offers the newest snapshot", () => {
    const cluster = new SmallCluster(4, { params: { snapshotEvery: 4 } });
    const [source, late] = [cluster.at(0), cluster.at(3)];
    cluster.crash(late);
    order(cluster, 10);
    // A node verifies blocks on another thread, which can be much slower than the consensus thread.
    const delayed: Message[] = [];
    cluster.drops = (_, to, message) => to === late && message.kind === "block" && delayed.push(message) > 0;
    cluster.restart(late);
    cluster.run(cluster.now + 2_000n * MS);
    expect(highestOf(late)).toBe(10);
    // The keys of another epoch can sign a valid certificate for the same height.
    const genuine = delayed.find((it) => it.kind === "block" && it.cut.height === 8);
    const block = cluster.verifier.verify(core.must(genuine, "the block of the checkpoint"));
    core.assert(!core.isRejection(block) && block.kind === "block", "the block must be valid");
    const forged = { ...block, finality: { ...block.finality, epoch: core.Epoch.of(9) } };
    vi.spyOn(cluster.verifier, "verify").mockReturnValueOnce(forged);
    for (const message of [forged, ...delayed]) cluster.inject(source, late, message);
    cluster.inject(source, late, { kind: "getSnapshot", epoch: core.Epoch.of(0), height: core.Height.of(0) });
    cluster.run(cluster.now + MS);
    const offered = late.sent.flatMap(({ message }) =>
      message.kind === "snapshot" ? message.manifest.height : [],
    );
    expect(offered).toEqual([8]);
  });

  test("S-8 once blocks are pruned, every idle block is a checkpoint, also for a replica that has restarted", () => {
    const cluster = new SmallCluster(4, {
      params: { snapshotEvery: 8, retainedHeights: 8, idleInterval: core.SECOND },
    });
    const node = cluster.at(3);
    while (highestOf(node) < 10) cluster.run(cluster.now + 100n * MS);
    order(cluster, 2);
    cluster.restart(node);
    while (highestOf(cluster.at(0)) < 15) cluster.run(cluster.now + 100n * MS);
    cluster.run(cluster.now + 100n * MS);
    const heights = node.records.flatMap((it) =>
      it.kind === "checkpoint" ? it.checkpoint.finality.height : [],
    );
    expect(heights).toEqual([8, 9, 10, 13, 14, 15]);
  });

  test("Y-1 block sync and snapshot sync start from an epoch whose last certificate the peers have forgotten", () => {
    const cluster = new SmallCluster(4, { params: { window: 2, epochHeights: 3 } });
    const offline = cluster.at(3);
    order(cluster, 1);
    cluster.crash(offline);
    while (highestOf(cluster.at(0)) < 3 * (RECENT_ENDS_MAX + 2)) order(cluster, 1);
    // Like a new follower of pruning peers, the node gets no old blocks and no periodic pings.
    cluster.drops = (_, to, message) =>
      to === offline && (message.kind === "ping" ? message.nonce > 0n : message.kind === "block");
    cluster.restart(offline);
    cluster.run(cluster.now + 7_000n * MS);
    expect(offline.sent.map((it) => it.message.kind)).toContain("getSnapshot");
    cluster.drops = () => false;
    cluster.run(cluster.now + 10_000n * MS);
    expect(highestOf(offline)).toBeGreaterThan(20);
  });

  test("O-2 the host is asked to store a body that a cut covers but no block contains", () => {
    const cluster = new SmallCluster(4, {
      params: { ttl: core.Duration.of(4_000n * MS), idleInterval: core.SECOND },
    });
    cluster.submit(cluster.now + 100n * MS, "ordered", 0, 3_000n * MS);
    // Only one validator receives it in time, and that validator's batch is delayed until it has expired.
    const txid = cluster.submit(cluster.now + 100n * MS, "late", 3, 2_000n * MS + MS / 2n);
    const expiredAt = cluster.now + 2_100n * MS;
    cluster.drops = (from, to, { kind }) =>
      from.index === 3 && to !== from && kind === "batch" && cluster.now < expiredAt;
    cluster.run(cluster.now + 20_000n * MS);
    expect(cluster.at(3).archivedBodies).toEqual([txid]);
  });

  test("P-6, Y-1 a flood of snapshot requests gets at most one manifest per second", () => {
    const cluster = clusterOf();
    order(cluster, 12);
    const [requester, server] = [cluster.at(3), cluster.at(0)];
    const sent = server.sent.length;
    for (let i = 0; i < 200; i++) {
      cluster.inject(requester, server, {
        kind: "getSnapshot",
        epoch: core.Epoch.of(0),
        height: core.Height.of(0),
      });
    }
    cluster.run(cluster.now + 500n * MS);
    const responses = server.sent.slice(sent).map(({ message }) => message.kind);
    expect(responses.filter((it) => it === "snapshot").length).toBe(1);
    expect(responses.filter((it) => it === "finality").length).toBeLessThanOrEqual(2);
  });
});

test("Y-1 a replica that is many epochs behind adopts a snapshot although its peers serve every block", () => {
  const epochHeights = 5;
  const params = { ...PARAMS, epochHeights };
  const cluster = new SmallCluster(4, { params, archives: [0, 1, 2] });
  const late = cluster.at(3);
  cluster.crash(late);
  while (highestOf(cluster.at(0)) < 8 * epochHeights) order(cluster, 10);
  cluster.restart(late);
  cluster.execution = (node) => (node === late ? 500n * MS : 0n);
  cluster.run(cluster.now + 10_000n * MS);
  expect(late.adopted).not.toEqual([]);
});
