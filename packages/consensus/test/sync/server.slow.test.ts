import { Epoch, Height, must, Nanos, SECOND, Seq, View } from "@touchmark/core";
import { expect, test } from "vitest";
import type { LaneBatch } from "../../src/index.ts";
import { batchDigest } from "../../src/protocol/signing.ts";
import { MS, submitMany } from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, T0 } from "../support/small-cluster.ts";

test("P-6 a cut from a past epoch is served with that epoch's number", () => {
  const cluster = new SmallCluster(4, { params: { epochHeights: 6 } });
  const [server, requester] = [cluster.at(0), cluster.at(1)];
  submitMany(cluster, 60, T0 + 10n * MS, 10n * MS);
  cluster.run(T0 + 2_000n * MS);
  const block = must(server.blocks.get(3), "a block of the first epoch");
  expect(must([...server.blocks.values()].at(-1), "the newest block").epoch).toBeGreaterThan(block.epoch);
  const request = (digest: typeof block.digest) => {
    const before = server.sent.length;
    cluster.inject(requester, server, { kind: "getCut", height: Height.of(3), digest });
    cluster.run(cluster.now + 2n * MS);
    return server.sent.slice(before).flatMap(({ message }) => (message.kind === "cut" ? [message] : []));
  };
  expect(request(block.digest)).toEqual([{ kind: "cut", epoch: block.epoch, cut: block.cut }]);
  expect(request(must(server.blocks.get(4), "another block").digest)).toEqual([]);
});

test("Y-1 recent blocks are served from memory, and older ones from the host's archive", () => {
  const cluster = new SmallCluster(4);
  const [server, requester] = [cluster.at(0), cluster.at(1)];
  submitMany(cluster, 60, T0 + 10n * MS, 10n * MS);
  cluster.run(T0 + 2_000n * MS);
  const newest = server.blocks.size;
  expect(newest).toBeGreaterThan(15);
  const served = (heights: readonly number[]): readonly number[] => {
    const before = server.sent.length;
    for (const height of heights)
      cluster.inject(requester, server, { kind: "getBlock", height: Height.of(height) });
    cluster.run(cluster.now + 2n * MS);
    return server.sent
      .slice(before)
      .flatMap(({ message }) => (message.kind === "block" ? message.cut.height : []));
  };
  expect(served([1, newest - 8, newest - 7])).toEqual([1, newest - 8, newest - 7]);
  // The quota must not limit a peer that is catching up to about the rate at which the chain grows.
  expect(served(Array.from({ length: 500 }, () => 1))).toHaveLength(500);
  expect(served(Array.from({ length: 1_000 }, () => 1)).length).toBeLessThan(500);
  cluster.run(cluster.now + SECOND);
  server.archive.rollBack(0);
  expect(served([1, newest - 8, newest - 7])).toEqual([newest - 7]);
});

test("S-3 a request for every batch of a gap returns each once, in lane order", () => {
  const cluster = new SmallCluster(4);
  const [owner, requester] = [cluster.at(0), cluster.at(1)];
  submitMany(cluster, 30, T0 + 10n * MS, 10n * MS);
  cluster.run(T0 + 500n * MS);
  const lane = new Map<number, LaneBatch>();
  for (const { message } of owner.sent) {
    if (message.kind === "batch" && message.batch.lane === owner.key)
      lane.set(message.batch.seq, message.batch);
  }
  expect(lane.size).toBeGreaterThan(20);
  const batches = [...lane.values()].map((batch) => ({
    above: Seq.of(0),
    id: { lane: owner.key, seq: batch.seq, digest: batchDigest(CHAIN, batch) },
  }));
  // The oldest batches are on disk and the newest are in memory. The last id alone implies all of them.
  for (const wanted of [batches, batches.slice(-1)]) {
    const before = owner.sent.length;
    cluster.inject(requester, owner, { kind: "getBatches", batches: wanted });
    cluster.run(cluster.now + 2n * MS);
    const served = owner.sent
      .slice(before)
      .flatMap(({ message }) => (message.kind === "batch" ? [message.batch] : []));
    expect(served.map((it) => it.seq)).toEqual([...lane.keys()]);
  }
});

const FLOOD = Nanos.of(1n);
const ONE = Nanos.of(2n);

test("S-7 a ping flood gets four pongs per second and does not affect other peers", () => {
  const cluster = new SmallCluster(4);
  const [server, flooder, other] = [cluster.at(0), cluster.at(1), cluster.at(2)];
  cluster.run(T0 + 1_500n * MS);
  const ping = (nonce: Nanos) => {
    const progress = { epoch: Epoch.of(0), view: View.of(0), height: Height.of(0) };
    cluster.inject(nonce === FLOOD ? flooder : other, server, { kind: "ping", nonce, ...progress });
  };
  const pongCount = (nonce: Nanos): number =>
    server.sent.filter(({ message }) => message.kind === "pong" && message.nonce === nonce).length;
  for (let i = 0; i < 20; i++) ping(FLOOD);
  ping(ONE);
  cluster.run(cluster.now + 2n * MS);
  expect([pongCount(FLOOD), pongCount(ONE)]).toEqual([4, 1]);
  cluster.run(cluster.now + SECOND);
  for (let i = 0; i < 20; i++) ping(FLOOD);
  cluster.run(cluster.now + 2n * MS);
  expect(pongCount(FLOOD)).toBe(8);
});
