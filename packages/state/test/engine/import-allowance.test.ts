import { DAY, HOUR, MINUTE, Quantity } from "@touchmark/core";
import { budgetLevel, budgetOf, importAllowanceOf, limitOf, parameters } from "@touchmark/engine";
import { importGrants } from "@touchmark/engine/internal";
import { expect, test } from "vitest";
import type { Op } from "../../src/ledger/ledger.ts";
import { PARAMETERS } from "../../src/records/all.ts";
import { idIn } from "../modules/certification/world.ts";
import { open, openedBy, proposalOf, statusOf, vote } from "../modules/governance/support.ts";
import { Company } from "../modules/identity/staff-world.ts";
import {
  admission,
  code,
  later,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "../modules/identity/world.ts";
import { change } from "../refusals/cases.ts";
import { codeOf, Ledger } from "../support/ledger.ts";

const MIB = 1_048_576;

/** Each business gets 1 MiB and 3 objects, and each registrar can start 2 allowances a day. */
function smallLedger(): Ledger {
  const ledger = new Ledger();
  for (const [name, value] of [
    ["importMiB", 1],
    ["importObjects", 3],
    ["importsPerDay", 2],
  ] as const)
    ledger.plant(parameters, PARAMETERS[name].number, { kind: "number", value });
  return ledger;
}

function part(number: string): Op {
  return { kind: "part.register", parts: [{ number, revision: "", name: "", unit: "pcs" }], currency: "EUR" };
}

function grant(ledger: Ledger, name: string, registrar = "Reg", role: "maker" | "supplier" = "maker"): void {
  sendOk(ledger, registrar, {
    kind: "participant.grant",
    participant: ledger.id(name),
    role,
    until: undefined,
  });
}

function addBusiness(ledger: Ledger, name: string, registrar = "Reg"): void {
  sendOk(ledger, registrar, registration(ledger, name, registrar));
  grant(ledger, name, registrar);
}

const allowance = (ledger: Ledger, name: string) =>
  importAllowanceOf(ledger.view, ledger.id(name), ledger.now);
const level = (ledger: Ledger, name: string) =>
  budgetLevel(ledger.view, budgetOf(ledger.view, { account: ledger.id(name), by: "key" }), ledger.now);

/** Registers a part in a transaction of 0.6 MiB, and returns whether the company's allowance paid. */
function isPaid(ledger: Ledger, name: string, by = name): boolean {
  const before = allowance(ledger, name).used.bytes;
  expect(codeOf(ledger.sendAny({ by, ops: [part(`${ledger.now}`)], bytes: Math.floor(0.6 * MIB) }))).toBe(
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
  expect(code(ledger, "Mia", part("A"), part("A"))).toBe("PART_EXISTS");
  sendOk(ledger, "Mia", part("A"), sessionGrant(ledger, ledger.id("Mia"), "session"));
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
    expect(mia.code(by, part(by))).toBe("ok");
    expect(allowance(ledger, "Mia").used.bytes).toBeGreaterThan(before);
  }
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  expect(["server", "Nova", "Cy"].map((it) => allowance(ledger, it).left.bytes)).toEqual([0, 0, MIB]);
});

test("L-100 imported lots do not count as open objects, up to the allowance, and a refusal does not reveal them", () => {
  const ledger = smallLedger();
  const version = idIn(ledger.send("Mia", part("A")), "part.registered", "vers", "version");
  const max = PARAMETERS.openObjectsMax.defaultValue;
  change(ledger, "Mia", { openObjects: max - 1 });
  const absent = {
    supplier: undefined,
    producedAt: undefined,
    bestBefore: undefined,
    pieces: undefined,
    licence: undefined,
    maxPerUnit: undefined,
  };
  const row = { ...absent, version, number: "", quantity: Quantity.of(1), isQuarantined: false };
  const receipts = [..."abcde"].map((reference) =>
    ledger.send("Mia", { kind: "lot.import", rows: [{ ...row, reference }] }),
  );
  expect(receipts.map(codeOf)).toEqual(["ok", "ok", "ok", "ok", "TOO_MANY_OPEN"]);
  change(ledger, "Max", { openObjects: max });
  expect(receipts.at(-1)?.refusal).toEqual(
    ledger.send("Max", sessionGrant(ledger, ledger.id("Max"), "s")).refusal,
  );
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
  const ledger = new Ledger();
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
  const ledger = new Ledger();
  const limits = { participant: ledger.id("Mia"), stateQuotaMiB: 0, quotaOps: 0, openObjectsMax: 0 };
  const propose = (by: string, dailyBudgetMiB: number) =>
    open(ledger, by, { kind: "limits.set", ...limits, dailyBudgetMiB }, later(ledger, 10n * DAY));
  const ids = [propose("Mia", 999), propose("Reg", 0)].map((it) => openedBy(it));
  expect(ids.map((id) => statusOf(ledger, id))).toEqual(["OPEN", "OPEN"]);
  expect([propose("Mia", 999), propose("Reg", 999)].map(codeOf)).toEqual(["DUPLICATE", "DUPLICATE"]);
});
