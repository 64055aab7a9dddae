import { must, portableHasher } from "@touchmark/core";
import { type NewOperator, newOperatorDigest, participants } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { enact, open, openedBy, recordOf, statusOf, vote } from "./support.ts";

const NOVA: NewOperator = {
  key: keyOf("Nova"),
  legalDigest: digestOf("register entry of Nova"),
  name: "Nova",
  country: "DE",
  validatorKey: keyOf("node of Nova"),
};

function addition(chainId: string, changes: Partial<NewOperator> = {}, node = "node of Nova") {
  const operator = { ...NOVA, validatorKey: keyOf(node), ...changes };
  const digest = newOperatorDigest({ hasher: portableHasher, chainId }, operator);
  const proofs = { proof: signerOf("Nova").sign(digest), validatorProof: signerOf(node).sign(digest) };
  return { kind: "operator.add", operator, ...proofs } as const;
}

test("G-7 a quorum registers an organisation without roles, and admits its validator", () => {
  const ledger = new TestChain();
  expect(enact(ledger, addition(ledger.chain.chainId))).toBe("EXECUTED");
  const { participant, status } = must(recordOf(ledger, NOVA.validatorKey), "the validator");
  expect(status).toBe("JOINING");
  const registered = { name: "Nova", key: NOVA.key, status: "VERIFIED", roles: [] };
  expect(ledger.view.get(participants, participant)).toMatchObject(registered);
});

test("G-7 two votes of four admit nobody", () => {
  const ledger = new TestChain();
  const id = openedBy(open(ledger, "Reg", addition(ledger.chain.chainId)));
  vote(ledger, "Reg2", id);
  ledger.wait(1n);
  expect([statusOf(ledger, id), recordOf(ledger, NOVA.validatorKey)]).toEqual(["OPEN", undefined]);
});

test("G-7 a request for another chain, an edited one and one with the proposer's validator key are refused", () => {
  const ledger = new TestChain();
  const { chainId } = ledger.chain;
  const signed = addition(chainId);
  for (const action of [
    addition("story-0000000000000000"),
    { ...signed, operator: { ...NOVA, name: "Nils" } },
    { ...addition(chainId, {}, "second node of Reg"), proof: signed.proof },
    { ...signed, validatorProof: signed.proof },
  ])
    expect(codeOf(open(ledger, "Reg", action))).toBe("POSSESSION_UNPROVEN");
});

test("G-7 a legal entity that validates and a key in use are refused, but a name in use blocks nobody", () => {
  const ledger = new TestChain();
  const { chainId } = ledger.chain;
  const { legalDigest } = must(ledger.view.get(participants, ledger.id("Cert")), "Cert");
  const actions = [
    addition(chainId, { legalDigest }),
    addition(chainId, { name: "Cert" }),
    addition(chainId, {}, "validator of Cert"),
    addition(chainId, {}, "Nova"),
  ];
  expect(actions.map((it) => codeOf(open(new TestChain(), "Reg", it)))).toEqual([
    "ALREADY_VALIDATOR",
    "ok",
    "KEY_USED",
    "KEY_USED",
  ]);
});

test("G-7 a removed operator returns with its account and a new validator key, but not under other details", () => {
  const ledger = new TestChain();
  const { chainId } = ledger.chain;
  enact(ledger, addition(chainId));
  const { participant } = must(recordOf(ledger, NOVA.validatorKey), "the validator");
  expect(enact(ledger, { kind: "validator.remove", participant })).toBe("EXECUTED");
  expect(codeOf(open(ledger, "Reg", addition(chainId)))).toBe("KEY_USED");
  for (const changes of [{ name: "Nils" }, { country: "FR" }, { legalDigest: digestOf("another") }])
    expect(codeOf(open(ledger, "Reg", addition(chainId, changes, "second node")))).toBe("KEY_MISMATCH");
  expect(enact(ledger, addition(chainId, {}, "second node"))).toBe("EXECUTED");
  expect(recordOf(ledger, keyOf("second node"))?.participant).toEqual(participant);
});
