import { DAY, HOUR, MINUTE, must } from "@touchmark/core";
import { machines, readAll, sessions } from "@touchmark/engine";
import { expect, test } from "vitest";
import { registry } from "../../../src/index.ts";
import type { Ledger } from "../../support/ledger.ts";
import { amount, fundedLedger } from "../../support/money.ts";
import { code, machineRegistration, recoveryKey, rotation, sendOk, sessionGrant } from "./world.ts";

/** A ledger in which Mia has an active recovery key. */
function withRecoveryKey(): Ledger {
  const ledger = fundedLedger({ Mia: 1_000 });
  sendOk(ledger, "Mia", recoveryKey(ledger, ledger.id("Mia"), "recovery key"));
  ledger.wait(72n * HOUR);
  return ledger;
}

test("L-9 each kind of key has its own quota, so the main key can revoke a session that floods", () => {
  const parameters = [{ number: 4, value: { kind: "number", value: 100 } as const }];
  const ledger = fundedLedger({ Mia: 1_000 }, { genesis: { parameters } });
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", recoveryKey(ledger, mia, "safe"));
  ledger.wait(72n * HOUR);
  sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
  sendOk(ledger, "second", sessionGrant(ledger, mia, "gate", 10n * DAY));
  sendOk(ledger, "second", machineRegistration(ledger, "Mia", "printer"));
  ledger.wait(MINUTE);
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  const flood = Array.from({ length: 50 }, () => pay);
  const exhaustQuota = (key: string, floods = 2) => {
    for (let i = 0; i < floods; i++) expect(code(ledger, key, ...flood)).not.toBe("QUOTA");
    expect(code(ledger, key, pay)).toBe("QUOTA");
  };
  for (const key of ["gate", "printer"]) exhaustQuota(key, 1);
  exhaustQuota("Mia");
  const [session] = [...readAll(ledger.store, sessions)].map(([id]) => id);
  sendOk(ledger, "second", { kind: "session.revoke", session: must(session, "a session") });
  ledger.wait(MINUTE);
  // A thief with the current key cannot exhaust the recovery key's quota either.
  exhaustQuota("second");
  sendOk(ledger, "safe", rotation(ledger, mia, "third"));
});

test("I-6 a thief's machine cannot pay after a rotation, and the new key can retire it at once", () => {
  const ledger = withRecoveryKey();
  sendOk(ledger, "Mia", machineRegistration(ledger, "Mia", "thief's machine"));
  sendOk(ledger, "recovery key", rotation(ledger, ledger.id("Mia"), "second"));
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(code(ledger, "thief's machine", pay)).toBe("NOT_PERMITTED");
  const [machine] = must([...readAll(ledger.store, machines)][0], "a machine");
  sendOk(ledger, "second", { kind: "machine.retire", machine });
  expect(code(ledger, "thief's machine", pay)).toBe("UNKNOWN_SENDER");
});

test("L-8 the only operation of a machine key that can debit is file.request, which refuses a machine's fee", () => {
  const debiting = registry.operations.filter(
    (it) => it.by?.includes("machine") && it.codes?.includes("INSUFFICIENT_FUNDS"),
  );
  expect(debiting.map((it) => it.name)).toEqual(["file.request"]);
});
