/** Recalls in the authenticity result, and what a malicious node can do about them. */

import type { ProofResponse } from "@touchmark/api";
import { ClientError } from "@touchmark/client";
import { keyFromSeed, signerOf } from "@touchmark/client/keys";
import { LightClient, verifyAuthenticity } from "@touchmark/client/light";
import {
  bytesToHex,
  Epoch,
  Height,
  type Id,
  idToText,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  audienceOf,
  chainDigest,
  manufacturingLedger,
  numberOfKey,
  recallCounts,
  recallMarks,
  recalls,
  storeKey,
  TreeCommitment,
} from "@touchmark/state";
import { signCodeUse } from "@touchmark/tasks/units";
import { describe, expect, test } from "vitest";
import { CHAIN, certify, keysOf, validatorsOf } from "../../packages/light/test/signed-chain.ts";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { REFUND, REPAIR, RecallFixture } from "../../packages/state/test/modules/recalls/recall-fixture.ts";
import { finishSpreading, PassportFixture } from "../support/passport-fixture.ts";
import { NATIVE } from "../support/provable-node.ts";

const it = new RecallFixture();
const VALIDATORS = validatorsOf(1, 2, 3, 4);

/** The result without proofs, followed by the codes of its reasons. These units have no seal. */
async function check(unit: Id<"unit">, options: { readonly maxEntries?: number } = {}): Promise<string> {
  finishSpreading(it);
  return await checkAtOnce(unit, options);
}

async function checkAtOnce(
  unit: Id<"unit">,
  options: { readonly maxEntries?: number } = {},
): Promise<string> {
  const { engine, now } = it.ledger;
  const read: LightClient["read"] = (space, key) => {
    expect(["public", "label"]).toContain(
      audienceOf(space.visibility, it.view, { key, value: it.view.get(space, key) }),
    );
    return Promise.resolve({ value: it.view.get(space, key), height: engine.height, time: now });
  };
  const { result, reasons } = await verifyAuthenticity({ read }, { unit }, options);
  return [result, ...reasons.map(({ code }) => code).filter((code) => code !== "NO_SEAL")].join(" ");
}

describe("the authenticity result", () => {
  test("N-314 a recall of an ancestor lot shows in the unit and its assembly only", async () => {
    const [root, other] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
    const clean = it.madeFrom(other).unit;
    const [{ unit }, assembly] = [it.madeFrom(it.merge(it.split(root, 50), other)), it.liveUnit()];
    it.mustSend("Mia", it.installOp(unit, assembly));
    const recall = it.recall("Sue", { kind: "lot", id: root });
    const results = () => Promise.all([unit, assembly, clean].map((id) => check(id)));
    expect(await results()).toEqual(["recalled RECALLED", "recalled PART_RECALLED", "unverified"]);
    it.mustSend("Sue", { kind: "recall.withdraw", recall });
    expect(await results()).toEqual(["unverified", "unverified", "unverified"]);
  });

  test("N-314 a repair clears the result, and a refund does not", async () => {
    const [repaired, refunded] = [it.recalledFromCy(), it.recalledFromCy()];
    it.mustSend("Mia", it.offerRemedyOp(repaired, REPAIR), it.offerRemedyOp(refunded, REFUND));
    it.mustSend("Cy", it.acceptRemedyOp(repaired, REPAIR), it.acceptRemedyOp(refunded, REFUND));
    expect([await check(repaired.unit), await check(refunded.unit)]).toEqual([
      "unverified",
      "recalled RECALLED",
    ]);
  });

  test("RC-13 a unit is reported as recalled while the ledger copies its marks", async () => {
    const job = it.running();
    for (const by of ["Mia", "Ada"]) it.flood(by, { kind: "job", id: job });
    const unit = idIn(it.mustSend("printer", it.produceOp(job, 1)), "unit.made", "unit", "unit");
    expect(await checkAtOnce(unit)).toContain("recalled RECALLS_PENDING");
    expect(await check(unit)).not.toContain("RECALLS_PENDING");
  });

  test("N-314 a unit with more recalls than the check can read is still recalled", async () => {
    const { unit } = it.recalled(it.recalled().unit);
    expect(await check(unit, { maxEntries: 5 })).toBe("recalled RECALLED TOO_MANY_RECORDS");
  });
});

test("N-317 the ledger accepts a use that the client signs from a loosely typed code, and no other code", () => {
  const { chain } = it.ledger;
  const unit = it.liveUnit();
  const seed = chainDigest(
    chain,
    "scratch-code",
    utf8ToBytes(`${idToText("unit", unit)} 7K2MQ9XW4TB0HZC1RD8N`),
  );
  it.mustSend("Mia", { kind: "code.register", unit, key: signerOf(keyFromSeed(seed)).publicKey });
  const use = (code: string) =>
    it.trySend("Cy", {
      kind: "code.use",
      ...signCodeUse(chain, { unit, code, country: "de" }, new Uint8Array(16)),
    });
  expect([use("7K2MQ-9XW4T-B0HZC-1RD8M"), use("7k2mq-9xw4t bOhzc-lrd8n")]).toEqual(["CODE_INVALID", "ok"]);
});

type Prover = (key: Uint8Array) => ProofResponse;

/** Certifies the ledger's current state, and proves its entries with real Merkle proofs. */
function certifyState({ ledger }: Pick<RecallFixture, "ledger">): Prover {
  const entries = manufacturingLedger.keyspaces.flatMap(({ number }) => [...ledger.store.entries(number)]);
  const values = new Map(entries.map(({ key, value }) => [bytesToHex(key), value]));
  const commitment = new TreeCommitment({ hasher: nativeHasher, secret: ledger.chain.secret });
  const [stateRoot, height] = [commitment.update(entries), Height.of(ledger.engine.height)];
  const finality = certify({ epoch: 0, height, by: VALIDATORS, stateRoot });
  return (key) => {
    const value = values.get(bytesToHex(key));
    return { height, stateRoot, key, value, proof: commitment.prove(key, value), finality };
  };
}

describe("a malicious node", () => {
  const world = new PassportFixture();
  const { unit } = world.sealed();
  const { job } = world.unit(unit);
  const lot = must(world.job(job).lots[0], "a lot").lot;
  const before = certifyState(world);
  world.ledger.wait(4n * MINUTE);
  const opening = {
    kind: "recall.open",
    source: { kind: "lot", id: lot },
    reason: "Damp",
    notice: undefined,
    certificates: [],
  };
  const recall = idIn(world.mustSend("Sue", opening), "recall.opened", "rcll", "recall");
  finishSpreading(world);
  const honest = certifyState(world);
  world.mustSend("Sue", { kind: "recall.withdraw", recall });
  const withdrawn = certifyState(world);

  async function resultOf(prove: Prover, now = world.ledger.now): Promise<string> {
    const source = {
      url: "node",
      setChanges: () => Promise.resolve({ items: [] }),
      proof: async (key: Uint8Array) => prove(key),
    };
    const trusted = { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(VALIDATORS) };
    const light = new LightClient(source, trusted, { ...NATIVE, now: () => Number(now / MILLISECOND) });
    return (await verifyAuthenticity(light, { unit })).result;
  }

  test("N-314 an honest node proves the absence of a recall, the recall, and its withdrawal", async () => {
    const earlier = Nanos.of(world.ledger.now - 4n * MINUTE);
    expect([await resultOf(before, earlier), await resultOf(honest), await resultOf(withdrawn)]).toEqual([
      "genuine",
      "recalled",
      "genuine",
    ]);
  });

  const absentKey = storeKey(recallCounts, { kind: "version", id: world.version });
  const ATTACKS: Readonly<Record<string, Prover>> = {
    "omits the value": (key) => ({ ...honest(key), value: undefined }),
    "sends the absence proof of another entry": (key) => ({ ...honest(absentKey), key }),
    "answers for another entry": () => honest(absentKey),
    "answers from the state before the recall": before,
    "uses an old proof under the new certificate": (key) => ({
      ...before(key),
      height: honest(key).height,
      finality: honest(key).finality,
    }),
    "changes the recall to withdrawn": (key) => ({ ...honest(key), value: withdrawn(key).value }),
    "proves a withdrawal that too few validators signed": (key) => {
      const response = withdrawn(key);
      return { ...response, finality: { ...response.finality, signers: response.finality.signers.slice(1) } };
    },
    "refuses to answer": () => {
      throw new ClientError("UNPROVEN", "node");
    },
  };

  test.each(Object.entries(ATTACKS))(
    "N-314 a recalled unit is never genuine if the node %s",
    async (_, attack) => {
      const results = new Set<string>();
      // The node attacks each kind of recall entry alone, and then all of them together.
      const spaces = [recallCounts, recallMarks, recalls].map(({ number }) => number);
      for (const attacked of [...spaces.map((number) => [number]), spaces])
        results.add(
          await resultOf((key) => (attacked.includes(numberOfKey(key)) ? attack(key) : honest(key))),
        );
      expect(results).toContain("unverified");
      expect(results).not.toContain("genuine");
    },
  );

  test("N-314 a node that serves only the state before the recall is rejected once that state is stale", async () => {
    expect(await resultOf(before)).toBe("unverified");
  });
});
