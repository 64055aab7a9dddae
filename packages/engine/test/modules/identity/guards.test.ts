import { addNanos, Duration, must, SECOND, toId } from "@touchmark/core";
import {
  claimKey,
  delegations,
  hasRole,
  isIndependent,
  keys,
  type Participant,
  participants,
  possessionDigest,
  requireVerified,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { probe, probeRegistry } from "../../support/probe.ts";

const registry = probeRegistry([]);

function change(ledger: TestChain, name: string, changes: Partial<Participant>): void {
  const id = ledger.id(name);
  ledger.plant(participants, id, { ...must(ledger.view.get(participants, id), name), ...changes });
}

function areIndependent(ledger: TestChain, a: string, b: string): boolean {
  const [first, second] = [ledger.id(a), ledger.id(b)];
  const result = isIndependent(ledger.view, first, second, ledger.now);
  expect(isIndependent(ledger.view, second, first, ledger.now)).toBe(result);
  return result;
}

test("L-7 two participants are independent unless they are the same or share an affiliate or legal entity", () => {
  const ledger = new TestChain();
  expect(areIndependent(ledger, "Mia", "Max")).toBe(true);
  expect(areIndependent(ledger, "Mia", "Mia")).toBe(false);
  change(ledger, "Mia", { affiliates: [ledger.id("Max")] });
  expect(areIndependent(ledger, "Mia", "Max")).toBe(false);
  change(ledger, "Moe", { affiliates: [ledger.id("Max")] });
  expect(areIndependent(ledger, "Mia", "Moe")).toBe(false);
  change(ledger, "Cy", { legalDigest: digestOf("register entry of Max") });
  expect(areIndependent(ledger, "Cy", "Max")).toBe(false);
  expect(areIndependent(ledger, "Cy", "Mia")).toBe(false);
  expect(areIndependent(ledger, "Cy", "Ada")).toBe(true);
});

test("L-7 an unverified account that claims another's legal digest does not affect independence", () => {
  const ledger = new TestChain();
  change(ledger, "Max", { legalDigest: digestOf("register entry of Cy"), memberSince: undefined });
  change(ledger, "Mia", { affiliates: [ledger.id("Max")] });
  expect(areIndependent(ledger, "Cy", "Mia")).toBe(true);
});

test("L-8 a delegate belongs to the grantor's group only while the delegation is accepted and unexpired", () => {
  const ledger = new TestChain();
  const pair = { from: ledger.id("Mia"), to: ledger.id("Ivo") };
  change(ledger, "Mia", { delegates: [pair.to] });
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(true);
  const scope = { ops: [1], objects: undefined, limits: [], until: ledger.now };
  const id = toId("dlgt", new Uint8Array(20));
  ledger.plant(delegations, pair, { id, accepted: true, ...scope, staff: undefined });
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(false);
  ledger.plant(delegations, pair, { id, accepted: false, ...scope, staff: undefined });
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(true);
  ledger.plant(delegations, pair, { id, accepted: true, ...scope, staff: undefined });
  ledger.wait(1n);
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(true);
});

test("L-7 a role is valid through its expiry time", () => {
  const ledger = new TestChain();
  const until = addNanos(ledger.now, Duration.of(SECOND));
  const roles = [{ role: "maker" as const, by: undefined, until }];
  const mia = { ...must(ledger.view.get(participants, ledger.id("Mia")), "Mia"), roles };
  expect(hasRole(mia, "maker", until)).toBe(true);
  expect(hasRole(mia, "maker", addNanos(until, Duration.of(1n)))).toBe(false);
  expect(hasRole(mia, "supplier", ledger.now)).toBe(false);
});

test("L-7 requireVerified refuses an unverified participant", () => {
  const ledger = new TestChain({ registry });
  change(ledger, "Mia", { status: "UNVERIFIED" });
  const resultFor = (name: string) => probe(ledger, "Cy", (ctx) => requireVerified(ctx, ledger.id(name)));
  expect([resultFor("Mia"), resultFor("Max")]).toEqual(["NOT_VERIFIED", "ok"]);
});

test("L-7 claimKey requires a new, valid key and a proof bound to its purpose and participant", () => {
  const ledger = new TestChain({ registry });
  const [cy, mia] = [ledger.id("Cy"), ledger.id("Mia")];
  const prove = (purpose: "participant" | "machine", binding: Uint8Array) =>
    signerOf("new").sign(possessionDigest(ledger.chain, purpose, keyOf("new"), binding));
  const claim = (key: Uint8Array, signature: Uint8Array) =>
    probe(ledger, "Cy", (ctx) =>
      claimKey(ctx, {
        algorithm: "ed25519",
        key,
        record: { kind: "participant", id: cy },
        binding: cy,
        proof: signature,
      }),
    );
  const proof = prove("participant", cy);
  expect(claim(keyOf("Mia"), proof)).toBe("KEY_USED");
  expect(claim(new Uint8Array(32), proof)).toBe("KEY_INVALID");
  expect(claim(keyOf("new"), prove("machine", cy))).toBe("POSSESSION_UNPROVEN");
  expect(claim(keyOf("new"), prove("participant", mia))).toBe("POSSESSION_UNPROVEN");
  expect(claim(keyOf("new"), proof)).toBe("ok");
  expect(ledger.view.get(keys, keyOf("new"))).toEqual({ kind: "participant", id: cy });
  expect(claim(keyOf("new"), proof)).toBe("KEY_USED");
});
