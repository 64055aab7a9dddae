import { portableHasher, toDigest, toId } from "@touchmark/core";
import { firstKeyBinding, nameKey, participantNames, possessionDigest } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, eventsOf, TestChain } from "../../support/chain.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import {
  code,
  expectInvariants,
  newKey,
  participantOf,
  proofOf,
  recoveryKey,
  registration,
  sendOk,
} from "./world.ts";

function openLedger(): TestChain {
  return new TestChain({ genesis: { parameters: [{ number: 6, value: { kind: "number", value: 1 } }] } });
}

test("I-1 a participant registered by a registrar is verified and can act immediately", () => {
  const ledger = new TestChain();
  const receipt = ledger.send("Reg", registration(ledger, "Nia", "Reg"));
  expect([codeOf(receipt), ...eventsOf(receipt)]).toEqual(["ok", "participant.registered"]);
  const nia = participantOf(ledger, ledger.id("Nia"));
  expect([nia.status, nia.registrar, nia.roles]).toEqual(["VERIFIED", ledger.id("Reg"), []]);
  expect(code(ledger, "Nia", { kind: "participant.object", to: "recoveryKey" })).toBe("WRONG_STATUS");
  expectInvariants(ledger);
});

test("I-1 only registrars can register participants when self-registration is off", () => {
  const ledger = new TestChain();
  expect(code(ledger, "Mia", registration(ledger, "Nia", "Mia"))).toBe("ROLE_MISSING");
  expect(code(ledger, "Nia", registration(ledger, "Nia", undefined))).toBe("REGISTRATION_CLOSED");
});

test("I-1 with self-registration on, a new key can register itself and is unverified until a registrar verifies it", () => {
  const ledger = openLedger();
  expect(code(ledger, "Thief", registration(ledger, "Nia", undefined))).toBe("NOT_YOURS");
  sendOk(ledger, "Nia", registration(ledger, "Nia", undefined));
  const id = ledger.id("Nia");
  expect(participantOf(ledger, id).status).toBe("UNVERIFIED");
  expect(code(ledger, "Nia", { kind: "participant.verify", participant: id })).toBe("NOT_VERIFIED");
  sendOk(ledger, "Reg", { kind: "participant.verify", participant: id });
  expect(participantOf(ledger, id)).toMatchObject({ status: "VERIFIED", registrar: ledger.id("Reg") });
  expect(code(ledger, "Reg2", { kind: "participant.verify", participant: id })).toBe("WRONG_STATUS");
  const unknownAccount = toId("acct", new Uint8Array(20));
  expect(code(ledger, "Reg", { kind: "participant.verify", participant: unknownAccount })).toBe("NOT_FOUND");
  expectInvariants(ledger);
});

test("I-1 a registrar cannot verify a participant with its own legal digest", () => {
  const ledger = openLedger();
  const sham = registration(ledger, "Sham", undefined);
  const legalDigest = digestOf("register entry of Reg");
  const proof = proofOf(ledger, "participant", "Sham", firstKeyBinding({ ...sham, legalDigest }, undefined));
  sendOk(ledger, "Sham", { ...sham, legalDigest, proof });
  expect(code(ledger, "Reg", { kind: "participant.verify", participant: ledger.id("Sham") })).toBe(
    "NOT_INDEPENDENT",
  );
});

test("I-2 a key can be registered only once, whatever its purpose", () => {
  const ledger = new TestChain();
  expect(code(ledger, "Reg", registration(ledger, "Mia", "Reg"))).toBe("KEY_USED");
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", { kind: "participant.rotate", ...newKey(ledger, mia, "Mia's second") });
  // The key stays taken after it is rotated out.
  expect(code(ledger, "Reg", registration(ledger, "Mia", "Reg"))).toBe("KEY_USED");
  sendOk(ledger, "Mia's second", recoveryKey(ledger, mia, "Mia's recovery key"));
  expect(code(ledger, "Reg", registration(ledger, "Mia's recovery key", "Reg"))).toBe("KEY_USED");
  expectInvariants(ledger);
});

test("I-2 registering one key twice in a transaction refuses the whole transaction", () => {
  const ledger = new TestChain();
  const op = registration(ledger, "Nia", "Reg");
  expect(code(ledger, "Reg", op, op)).toBe("KEY_USED");
  expect(code(ledger, "Reg", op)).toBe("ok");
});

test("I-2 a small-order key is refused", () => {
  const ledger = new TestChain();
  const identity = new Uint8Array(32);
  identity[0] = 1;
  expect(code(ledger, "Reg", { ...registration(ledger, "Nia", "Reg"), key: identity })).toBe("KEY_INVALID");
});

test("I-2 a proof names its registrar, so another registrar cannot replay it", () => {
  const ledger = new TestChain();
  const intercepted = registration(ledger, "Nia", "Reg");
  expect(code(ledger, "Reg2", intercepted)).toBe("POSSESSION_UNPROVEN");
  expect(code(ledger, "Reg", { ...intercepted, legalDigest: digestOf("another firm") })).toBe(
    "POSSESSION_UNPROVEN",
  );
  sendOk(ledger, "Reg", intercepted);
});

test("I-2 a proof is valid for only one chain, purpose and key", () => {
  const ledger = new TestChain();
  const op = registration(ledger, "Nia", "Reg");
  const binding = Uint8Array.from([...op.legalDigest, ...ledger.id("Reg")]);
  const other = { ...ledger.chain, chainId: "other-0011223344556677" };
  const wrong = [
    signerOf("Nia").sign(possessionDigest(other, "participant", keyOf("Nia"), binding)),
    proofOf(ledger, "machine", "Nia", binding),
    proofOf(ledger, "session", "Nia", binding),
    signerOf("Thief").sign(possessionDigest(ledger.chain, "participant", keyOf("Nia"), binding)),
    signerOf("Nia").sign(toDigest(new Uint8Array(32))),
  ];
  for (const proof of wrong) expect(code(ledger, "Reg", { ...op, proof })).toBe("POSSESSION_UNPROVEN");
  expect(code(ledger, "Reg", op)).toBe("ok");
});

test("I-2 proofs for recovery keys and signing keys are not interchangeable", () => {
  const ledger = new TestChain();
  const mia = ledger.id("Mia");
  const { key, proof } = recoveryKey(ledger, mia, "Mia's recovery key");
  expect(code(ledger, "Mia", { kind: "participant.rotate", key, proof })).toBe("POSSESSION_UNPROVEN");
  const signingKey = newKey(ledger, mia, "Mia's second");
  expect(code(ledger, "Mia", { kind: "participant.setRecoveryKey", ...signingKey })).toBe(
    "POSSESSION_UNPROVEN",
  );
  // A proof for one participant is not valid for another.
  expect(code(ledger, "Max", { kind: "participant.rotate", ...signingKey })).toBe("POSSESSION_UNPROVEN");
});

test("I-14 a name is indexed once its participant is verified, and a namesake makes it ambiguous", () => {
  const ledger = openLedger();
  const holders = () => ledger.view.get(participantNames, nameKey({ hasher: portableHasher }, "mia"));
  sendOk(ledger, "MIA", registration(ledger, "MIA", undefined));
  expect(holders()).toEqual({ first: ledger.id("Mia"), count: 1 });
  sendOk(ledger, "Reg", { kind: "participant.verify", participant: ledger.id("MIA") });
  sendOk(ledger, "Reg", registration(ledger, "mIa", "Reg"));
  expect(holders()).toEqual({ first: ledger.id("Mia"), count: 3 });
});
