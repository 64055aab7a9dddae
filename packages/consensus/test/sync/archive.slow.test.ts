import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import { assertOneChain, hashesOf, MS, submitMany } from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const ARCHIVE = 0;
const COUNT = 40;

function clusterOf(params: Partial<consensus.Params> = {}): SmallCluster {
  const small = { snapshotEvery: 6, retainedHeights: 8, epochHeights: 9, ...params };
  return new SmallCluster(4, { params: small, archives: [ARCHIVE] });
}

/** Converts archived batches to the order engine's input, with their bodies. */
function sighted(
  cluster: SmallCluster,
  table: consensus.TransactionTable,
  batches: readonly consensus.LaneBatch[],
): readonly consensus.SightedBatch[] {
  return batches.map(({ sightings }) => ({
    timestamps: BigUint64Array.from(sightings, ({ timestamp }) => timestamp),
    records: sightings.map(({ txid }) => {
      const record = table.use(txid);
      const metadata = core.must(cluster.bodies.get(core.bytesToKey(txid)), "archived body");
      if (record.metadata === undefined) table.hold(record, metadata, cluster.config.genesis.time);
      return record;
    }),
  }));
}

/** Recomputes every block hash from the archive alone. */
function recomputed(cluster: SmallCluster, archive: SmallNode): readonly string[] {
  const { genesis, params } = cluster.config;
  const table = new consensus.TransactionTable();
  const options = { limits: params, table, hasher: CHAIN.hasher };
  const engine = consensus.OrderEngine.atGenesis(options, genesis.time, genesis.validators);
  const heads = new Map(genesis.validators.map((key) => [core.bytesToKey(key), genesis.time]));
  const hashes: string[] = [];
  let [digest, blockHash] = [genesis.digest, genesis.digest];
  for (let height = 1; ; height++) {
    const block = archive.archive.block(core.Height.of(height));
    if (block === undefined) return hashes;
    const { cut, batches } = block;
    const epoch = core.Epoch.of(Math.floor((height - 1) / params.epochHeights));
    const lanes = genesis.validators.map((key, i): consensus.LaneAdvance => {
      const own = batches.filter(({ lane }) => core.equalBytes(lane, key));
      const head = own.at(-1)?.head ?? core.must(heads.get(core.bytesToKey(key)), "head");
      heads.set(core.bytesToKey(key), head);
      return {
        key,
        tip: core.must(cut.tips[i], "tip"),
        head,
        batches: sighted(cluster, table, own),
        counts: true,
      };
    });
    const advance = { height: cut.height, parentDigest: digest, f: 1, lanes };
    const point = engine.extend(engine.settled, advance);
    if (core.isRejection(point) || "missing" in point) throw new Error(`height ${height}: ${String(point)}`);
    expect(point.horizon).toBe(cut.horizon);
    engine.settle(point);
    expect(cut.parent).toEqual(digest);
    digest = consensus.cutDigest(CHAIN, epoch, cut);
    blockHash = consensus.blockHash(CHAIN, epoch, digest, blockHash, point.transactions);
    hashes.push(core.bytesToHex(blockHash));
  }
}

describe("an archive node", () => {
  test("Y-1 stores enough to recompute the whole order, across epochs and restarts", () => {
    const cluster = clusterOf();
    const archive = cluster.at(ARCHIVE);
    submitMany(cluster, COUNT, T0 + 10n * MS, 20n * MS);
    cluster.run(T0 + 400n * MS);
    const newest = archive.records.findLastIndex((it) => it.kind === "checkpoint");
    expect(newest).toBeGreaterThan(0);
    archive.records.splice(0, newest);
    cluster.restart(archive);
    cluster.run(T0 + 5_000n * MS);
    const all = hashesOf(cluster.at(1));
    expect(all.length).toBeGreaterThan(25);
    expect(recomputed(cluster, archive)).toEqual(all);
  });

  test("Y-1 serves blocks that all other nodes have pruned", () => {
    const cluster = clusterOf({ snapshotEvery: 1_000 });
    const offline = cluster.at(3);
    submitMany(cluster, COUNT, T0 + 10n * MS, 20n * MS);
    cluster.run(T0 + 100n * MS);
    cluster.crash(offline);
    cluster.run(T0 + 900n * MS);
    expect(cluster.at(1).blocks.size - offline.blocks.size).toBeGreaterThan(8);
    cluster.restart(offline);
    cluster.run(T0 + 20_000n * MS);
    assertOneChain(cluster);
    expect(offline.adopted).toEqual([]);
    expect(hashesOf(offline)).toEqual(hashesOf(cluster.at(1)));
  });

  test("Y-1 never requests a snapshot, because that would skip blocks", () => {
    const cluster = clusterOf();
    const archive = cluster.at(ARCHIVE);
    submitMany(cluster, COUNT, T0 + 10n * MS, 20n * MS);
    cluster.run(T0 + 100n * MS);
    cluster.crash(archive);
    cluster.run(T0 + 900n * MS);
    cluster.restart(archive);
    const sent = archive.sent.length;
    cluster.run(T0 + 15_000n * MS);
    expect(archive.sent.slice(sent).filter(({ message }) => message.kind === "getSnapshot")).toEqual([]);
  });
});
