import { DAY, HOUR, MINUTE } from "@touchmark/core";
import {
  budgetLevel,
  budgetOf,
  CHAIN_PARAMETERS,
  importAllowanceOf,
  limitOf,
  parameters,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { importGrants } from "../../src/execution/limits/import-allowance.ts";
import { open, openedBy, proposalOf, statusOf, vote } from "../modules/governance/support.ts";
import { Company } from "../modules/identity/staff-world.ts";
import {
  admission,
  change,
  code,
  later,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "../modules/identity/world.ts";
import { codeOf, TestChain } from "../support/chain.ts";
import type { TestOp } from "../support/test-domain.ts";

const MIB = 1_048_576;

/** Each business gets 1 MiB and 3 objects, and each registrar can start 2 allowances a day. */
function smallLedger(): TestChain<TestOp> {
  const ledger = new TestChain<TestOp>();
  for (const [name, value] of [
    ["importMiB", 1],
    ["importObjects", 3],
    ["importsPerDay", 2],
  ] as const)
    ledger.plant(parameters, CHAIN_PARAMETERS[name].number, { kind: "number", value });
  return ledger;
}

function note(text: string) {
  return { kind: "note.post", text, reader: undefined, until: undefined } as const;
}

function grant(
  ledger: TestChain,
  name: string,
  registrar = "Reg",
  role: "maker" | "supplier" = "maker",
): void {
  sendOk(ledger, registrar, {
    kind: "participant.grant",
    participant: ledger.id(name),
    role,
    until: undefined,
  });
}

function addBusiness(ledger: TestChain, name: string, registrar = "Reg"): void {
  sendOk(ledger, registrar, registration(ledger, name, registrar));
  grant(ledger, name, registrar);
}

const allowance = (ledger: TestChain, name: string) =>
  importAllowanceOf(ledger.view, ledger.id(name), ledger.now);
const level = (ledger: TestChain, name: string) =>
  budgetLevel(ledger.view, budgetOf(ledger.view, { account: ledger.id(name), by: "key" }), ledger.now);

/** Posts a note in a transaction of 0.6 MiB, and returns whether the company's allowance paid. */
function isPaid(ledger: TestChain, name: string, by = name): boolean {
  const before = allowance(ledger, name).used.bytes;
  expect(codeOf(ledger.sendAny({ by, ops: [note(`${ledger.now}`)], bytes: Math.floor(0.6 * MIB) }))).toBe(
    "ok",
  );
  return allowance(ledger, name).used.bytes > before;
}

test("L-100 a founder's allowance pays in place of its budget, and never refills", () => {
  const ledger = smallLedger();
  expect([isPaid(ledger, "Mia"), level(ledger, "Mia")]).toEqual([true, 0n]);
  ledger.wait(400n * DAY);
  ledger.restart();
  expect(isPaid(ledger, "Mia")).toBe(false);
  expect(level(ledger, "Mia")).toBeGreaterThan(4n * MINUTE);
});

test("L-100 the allowance pays for no refused transaction, and for none with another operation", () => {
  const ledger = smallLedger();
  expect(code(ledger, "Mia", note("A"), { ...note("B"), until: ledger.now })).toBe("DEADLINE_PASSED");
  sendOk(ledger, "Mia", note("A"), sessionGrant(ledger, ledger.id("Mia"), "session"));
  expect(allowance(ledger, "Mia").used.bytes).toBe(0);
});

test("L-100 verifying again, another registrar, a new role and a new key renew nothing", () => {
  const ledger = smallLedger();
  addBusiness(ledger, "Nova");
  const participant = ledger.id("Nova");
  expect(isPaid(ledger, "Nova")).toBe(true);
  const before = allowance(ledger, "Nova");
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant });
  expect(allowance(ledger, "Nova").left.bytes).toBe(0);
  sendOk(ledger, "Reg", { kind: "participant.reinstate", participant });
  for (const by of ["Reg", "Reg2"])
    expect(code(ledger, by, { kind: "participant.verify", participant })).toBe("WRONG_STATUS");
  sendOk(ledger, "Reg", { kind: "participant.withdraw", participant, role: "maker" });
  grant(ledger, "Nova", "Reg2");
  grant(ledger, "Nova", "Reg", "supplier");
  sendOk(ledger, "Nova", rotation(ledger, participant, "new key"));
  expect(isPaid(ledger, "Nova", "new key")).toBe(false);
  expect(allowance(ledger, "Nova")).toEqual(before);
});

test("L-100 staff and servers use their company's allowance, and managed accounts and customers have none", () => {
  const ledger = smallLedger();
  const mia = new Company(ledger, "Mia").appoint("Mia", "server", "integration").hire("Cy", "production");
  for (const by of ["server", "Cy"]) {
    const before = allowance(ledger, "Mia").used.bytes;
    expect(mia.code(by, note(by))).toBe("ok");
    expect(allowance(ledger, "Mia").used.bytes).toBeGreaterThan(before);
  }
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  expect(["server", "Nova", "Cy"].map((it) => allowance(ledger, it).left.bytes)).toEqual([0, 0, MIB]);
});

test("L-101 a registrar that creates many businesses starts only its daily number of allowances, and delays no other's", () => {
  const ledger = smallLedger();
  const names = ["a", "b", "c", "d", "e"];
  for (const name of names) addBusiness(ledger, name);
  expect(names.map((it) => isPaid(ledger, it))).toEqual([true, true, false, false, false]);
  sendOk(ledger, "Reg2", registration(ledger, "Nova", "Reg2"));
  for (const registrar of ["Reg", "Reg2"]) grant(ledger, "Nova", registrar);
  expect(isPaid(ledger, "Nova")).toBe(true);
  ledger.wait(12n * HOUR);
  expect(names.map((it) => isPaid(ledger, it))).toEqual([false, false, true, false, false]);
});

test.each([0, 6])(
  "L-101 %i grants by a rival to a registrar's members do not delay its next business",
  (count) => {
    const ledger = smallLedger();
    const names = [..."abcdef"];
    for (const name of names) sendOk(ledger, "Reg", registration(ledger, name, "Reg"));
    for (const name of names.slice(0, count)) grant(ledger, name, "Reg2");
    addBusiness(ledger, "Nova");
    expect(isPaid(ledger, "Nova")).toBe(true);
  },
);

test("L-101 a business's imports change nothing that its registrar or a rival can use or read", () => {
  const ledger = smallLedger();
  for (const name of ["Nova", "Rival"]) addBusiness(ledger, name);
  const observe = () => [ledger.view.get(importGrants, ledger.id("Reg")), allowance(ledger, "Rival")];
  const before = observe();
  expect([isPaid(ledger, "Nova"), isPaid(ledger, "Nova")]).toEqual([true, false]);
  expect(observe()).toEqual(before);
});

test("G-1 a verified business can request limits only for itself, one request at a time, and has no vote", () => {
  const ledger = new TestChain<TestOp>();
  const limits = { dailyBudgetMiB: 999, stateQuotaMiB: 0, quotaOps: 0, openObjectsMax: 0 };
  const request = (by: string, name = by, period = 10n * DAY) =>
    open(ledger, by, { kind: "limits.set", participant: ledger.id(name), ...limits }, later(ledger, period));
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  change(ledger, "Max", { status: "SUSPENDED" });
  expect(
    [request("Mia", "Cy"), request("Nova"), request("Max"), request("Mia", "Mia", HOUR)].map(codeOf),
  ).toEqual(["NOT_A_VALIDATOR", "NOT_VERIFIED", "NOT_VERIFIED", "DEADLINE_OUT_OF_BOUNDS"]);
  const id = openedBy(request("Mia"));
  expect([request("Mia"), vote(ledger, "Mia", id)].map(codeOf)).toEqual(["DUPLICATE", "NOT_A_VALIDATOR"]);
  expect(proposalOf(ledger, id).votes).toEqual([]);
  for (const by of ["Reg", "Reg2", "Cert"]) {
    expect(statusOf(ledger, id)).toBe("OPEN");
    vote(ledger, by, id);
  }
  ledger.wait(2n * DAY);
  expect(limitOf(ledger.view, ledger.id("Mia"), "dailyBudgetMiB")).toBe(999);
});

test("G-1 attack: an open request does not stop a validator from proposing lower limits", () => {
  const ledger = new TestChain<TestOp>();
  const limits = { participant: ledger.id("Mia"), stateQuotaMiB: 0, quotaOps: 0, openObjectsMax: 0 };
  const propose = (by: string, dailyBudgetMiB: number) =>
    open(ledger, by, { kind: "limits.set", ...limits, dailyBudgetMiB }, later(ledger, 10n * DAY));
  const ids = [propose("Mia", 999), propose("Reg", 0)].map((it) => openedBy(it));
  expect(ids.map((id) => statusOf(ledger, id))).toEqual(["OPEN", "OPEN"]);
  expect([propose("Mia", 999), propose("Reg", 999)].map(codeOf)).toEqual(["DUPLICATE", "DUPLICATE"]);
});
