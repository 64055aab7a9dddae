import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import {
  assertOneChain,
  eventsOf,
  hashesOf,
  MS,
  orderOf,
  sentKinds,
  signedTwice,
  submitMany,
} from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

describe("a reliable network", () => {
  const cases = [1, 4, 7].flatMap((n) => [1, 4].map((window) => ({ n, window, count: 40, gap: 3n * MS })));
  const all = [...cases, { n: 31, window: 4, count: 6, gap: 20n * MS }];
  test.each(all)(
    "P-1, O-3 $n replicas with a window of $window deliver all transactions in the same order",
    (run) => {
      const cluster = new SmallCluster(run.n, { params: { window: run.window } });
      const txids = submitMany(cluster, run.count, T0 + 10n * MS, run.gap);
      cluster.run(T0 + 10n * MS + BigInt(run.count) * run.gap + 200n * MS);
      assertOneChain(cluster);
      const expected = txids.map(core.bytesToHex);
      for (const node of cluster.nodes) {
        // O-3: transactions that arrive well apart at every node are ordered by arrival.
        expect(orderOf(node)).toEqual(expected);
        expect(hashesOf(node)).toEqual(hashesOf(cluster.at(0)));
        expect(node.finalAt.size).toBe(node.blocks.size);
        expect(eventsOf(node, "viewChange")).toEqual([]);
        expect(eventsOf(node, "rejectedCut")).toEqual([]);
        expect(signedTwice(node)).toEqual([]);
        expect(node.halted).toBe(undefined);
      }
    },
  );

  test("P-1, P-2 heights overlap with W = 4 but not with W = 1", () => {
    const overlaps = [1, 4].map((window) => {
      const cluster = new SmallCluster(4, { params: { window }, delay: 40n * MS });
      submitMany(cluster, 40, T0 + 10n * MS, 15n * MS);
      cluster.run(T0 + 2_000n * MS);
      assertOneChain(cluster);
      expect(orderOf(cluster.at(3)).length).toBe(40);
      const leader = cluster.at(0);
      return eventsOf(leader, "proposed").filter(({ at, event }) => {
        const below = leader.finalAt.get(event.height - 1);
        return event.height > 1 && (below === undefined || below > at);
      }).length;
    });
    expect(overlaps[0]).toBe(0);
    expect(overlaps[1]).toBeGreaterThan(2);
  });
});

describe("latency without failures", () => {
  test.each([4, 7])("with %i replicas, delivery and finality take 5 message delays, plus at most δ", (n) => {
    const md = 10n * MS;
    const cluster = new SmallCluster(n, { delay: md });
    const sentAt = T0 + 50n * MS;
    cluster.submit(sentAt, "one", 1);
    cluster.run(sentAt + 200n * MS);
    const { batchInterval } = cluster.config.params;
    for (const node of cluster.nodes) {
      const height = [...node.blocks.values()].find((block) => block.transactions.length > 0)?.height ?? 0;
      const delivered = core.must(node.deliveredAt.get(height), "delivery") - sentAt;
      const final = core.must(node.finalAt.get(height), "finality") - sentAt;
      // One delay each for the body, batch, PRE-PREPARE, PREPARE and COMMIT with FINAL.
      expect(delivered).toBeGreaterThanOrEqual(5n * md);
      expect(delivered).toBeLessThanOrEqual(5n * md + batchInterval);
      expect(final).toBe(delivered);
    }
  });
});

describe("an idle network", () => {
  test("P-5, V-3 sends only pings, stays in its view and makes one idle block every 60 s", () => {
    const cluster = new SmallCluster(4);
    cluster.run(T0 + 59_000n * MS);
    for (const node of cluster.nodes) {
      expect([...sentKinds(node, T0, cluster.now)].sort()).toEqual(["ping", "pong"]);
      expect(node.blocks.size).toBe(0);
      expect(node.steps).toBeLessThan(1_000);
    }
    cluster.run(T0 + 61_500n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(node.blocks.size).toBe(1);
      expect(node.blocks.get(1)?.transactions).toEqual([]);
      expect(eventsOf(node, "viewChange")).toEqual([]);
    }
    cluster.run(T0 + 110_000n * MS);
    for (const node of cluster.nodes) {
      expect(node.blocks.size).toBe(1);
      expect([...sentKinds(node, T0 + 65_000n * MS, cluster.now)].sort()).toEqual(["ping", "pong"]);
    }
    cluster.run(T0 + 123_000n * MS);
    for (const node of cluster.nodes) {
      expect(node.blocks.size).toBe(2);
      expect(eventsOf(node, "viewChange")).toEqual([]);
    }
  });
});
