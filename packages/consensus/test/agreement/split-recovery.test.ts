import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import {
  type Block,
  type FinalBody,
  type FinalityCertificate,
  type MessageOf,
  OfflineReplica,
  type Params,
  type WalEntry,
} from "../../src/index.ts";
import { endorsementDigest, finalVoteDigest, recoveryVoteDigest } from "../../src/protocol/signing.ts";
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
function resumedCluster(params: Partial<Params> = {}) {
  const cluster = splitCluster(params);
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

/** The abandoned votes of two correct validators for the highest height that both signed, and one of the liar. */
function highestAbandonedCertificate(cluster: SmallCluster, since: bigint): FinalityCertificate {
  const liar = cluster.at(LIAR);
  const votesOf = (index: number) =>
    cluster
      .at(index)
      .sent.flatMap(({ at, message }) => (at >= since && message.kind === "final" ? [message] : []));
  const matchOf = ({ height, view }: MessageOf<"final">) =>
    votesOf(2).find((it) => it.height === height && it.view === view);

  const vote = core.must(votesOf(0).findLast(matchOf), "a vote that two validators signed");
  const lie = {
    validator: core.must(finalsOf(liar)[0], "a vote").validator,
    signature: liar.signer.sign(finalVoteDigest(CHAIN, vote)),
  };
  return { ...vote, signers: [vote, lie, core.must(matchOf(vote), "the matching vote")] };
}

/**
 * The operators choose the correct program. The liar halts one validator with a certificate of the faulty one, and
 * withholds its own FINALs while the other two sign later heights. It then holds a certificate for each program.
 */
function certifyBothPrograms(laterPayments = 0) {
  const cluster = splitCluster();
  const [liar, halted] = [cluster.at(LIAR), cluster.at(3)];
  const ofFaultyProgram = abandonedCertificate(cluster);
  useFaultyProgramOn(cluster, []);
  rollBackAndRestart(cluster);

  const since = cluster.now;
  cluster.inject(liar, halted, { kind: "finality", finality: ofFaultyProgram });
  cluster.drops = (from, _to, { kind }) =>
    from === halted || (from === liar && ["final", "finality", "block"].includes(kind));
  submitLater(cluster, laterPayments);
  runWithPayment(cluster);

  const ofCorrectProgram = highestAbandonedCertificate(cluster, since);
  expect(halted.halted).toContain("State divergence");
  expect(ofCorrectProgram.height).toBeGreaterThan(SPLIT_HEIGHT);
  cluster.drops = (from, to) => from === liar || to === liar;
  return { cluster, ofFaultyProgram, ofCorrectProgram };
}

/** What a recovery from the loss of a quorum derives from one node's WAL. */
function replayOffline(
  cluster: SmallCluster,
  node: SmallNode,
  supplied: readonly WalEntry[] = [],
): OfflineReplica {
  const resultAt = (height: number) => core.must(node.executed.get(height), "a stored result");
  const execute = (block: Block) => resultAt(block.height);
  const host = { verifier: cluster.signatures, resultAt, execute, preview: execute };

  const bodies = [...cluster.bodies.values()].map(
    (transaction) => ({ kind: "body", transaction, arrived: T0 }) as const,
  );
  const records = [...bodies, ...node.records.filter((it) => it.kind !== "checkpoint"), ...supplied];
  return new OfflineReplica(node.config, { checkpoint: undefined, records }, host);
}

/** K-5: the certificate that a recovery gives an epoch's last height. Each validator key is its own recovery key. */
function operatorsCertificate(cluster: SmallCluster, body: FinalBody): FinalityCertificate {
  const round = core.View.of(0);
  const nodes = correctNodes(cluster);
  const signers = nodes.map((node) => ({
    validator: core.must(finalsOf(node)[0], "a vote").validator,
    signature: node.signer.sign(recoveryVoteDigest(CHAIN, "precommit", round, body)),
  }));
  const keys = nodes.map(({ key, signer }) => ({
    key,
    endorsement: signer.sign(endorsementDigest(CHAIN, key)),
  }));
  return { ...body, signers, recovery: { round, keys } };
}

function nameSplit(cluster: SmallCluster, splitHeight: number): void {
  for (const node of cluster.nodes) node.config = { ...node.config, splitHeight };
}

function correctNodes(cluster: SmallCluster): readonly SmallNode[] {
  return cluster.nodes.filter((it) => it.index !== LIAR);
}

function sendToAll(cluster: SmallCluster, finality: FinalityCertificate): void {
  for (const node of correctNodes(cluster))
    cluster.inject(cluster.at(LIAR), node, { kind: "finality", finality });
}

/** The correct validators make new blocks final without the liar, and never report the certificate's root as final. */
function expectResumedDespite(cluster: SmallCluster, abandoned: FinalityCertificate): void {
  runWithPayment(cluster);

  for (const node of correctNodes(cluster)) {
    expect(node.halted).toBeUndefined();
    expect(Math.max(...node.finalAt.keys())).toBeGreaterThan(abandoned.height);
    expect(node.archive.block(abandoned.height)?.finality.height).toBeGreaterThan(abandoned.height);
    expect(signedTwice(node)).toEqual([]);
  }
  assertOneChain(cluster);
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

function submitLater(cluster: SmallCluster, count: number): void {
  for (let i = 1; i <= count; i++)
    cluster.submit(cluster.now + BigInt(i) * core.SECOND, `later payment ${i}`);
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

  describe("if a liar holds a certificate for each program", () => {
    /** The first certificate has made the operators change programs, and its height is final. */
    function afterChangeOfProgram(splitHeight?: number) {
      const { cluster, ofCorrectProgram } = certifyBothPrograms();
      const withoutLiar = cluster.drops;
      if (splitHeight !== undefined) nameSplit(cluster, splitHeight);
      useFaultyProgramOn(cluster, [0, 1, 2, 3]);
      rollBackAndRestart(cluster);

      cluster.drops = (from, to, message) => withoutLiar(from, to, message) || message.kind === "preprepare";
      cluster.run(cluster.now + SLOW_EXECUTION);
      cluster.drops = withoutLiar;
      for (const node of correctNodes(cluster)) expect(Math.max(...node.finalAt.keys())).toBe(SPLIT_HEIGHT);
      return { cluster, finality: ofCorrectProgram };
    }

    test("P-15 the second certificate halts no replica that knows the split's height", () => {
      const { cluster, finality } = afterChangeOfProgram(SPLIT_HEIGHT);

      sendToAll(cluster, finality);

      expectResumedDespite(cluster, finality);
    });

    test.each([0, 2, 3])(
      "P-15 the chain resumes if only validator %i gets the second certificate, and the view changes",
      (index) => {
        const { cluster, finality } = afterChangeOfProgram(SPLIT_HEIGHT);
        const withoutLiar = cluster.drops;
        const { view } = cluster.at(0).replica.leadership();

        cluster.inject(cluster.at(LIAR), cluster.at(index), { kind: "finality", finality });
        cluster.drops = (from, to, message) =>
          withoutLiar(from, to, message) || (message.kind === "preprepare" && message.view === view);
        runWithPayment(cluster);

        expect(cluster.at(0).replica.leadership().view).toBeGreaterThan(view);
        expectResumedDespite(cluster, finality);
      },
    );

    test("P-15 replicas that the second certificate has halted resume once they know the split's height", () => {
      const { cluster, finality } = afterChangeOfProgram();
      sendToAll(cluster, finality);
      runWithPayment(cluster);
      expect(cluster.at(0).halted).toContain(`State divergence after height ${finality.height} `);

      nameSplit(cluster, SPLIT_HEIGHT);
      for (const node of cluster.nodes) {
        node.halted = undefined;
        cluster.restart(node);
      }

      expectResumedDespite(cluster, finality);
    });

    test("P-15 the chain resumes if the only holder of the first certificate gets one for the window's last height", () => {
      const { cluster, ofCorrectProgram: finality } = certifyBothPrograms(6);
      expect(finality.height).toBe(SPLIT_HEIGHT + cluster.at(0).config.params.window - 1);
      expect(finalHeights(cluster)).toEqual(cluster.nodes.map(() => SPLIT_HEIGHT - 1));
      const [withoutLiar, first] = [cluster.drops, cluster.at(3)];
      nameSplit(cluster, SPLIT_HEIGHT);
      useFaultyProgramOn(cluster, [0, 1, 2, 3]);

      // The other validators are not connected yet.
      cluster.drops = () => true;
      rollBackAndRestart(cluster);
      cluster.run(cluster.now + 100n * MS);
      cluster.inject(cluster.at(LIAR), first, { kind: "finality", finality });
      cluster.run(cluster.now + 100n * MS);
      cluster.drops = withoutLiar;
      runWithPayment(cluster);

      expectResumedDespite(cluster, finality);
    });

    test("P-15 the operators can also keep their first choice", () => {
      const { cluster, ofFaultyProgram } = certifyBothPrograms();

      nameSplit(cluster, SPLIT_HEIGHT);
      rollBackAndRestart(cluster);
      sendToAll(cluster, ofFaultyProgram);

      expectResumedDespite(cluster, ofFaultyProgram);
    });

    test("P-15 a replica stores a repeated certificate of the abandoned program once", () => {
      const { cluster, finality } = afterChangeOfProgram(SPLIT_HEIGHT);

      for (let copy = 0; copy < 3; copy++) sendToAll(cluster, finality);
      cluster.run(cluster.now + 2n * MS);

      expect(storedCertificates(cluster.at(0)).filter((it) => it === finality.height)).toHaveLength(1);
    });

    test("P-15 K-5 a recovery that knows the split's height keeps the block, but not the abandoned certificate", () => {
      const { cluster, finality } = afterChangeOfProgram();
      sendToAll(cluster, finality);
      runWithPayment(cluster);
      const node = cluster.at(0);
      expect(replayOffline(cluster, node).diagnosis).toContain("State divergence");

      nameSplit(cluster, SPLIT_HEIGHT);
      const replica = replayOffline(cluster, node);

      expect(replica.diagnosis).toBeUndefined();
      expect(replica.height).toBeGreaterThanOrEqual(finality.height);
      expect(replica.confirmations.at(-1)?.height).toBe(SPLIT_HEIGHT);
    });
  });

  test("P-15 a diverged replica that knows a split's height halts after the split's window, and reports no wrong root as final", () => {
    const cluster = new SmallCluster(4);
    const node = cluster.at(3);
    nameSplit(cluster, SPLIT_HEIGHT);
    cluster.restart(node);
    cluster.drops = (_from, to, message) => to === node && message.kind === "final";
    useFaultyProgramOn(cluster, [node.index]);

    submitMany(cluster, 30, T0 + MS, 40n * MS);
    cluster.run(T0 + 10n * core.SECOND);

    expect(node.halted).toContain("State divergence");
    expect(Math.max(...node.finalAt.keys())).toBeLessThan(SPLIT_HEIGHT);
  });

  test("P-15 Y-1 a replica does not serve its snapshot with the abandoned certificate", () => {
    const { cluster, finality } = resumedCluster({ snapshotEvery: SPLIT_HEIGHT });
    const [liar, node] = [cluster.at(LIAR), cluster.at(0)];
    const { cut } = core.must(node.blocks.get(SPLIT_HEIGHT), "a block");

    cluster.inject(liar, node, { kind: "block", cut, finality, batches: [] });
    cluster.inject(liar, node, { kind: "getSnapshot", epoch: finality.epoch, height: core.Height.of(0) });
    cluster.run(cluster.now + 10n * MS);

    expect(node.sent.filter((it) => it.message.kind === "snapshot")).toEqual([]);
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

  test("P-15 K-5 the abandoned certificate of an epoch's last height does not hide the operators' certificate", () => {
    const cluster = splitCluster({ epochHeights: SPLIT_HEIGHT });
    const abandoned: WalEntry = { kind: "finality", finality: abandonedCertificate(cluster) };
    useFaultyProgramOn(cluster, []);
    nameSplit(cluster, SPLIT_HEIGHT);
    rollBackAndRestart(cluster);
    runWithPayment(cluster);
    const node = cluster.at(0);
    const body = core.must(replayOffline(cluster, node, [abandoned]).uncertifiedEpochEnd, "an epoch's end");
    const certified: WalEntry = { kind: "finality", finality: operatorsCertificate(cluster, body) };

    for (const supplied of [[certified], [abandoned, certified], [certified, abandoned]]) {
      const replica = replayOffline(cluster, node, supplied);
      expect(replica.uncertifiedEpochEnd).toBeUndefined();
      expect(replica.confirmations.at(-1)).toBe(certified.finality);
    }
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
