import { DAY } from "@touchmark/core";
import { AUDITOR_GRANTS_MAX, auditorGrantOf, isIndependent } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { genesisBodyOf } from "../../support/genesis.ts";
import { amount } from "../../support/money.ts";
import { code, later, participantOf } from "./world.ts";

function audit(ledger: TestChain, company: string): readonly string[] {
  const terms = { auditor: ledger.id("Cert"), areas: ["accounts"], until: later(ledger, DAY) } as const;
  return [
    code(ledger, company, { kind: "auditor.grant", ...terms }),
    code(ledger, "Cert", { kind: "auditor.accept", company: ledger.id(company) }),
  ];
}

test("I-29 an auditor stays independent, cannot act, is in no public record, and loses access at the deadline", () => {
  const ledger = new TestChain();
  const [mia, cert] = [ledger.id("Mia"), ledger.id("Cert")];
  const profiles = () => [mia, cert].map((it) => participantOf(ledger, it));
  const before = profiles();
  expect(audit(ledger, "Mia")).toEqual(["ok", "ok"]);
  expect(profiles()).toEqual(before);
  expect(isIndependent(ledger.view, mia, cert, ledger.now)).toBe(true);
  const pay = { kind: "pay.transfer", to: cert, currency: "EUR", amount: amount(1) };
  expect(codeOf(ledger.sendAny({ by: "Cert", for: mia, ops: [pay] }))).toBe("NOT_DELEGATED");
  expect(auditorGrantOf(ledger.view, mia, cert, ledger.now)?.accepted).toBe(true);
  expect(auditorGrantOf(ledger.view, mia, cert, later(ledger, DAY))).toBeUndefined();
});

test("I-29 only the auditor learns that its list is full, and expired grants leave the list", () => {
  const ledger = new TestChain();
  const names = genesisBodyOf().participants.map((it) => it.name ?? "");
  const clients = names.filter((it) => !["Cert", "Fund", "Cy"].includes(it));
  for (const name of clients.slice(0, AUDITOR_GRANTS_MAX)) audit(ledger, name);
  expect(audit(ledger, "Cy")).toEqual(["ok", "TOO_MANY_OPEN"]);
  ledger.wait(DAY);
  expect(audit(ledger, "Cy")).toEqual(["ok", "ok"]);
});
