import { DAY, Nanos, toId } from "@touchmark/core";
import { credentials } from "@touchmark/engine";
import { expect, test } from "vitest";
import { executeRoleWithdraw, roleWithdrawn } from "../../../src/modules/identity/participants.ts";
import { TestChain } from "../../support/chain.ts";
import { digestOf } from "../../support/parties.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import { code, codeAt, createdId, expectInvariants, later, registration, sendOk } from "./world.ts";

function issue(ledger: TestChain, subject: string, until?: Nanos) {
  const digest = digestOf("document");
  return { kind: "credential.issue", subject: ledger.id(subject), type: "ISO 9001", digest, until } as const;
}

function revoke(id: Uint8Array) {
  return { kind: "credential.revoke", credential: toId("cred", id) } as const;
}

test("I-11 only registrars, certifiers, standards bodies and auditors issue credentials, and only about others", () => {
  const ledger = new TestChain();
  for (const name of ["Reg", "Cert", "Std", "Aud"]) sendOk(ledger, name, issue(ledger, "Mia"));
  for (const name of ["Mia", "Arb", "Cy"])
    expect(code(ledger, name, issue(ledger, "Ada"))).toBe("ROLE_MISSING");
  expect(code(ledger, "Reg", issue(ledger, "Reg"))).toBe("SAME_PARTY");
  expect(code(ledger, "Reg", issue(ledger, "Mia", ledger.now))).toBe("DEADLINE_PASSED");
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  sendOk(ledger, "Nia", { kind: "participant.close" });
  expect(code(ledger, "Reg", issue(ledger, "Nia"))).toBe("CLOSED");
  expectInvariants(ledger);
});

test("I-11 only the issuer can revoke a credential, once, until it expires", () => {
  const ledger = new TestChain();
  const until = later(ledger, DAY);
  const first = createdId(ledger.send("Reg", issue(ledger, "Mia", until)), "credential");
  const second = createdId(ledger.send("Reg", issue(ledger, "Mia", until)), "credential");
  for (const name of ["Reg2", "Mia"]) expect(code(ledger, name, revoke(first))).toBe("NOT_YOURS");
  expect(code(ledger, "Reg", revoke(new Uint8Array(20)))).toBe("NOT_FOUND");
  expect(codeAt(ledger, "Reg", until, revoke(first))).toBe("ok");
  expect(code(ledger, "Reg", revoke(first))).toBe("WRONG_STATUS");
  expect(codeAt(ledger, "Reg", Nanos.of(until + 2_000_000_000n), revoke(second))).toBe("DEADLINE_PASSED");
  expect(ledger.view.get(credentials, toId("cred", first))?.status).toBe("REVOKED");
  expectInvariants(ledger);
});

test("I-11 an issuer that lost its role cannot issue credentials but can still revoke them", () => {
  const ledger = new TestChain({ registry: probeRegistry([], [roleWithdrawn]) });
  const id = createdId(ledger.send("Cert", issue(ledger, "Mia")), "credential");
  const cert = ledger.id("Cert");
  expect(probe(ledger, "Reg", (ctx) => executeRoleWithdraw(ctx, cert, "certifier"))).toBe("ok");
  expect(code(ledger, "Cert", issue(ledger, "Max"))).toBe("ROLE_MISSING");
  expect(code(ledger, "Cert", revoke(id))).toBe("ok");
});
