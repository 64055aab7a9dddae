import { Nanos } from "@touchmark/core";
import { hasRole, ROLES, type Role } from "@touchmark/engine";
import { expect, test } from "vitest";
import {
  executeRoleGrant,
  executeRoleWithdraw,
  roleGranted,
  roleWithdrawn,
} from "../../../src/modules/identity/participants.ts";
import { TestChain } from "../../support/chain.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import { code, expectInvariants, later, participantOf, registration, sendOk } from "./world.ts";

const TRADING_ROLES: readonly Role[] = ["auditor", "designer", "maker", "supplier", "carrier", "financier"];

function grant(ledger: TestChain, name: string, role: Role, until?: Nanos) {
  return { kind: "participant.grant", participant: ledger.id(name), role, until } as const;
}

function withdraw(ledger: TestChain, name: string, role: Role) {
  return { kind: "participant.withdraw", participant: ledger.id(name), role } as const;
}

test("I-3 a registrar can grant only the trading roles", () => {
  const ledger = new TestChain();
  for (const role of ROLES) {
    const expected = TRADING_ROLES.includes(role) ? "ok" : "ROLE_NOT_GRANTABLE";
    expect([role, code(ledger, "Reg", grant(ledger, "Cy", role))]).toEqual([role, expected]);
  }
  const { roles } = participantOf(ledger, ledger.id("Cy"));
  expect(roles.map((it) => it.role)).toEqual(TRADING_ROLES);
  expect(code(ledger, "Mia", grant(ledger, "Cy", "maker"))).toBe("ROLE_MISSING");
  expectInvariants(ledger);
});

test("I-3 a registrar cannot grant a role within its own group, or grant one twice", () => {
  const ledger = new TestChain();
  expect(code(ledger, "Reg", grant(ledger, "Reg", "auditor"))).toBe("NOT_INDEPENDENT");
  const op = { participant: ledger.id("Reg"), other: ledger.id("Cy"), consent: undefined };
  sendOk(ledger, "Reg2", { kind: "participant.affiliate", ...op });
  expect(code(ledger, "Reg", grant(ledger, "Cy", "auditor"))).toBe("NOT_INDEPENDENT");
  sendOk(ledger, "Reg2", grant(ledger, "Cy", "auditor"));
  expect(code(ledger, "Reg2", grant(ledger, "Cy", "auditor"))).toBe("DUPLICATE");
});

test("I-3 a role is valid through its expiry time and can be granted again afterwards", () => {
  const ledger = new TestChain();
  const until = later(ledger, 5_000_000_000n);
  expect(code(ledger, "Reg", grant(ledger, "Cy", "maker", ledger.now))).toBe("DEADLINE_PASSED");
  sendOk(ledger, "Reg", grant(ledger, "Cy", "maker", until));
  const cy = participantOf(ledger, ledger.id("Cy"));
  expect(hasRole(cy, "maker", until)).toBe(true);
  expect(hasRole(cy, "maker", Nanos.of(until + 1n))).toBe(false);
  expect(code(ledger, "Reg", grant(ledger, "Cy", "maker"))).toBe("DUPLICATE");
  ledger.wait(5_000_000_000n);
  sendOk(ledger, "Reg2", grant(ledger, "Cy", "maker"));
  expect(participantOf(ledger, ledger.id("Cy")).roles).toEqual([
    { role: "maker", by: ledger.id("Reg2"), until: undefined },
  ]);
});

test("I-3 only the granting registrar or the participant's registrar can withdraw a role", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  sendOk(ledger, "Reg2", grant(ledger, "Nia", "maker"));
  sendOk(ledger, "Reg", withdraw(ledger, "Nia", "maker"));
  expect(code(ledger, "Reg", withdraw(ledger, "Nia", "maker"))).toBe("ROLE_MISSING");
  sendOk(ledger, "Reg", grant(ledger, "Nia", "maker"));
  expect(code(ledger, "Reg2", withdraw(ledger, "Nia", "maker"))).toBe("NOT_YOURS");
  // Only a proposal can withdraw a role granted in genesis.
  expect(code(ledger, "Reg", withdraw(ledger, "Mia", "maker"))).toBe("NOT_YOURS");
  expect(code(ledger, "Reg", withdraw(ledger, "Reg2", "registrar"))).toBe("ROLE_NOT_GRANTABLE");
  expect(code(ledger, "Mia", withdraw(ledger, "Nia", "maker"))).toBe("ROLE_MISSING");
  expectInvariants(ledger);
});

test("I-3 a proposal can grant the privileged roles and withdraw any role", () => {
  const registry = probeRegistry(["ROLE_NOT_GRANTABLE"], [roleGranted, roleWithdrawn]);
  const ledger = new TestChain({ registry });
  const mia = ledger.id("Mia");
  const grantByProposal = (role: Role) =>
    probe(ledger, "Cert", (ctx) => executeRoleGrant(ctx, { participant: mia, role, until: undefined }));
  const withdrawByProposal = (role: Role) =>
    probe(ledger, "Cert", (ctx) => executeRoleWithdraw(ctx, mia, role));
  expect([grantByProposal("carrier"), grantByProposal("registrar"), grantByProposal("registrar")]).toEqual([
    "ROLE_NOT_GRANTABLE",
    "ok",
    "DUPLICATE",
  ]);
  sendOk(ledger, "Mia", grant(ledger, "Cy", "maker"));
  expect([withdrawByProposal("maker"), withdrawByProposal("maker"), withdrawByProposal("registrar")]).toEqual(
    ["ok", "ROLE_MISSING", "ok"],
  );
  expect(code(ledger, "Mia", grant(ledger, "Cy", "designer"))).toBe("ROLE_MISSING");
});
