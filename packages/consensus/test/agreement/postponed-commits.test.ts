import { Duration, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { assertOneChain, eventsOf, MS, signedTwice, submitMany } from "../support/cluster-checks.ts";
import { CHAIN, type Options, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const SENT_AT = T0 + 150n * MS;
const MD = 10n * MS;
const PREPARED_AT = SENT_AT + 4n * MD;
const DUE_AT = PREPARED_AT + 50n * MS;
const BYZANTINE = 3;
const DECIDING = new Set(["commit", "committed", "final", "finality", "block"]);

function withTransaction(options: Options = {}): SmallCluster {
  const cluster = new SmallCluster(4, { delay: MD, ...options });
  cluster.submit(SENT_AT, "one");
  return cluster;
}

function commitTimes({ sent }: SmallNode, height = 1): readonly bigint[] {
  return sent
    .filter(({ message }) => message.kind === "commit" && message.height === height)
    .map((it) => it.at);
}

function finish(cluster: SmallCluster): void {
  cluster.run(SENT_AT + 3_000n * MS);
  assertOneChain(cluster);
  for (const node of cluster.nodes)
    expect([node.halted, signedTwice(node), eventsOf(node, "viewChange")]).toEqual([undefined, [], []]);
}

describe("attacks on postponed COMMITs", () => {
  test("P-13 a validator that withholds its FINAL delays nothing", () => {
    const cluster = withTransaction();
    cluster.drops = (from, _to, { kind }) => from.index === BYZANTINE && DECIDING.has(kind);
    finish(cluster);
    for (const node of cluster.nodes) expect(node.finalAt.get(1)).toBe(PREPARED_AT + MD);
  });

  test.each([[[0]], [[0, 1]]])(
    "P-13 if only replicas %j receive a quorum of FINALs, they still send the COMMITs that the others need",
    (favoured) => {
      const cluster = withTransaction();
      cluster.speculates = ({ index }) => index !== 2;
      // The response with a finality certificate has a rate limit (P-6), so progress must not depend on it.
      cluster.drops = (from, to, { kind }) =>
        kind === "finality" ||
        (from.index === BYZANTINE && DECIDING.has(kind) && !favoured.includes(to.index));
      finish(cluster);
      expect(cluster.at(0).finalAt.get(1)).toBe(PREPARED_AT + MD);
      expect(commitTimes(cluster.at(0))).toEqual([DUE_AT + MD]);
      expect(cluster.at(2).finalAt.get(1)).toBe(DUE_AT + 2n * MD);
    },
  );

  test("P-13 a replica that needs COMMITs keeps up with a quorum that needs none", () => {
    const cluster = withTransaction({ delay: MS });
    cluster.speculates = ({ index }) => index !== 2;
    cluster.drops = (from, to, { kind }) => from.index === BYZANTINE && to.index === 2 && DECIDING.has(kind);
    submitMany(cluster, 100, SENT_AT, MS);
    finish(cluster);
    expect(cluster.at(0).finalAt.size).toBeGreaterThan(3 * cluster.config.params.window);
    for (const [height, at] of cluster.at(0).finalAt)
      expect(must(cluster.at(2).finalAt.get(height), "finality") - at).toBeLessThan(60n * MS);
  });

  test("P-13 P-3 if all speculative results differ, the order is still committed", () => {
    const cluster = withTransaction();
    for (const { replica, index } of cluster.nodes) {
      const step = replica.step.bind(replica);
      const stateRoot = CHAIN.hasher.sha256(Uint8Array.of(index));
      replica.step = (input) => step(input.kind === "speculated" ? { ...input, stateRoot } : input);
    }
    cluster.run(DUE_AT + MD);
    for (const node of cluster.nodes) {
      expect([node.deliveredAt.get(1), node.finalAt.size]).toEqual([DUE_AT + MD, 0]);
      expect(eventsOf(node, "stateSplit")).toHaveLength(1);
    }
  });

  test("P-13 P-4 a block that is final at one replica survives a restart and a view change without COMMITs", () => {
    const cluster = withTransaction();
    cluster.drops = (_from, to, { kind }) => DECIDING.has(kind) && to.index > 0;
    cluster.run(PREPARED_AT + MD);
    const { digest } = must(cluster.at(0).blocks.get(1), "a block");
    expect(cluster.nodes.flatMap((it) => commitTimes(it))).toEqual([]);
    cluster.crash(cluster.at(0));
    const others = cluster.nodes.slice(1);
    for (const node of others) cluster.restart(node);
    cluster.drops = (_from, _to, it) => "digest" in it && "view" in it && it.view === 0;
    cluster.submit(SENT_AT + 200n * MS, "two", 1);
    cluster.run(SENT_AT + 3_000n * MS);
    for (const node of others) {
      expect(eventsOf(node, "newView")).toHaveLength(1);
      expect(node.blocks.get(1)?.digest).toEqual(digest);
    }
  });

  test.each(["a restart", "a loss"])("P-13 P-6 a postponed COMMIT is retransmitted after %s", (fault) => {
    const cluster = withTransaction({ params: { resendInterval: Duration.of(400n * MS) } });
    cluster.speculates = () => false;
    cluster.drops = (from, to, { kind }) => kind === "commit" && from !== to && cluster.now <= DUE_AT;
    cluster.run(PREPARED_AT + MS);
    if (fault === "a restart") for (const node of cluster.nodes) cluster.restart(node);
    finish(cluster);
    for (const node of cluster.nodes) expect(node.finalAt.has(1)).toBe(true);
  });

  test("P-13 execution that outlasts the view timeout causes no view change", () => {
    const cluster = withTransaction({ execution: 2_000n * MS });
    finish(cluster);
    for (const node of cluster.nodes) expect(node.deliveredAt.get(1)).toBe(DUE_AT + MD);
  });
});

describe("postponed COMMITs", () => {
  test("P-13 without faults, COMMIT is stored before FINAL and is never sent", () => {
    const cluster = withTransaction();
    finish(cluster);
    const stored = cluster.at(1).records.flatMap((it) => (it.kind === "sent" ? [it.message.kind] : []));
    expect(stored).toEqual(["prepare", "commit", "final"]);
    expect(cluster.nodes.flatMap((it) => commitTimes(it))).toEqual([]);
  });

  test("P-13 after a slow height, COMMITs are sent at once until a height is fast again", () => {
    const cluster = withTransaction();
    cluster.execution = (_node, height) => (height <= 2 ? 80n * MS : 0n);
    const gap = 400n * MS;
    for (const i of [1n, 2n, 3n]) cluster.submit(SENT_AT + i * gap, `later ${i}`);
    finish(cluster);
    const times = [1, 2, 3, 4].map((height) => commitTimes(cluster.at(1), height)[0]);
    expect(times).toEqual([DUE_AT, PREPARED_AT + gap, PREPARED_AT + 2n * gap, undefined]);
  });

  test.each([
    ["a checkpoint height", { snapshotEvery: 1 }],
    ["an epoch's last height", { epochHeights: 1 }],
    ["a full block", { blockTransactionsMax: 1 }],
    ["a chain without a batching delay", { batchingDelay: Duration.of(0n) }],
  ])("P-13 the COMMIT of %s is sent at once", (_name, params) => {
    const cluster = new SmallCluster(4, { delay: MD, params });
    // These arrive before the clocks are confirmed, so they share each lane's first batch.
    submitMany(cluster, 2, T0 + MS, MS);
    cluster.run(SENT_AT);
    const node = cluster.at(1);
    expect(commitTimes(node)).toEqual([must(eventsOf(node, "prepared")[0], "a certificate").at]);
  });
});
