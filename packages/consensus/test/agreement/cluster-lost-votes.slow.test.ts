import { Epoch, must, View } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Committee, complaintDigest } from "../../src/index.ts";
import {
  assertOneChain,
  eventsOf,
  hashesOf,
  MS,
  orderOf,
  signedTwice,
  submitMany,
} from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, T0 } from "../support/small-cluster.ts";

/**
 * The leader crashes when one replica has delivered a height that the others have only prepared. That replica
 * must vote on the height again in the next view, because there is no quorum without it.
 */
describe("lost votes", () => {
  test.each([1, 2, 3])(
    "P-4 a height delivered only by replica %i is re-proposed and delivered by all",
    (ahead) => {
      const cluster = new SmallCluster(4);
      const leader = cluster.at(0);
      // Early FINALs would decide the height without the COMMITs (P-11).
      cluster.speculates = () => false;
      cluster.drops = (from, to, message) =>
        message.kind === "commit" && message.view === 0 && to.index !== ahead && from !== to;
      submitMany(cluster, 3, T0 + 10n * MS, MS);
      cluster.run(T0 + 80n * MS);
      expect(cluster.nodes.map((node) => node.blocks.size > 0)).toEqual([0, 1, 2, 3].map((i) => i === ahead));
      // COMMITs of view 0 are always dropped, including retransmissions.
      cluster.crash(leader);
      cluster.run(T0 + 20_000n * MS);
      assertOneChain(cluster);
      for (const node of cluster.nodes.slice(1)) {
        expect(orderOf(node).length, `node ${node.index}`).toBe(3);
        expect(node.finalAt.size).toBe(node.blocks.size);
        expect(signedTwice(node)).toEqual([]);
      }
    },
  );

  test("P-6 trace (i): the chain resumes when the lost FINALs of W heights are retransmitted", () => {
    const cluster = new SmallCluster(4);
    cluster.drops = (from, to, message) =>
      (message.kind === "final" || message.kind === "finality") && from !== to;
    submitMany(cluster, 40, T0 + 10n * MS, 10n * MS);
    cluster.run(T0 + 900n * MS);
    for (const node of cluster.nodes) {
      expect(node.blocks.size).toBe(cluster.config.params.window);
      expect(node.finalAt.size).toBe(0);
    }
    cluster.drops = () => false;
    cluster.run(T0 + 5_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(orderOf(node).length).toBe(40);
      expect(eventsOf(node, "viewChange")).toEqual([]);
    }
  });

  test("P-1, P-4 trace (b): a delivered height survives when replicas miss lower prepare certificates", () => {
    const cluster = new SmallCluster(4, { delay: 5n * MS });
    // Replica 3 gets no PREPAREs at odd heights, and replica 2 gets none from the leader. Then the leader
    // crashes.
    cluster.drops = (from, to, message) =>
      message.kind === "prepare" &&
      from !== to &&
      ((to.index === 3 && message.height % 2 === 1) || (to.index === 2 && from.index === 0));
    submitMany(cluster, 30, T0 + 10n * MS, 2n * MS);
    cluster.run(T0 + 85n * MS);
    cluster.crash(cluster.at(0));
    cluster.run(T0 + 200n * MS);
    cluster.drops = () => false;
    cluster.run(T0 + 8_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes.slice(1)) expect(orderOf(node).length).toBe(30);
  });

  test("P-6 trace (q): a NEW-VIEW lost on the way to one replica is retransmitted", () => {
    const cluster = new SmallCluster(4);
    const excluded = cluster.at(3);
    cluster.crash(cluster.at(0));
    cluster.drops = (_, to, message) => to === excluded && message.kind === "newView";
    cluster.submit(T0 + 10n * MS, "one", 1);
    cluster.run(T0 + 1_300n * MS);
    cluster.drops = () => false;
    cluster.run(T0 + 3_000n * MS);
    for (const node of cluster.nodes.slice(1)) {
      expect(orderOf(node).length).toBe(1);
      expect(eventsOf(node, "newView").map((it) => it.event.view)).toEqual([1]);
    }
  });

  test("P-5 trace (h): a partitioned replica many views behind rejoins the current view", () => {
    const cluster = new SmallCluster(4);
    const partitioned = cluster.at(3);
    cluster.drops = (from, to) => from === partitioned || to === partitioned;
    // Views keep failing, because PREPAREs between the other replicas are dropped too.
    const partition = cluster.drops;
    cluster.drops = (from, to, message) =>
      partition(from, to, message) || (message.kind === "prepare" && from !== to);
    cluster.submit(T0 + 10n * MS, "one", 1);
    cluster.run(T0 + 20_000n * MS);
    const reached = Math.max(
      ...cluster.nodes.slice(0, 3).flatMap((node) => eventsOf(node, "newView").map((it) => it.event.view)),
    );
    expect(reached).toBeGreaterThanOrEqual(3);
    cluster.drops = () => false;
    cluster.run(T0 + 60_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) expect(orderOf(node).length).toBe(1);
  });
});

test("P-6 a replica counts COMMITs from a view it has left, so the others receive its FINAL", () => {
  const cluster = new SmallCluster(4);
  const [leaver, silent] = [cluster.at(0), cluster.at(1)];
  cluster.crash(cluster.at(3));
  cluster.speculates = () => false;
  // The others deliver W heights, which cannot become final without this replica.
  cluster.drops = (from, to, { kind }) =>
    kind === "committed" || (kind === "commit" && from === silent && to === leaver);
  for (let i = 0; i < 8; i++) cluster.submit(T0 + BigInt(10 + 80 * i) * MS, `transaction ${i}`, i % 3);
  cluster.run(T0 + 1_500n * MS);
  // P-12: only this replica receives a quorum of complaints.
  for (const from of [silent, cluster.at(3)]) {
    const [epoch, view] = [Epoch.of(0), View.of(0)];
    const validator = must(
      new Committee(epoch, cluster.config.genesis.validators).indexOf(from.key),
      "index",
    );
    const signature = from.signer.sign(complaintDigest(CHAIN, epoch, view));
    cluster.inject(from, leaver, { kind: "complaint", epoch, view, validator, signature });
  }
  cluster.run(T0 + 1_900n * MS);
  expect(eventsOf(leaver, "viewChange").length).toBe(1);
  expect(leaver.blocks.size).toBe(0);
  expect(silent.blocks.size).toBe(cluster.config.params.window);
  cluster.drops = (_from, _to, { kind }) => kind === "committed";
  cluster.run(T0 + 8_000n * MS);
  assertOneChain(cluster);
  expect(leaver.blocks.size).toBeGreaterThan(cluster.config.params.window);
  expect(hashesOf(leaver)).toEqual(hashesOf(silent));
});

test("P-6 a replica that missed a crashed validator's COMMITs receives the commit certificates", () => {
  const cluster = new SmallCluster(4);
  const [leader, excluded] = [cluster.at(0), cluster.at(3)];
  const others = [cluster.at(1), cluster.at(2)];
  // The others fill the window with heights that this replica never sees. None can become final without it.
  cluster.drops = (_, to, message) => to === excluded && message.kind !== "batch";
  for (let i = 0; i < 8; i++) cluster.submit(T0 + BigInt(10 + 80 * i) * MS, `transaction ${i}`, i % 3);
  cluster.execution = (node) => (node === leader ? undefined : 0n);
  cluster.run(T0 + 700n * MS);
  for (const node of others) expect(node.blocks.size).toBe(cluster.config.params.window);
  expect(excluded.blocks.size).toBe(0);
  cluster.crash(leader);
  cluster.drops = () => false;
  cluster.run(T0 + 8_000n * MS);
  assertOneChain(cluster);
  expect(excluded.blocks.size).toBeGreaterThan(cluster.config.params.window);
  for (const node of others) expect(hashesOf(node)).toEqual(hashesOf(excluded));
});

test("P-6 a leader that excludes one validator and withholds FINAL barely slows the chain", () => {
  const cluster = new SmallCluster(4);
  const [leader, excluded] = [cluster.at(0), cluster.at(3)];
  const withheld = new Set(["final", "finality", "committed"]);
  cluster.drops = (from, to, { kind }) =>
    from === leader && to !== leader && (to === excluded ? kind !== "batch" : withheld.has(kind));
  const [seconds, everyMs] = [5, 20];
  for (let ms = 0; ms < 1_000 * seconds; ms += everyMs)
    cluster.submit(T0 + BigInt(10 + ms) * MS, `transaction ${ms}`, ms % 3);
  cluster.run(T0 + BigInt(1_000 * seconds) * MS);
  assertOneChain(cluster);
  for (const node of cluster.nodes) expect(eventsOf(node, "viewChange")).toEqual([]);
  // P-10: the leader proposes at least once per batching delay.
  expect(excluded.finalAt.size).toBeGreaterThan(10 * seconds);
  expect(orderOf(excluded).length).toBeGreaterThan((1_000 * seconds - 500) / everyMs);
});

test("P-1 trace (t): restarted replicas do not vote below the finality certificate in NEW-VIEW", () => {
  const cluster = new SmallCluster(4, { delay: 10n * MS });
  const informed = 3;
  // All replicas deliver two heights, but only one learns that the second is final. The others then restart.
  cluster.drops = (_from, to, message) => {
    switch (message.kind) {
      case "final":
        return to.index !== informed || message.height !== 2;
      case "finality":
      case "viewChange":
      case "newView":
        return true;
      default:
        return message.kind === "preprepare" && message.cut.height > 2;
    }
  };
  cluster.submit(T0 + 50n * MS, "one");
  cluster.submit(T0 + 120n * MS, "two");
  cluster.run(T0 + 400n * MS);
  expect(cluster.nodes.map((node) => node.blocks.size)).toEqual([2, 2, 2, 2]);
  cluster.submit(T0 + 500n * MS, "three");
  cluster.run(T0 + 2_000n * MS);
  // Only the informed replica's VIEW-CHANGE gets through, and the new leader needs it for a quorum.
  cluster.drops = (from, to, message) => {
    if (message.kind === "final" && cluster.now < T0 + 4_000n * MS) return true;
    if (from.index === informed && to.index !== informed) return message.kind !== "viewChange";
    return message.kind === "viewChange" && from.index === 0 && to.index === 1;
  };
  for (const index of [0, 1, 2]) cluster.restart(cluster.at(index));
  cluster.run(T0 + 6_000n * MS);
  assertOneChain(cluster);
  for (const node of cluster.nodes) {
    expect(node.halted).toBeUndefined();
    expect(orderOf(node).length).toBe(3);
    expect(signedTwice(node)).toEqual([]);
  }
});
