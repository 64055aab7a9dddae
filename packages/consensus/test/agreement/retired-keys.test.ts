import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import { eventsOf, hashesOf, MS, orderOf } from "../support/cluster-checks.ts";
import { CHAIN, type Options, SmallCluster, type SmallNode } from "../support/small-cluster.ts";

const EPOCH_HEIGHTS = 6;

function pay(cluster: SmallCluster, waitMs = 300n): string {
  const txid = cluster.submit(cluster.now + MS, `payment ${cluster.now}`, 3);
  cluster.run(cluster.now + waitMs * MS);
  return core.bytesToHex(txid);
}

function createCluster(params: Options["params"] = {}, n = 4): SmallCluster {
  return new SmallCluster(n, { params: { epochHeights: EPOCH_HEIGHTS, ...params } });
}

function runTo(height: number, cluster = createCluster()): SmallCluster {
  for (let i = 0; i < 2 * height && !cluster.at(1).finalAt.has(height); i++) pay(cluster);
  expect(Math.max(...cluster.at(1).finalAt.keys())).toBe(height);
  return cluster;
}

function certificateAt(node: SmallNode, height: number): consensus.FinalityCertificate {
  const all = node.records.flatMap((it) => (it.kind === "finality" ? it.finality : []));
  return core.must(
    all.find((it) => it.height === height),
    "a certificate",
  );
}

/** What an attacker with the keys of epoch 0 can make of a certificate. */
function forge(
  cluster: SmallCluster,
  certificate: consensus.FinalityCertificate,
): consensus.FinalityCertificate {
  const body = { ...certificate, epoch: core.Epoch.of(0) };
  const digest = consensus.finalVoteDigest(CHAIN, body);
  const signers = body.signers.map((it) => ({
    ...it,
    signature: cluster.at(it.validator).signer.sign(digest),
  }));
  return { ...body, signers };
}

test.each([
  ["first", EPOCH_HEIGHTS + 1],
  ["third", EPOCH_HEIGHTS + 3],
])(
  "M-5, P-4 a VIEW-CHANGE with a certificate of retired keys cannot replace an epoch's %s block",
  (_, height) => {
    const cluster = runTo(height - 1);
    const [victim, leader, faulty] = [cluster.at(0), cluster.at(1), cluster.at(3)];
    const finality = forge(cluster, { ...certificateAt(faulty, 1), height: core.Height.of(1_000_000) });
    const isWithheld: SmallCluster["drops"] = (from, to, it) =>
      (from === faulty || from === victim) &&
      to !== victim &&
      ["commit", "final", "committed", "finality"].includes(it.kind) &&
      !("view" in it && (it.view ?? 0) > 0);
    cluster.drops = isWithheld;
    pay(cluster, 30n);
    expect(victim.finalAt.has(height)).toBe(true);
    expect(leader.blocks.has(height)).toBe(false);

    cluster.drops = (from, to, it) => {
      if ((from === victim) !== (to === victim)) return true;
      if (from === faulty && it.kind === "viewChange") {
        const body = { ...it, finality, prepared: [] };
        const forged = { ...body, signature: faulty.signer.sign(consensus.viewChangeDigest(CHAIN, body)) };
        if (!core.isRejection(cluster.verifier.verify(forged))) cluster.inject(from, to, forged);
      }
      return isWithheld(from, to, it);
    };
    pay(cluster, 4_000n);
    expect(eventsOf(leader, "newView")).not.toEqual([]);
    expect(hashesOf(leader).slice(0, height)).toEqual(hashesOf(victim));
  },
);

test("M-5, P-4 a view that starts with its epoch needs no earlier committee, and a restarted replica votes in it", () => {
  const cluster = runTo(EPOCH_HEIGHTS, createCluster({ snapshotEvery: 2 }));
  cluster.crash(cluster.at(0));
  pay(cluster, 3_000n);
  runTo(EPOCH_HEIGHTS + 3, cluster);
  const newView = cluster.at(1).sent.find((it) => it.message.kind === "newView")?.message;
  expect(newView).toMatchObject({ viewChanges: new Array(3).fill({ epoch: 1, finality: undefined }) });
  cluster.restart(cluster.at(0));
  cluster.crash(cluster.at(2));
  const txid = pay(cluster, 4_000n);
  expect(orderOf(cluster.at(0))).toContain(txid);
});

/** Node 2 gets no certificate for height 2, which becomes final there only through a later one. */
function withoutSecondCertificate(params: Options["params"] = {}): SmallCluster {
  const cluster = createCluster(params);
  cluster.drops = (_, to, it) =>
    to.index === 2 && (it.kind === "final" ? it.height === 2 : "finality" in it && it.finality?.height === 2);
  return cluster;
}

test("M-5, P-7 a certificate of retired keys cannot halt a replica that is replaying their epoch", () => {
  const cluster = runTo(EPOCH_HEIGHTS + 1, withoutSecondCertificate());
  const [victim, faulty] = [cluster.at(2), cluster.at(3)];
  cluster.execution = () => 10n * MS;
  cluster.restart(victim);
  const finality = forge(cluster, { ...certificateAt(faulty, 2), stateRoot: core.ZERO_DIGEST });
  cluster.inject(faulty, victim, { kind: "finality", finality });
  const txid = pay(cluster, 1_000n);
  expect(victim.halted).toBeUndefined();
  expect(orderOf(victim)).toContain(txid);
});

test("M-5, E-1 a replica that was slow to end an epoch forgets a height that the retired keys claimed", () => {
  const cluster = runTo(EPOCH_HEIGHTS - 1);
  const [victim, faulty] = [cluster.at(2), cluster.at(3)];
  cluster.execution = (node) => (node === victim ? 100n * MS : 0n);
  pay(cluster, 30n);
  const finality = forge(cluster, { ...certificateAt(faulty, 1), height: core.Height.of(1_000_000) });
  cluster.inject(faulty, victim, { kind: "finality", finality });
  cluster.crash(faulty);
  const txid = pay(cluster, 5_000n);
  expect(orderOf(victim)).toContain(txid);
  const ping = victim.sent.findLast((it) => it.message.kind === "ping");
  expect(ping?.message).toMatchObject({ height: EPOCH_HEIGHTS + 1 });
});

test("M-5, Y-1 a replica does not serve its snapshot with a late certificate of retired keys", () => {
  const params = { window: 2, epochHeights: 3, snapshotEvery: 2 };
  const cluster = runTo(3, withoutSecondCertificate(params));
  const [victim, faulty] = [cluster.at(2), cluster.at(3)];
  const finality = forge(cluster, { ...certificateAt(faulty, 2), stateRoot: core.ZERO_DIGEST });
  const { cut } = core.must(faulty.blocks.get(2), "a block");
  cluster.inject(faulty, victim, { kind: "block", cut, finality, batches: [] });
  cluster.inject(faulty, victim, { kind: "getSnapshot", epoch: finality.epoch, height: core.Height.of(0) });
  cluster.run(cluster.now + 10n * MS);
  expect(victim.sent.filter((it) => it.message.kind === "snapshot")).toEqual([]);
});

test.each(["batch", "evidence"] as const)(
  "M-5 a replica stores no %s that a retired key has signed",
  (kind) => {
    const cluster = createCluster({}, 5);
    const [node, retired] = [cluster.at(1), cluster.at(4)];
    const nextValidators = cluster.nodes.slice(0, 4).map((it) => it.key);
    cluster.resultAt = (height) => (height === EPOCH_HEIGHTS ? { nextValidators } : {});
    // V-3: the new validators make their first block at once.
    runTo(EPOCH_HEIGHTS + 1, cluster);
    const batches = node.records.flatMap((it) => (it.kind === "batch" ? it.batch : []));
    const last = core.must(
      batches.findLast((it) => core.equalBytes(it.lane, retired.key)),
      "a batch",
    );
    const next = (by: bigint) => {
      const position = { seq: core.Seq.of(last.seq + 1), prev: consensus.batchDigest(CHAIN, last) };
      const body = { ...last, ...position, head: core.Nanos.of(last.head + by), sightings: [] };
      return { ...body, signature: retired.signer.sign(consensus.batchDigest(CHAIN, body)) };
    };
    const stored = node.records.length;
    const message =
      kind === "batch" ? { kind, batch: next(1n) } : { kind, first: next(1n), second: next(2n) };
    cluster.inject(cluster.at(3), node, message);
    cluster.run(cluster.now);
    expect(node.records.slice(stored)).toEqual([]);
  },
);
