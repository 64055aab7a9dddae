import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { batchDigest } from "../../src/index.ts";
import {
  assertOneChain,
  eventsOf,
  hashesOf,
  MS,
  orderOf,
  signedTwice,
  submitMany,
} from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

/** A conflicting first batch for the node's lane. */
function otherBatch(owner: SmallNode) {
  const head = core.Nanos.of(T0 + 1n);
  const body = {
    epoch: core.Epoch.of(0),
    lane: owner.key,
    seq: core.Seq.of(1),
    prev: core.ZERO_DIGEST,
    head,
    sightings: [],
  };
  const signature = owner.signer.sign(batchDigest(CHAIN, body));
  return { kind: "batch" as const, batch: { ...body, signature } };
}

describe("epoch changes", () => {
  test("E-1 the pipeline drains at the end of each epoch and ordering continues", () => {
    const cluster = new SmallCluster(4, { params: { epochHeights: 6 } });
    submitMany(cluster, 60, T0 + 10n * MS, 10n * MS);
    cluster.run(T0 + 2_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(orderOf(node).length).toBe(60);
      expect(node.blocks.size).toBeGreaterThan(12);
      expect(hashesOf(node)).toEqual(hashesOf(cluster.at(0)));
      expect(eventsOf(node, "viewChange")).toEqual([]);
      for (const block of node.blocks.values()) expect(block.epoch).toBe(Math.floor((block.height - 1) / 6));
    }
  });

  test("E-1, P-7 a replica restarted in a later epoch recovers from its WAL without equivocating", () => {
    const cluster = new SmallCluster(4, { params: { epochHeights: 6 } });
    submitMany(cluster, 60, T0 + 10n * MS, 10n * MS);
    for (let i = 1; i <= 6; i++) {
      cluster.run(T0 + BigInt(i) * 97n * MS);
      cluster.restart(cluster.at(i % 4));
    }
    cluster.run(T0 + 8_000n * MS);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect(node.halted).toBe(undefined);
      expect(orderOf(node).length).toBeGreaterThanOrEqual(58);
      expect(signedTwice(node)).toEqual([]);
    }
  });

  test("S-5, E-1 evidence known to only one replica does not change the order", () => {
    const cluster = new SmallCluster(4, { params: { epochHeights: 6 } });
    const [witness, byzantine] = [cluster.at(1), cluster.at(3)];
    cluster.drops = (from, to, message) => message.kind === "evidence" && from !== to;
    submitMany(cluster, 60, T0 + 10n * MS, 10n * MS);
    cluster.run(T0 + 12n * MS + 1n);
    cluster.inject(byzantine, witness, otherBatch(byzantine));
    cluster.run(T0 + 3_000n * MS);
    expect(eventsOf(witness, "equivocation").length).toBe(1);
    assertOneChain(cluster);
    for (const node of cluster.nodes) {
      expect([node.index, node.halted]).toEqual([node.index, undefined]);
      expect(orderOf(node).length).toBe(60);
    }
  });
});

test("P-6 a former validator follows a slow view change without sending a VIEW-CHANGE", () => {
  const cluster = new SmallCluster(5, { params: { epochHeights: 6 } });
  const follower = cluster.at(4);
  const nextValidators = cluster.nodes.slice(0, 4).map((it) => it.key);
  cluster.resultAt = (height) => (height === 6 ? { nextValidators } : {});
  cluster.drops = (_from, _to, it) => (it.kind === "preprepare" || it.kind === "newView") && it.epoch > 0;
  submitMany(cluster, 7, T0 + 150n * MS, 100n * MS);
  cluster.run(T0 + 3_000n * MS);
  expect(eventsOf(follower, "viewChange")).toHaveLength(1);
  expect(follower.sent.map((it) => it.message.kind)).not.toContain("viewChange");
});
