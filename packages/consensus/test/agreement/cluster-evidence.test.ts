import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import { batchDigest, type LaneBatch } from "../../src/index.ts";
import { submitMany } from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const MS = core.MILLISECOND;

function evidenceSent(node: SmallNode, since: bigint) {
  return node.sent.filter(({ at, message }) => at >= since && message.kind === "evidence");
}

/** A cluster that has delivered a block, with a conflicting version of node 3's first batch. */
function forkedLate(): { cluster: SmallCluster; first: LaneBatch; other: LaneBatch } {
  const cluster = new SmallCluster(4);
  cluster.submit(T0 + MS, "a");
  cluster.run(T0 + 500n * MS);
  const byzantine = cluster.at(3);
  const batches = byzantine.sent.flatMap(({ message }) => (message.kind === "batch" ? [message.batch] : []));
  const first = core.must(
    batches.find((it) => it.seq === 1),
    "first batch",
  );
  const body = { ...first, sightings: [] };
  return { cluster, first, other: { ...body, signature: byzantine.signer.sign(batchDigest(CHAIN, body)) } };
}

test("S-5 a batch that conflicts with a settled one produces evidence, which reaches every node", () => {
  const { cluster, first, other } = forkedLate();
  expect(cluster.at(0).blocks.size).toBeGreaterThan(0);
  cluster.inject(cluster.at(3), cluster.at(0), { kind: "batch", batch: other });
  cluster.run(T0 + 600n * MS);
  expect(cluster.at(0).sent.map(({ message }) => message)).toContainEqual({
    kind: "evidence",
    first,
    second: other,
  });
  for (const node of cluster.nodes) expect(evidenceSent(node, T0).length).toBe(1);
});

test("S-5 a restart resends evidence without persisting it twice", () => {
  const { cluster, other } = forkedLate();
  const node = cluster.at(0);
  cluster.inject(cluster.at(3), node, { kind: "batch", batch: other });
  cluster.run(T0 + 600n * MS);
  cluster.restart(node);
  cluster.run(T0 + 900n * MS);
  expect(evidenceSent(node, T0 + 600n * MS).length).toBe(1);
  expect(node.records.filter((it) => it.kind === "evidence").length).toBe(1);
});

test("S-5, S-3 a gap is served oldest first, or newest first if the lane is forked", () => {
  const cluster = new SmallCluster(4);
  for (let i = 0; i < 4; i++) cluster.submit(T0 + MS + BigInt(i) * 20n * MS, `t${i}`);
  cluster.run(T0 + 300n * MS);
  const [node, requester] = [cluster.at(0), cluster.at(1)];
  const batchesOf = (index: number) =>
    cluster.at(index).sent.flatMap(({ message }) => (message.kind === "batch" ? [message.batch] : []));
  const served = (index: number) => {
    const batch = core.must(batchesOf(index).at(-1), "batch");
    const id = { lane: batch.lane, seq: batch.seq, digest: batchDigest(CHAIN, batch) };
    const since = cluster.now;
    cluster.inject(requester, node, { kind: "getBatches", batches: [{ above: core.Seq.of(0), id }] });
    cluster.run(since + 10n * MS);
    const sent = node.sent.filter(({ at, message }) => at >= since && message.kind === "batch");
    return sent.flatMap(({ message }) =>
      message.kind === "batch" && core.equalBytes(message.batch.lane, batch.lane) ? [message.batch.seq] : [],
    );
  };
  const first = core.must(batchesOf(3)[0], "batch");
  const body = { ...first, sightings: [] };
  const other = { ...body, signature: cluster.at(3).signer.sign(batchDigest(CHAIN, body)) };
  cluster.inject(cluster.at(3), node, { kind: "evidence", first, second: other });
  cluster.run(cluster.now + 10n * MS);
  const [unforked, forked] = [served(2), served(3)];
  expect(unforked.length).toBeGreaterThan(2);
  expect(unforked).toEqual(unforked.toSorted((a, b) => a - b));
  expect(forked.length).toBeGreaterThan(2);
  expect(forked).toEqual(forked.toSorted((a, b) => b - a));
});

test("S-5 a conflict with a batch that is only on disk produces evidence", () => {
  const { cluster, first, other } = forkedLate();
  const node = cluster.at(0);
  submitMany(cluster, 12, cluster.now + MS, 50n * MS);
  cluster.run(cluster.now + 700n * MS);
  const since = cluster.now;
  cluster.inject(cluster.at(3), node, { kind: "batch", batch: other });
  cluster.run(since + 10n * MS);
  const sentBatches = () =>
    node.sent.filter(({ at, message }) => at >= since && message.kind === "batch" && message.batch.seq === 1);
  // The host's response to its own replica.
  expect(sentBatches()).toHaveLength(1);
  expect(evidenceSent(node, since).map((it) => it.message)).toEqual([
    { kind: "evidence", first, second: other },
  ]);
});
