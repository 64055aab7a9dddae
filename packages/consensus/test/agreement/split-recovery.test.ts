import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { finalDigest, type MessageOf, type Params } from "../../src/index.ts";
import { assertOneChain, MS, signedTwice, submitMany } from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const SPLIT_HEIGHT = 5;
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
    const liar = cluster.at(1);
    const abandoned = [2, 3].flatMap((it) => finalsOf(cluster.at(it)));
    const body = core.must(abandoned[0], "an abandoned vote");
    const lie = {
      validator: core.must(finalsOf(liar)[0], "a vote").validator,
      signature: liar.signer.sign(finalDigest(CHAIN, body)),
    };
    const finality = { ...body, signers: [lie, ...abandoned] };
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
