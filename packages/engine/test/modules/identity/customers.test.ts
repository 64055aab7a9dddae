import { DAY, HOUR } from "@touchmark/core";
import { CHAIN_PARAMETERS, parameters, storageLimitOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { amount, free, fundedLedger } from "../../support/money.ts";
import { testLedger } from "../../support/test-domain.ts";
import {
  admission,
  code,
  expectInvariants,
  participantOf,
  registration,
  sendOk,
  sessionGrant,
} from "./world.ts";

const { registry } = testLedger;

const MIB = 1_048_576;

function withCustomer(ledger = new TestChain()) {
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  return { ledger, nova: ledger.id("Nova") };
}

function grantServer(ledger: TestChain, key: string, ...names: readonly string[]): void {
  const ops = names.map((name) => registry.operation(name).number);
  sendOk(ledger, "Reg", { ...sessionGrant(ledger, ledger.id("Reg"), key), ops });
}

function limitAdmissions(ledger: TestChain, value: number): void {
  ledger.plant(parameters, CHAIN_PARAMETERS.admissionsPerHour.number, { kind: "number", value });
}

test("I-16 a stolen server key can admit customers, but cannot register, verify, grant or suspend", () => {
  const ledger = new TestChain();
  const others = ["participant.register", "participant.verify", "participant.grant", "participant.suspend"];
  grantServer(ledger, "server", "participant.admit", ...others);
  sendOk(ledger, "server", admission(ledger, "Nova"));
  const participant = ledger.id("Nova");
  for (const op of [
    registration(ledger, "Pia", "Reg"),
    { kind: "participant.verify", participant },
    { kind: "participant.grant", participant, role: "maker", until: undefined },
    { kind: "participant.suspend", participant },
  ] as const)
    expect(code(ledger, "server", op)).toBe("NOT_PERMITTED");
  expectInvariants(ledger);
});

test("I-16 another session or a delegate of the registrar cannot admit", () => {
  const ledger = new TestChain();
  grantServer(ledger, "till", "pay.transfer");
  expect(code(ledger, "till", admission(ledger, "Nova"))).toBe("OUT_OF_SCOPE");
  const delegated = ledger.sendAny({ by: "Mia", for: ledger.id("Reg"), ops: [admission(ledger, "Nova")] });
  expect(codeOf(delegated)).toBe("NOT_DELEGATED");
});

test("I-16 all keys of a registrar share one rate, which refills over the hour", () => {
  const ledger = new TestChain();
  limitAdmissions(ledger, 2);
  grantServer(ledger, "server", "participant.admit");
  const admit = (by: string, ...names: string[]) =>
    code(ledger, by, ...names.map((it) => admission(ledger, it)));
  expect(admit("server", "A", "B", "C")).toBe("ADMISSION_LIMIT");
  expect([admit("server", "A"), admit("Reg", "B"), admit("server", "C")]).toEqual([
    "ok",
    "ok",
    "ADMISSION_LIMIT",
  ]);
  ledger.wait(HOUR / 2n);
  expect([admit("server", "C"), admit("server", "D")]).toEqual(["ok", "ADMISSION_LIMIT"]);
  // A raise applies at once, and the two recent admissions still count.
  limitAdmissions(ledger, 4);
  expect([admit("Reg", "G", "H"), admit("Reg", "D")]).toEqual(["ok", "ADMISSION_LIMIT"]);
  limitAdmissions(ledger, 2);
  // An idle day saves up no more than one hour's admissions.
  ledger.wait(DAY);
  expect(admit("Reg", "D", "E", "F")).toBe("ADMISSION_LIMIT");
  limitAdmissions(ledger, 0);
  expect(admit("Reg", "D")).toBe("ADMISSION_LIMIT");
});

test("I-16 a customer that is verified later cannot have the legal digest of a business", () => {
  const ledger = new TestChain();
  const { legalDigest } = participantOf(ledger, ledger.id("Mia"));
  sendOk(ledger, "Reg", admission(ledger, "Nova", legalDigest));
  sendOk(ledger, "Reg", { kind: "participant.verify", participant: ledger.id("Nova") });
  expect(participantOf(ledger, ledger.id("Nova")).legalDigest).not.toEqual(legalDigest);
});

test("I-17 a customer holds money and pays with a session", () => {
  const { ledger, nova } = withCustomer(fundedLedger({ Mia: 100 }));
  const pay = (to: string, value: number) =>
    ({ kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) }) as const;
  sendOk(ledger, "Mia", pay("Nova", 50));
  sendOk(ledger, "Nova", sessionGrant(ledger, nova, "browser"));
  sendOk(ledger, "browser", pay("Mia", 20));
  expect(free(ledger, "Nova")).toBe(30);
});

test("I-17 a suspension neither raises a customer's quotas nor ends in verification", () => {
  const { ledger, nova } = withCustomer();
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: nova });
  expect(code(ledger, "Nova", sessionGrant(ledger, nova, "browser"))).toBe("SUSPENDED");
  expect(storageLimitOf(ledger.view, nova, "stateQuotaMiB")).toBe(8 * MIB);
  ledger.wait(31n * DAY);
  expect(participantOf(ledger, nova)).toMatchObject({ status: "ADMITTED", memberSince: undefined });
  expectInvariants(ledger);
});
