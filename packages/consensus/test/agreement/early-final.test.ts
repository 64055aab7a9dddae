import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { type FinalityCertificate, finalVoteDigest } from "../../src/index.ts";
import { assertOneChain, eventsOf, MS, signedTwice, submitMany } from "../support/cluster-checks.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

/** After the validators have confirmed their clocks (S-7). */
const SENT_AT = T0 + 150n * MS;
const MD = 10n * MS;
const OTHER = CHAIN.hasher.sha256(Uint8Array.of(7));

function oneTransaction(prepare: (cluster: SmallCluster) => void, runFor = 500n * MS): SmallCluster {
  const cluster = new SmallCluster(4, { delay: MD });
  prepare(cluster);
  cluster.submit(SENT_AT, "one");
  cluster.run(SENT_AT + runFor);
  return cluster;
}

function finalsOf({ sent }: SmallNode) {
  return sent.flatMap(({ message }) => (message.kind === "final" ? [message] : []));
}

function certificatesOf({ records }: SmallNode): readonly FinalityCertificate[] {
  return records.flatMap((it) => (it.kind === "finality" ? [it.finality] : []));
}

function expectHealthy(cluster: SmallCluster): void {
  assertOneChain(cluster);
  for (const node of cluster.nodes) {
    expect([node.halted, signedTwice(node), eventsOf(node, "stateSplit")]).toEqual([undefined, [], []]);
  }
}

describe("attacks on early FINAL votes", () => {
  test("P-11 a replica that has executed a block speculatively sends no FINAL before its COMMIT", () => {
    const cluster = oneTransaction((it) => {
      it.drops = (from, to, { kind }) => kind === "prepare" && from !== to;
    });
    expect(cluster.nodes.flatMap(finalsOf)).toEqual([]);
  });

  test("P-11, V-2 a leader cannot make a replica execute a proposal that the replica rejects", () => {
    const executing = new Set<number>();
    const cluster = oneTransaction((it) => {
      // The leader ignores the lane of validator 3.
      it.drops = (from, to, { kind }) => to.index === 0 && (from.index === 3 || kind === "offer");
      submitMany(it, 8, SENT_AT, 100n * MS);
      it.speculates = ({ index }) => {
        if (eventsOf(it.at(3), "rejectedCut").length > 0) executing.add(index);
        return true;
      };
    }, 1_000n * MS);
    expect(eventsOf(cluster.at(3), "rejectedCut")).not.toEqual([]);
    expect(executing).not.toContain(3);
  });

  test.each([
    ["another view", core.View.of(1)],
    ["no view", undefined],
  ])("P-11 a FINAL with %s does not complete the quorum of view 0", (_name, view) => {
    const cluster = oneTransaction((it) => {
      it.drops = (from, to, { kind }) =>
        ["commit", "committed", "finality"].includes(kind) ||
        (kind === "final" && (from.index > 1 || to.index > 0));
    });
    const [node, byzantine] = [cluster.at(0), cluster.at(3)];
    const send = (changed: core.View | undefined): void => {
      const vote = { ...core.must(finalsOf(byzantine)[0], "FINAL"), view: changed };
      cluster.inject(byzantine, node, {
        ...vote,
        signature: byzantine.signer.sign(finalVoteDigest(CHAIN, vote)),
      });
      cluster.run(cluster.now + MS);
    };
    send(view);
    expect(node.blocks.size).toBe(0);
    if (view !== undefined) return;
    send(core.View.of(0));
    expect(node.finalAt.has(1)).toBe(true);
  });

  test("P-11 a certificate is invalid if its view is changed or removed", () => {
    const cluster = oneTransaction(() => undefined);
    const finality = core.must(certificatesOf(cluster.at(0))[0], "a certificate");
    const isValid = (view: core.View | undefined) =>
      !core.isRejection(cluster.verifier.verify({ kind: "finality", finality: { ...finality, view } }));
    expect([core.View.of(0), core.View.of(1), undefined].map(isValid)).toEqual([true, false, false]);
  });

  test("P-11 a FINAL for a cut that a view change replaces is not a state divergence", () => {
    const cluster = oneTransaction((it) => {
      // Only validator 0 prepares the first cut, and the next leader never learns of that.
      it.drops = (from, to, message) =>
        (message.kind === "prepare" && message.view === 0 && to.index > 0) ||
        (message.kind === "viewChange" && from.index === 0) ||
        (message.kind === "preprepare" && message.view === 0 && message.cut.height > 1);
      it.submit(SENT_AT + 200n * MS, "two", 2);
    }, 4_000n * MS);
    const [first, second] = finalsOf(cluster.at(0)).filter((it, i, all) => it.view !== all[i - 1]?.view);
    expect([first?.view, first?.height, second?.view, second?.height]).toEqual([0, 1, 1, 1]);
    expect(first?.digest).not.toEqual(second?.digest);
    for (const node of cluster.nodes) expect(certificatesOf(node)[0]?.digest).toEqual(second?.digest);
    expectHealthy(cluster);
  });

  test("P-11 f + 1 early FINALs with another root for the committed cut halt the replica", () => {
    const cluster = oneTransaction((it) => {
      it.drops = (_from, to, { kind }) => (kind === "final" || kind === "finality") && to.index === 0;
    });
    for (const from of [cluster.at(1), cluster.at(2)]) {
      const vote = { ...core.must(finalsOf(from)[0], "FINAL"), stateRoot: OTHER };
      cluster.inject(from, cluster.at(0), {
        ...vote,
        signature: from.signer.sign(finalVoteDigest(CHAIN, vote)),
      });
    }
    cluster.run(cluster.now + MS);
    expect(cluster.at(0).halted).toContain("after height 1 in stateRoot");
    expect(eventsOf(cluster.at(0), "stateSplit").length).toBe(1);
  });

  test.each([
    ["lacks a batch of the cut", "batch"],
    ["executes slowly", "execution"],
  ])(
    "P-11 a validator that helps only a replica that %s to finality cannot stall the others",
    (_name, lag) => {
      const [slow, byzantine] = [2, 3];
      const cluster = oneTransaction((it) => {
        it.execution = ({ index }) => (lag === "execution" && index === slow ? 2n * MD : 0n);
        it.drops = (from, to, { kind }) => {
          if (from.index !== byzantine || from === to) return false;
          if (to.index === slow) return kind === "prepare" || (kind === "batch" && lag === "batch");
          return ["commit", "committed", "final", "finality"].includes(kind);
        };
        it.submit(SENT_AT + 200n * MS, "two");
      }, 2_000n * MS);
      for (const height of [1, 2]) {
        const finalAt = (index: number) => core.must(cluster.at(index).finalAt.get(height), "a final height");
        for (const index of [0, 1]) expect(finalAt(index) - finalAt(slow)).toBeLessThanOrEqual(MD);
      }
      expectHealthy(cluster);
    },
  );

  test("P-11 K-5 a replica sends no early FINAL while the parent has no finality certificate", () => {
    const cluster = oneTransaction((it) => {
      it.drops = (from, to, message) =>
        from !== to && (message.kind === "final" || (message.kind === "commit" && message.height > 1));
      it.submit(SENT_AT + 200n * MS, "two");
    });
    for (const node of cluster.nodes) {
      expect(node.sent.some(({ message }) => message.kind === "commit" && message.height === 2)).toBe(true);
      expect(new Set(finalsOf(node).map((it) => it.height))).toEqual(new Set([1]));
    }
  });
});

describe("early FINAL votes", () => {
  test("P-11 each validator sends one FINAL per height, and heights are final on delivery", () => {
    const cluster = oneTransaction(() => undefined);
    for (const node of cluster.nodes) {
      expect(finalsOf(node).map((it) => it.view)).toEqual([0]);
      expect(node.finalAt.get(1)).toBe(SENT_AT + 5n * MD);
    }
  });

  test.each([1, 2, 4])(
    "P-11 finality waits for COMMITs only if more than f hosts do not speculate (%i)",
    (count) => {
      const cluster = oneTransaction((it) => {
        it.speculates = ({ index }) => index >= count;
      });
      expect(cluster.at(3).finalAt.get(1)).toBe(SENT_AT + (count > 1 ? 6n * MD + 50n * MS : 5n * MD));
    },
  );

  test("P-11 validators fall back to plain FINALs if one that the quorum needs sends only a plain FINAL", () => {
    const cluster = oneTransaction((it) => {
      it.drops = (from, to, { kind }) =>
        (kind === "final" || kind === "finality") && from.index > 1 && from !== to;
    }, 11n * MD);
    cluster.crash(cluster.at(2));
    cluster.crash(cluster.at(3));
    const vote = { ...core.must(finalsOf(cluster.at(3))[0], "FINAL"), view: undefined };
    const plain = { ...vote, signature: cluster.at(3).signer.sign(finalVoteDigest(CHAIN, vote)) };
    for (const index of [0, 1]) cluster.inject(cluster.at(3), cluster.at(index), plain);
    cluster.run(cluster.now + MD);
    for (const index of [0, 1])
      expect(certificatesOf(cluster.at(index)).map((it) => it.view)).toEqual([undefined]);
  });

  test("P-11 checkpoint heights and an epoch's last height have certificates without a view", () => {
    const cluster = new SmallCluster(4, { delay: MD, params: { snapshotEvery: 3, epochHeights: 8 } });
    submitMany(cluster, 8, SENT_AT, 200n * MS);
    cluster.run(SENT_AT + 2_000n * MS);
    const plain = certificatesOf(cluster.at(1)).filter((it) => it.view === undefined);
    expect(plain.map((it) => it.height)).toEqual([3, 6, 8]);
    expectHealthy(cluster);
  });

  test("P-7 a replica that restarts after its early FINAL resends that vote, and the height becomes final", () => {
    const cluster = oneTransaction((it) => {
      it.drops = (from, to, { kind }) => (kind === "final" || kind === "commit") && from !== to;
    }, 6n * MD);
    for (const node of cluster.nodes) cluster.restart(node);
    cluster.drops = (_from, _to, { kind }) => kind === "commit";
    cluster.run(cluster.now + 1_500n * MS);
    for (const node of cluster.nodes) expect(certificatesOf(node)[0]).toMatchObject({ height: 1, view: 0 });
    expectHealthy(cluster);
  });
});
