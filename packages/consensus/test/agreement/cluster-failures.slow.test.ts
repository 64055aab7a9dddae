import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import {
  assertOneChain,
  eventsOf,
  hashesOf,
  MS,
  orderOf,
  signedTwice,
  submitMany,
} from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

describe("a crashed leader", () => {
  test.each([4, 7])("P-4, P-5 with %i validators, costs one view change and loses no transaction", (n) => {
    const cluster = new SmallCluster(n);
    submitMany(cluster, 20, T0 + 10n * MS, 3n * MS);
    cluster.run(T0 + 40n * MS);
    cluster.crash(cluster.at(0));
    cluster.run(T0 + 3_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes.slice(1)) {
      expect(eventsOf(node, "viewChange").map((it) => it.event.view)).toEqual([1]);
      expect(eventsOf(node, "newView").map((it) => it.event.view)).toEqual([1]);
      // Transactions submitted to the crashed leader survive, because bodies are gossiped separately.
      expect(orderOf(node).length).toBe(20);
      expect(hashesOf(node)).toEqual(hashesOf(cluster.at(1)));
      expect(signedTwice(node)).toEqual([]);
    }
  });

  test("P-5 two consecutive crashed leaders out of 7 cost two view timeouts", () => {
    const cluster = new SmallCluster(7);
    cluster.crash(cluster.at(0));
    cluster.crash(cluster.at(1));
    cluster.submit(T0 + 10n * MS, "one", 3);
    cluster.run(T0 + 6_000n * MS);
    for (const node of cluster.nodes.slice(2)) {
      expect(eventsOf(node, "viewChange").map((it) => it.event.view)).toEqual([1, 2]);
      expect(orderOf(node).length).toBe(1);
      const deliveredAt = core.must(node.deliveredAt.get(1), "delivery") - T0;
      // 1 s in view 0, then 2 s in view 1.
      expect(deliveredAt).toBeLessThan(3_200n * MS);
    }
  });
});

describe("slow execution", () => {
  test("P-2, P-5 a replica more than W blocks behind stops voting and causes no view change", () => {
    const cluster = new SmallCluster(4);
    const slow = cluster.at(2);
    cluster.execution = (node) => (node === slow ? 300n * MS : 0n);
    submitMany(cluster, 60, T0 + 10n * MS, 10n * MS);
    cluster.run(T0 + 700n * MS);
    const { window } = cluster.config.params;
    const executed = [...slow.deliveredAt].filter(([, at]) => at + 300n * MS <= cluster.now).length;
    expect(cluster.at(0).blocks.size).toBeGreaterThan(executed + window);
    const voted = slow.sent.flatMap(({ message }) => (message.kind === "prepare" ? [message.height] : []));
    expect(Math.max(...voted)).toBeLessThanOrEqual(executed + window);
    cluster.run(T0 + 30_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(eventsOf(node, "viewChange")).toEqual([]);
      if (node !== slow) expect(eventsOf(node, "complained")).toEqual([]);
    }
    expect(orderOf(slow).length).toBe(60);
  });

  test("P-2, P-5, P-8 if all replicas lag, the window closes and the leader is not blamed", () => {
    const cluster = new SmallCluster(4, { execution: 400n * MS });
    submitMany(cluster, 40, T0 + 10n * MS, 20n * MS);
    cluster.run(T0 + 20_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(orderOf(node).length).toBe(40);
      expect(eventsOf(node, "viewChange")).toEqual([]);
      expect(eventsOf(node, "complained")).toEqual([]);
    }
  });
});

describe("restart from the WAL", () => {
  test.each([1, 4])(
    "P-7, S-3 one of %i replicas resumes after repeated restarts without equivocating",
    (n) => {
      const cluster = new SmallCluster(n);
      const node = cluster.at(n - 1);
      submitMany(cluster, 40, T0 + 10n * MS, 5n * MS);
      for (let i = 1; i <= 8; i++) {
        cluster.run(T0 + BigInt(i) * 27n * MS);
        cluster.restart(node);
      }
      cluster.run(T0 + 4_000n * MS);
      assertOneChain(cluster);
      expect(node.halted).toBe(undefined);
      expect(signedTwice(node)).toEqual([]);
      // With n = 1, a body in transit during a crash is lost, so some transactions may be missing.
      for (const other of cluster.nodes) expect(hashesOf(other)).toEqual(hashesOf(cluster.at(0)));
      expect(orderOf(node).length).toBeGreaterThan(30);
    },
  );

  test("P-7 a leader restarted at any point of a height neither equivocates nor loses the height", () => {
    for (let moment = 0n; moment < 16n; moment++) {
      const cluster = new SmallCluster(4, { delay: 2n * MS });
      submitMany(cluster, 10, T0 + 10n * MS, 2n * MS);
      cluster.run(T0 + 20n * MS + moment * MS);
      cluster.restart(cluster.at(0));
      cluster.run(T0 + 6_000n * MS);
      assertOneChain(cluster);
      for (const node of cluster.nodes) {
        expect(signedTwice(node), `moment ${moment}`).toEqual([]);
        expect(orderOf(node).length, `moment ${moment}`).toBeGreaterThanOrEqual(9);
      }
    }
  });

  test("P-6 after all replicas restart, none resends votes for final heights during slow replay", () => {
    const cluster = new SmallCluster(4);
    submitMany(cluster, 60, T0 + 10n * MS, 30n * MS);
    cluster.run(T0 + 4_000n * MS);
    const final = Math.max(...cluster.at(0).finalAt.keys());
    expect(final).toBeGreaterThan(40);
    cluster.execution = () => 100n * MS;
    for (const node of cluster.nodes) {
      node.sent.length = 0;
      cluster.restart(node);
    }
    cluster.run(T0 + 9_000n * MS);
    for (const node of cluster.nodes) {
      const votes = node.sent.flatMap(({ message }) =>
        message.kind === "prepare" || message.kind === "commit" || message.kind === "final"
          ? [message.height]
          : [],
      );
      expect(votes.filter((height) => height <= final)).toEqual([]);
    }
  });

  test("P-7, Y-1 a replica that learns of a new final height far ahead of its replay signs no FINAL again", () => {
    const cluster = new SmallCluster(4, { params: { window: 1, blockTransactionsMax: 1 } });
    const node = cluster.at(3);
    // More heights than the 64 for which a replica stores certificates from its peers.
    const count = 72;
    submitMany(cluster, count, T0 + 10n * MS, MS);
    cluster.run(T0 + 500n * MS);
    expect(orderOf(node).length).toBe(count);
    cluster.crash(node);
    cluster.submit(cluster.now, "missed");
    cluster.run(T0 + 600n * MS);
    node.sent.length = 0;
    cluster.execution = () => 10n * MS;
    // Fetched blocks would supply the certificates again.
    cluster.drops = (_from, _to, { kind }) => kind === "block";
    cluster.restart(node);
    cluster.run(T0 + 2_000n * MS);
    expect(orderOf(node).length).toBe(count + 1);
    expect(node.sent.filter(({ message }) => message.kind === "final").length).toBe(0);
  });

  test("P-7, Y-1 a replica replays the blocks that it once fetched, although no peer responds any more", () => {
    const cluster = new SmallCluster(4);
    const node = cluster.at(3);
    cluster.crash(node);
    submitMany(cluster, 5, T0 + 10n * MS, 50n * MS);
    cluster.run(T0 + 5_000n * MS);
    cluster.restart(node);
    cluster.submit(cluster.now, "after the restart");
    cluster.run(T0 + 10_000n * MS);
    expect(orderOf(node).length).toBe(6);
    for (const it of cluster.nodes) cluster.crash(it);
    node.blocks.clear();
    const cutRecords = () => node.records.filter((it) => it.kind === "cut").length;
    const before = cutRecords();
    cluster.restart(node);
    cluster.run(T0 + 11_000n * MS);
    expect([orderOf(node).length, cutRecords()]).toEqual([6, before]);
  });

  test("P-7 after all replicas restart, the chain continues and delivered blocks are unchanged", () => {
    const cluster = new SmallCluster(4);
    submitMany(cluster, 30, T0 + 10n * MS, 3n * MS);
    cluster.run(T0 + 60n * MS);
    const before = hashesOf(cluster.at(0));
    for (const node of cluster.nodes) cluster.restart(node);
    cluster.run(T0 + 8_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(hashesOf(node).slice(0, before.length)).toEqual(before);
      expect(hashesOf(node)).toEqual(hashesOf(cluster.at(0)));
      expect(orderOf(node).length).toBeGreaterThan(20);
      expect(signedTwice(node)).toEqual([]);
    }
  });

  test("P-7, S-3 a replica that lost its WAL follows the chain, signs nothing and does not busy-loop", () => {
    const cluster = new SmallCluster(4);
    const lost = cluster.at(3);
    submitMany(cluster, 10, T0 + 10n * MS, 5n * MS);
    cluster.run(T0 + 30n * MS);
    lost.records.length = 0;
    const [sent, steps] = [lost.sent.length, lost.steps];
    cluster.restart(lost, true);
    // A replica that kept requesting immediate wakes would freeze virtual time, so advance only slightly.
    cluster.run(T0 + 30n * MS + 1_000n);
    expect(lost.steps - steps).toBeLessThan(20);
    cluster.run(T0 + 3_000n * MS);
    expect(hashesOf(lost)).toEqual(hashesOf(cluster.at(0)));
    const kinds = new Set(lost.sent.slice(sent).map((it) => it.message.kind));
    for (const kind of ["batch", "prepare", "commit", "final", "viewChange"])
      expect(kinds).not.toContain(kind);
  });
});

describe("loopback and proposal timing", () => {
  test("P-6 with n = 1, a replica's own looped-back messages form a quorum", () => {
    const cluster = new SmallCluster(1);
    cluster.submit(T0 + 10n * MS, "one");
    cluster.run(T0 + 20n * MS);
    const node = cluster.at(0);
    expect(node.finalAt.size).toBe(1);
    expect(node.sent.map((it) => it.message.kind)).toEqual(["batch", "preprepare", "prepare", "final"]);
  });
});
