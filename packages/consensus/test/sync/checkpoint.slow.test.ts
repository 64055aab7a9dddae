import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import type { WalRecord } from "../../src/index.ts";
import { assertOneChain, MS, orderOf, signedTwice, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const PARAMS = { snapshotEvery: 3, retainedHeights: 40 };
const COUNT = 14;
const SUBMITTED_BY = T0 + 10n * MS + BigInt(COUNT) * 10n * MS;

function clusterOf(params: { readonly epochHeights?: number } = {}): SmallCluster {
  const cluster = new SmallCluster(4, { params: { ...PARAMS, ...params } });
  submitMany(cluster, COUNT, T0 + 10n * MS, 10n * MS);
  return cluster;
}

/** Y-1: deletes the records before the newest checkpoint, as a host may. */
function truncate(node: SmallNode): void {
  const newest = node.records.findLastIndex((it) => it.kind === "checkpoint");
  if (newest > 0) node.records.splice(0, newest);
}

function kindsOf(records: readonly WalRecord[]): ReadonlySet<string> {
  return new Set(records.map((it) => (it.kind === "sent" ? it.message.kind : it.kind)));
}

/** A node's WAL after a run without faults. */
function recordsOf(index: number): readonly WalRecord[] {
  const cluster = clusterOf();
  cluster.run(SUBMITTED_BY + 100n * MS);
  return cluster.at(index).records;
}

describe("restart from a checkpoint", () => {
  test("Y-1 every snapshot height writes a checkpoint that retains few records", () => {
    const records = recordsOf(0);
    const heights = records.flatMap((it) =>
      it.kind === "checkpoint" ? [it.checkpoint.finality.height] : [],
    );
    expect(heights.length).toBeGreaterThan(2);
    expect(heights).toEqual(heights.map((_, i) => core.Height.of(3 * (i + 1))));
    const [, second] = records.filter((it) => it.kind === "checkpoint");
    const retained = second?.kind === "checkpoint" ? second.checkpoint.retained : [];
    const before = records.indexOf(core.must(second, "checkpoint"));
    expect(retained.length).toBeGreaterThan(0);
    expect(retained.length).toBeLessThan(before / 2);
  });

  test("S-8 a restart orders fewer than snapshotTransactions again, besides its last block, and keeps the checkpoint heights", () => {
    const snapshotTransactions = 6;
    const cluster = new SmallCluster(4, { params: { snapshotTransactions } });
    const [node, other] = [cluster.at(1), cluster.at(0)];
    const replayed: number[] = [];
    for (let round = 0; round < 12; round++) {
      for (const name of ["a", "b"]) cluster.submit(cluster.now + MS, `${name} ${round}`, 0);
      cluster.run(cluster.now + 300n * MS);
      cluster.restart(node);
      cluster.run(cluster.now + 100n * MS);
      replayed.push([...node.blocks.values()].slice(0, -1).flatMap((it) => it.transactions).length);
    }
    expect(orderOf(other).length).toBe(24);
    expect(Math.max(...replayed)).toBeGreaterThan(0);
    expect(Math.max(...replayed)).toBeLessThan(snapshotTransactions);
    const checkpoints = [...other.blocks.values()].filter((it) => it.isCheckpoint).map((it) => it.height);
    expect(checkpoints.length).toBe(3);
    expect(
      node.records.flatMap((it) => (it.kind === "checkpoint" ? it.checkpoint.finality.height : [])),
    ).toEqual(checkpoints);
  });

  // Validator 0 is the leader, which writes every kind of record.
  test.each(sampleSize({ quick: [0], full: [0, 1] }))(
    "P-7, S-3 validator %i recovers the same chain without equivocating after a crash between any two records",
    (index) => {
      const records = recordsOf(index);
      const from = records.findIndex((it) => it.kind === "checkpoint");
      const tried = new Set<string>();
      // Cover two snapshot intervals, so that each kind of record is the last durable one at least once.
      for (let last = from + 1; last < Math.min(records.length, from + 30); last++) {
        const cluster = clusterOf();
        const node = cluster.at(index);
        node.crashAt = last;
        cluster.run(SUBMITTED_BY);
        expect(node.isDown).toBe(true);
        expect(node.records.length).toBe(last);
        for (const kind of kindsOf(node.records.slice(-1))) tried.add(kind);
        truncate(node);
        node.crashAt = undefined;
        cluster.restart(node);
        cluster.run(SUBMITTED_BY + 2_500n * MS);
        assertOneChain(cluster);
        expect([last, node.halted, signedTwice(node)]).toEqual([last, undefined, []]);
        const others = cluster.at((index + 1) % 4);
        expect(orderOf(others).length).toBe(COUNT);
        expect(Math.max(...node.blocks.keys())).toBe(Math.max(...others.blocks.keys()));
        expect(node.adopted).toEqual([Math.min(...node.blocks.keys()) - 1]);
      }
      for (const kind of ["batch", "body", "prepare", "commit", "final", "cut", "certificate", "finality"]) {
        expect(tried).toContain(kind);
      }
    },
  );

  test("Y-1 a checkpoint whose state was lost is skipped in favour of the previous one", () => {
    const cluster = clusterOf();
    const node = cluster.at(2);
    cluster.run(SUBMITTED_BY);
    cluster.crash(node);
    const heights = node.records.flatMap((it) =>
      it.kind === "checkpoint" ? [it.checkpoint.finality.height as number] : [],
    );
    const [before, newest] = heights.slice(-2);
    for (const height of node.executed.keys()) if (height >= (newest ?? 0)) node.executed.delete(height);
    cluster.restart(node);
    cluster.run(SUBMITTED_BY + 2_500n * MS);
    expect(node.adopted).toEqual([before]);
    assertOneChain(cluster);
    expect([node.halted, signedTwice(node)]).toEqual([undefined, []]);
    expect(Math.max(...node.blocks.keys())).toBe(Math.max(...cluster.at(0).blocks.keys()));
  });

  test("Y-1, E-1 all nodes restart from truncated WALs across several epochs", () => {
    const cluster = clusterOf({ epochHeights: 6 });
    for (let turn = 1; turn <= 8; turn++) {
      cluster.run(T0 + BigInt(turn) * 23n * MS);
      const node = cluster.at(turn % 4);
      truncate(node);
      cluster.restart(node);
    }
    cluster.run(SUBMITTED_BY);
    for (const node of cluster.nodes) {
      truncate(node);
      cluster.restart(node);
    }
    cluster.run(SUBMITTED_BY + 200n * MS);
    for (let i = 0; i < COUNT; i++)
      cluster.submit(SUBMITTED_BY + BigInt(210 + 30 * i) * MS, `later ${i}`, i % 4);
    cluster.run(SUBMITTED_BY + 4_000n * MS);
    assertOneChain(cluster);
    const highest = Math.max(...cluster.at(0).blocks.keys());
    expect(cluster.at(0).blocks.get(highest)?.epoch).toBeGreaterThan(1);
    for (const node of cluster.nodes) {
      expect([node.halted, signedTwice(node)]).toEqual([undefined, []]);
      expect(node.adopted.length).toBeGreaterThan(0);
      expect(Math.max(...node.blocks.keys())).toBe(highest);
    }
  });

  test("P-7, S-3 the newest own batch is resent after a crash that prevented its delivery", () => {
    const cluster = clusterOf();
    const node = cluster.at(1);
    cluster.run(T0 + 45n * MS);
    // Make the next own batch the last record in the WAL.
    let own = node.records.length;
    cluster.drops = (from) => from === node;
    cluster.run(T0 + 45n * MS + cluster.config.params.batchingDelay);
    own = node.records.findIndex(
      (it, i) => i >= own && it.kind === "batch" && core.equalBytes(it.batch.lane, node.key),
    );
    expect(own).toBeGreaterThan(0);
    const record = core.must(node.records[own], "record");
    cluster.crash(node);
    node.records.length = own + 1;
    cluster.drops = () => false;
    const sent = node.sent.length;
    cluster.restart(node);
    cluster.run(cluster.now + MS);
    const resent = node.sent
      .slice(sent)
      .flatMap(({ message }) => (message.kind === "batch" ? [message.batch] : []));
    expect(record.kind === "batch" && resent.includes(record.batch)).toBe(true);
  });
});
