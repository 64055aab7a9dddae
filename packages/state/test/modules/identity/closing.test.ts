import { toId } from "@touchmark/core";
import { expect, test } from "vitest";
import type { Ledger } from "../../support/ledger.ts";
import { fundedLedger } from "../../support/money.ts";
import { probeRegistry } from "../../support/probe.ts";
import { code, createdId, expectInvariants, machineRegistration, registration, sendOk } from "./world.ts";

const close = { kind: "participant.close" } as const;

function withNia(): Ledger {
  const ledger = fundedLedger({ Cy: 1_000 }, { registry: probeRegistry([]) });
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

test("I-12 an account cannot close until its machines are retired or transferred", () => {
  const ledger = withNia();
  const receipt = ledger.send("Nia", machineRegistration(ledger, "Nia", "printer"));
  const machine = toId("mach", createdId(receipt, "machine"));
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  sendOk(ledger, "Nia", { kind: "machine.offer", machine, to: ledger.id("Max") });
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  sendOk(ledger, "Max", { kind: "machine.accept", machine });
  expect(code(ledger, "Nia", close, machineRegistration(ledger, "Nia", "other"))).toBe("NOT_VERIFIED");
  sendOk(ledger, "Nia", close);
  expectInvariants(ledger);
});
