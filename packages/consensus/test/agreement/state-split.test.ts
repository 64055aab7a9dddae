import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { type FinalBody, finalDigest, type MessageOf } from "../../src/index.ts";
import { CHAIN, SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const MS = core.MILLISECOND;

function finalOf(node: SmallNode, height: number): MessageOf<"final"> {
  const finals = node.sent.flatMap(({ message }) => (message.kind === "final" ? [message] : []));
  return core.must(
    finals.find((it) => it.height === height),
    "FINAL",
  );
}

/** The node's FINAL vote with changed fields, no view and a valid signature. */
function alteredFinal(node: SmallNode, height: number, change: Partial<FinalBody>): MessageOf<"final"> {
  const message = { ...finalOf(node, height), ...change, view: undefined };
  return { ...message, signature: node.signer.sign(finalDigest(CHAIN, message)) };
}

function splits(node: SmallNode): readonly unknown[] {
  return node.events.flatMap(({ event }) => (event.kind === "stateSplit" ? [event] : []));
}

function delivered(drops: SmallCluster["drops"] = () => false): SmallCluster {
  const cluster = new SmallCluster(4);
  cluster.drops = drops;
  cluster.submit(T0 + MS, "a");
  cluster.run(T0 + 500n * MS);
  return cluster;
}

/** Node 0 receives neither FINAL votes nor finality certificates. */
const dropFinality: SmallCluster["drops"] = (_from, to, { kind }) =>
  (kind === "final" || kind === "finality") && to.index === 0;

const OTHER = CHAIN.hasher.sha256(Uint8Array.of(7));

describe("state divergence", () => {
  test("P-3 a differing FINAL raises one alarm per height with the differing fields, even if it arrives late", () => {
    const cluster = delivered();
    const [node, byzantine] = [cluster.at(0), cluster.at(3)];
    expect(node.finalAt.has(1)).toBe(true);
    expect(splits(node)).toEqual([]);
    cluster.inject(byzantine, node, alteredFinal(byzantine, 1, { nextValidatorsHash: OTHER }));
    cluster.inject(byzantine, node, alteredFinal(byzantine, 1, { stateRoot: OTHER, blockHash: OTHER }));
    cluster.run(T0 + 510n * MS);
    expect(splits(node)).toEqual([{ kind: "stateSplit", height: 1, fields: ["nextValidatorsHash"] }]);
    expect(node.halted).toBe(undefined);
  });

  test("P-3 a replica whose result differs from a certificate halts without signing that result", () => {
    const cluster = new SmallCluster(4);
    const node = cluster.at(3);
    cluster.speculates = (it) => it !== node;
    cluster.execution = (it) => {
      cluster.resultAt = () => (it === node ? { stateRoot: OTHER } : {});
      return it === node ? 50n * MS : 0n;
    };
    cluster.submit(T0 + MS, "a");
    cluster.run(T0 + 500n * MS);
    expect(node.halted).toContain("after height 1 in stateRoot");
    expect(node.sent.map((it) => it.message.kind)).not.toContain("final");
  });

  test.each(["digest", "blockHash", "stateRoot", "nextValidatorsHash", "liveHash"] as const)(
    "P-3 f + 1 matching FINALs that differ in %s halt the replica with the height and both roots",
    (field) => {
      const cluster = delivered(dropFinality);
      const node = cluster.at(0);
      for (const index of [1, 2]) {
        const other = alteredFinal(cluster.at(index), 1, { [field]: OTHER });
        cluster.inject(cluster.at(index), node, other);
      }
      const ours = finalOf(node, 1).stateRoot;
      const theirs = field === "stateRoot" ? OTHER : ours;
      cluster.run(T0 + 510n * MS);
      expect(node.halted).toContain(`after height 1 in ${field}`);
      expect(node.halted).toContain(`our root ${core.bytesToHex(ours)}, theirs ${core.bytesToHex(theirs)}`);
      expect(splits(node).length).toBe(1);
    },
  );

  test("P-3 a finality certificate that differs from the local result halts the replica", () => {
    const cluster = delivered(dropFinality);
    const node = cluster.at(0);
    const finals = [1, 2, 3].map((index) =>
      alteredFinal(cluster.at(index), 1, { nextValidatorsHash: OTHER }),
    );
    const [first] = finals;
    const { kind: _kind, validator, signature, ...body } = core.must(first, "FINAL");
    const signers = finals.map((it) => ({ validator: it.validator, signature: it.signature }));
    expect([validator, signature]).toEqual([signers[0]?.validator, signers[0]?.signature]);
    cluster.inject(cluster.at(1), node, { kind: "finality", finality: { ...body, signers } });
    cluster.run(T0 + 510n * MS);
    expect(node.halted).toContain("after height 1 in nextValidatorsHash");
    expect(splits(node).length).toBe(1);
  });
});
