import { DAY, Nanos } from "@touchmark/core";
import { confirmSuspension, endSuspension } from "@touchmark/engine";
import { expect, test } from "vitest";
import { participantReinstated, participantSuspended } from "../../../src/modules/identity/participants.ts";
import { codeOf, eventsOf, TestChain } from "../../support/chain.ts";
import { amount, free, fundedLedger } from "../../support/money.ts";
import { keyOf } from "../../support/parties.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import {
  code,
  codeAt,
  expectInvariants,
  later,
  participantOf,
  recoveryKey,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "./world.ts";

const registry = probeRegistry(["COOLDOWN"], [participantSuspended, participantReinstated]);
const TERM = 30n * DAY;

function withNia(): TestChain {
  const ledger = fundedLedger({ Cy: 1_000 }, { registry });
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

function suspend(ledger: TestChain) {
  return { kind: "participant.suspend", participant: ledger.id("Nia") } as const;
}

function reinstate(ledger: TestChain) {
  return { kind: "participant.reinstate", participant: ledger.id("Nia") } as const;
}

function statusOf(ledger: TestChain): string {
  return participantOf(ledger, ledger.id("Nia")).status;
}

test("I-5 only the participant's own registrar can suspend and reinstate it", () => {
  const ledger = withNia();
  expect(code(ledger, "Reg2", suspend(ledger))).toBe("NOT_YOURS");
  expect(code(ledger, "Mia", suspend(ledger))).toBe("ROLE_MISSING");
  sendOk(ledger, "Reg", suspend(ledger));
  expect(code(ledger, "Reg", suspend(ledger))).toBe("WRONG_STATUS");
  expect(code(ledger, "Reg2", reinstate(ledger))).toBe("NOT_YOURS");
  expectInvariants(ledger);
  sendOk(ledger, "Reg", reinstate(ledger));
  expect(statusOf(ledger)).toBe("VERIFIED");
  expect(code(ledger, "Reg", reinstate(ledger))).toBe("WRONG_STATUS");
  // Reinstatement cancelled the timer.
  expect(ledger.wait(TERM).receipts).toEqual([]);
  expectInvariants(ledger);
});

test("I-5 a suspension applies through its end time and not after", () => {
  const ledger = withNia();
  const until = later(ledger, TERM + 1_000_000_000n);
  sendOk(ledger, "Reg", suspend(ledger));
  const close = { kind: "participant.close" } as const;
  expect(codeAt(ledger, "Nia", until, close)).toBe("SUSPENDED");
  expect(codeAt(ledger, "Nia", Nanos.of(until + 1n), close)).toBe("ok");
});

test("I-5 a registrar must wait one suspension term before suspending again", () => {
  const ledger = withNia();
  sendOk(ledger, "Reg", suspend(ledger));
  ledger.wait(TERM);
  expect(statusOf(ledger)).toBe("VERIFIED");
  expect(code(ledger, "Reg", suspend(ledger))).toBe("COOLDOWN");
  ledger.wait(TERM);
  sendOk(ledger, "Reg", suspend(ledger));
  // Lifting the suspension early does not shorten the cooldown.
  sendOk(ledger, "Reg", reinstate(ledger));
  expect(code(ledger, "Reg", suspend(ledger))).toBe("COOLDOWN");
});

test("I-5 a suspended participant can send only always-allowed operations", () => {
  const ledger = withNia();
  sendOk(ledger, "Cy", { kind: "pay.transfer", to: ledger.id("Nia"), currency: "EUR", amount: amount(500) });
  sendOk(ledger, "Reg", suspend(ledger));
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(code(ledger, "Nia", pay)).toBe("SUSPENDED");
  expect(code(ledger, "Nia", sessionGrant(ledger, ledger.id("Nia"), "gate"))).toBe("SUSPENDED");
  expect(code(ledger, "Nia", { kind: "participant.object", to: "recovery" })).toBe("WRONG_STATUS");
  const redeem = { kind: "pay.redeem", currency: "EUR", amount: amount(500), payout: new Uint8Array(32) };
  expect(codeOf(ledger.sendAny({ by: "Nia", ops: [redeem] }))).toBe("ok");
  expect(free(ledger, "Nia")).toBe(0);
  expectInvariants(ledger);
});

test("I-5 the recovery key can rotate the signing key during a suspension", () => {
  const ledger = withNia();
  const nia = ledger.id("Nia");
  sendOk(ledger, "Nia", recoveryKey(ledger, nia, "safe"));
  ledger.wait(3n * DAY);
  sendOk(ledger, "Reg", suspend(ledger));
  expect(code(ledger, "Nia", rotation(ledger, nia, "thief's"))).toBe("SUSPENDED");
  sendOk(ledger, "safe", rotation(ledger, nia, "fresh"));
  expect(participantOf(ledger, nia)).toMatchObject({ status: "SUSPENDED", key: keyOf("fresh") });
  expectInvariants(ledger);
});

test("I-5 I-8 a suspension revokes sessions, and reinstatement does not restore them", () => {
  const ledger = withNia();
  sendOk(ledger, "Cy", { kind: "pay.transfer", to: ledger.id("Nia"), currency: "EUR", amount: amount(500) });
  sendOk(ledger, "Nia", sessionGrant(ledger, ledger.id("Nia"), "gate"));
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  sendOk(ledger, "gate", pay);
  sendOk(ledger, "Reg", suspend(ledger));
  expect(code(ledger, "gate", pay)).toBe("SESSION_OVER");
  expectInvariants(ledger);
  sendOk(ledger, "Reg", reinstate(ledger));
  expect(code(ledger, "gate", pay)).toBe("SESSION_OVER");
  ledger.wait(DAY);
  expectInvariants(ledger);
});

test("I-5 a suspension confirmed by a proposal can be ended only by another proposal", () => {
  const ledger = withNia();
  const nia = ledger.id("Nia");
  sendOk(ledger, "Reg", suspend(ledger));
  expect(probe(ledger, "Cert", (ctx) => confirmSuspension(ctx, nia))).toBe("ok");
  expect(probe(ledger, "Cert", (ctx) => confirmSuspension(ctx, nia))).toBe("WRONG_STATUS");
  expect(ledger.wait(2n * TERM).receipts).toEqual([]);
  expect([statusOf(ledger), code(ledger, "Reg", reinstate(ledger))]).toEqual(["SUSPENDED", "WRONG_STATUS"]);
  expectInvariants(ledger);
  expect(probe(ledger, "Cert", (ctx) => endSuspension(ctx, nia))).toBe("ok");
  expect(statusOf(ledger)).toBe("VERIFIED");
  expect(probe(ledger, "Cert", (ctx) => endSuspension(ctx, nia))).toBe("WRONG_STATUS");
  expectInvariants(ledger);
});

test("I-5 a proposal can suspend directly, and can end a registrar's suspension", () => {
  const ledger = withNia();
  const nia = ledger.id("Nia");
  expect(probe(ledger, "Cert", (ctx) => confirmSuspension(ctx, nia))).toBe("ok");
  expect(participantOf(ledger, nia)).toMatchObject({ status: "SUSPENDED", suspendedUntil: undefined });
  expect(probe(ledger, "Cert", (ctx) => endSuspension(ctx, nia))).toBe("ok");
  sendOk(ledger, "Reg", suspend(ledger));
  expect(probe(ledger, "Cert", (ctx) => endSuspension(ctx, nia))).toBe("ok");
  expect(ledger.wait(TERM).receipts).toEqual([]);
  expectInvariants(ledger);
});

test("I-5 an unverified participant is still unverified after reinstatement", () => {
  const genesis = { parameters: [{ number: 6, value: { kind: "number", value: 1 } as const }] };
  const ledger = new TestChain({ registry, genesis });
  sendOk(ledger, "Nia", registration(ledger, "Nia", undefined));
  expect(code(ledger, "Reg", suspend(ledger))).toBe("NOT_YOURS");
  const nia = ledger.id("Nia");
  expect(probe(ledger, "Cert", (ctx) => confirmSuspension(ctx, nia))).toBe("ok");
  expect(code(ledger, "Reg", { kind: "participant.verify", participant: nia })).toBe("WRONG_STATUS");
  expect(probe(ledger, "Cert", (ctx) => endSuspension(ctx, nia))).toBe("ok");
  expect(statusOf(ledger)).toBe("UNVERIFIED");
});

test("I-5 a suspended registrar cannot register or suspend participants", () => {
  const ledger = withNia();
  const reg = ledger.id("Reg");
  expect(probe(ledger, "Cert", (ctx) => confirmSuspension(ctx, reg))).toBe("ok");
  expect(code(ledger, "Reg", suspend(ledger))).toBe("SUSPENDED");
  expect(code(ledger, "Reg", registration(ledger, "Pia", "Reg"))).toBe("SUSPENDED");
  const receipt = ledger.send("Reg2", registration(ledger, "Pia", "Reg2"));
  expect(eventsOf(receipt)).toEqual(["participant.registered"]);
});
