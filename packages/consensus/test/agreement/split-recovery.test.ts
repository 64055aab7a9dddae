import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { FinalityCertificate, MessageOf, Params } from "../../src/index.ts";
import { finalVoteDigest } from "../../src/protocol/signing.ts";
import { assertOneChain, MS, signedTwice, submitMany } from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const SPLIT_HEIGHT = 5;
const LIAR = 1;
const FAULTY_ROOT = CHAIN.hasher.sha256(Uint8Array.of(7));
/** Longer than the interval between retransmissions. */
const SLOW_EXECUTION = 1_500n * MS;

function finalsOf(node: SmallNode, since = 0n): readonly MessageOf<"final">[] {
  return node.sent.flatMap(({ at, message }) =>
    at >= since && message.kind === "final" && message.height === SPLIT_HEIGHT ? [message] : [],
  );
}

function finalHeights(cluster: SmallCluster): readonly number[] {
  return cluster.nodes.map((node) => Math.max(...node.finalAt.keys()));
}

function storedCertificates(node: SmallNode): readonly number[] {
  return node.records.flatMap((it) => (it.kind === "finality" ? [it.finality.height] : []));
}

function useFaultyProgramOn(cluster: SmallCluster, faulty: readonly number[], duration = 0n): void {
  cluster.speculates = (node) => !faulty.includes(node.index);
  cluster.execution = (node, height) => {
    const isWrong = faulty.includes(node.index) && height >= SPLIT_HEIGHT;
    cluster.resultAt = () => (isWrong ? { stateRoot: FAULTY_ROOT } : {});
    return height >= SPLIT_HEIGHT ? duration : 0n;
  };
}

/** Nodes 2 and 3 have computed another root, and all four have halted. */
function splitCluster(params: Partial<Params> = {}): SmallCluster {
  const cluster = new SmallCluster(4, { params });
  useFaultyProgramOn(cluster, [2, 3]);
  submitMany(cluster, 10, T0 + MS, 40n * MS);
  cluster.run(T0 + core.SECOND);

  expect(cluster.nodes.filter((it) => it.halted === undefined)).toEqual([]);
  return cluster;
}

/** The two abandoned votes, and one of the liar. */
function abandonedCertificate(cluster: SmallCluster): FinalityCertificate {
  const liar = cluster.at(LIAR);
  const abandoned = [2, 3].map((it) => core.must(finalsOf(cluster.at(it))[0], "an abandoned vote"));
  const body = core.must(abandoned[0], "an abandoned vote");
  const lie = {
    validator: core.must(finalsOf(liar)[0], "a vote").validator,
    signature: liar.signer.sign(finalVoteDigest(CHAIN, body)),
  };
  return { ...body, signers: [lie, ...abandoned] };
}

/** A chain that has resumed after a split, and the certificate that the liar has kept. */
function resumedCluster(): { readonly cluster: SmallCluster; readonly finality: FinalityCertificate } {
  const cluster = splitCluster();
  const finality = abandonedCertificate(cluster);
  useFaultyProgramOn(cluster, [], 5n * MS);
  rollBackAndRestart(cluster);
  runWithPayment(cluster);

  expectResumed(cluster);
  return { cluster, finality };
}

function expectToFollowChain(cluster: SmallCluster, node: SmallNode): void {
  const before = Math.max(...finalHeights(cluster));
  runWithPayment(cluster);

  expect(node.halted).toBeUndefined();
  expect(Math.max(...node.finalAt.keys())).toBeGreaterThan(before);
}

function rollBackAndRestart(cluster: SmallCluster): void {
  for (const node of cluster.nodes) {
    for (const height of node.executed.keys()) if (height >= SPLIT_HEIGHT) node.executed.delete(height);
    node.halted = undefined;
    cluster.restart(node);
  }
}

function runWithPayment(cluster: SmallCluster): void {
  cluster.submit(cluster.now + 3n * core.SECOND, `payment at ${cluster.now}`);
  cluster.run(cluster.now + 10n * core.SECOND);
}

function expectResumed(cluster: SmallCluster): void {
  expect(cluster.nodes.flatMap((it) => it.halted ?? [])).toEqual([]);
  expect(Math.min(...finalHeights(cluster))).toBeGreaterThan(SPLIT_HEIGHT);
  assertOneChain(cluster);

  for (const node of cluster.nodes) {
    const roots = finalsOf(node).map((it) => core.bytesToHex(it.stateRoot));
    expect(new Set(roots).size).toBe(1);
    expect(signedTwice(node)).toEqual([]);
  }
}

describe("recovery from a split", () => {
  test.each([
    ["an ordinary block", {}],
    ["a checkpoint", { snapshotEvery: SPLIT_HEIGHT }],
  ])("P-15 after a split in %s, the next block's certificate finalizes both blocks", (_name, params) => {
    const cluster = splitCluster(params);
    const restartedAt = cluster.now;

    useFaultyProgramOn(cluster, [], SLOW_EXECUTION);
    rollBackAndRestart(cluster);
    runWithPayment(cluster);

    expectResumed(cluster);
    expect([2, 3].flatMap((it) => finalsOf(cluster.at(it), restartedAt))).toEqual([]);
  });

  test("P-15 a view change does not let a validator sign another root for the same block", () => {
    const cluster = splitCluster();
    useFaultyProgramOn(cluster, []);
    rollBackAndRestart(cluster);

    cluster.drops = (_from, _to, message) => message.kind === "preprepare" && message.view === 0;
    runWithPayment(cluster);

    expect(cluster.at(2).replica.leadership().view).toBeGreaterThan(0);
    expectResumed(cluster);
  });

  test("P-15 abandoned votes that another validator replays halt nobody", () => {
    const cluster = splitCluster();
    const abandoned = [2, 3].flatMap((it) => finalsOf(cluster.at(it)));
    useFaultyProgramOn(cluster, []);
    rollBackAndRestart(cluster);

    cluster.run(cluster.now + 100n * MS);
    for (const node of cluster.nodes.filter((it) => it.index !== 1)) {
      for (const vote of abandoned) cluster.inject(cluster.at(1), node, vote);
    }
    runWithPayment(cluster);

    expectResumed(cluster);
  });

  test("P-15 a certificate from two abandoned votes and one liar halts the chain until its program runs", () => {
    const cluster = splitCluster({ snapshotEvery: SPLIT_HEIGHT });
    const liar = cluster.at(LIAR);
    const finality = abandonedCertificate(cluster);
    useFaultyProgramOn(cluster, []);
    rollBackAndRestart(cluster);

    for (const node of cluster.nodes) cluster.inject(liar, node, { kind: "finality", finality });
    runWithPayment(cluster);
    expect(cluster.nodes.filter((it) => it.halted === undefined)).toEqual([]);

    useFaultyProgramOn(cluster, [0, 1, 2, 3]);
    rollBackAndRestart(cluster);
    runWithPayment(cluster);
    expectResumed(cluster);
  });

  test.each([
    ["the chosen root", 0],
    ["the abandoned root", 2],
  ])("P-15 the abandoned certificate does not halt a restarted validator that signed %s", (_name, index) => {
    const { cluster, finality } = resumedCluster();
    const node = cluster.at(index);

    cluster.restart(node);
    cluster.run(cluster.now + MS);
    cluster.inject(cluster.at(LIAR), node, { kind: "finality", finality });
    expectToFollowChain(cluster, node);

    // The certificate arrived before the result, so it is in the WAL.
    cluster.restart(node);
    expectToFollowChain(cluster, node);
    expect(node.archive.block(finality.height)?.finality.height).toBeGreaterThan(SPLIT_HEIGHT);
  });

  test("P-15 the abandoned certificate does not halt a replica that lacks the certificates below it", () => {
    const { cluster, finality } = resumedCluster();
    const node = cluster.at(0);
    node.records = node.records.filter((it) => it.kind !== "finality" || it.finality.height > SPLIT_HEIGHT);

    cluster.restart(node);
    cluster.run(cluster.now + MS);
    cluster.inject(cluster.at(LIAR), node, { kind: "finality", finality });

    expectToFollowChain(cluster, node);
  });

  test("P-15 a replica that has its result and a later certificate does not store the abandoned one", () => {
    const { cluster, finality } = resumedCluster();
    const node = cluster.at(0);
    cluster.execution = (it, height) => (it === node && height > SPLIT_HEIGHT ? undefined : 0n);

    cluster.restart(node);
    cluster.run(cluster.now + 100n * MS);
    cluster.inject(cluster.at(LIAR), node, { kind: "finality", finality });
    cluster.run(cluster.now + 100n * MS);

    expect(node.halted).toBeUndefined();
    expect(storedCertificates(node)).not.toContain(SPLIT_HEIGHT);
  });

  test.each([1, 2, 4])(
    "P-3 a diverged replica with later certificates halts within a window of %i, and reports no wrong root as final",
    (window) => {
      const cluster = new SmallCluster(4, { params: { window } });
      const node = cluster.at(3);
      // The FINALs of f + 1 validators would halt the replica before the certificates do.
      cluster.drops = (_from, to, message) => to === node && message.kind === "final";
      useFaultyProgramOn(cluster, [node.index]);
      const executeAtOnce = cluster.execution;
      cluster.execution = (it, height) => {
        const duration = executeAtOnce(it, height);
        return it === node && height >= SPLIT_HEIGHT ? 10n * core.SECOND : duration;
      };
      submitMany(cluster, 30, T0 + MS, 40n * MS);

      cluster.run(T0 + 9n * core.SECOND);
      const stored = storedCertificates(node).filter((it) => it >= SPLIT_HEIGHT);
      expect(Math.max(...stored)).toBeGreaterThan(SPLIT_HEIGHT + window);

      cluster.run(T0 + 40n * core.SECOND);
      expect(node.halted).toContain(`State divergence after height ${Math.min(...stored) + window - 1} `);
      expect(Math.max(...node.finalAt.keys())).toBeLessThan(SPLIT_HEIGHT);
    },
  );

  test("P-15 after a split at an epoch's last height, the chain stays stopped and nobody signs again", () => {
    const cluster = splitCluster({ epochHeights: SPLIT_HEIGHT });
    const restartedAt = cluster.now;

    useFaultyProgramOn(cluster, []);
    rollBackAndRestart(cluster);
    runWithPayment(cluster);

    expect(finalHeights(cluster)).toEqual(cluster.nodes.map(() => SPLIT_HEIGHT - 1));
    expect([2, 3].flatMap((it) => finalsOf(cluster.at(it), restartedAt))).toEqual([]);
  });

  test("P-7 P-15 a restarted validator resends a FINAL that its result confirms", () => {
    const cluster = new SmallCluster(4, { params: { epochHeights: SPLIT_HEIGHT } });
    cluster.drops = (_from, _to, message) => message.kind === "final" && message.height === SPLIT_HEIGHT;
    submitMany(cluster, 10, T0 + MS, 40n * MS);
    cluster.run(T0 + core.SECOND);
    expect(Math.max(...finalHeights(cluster))).toBe(SPLIT_HEIGHT - 1);

    cluster.drops = () => false;
    rollBackAndRestart(cluster);
    runWithPayment(cluster);

    expectResumed(cluster);
  });
});
