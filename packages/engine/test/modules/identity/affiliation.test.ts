import { DAY, Nanos } from "@touchmark/core";
import { consentDigest, isIndependent } from "@touchmark/engine";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { signerOf } from "../../support/parties.ts";
import {
  code,
  codeAt,
  expectInvariants,
  later,
  participantOf,
  plantRole,
  registration,
  sendOk,
} from "./world.ts";

function affiliation(
  ledger: TestChain,
  requester: string,
  consenter: string,
  until: Nanos,
  signer = consenter,
) {
  const [participant, other] = [ledger.id(requester), ledger.id(consenter)];
  const signature = signerOf(signer).sign(consentDigest(ledger.chain, participant, other, until));
  return { kind: "participant.affiliate", participant, other, consent: { until, signature } } as const;
}

function byRegistrar(ledger: TestChain, a: string, b: string) {
  const pair = { participant: ledger.id(a), other: ledger.id(b) };
  return { kind: "participant.affiliate", ...pair, consent: undefined } as const;
}

function separation(ledger: TestChain, a: string, b: string) {
  return { kind: "participant.separate", participant: ledger.id(a), other: ledger.id(b) } as const;
}

function areIndependent(ledger: TestChain, a: string, b: string): boolean {
  return isIndependent(ledger.view, ledger.id(a), ledger.id(b), ledger.now);
}

test("I-4 mutual consent makes two participants affiliates, and neither is independent of the other's affiliates", () => {
  const ledger = new TestChain();
  expect(areIndependent(ledger, "Mia", "Max")).toBe(true);
  const op = affiliation(ledger, "Mia", "Max", later(ledger, DAY));
  sendOk(ledger, "Mia", op);
  expect(areIndependent(ledger, "Mia", "Max")).toBe(false);
  sendOk(ledger, "Max", affiliation(ledger, "Max", "Moe", later(ledger, DAY)));
  expect(areIndependent(ledger, "Mia", "Moe")).toBe(false);
  expect(code(ledger, "Mia", op)).toBe("DUPLICATE");
  expectInvariants(ledger);
});

test("I-4 affiliation is refused without consent, or with consent for another pair, key or expiry", () => {
  const ledger = new TestChain();
  const until = later(ledger, DAY);
  const good = affiliation(ledger, "Mia", "Max", until);
  expect(code(ledger, "Mia", { ...good, consent: undefined })).toBe("CONSENT_UNPROVEN");
  expect(code(ledger, "Mia", affiliation(ledger, "Mia", "Max", until, "Mia"))).toBe("CONSENT_UNPROVEN");
  expect(code(ledger, "Mia", { ...good, other: ledger.id("Moe") })).toBe("CONSENT_UNPROVEN");
  const consent = { ...good.consent, until: Nanos.of(until + 1n) };
  expect(code(ledger, "Mia", { ...good, consent })).toBe("CONSENT_UNPROVEN");
  // Max's consent to Mia does not count as Mia's consent to Max.
  expect(code(ledger, "Max", good)).toBe("CONSENT_UNPROVEN");
  expect(code(ledger, "Mia", byRegistrar(ledger, "Mia", "Mia"))).toBe("SAME_PARTY");
  expect(code(ledger, "Moe", good)).toBe("ROLE_MISSING");
});

test("I-4 consent is valid through its expiry time, which is at most 7 days ahead", () => {
  const ledger = new TestChain();
  const until = later(ledger, DAY);
  const [first, second] = [
    affiliation(ledger, "Mia", "Max", until),
    affiliation(ledger, "Mia", "Moe", until),
  ];
  const far = affiliation(ledger, "Mia", "Cy", later(ledger, 8n * DAY));
  expect(code(ledger, "Mia", far)).toBe("DEADLINE_OUT_OF_BOUNDS");
  expect(codeAt(ledger, "Mia", until, first)).toBe("ok");
  expect(codeAt(ledger, "Mia", Nanos.of(until + 1n), second)).toBe("DEADLINE_PASSED");
});

test("I-4 a registrar can affiliate two participants, and only a third-party registrar can separate them", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Reg", byRegistrar(ledger, "Mia", "Ivo"));
  expect(code(ledger, "Mia", separation(ledger, "Mia", "Ivo"))).toBe("ROLE_MISSING");
  expect(code(ledger, "Reg", separation(ledger, "Mia", "Max"))).toBe("NOT_FOUND");
  sendOk(ledger, "Reg2", separation(ledger, "Ivo", "Mia"));
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(false);
  sendOk(ledger, "Reg", separation(ledger, "Ivo", "Mia"));
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(true);
  sendOk(ledger, "Reg", byRegistrar(ledger, "Reg2", "Mia"));
  expect(code(ledger, "Reg2", separation(ledger, "Reg2", "Mia"))).toBe("NOT_INDEPENDENT");
  // A registrar that is one of the pair needs consent like any other participant.
  expect(code(ledger, "Reg2", byRegistrar(ledger, "Reg2", "Moe"))).toBe("CONSENT_UNPROVEN");
  expectInvariants(ledger);
});

test("I-4 attack: one registrar cannot end a confirmed affiliation, or reuse an earlier request", () => {
  const ledger = new TestChain();
  for (const [first, second] of [
    ["Reg", "Reg2"],
    ["Reg2", "Reg"],
  ] as const) {
    sendOk(ledger, "Mia", affiliation(ledger, "Mia", "Arb", later(ledger, DAY)));
    sendOk(ledger, first, separation(ledger, "Mia", "Arb"));
    sendOk(ledger, first, separation(ledger, "Arb", "Mia"));
    expect(areIndependent(ledger, "Mia", "Arb")).toBe(false);
    sendOk(ledger, second, separation(ledger, "Mia", "Arb"));
    expect(areIndependent(ledger, "Mia", "Arb")).toBe(true);
  }
  expectInvariants(ledger);
});

test("I-4 a participant can have at most 16 affiliates", () => {
  const ledger = new TestChain();
  for (let i = 0; i < 17; i++) {
    sendOk(ledger, "Reg", registration(ledger, `Sub ${i}`, "Reg"));
    const expected = i < 16 ? "ok" : "TOO_MANY_OPEN";
    expect(code(ledger, "Reg", byRegistrar(ledger, `Sub ${i}`, "Mia"))).toBe(expected);
  }
  expect(participantOf(ledger, ledger.id("Sub 16")).affiliates).toEqual([]);
  expectInvariants(ledger);
});

test("I-4 a suspended participant cannot consent, and a closed one cannot become an affiliate", () => {
  const ledger = new TestChain();
  for (const name of ["Nia", "Pia"]) sendOk(ledger, "Reg", registration(ledger, name, "Reg"));
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id("Nia") });
  const op = affiliation(ledger, "Mia", "Nia", later(ledger, DAY));
  expect(code(ledger, "Mia", op)).toBe("NOT_VERIFIED");
  sendOk(ledger, "Pia", { kind: "participant.close" });
  expect(code(ledger, "Reg", byRegistrar(ledger, "Mia", "Pia"))).toBe("CLOSED");
});

test("I-4 attack: a registrar cannot keep two others from ending its affiliations by linking them", () => {
  const ledger = new TestChain();
  plantRole(ledger, "Max", "registrar");
  sendOk(ledger, "Max", byRegistrar(ledger, "Reg", "Reg2"), byRegistrar(ledger, "Mia", "Ivo"));
  for (const name of ["Reg", "Reg2"]) sendOk(ledger, name, separation(ledger, "Mia", "Ivo"));
  expect(areIndependent(ledger, "Mia", "Ivo")).toBe(true);
});
