import { DAY, Nanos, toId } from "@touchmark/core";
import { addDependent, confirmSuspension, removeDependent } from "@touchmark/engine";
import { expect, test } from "vitest";
import type { TestChain } from "../../support/chain.ts";
import { amount, fundedLedger, withoutMinimum } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import {
  code,
  createdId,
  expectInvariants,
  later,
  participantOf,
  recoveryKey,
  registration,
  rotation,
  sendOk,
} from "./world.ts";

const close = { kind: "participant.close" } as const;

function withNia(): TestChain {
  const ledger = fundedLedger({ Cy: 1_000 }, { registry: probeRegistry([]) });
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

function pay(ledger: TestChain, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

test("I-12 a closed account cannot act or receive money, and its keys cannot be registered again", () => {
  const ledger = withNia();
  const nia = ledger.id("Nia");
  sendOk(ledger, "Nia", recoveryKey(ledger, nia, "recovery key"), rotation(ledger, nia, "second"));
  sendOk(ledger, "second", close);
  for (const key of ["Nia", "recovery key", "second"]) {
    expect(code(ledger, key, { kind: "participant.object", to: "recoveryKey" })).not.toBe("ok");
    expect(code(ledger, "Reg", registration(ledger, key, "Reg"))).toBe("KEY_USED");
  }
  expect(code(ledger, "second", close)).toBe("CLOSED");
  expect(code(ledger, "Cy", pay(ledger, "Nia", 1))).toBe("CLOSED");
  // No timer is left behind.
  expect(ledger.wait(100n * DAY).receipts).toEqual([]);
  expectInvariants(ledger);
});

test("I-12 an account cannot close while it has free or held money, or is frozen", () => {
  const ledger = withoutMinimum(withNia());
  sendOk(ledger, "Cy", pay(ledger, "Nia", 10));
  expect(participantOf(ledger, ledger.id("Nia")).balances).toBe(1);
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  sendOk(ledger, "Nia", pay(ledger, "Cy", 9));
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  const redeem = { currency: "EUR", amount: amount(1), payout: digestOf("bank") };
  sendOk(ledger, "Nia", { kind: "pay.redeem", ...redeem });
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  ledger.wait(5n * DAY);
  expect(participantOf(ledger, ledger.id("Nia"))).toMatchObject({ balances: 1, openObjects: 0 });
  sendOk(ledger, "Nia", pay(ledger, "Cy", 1));
  const order = { kind: "pay.freeze", currency: "EUR", account: ledger.id("Nia"), order: digestOf("order") };
  sendOk(ledger, "Iss", { ...order, kind: "pay.freeze" });
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  expectInvariants(ledger);
  sendOk(ledger, "Iss", { kind: "pay.unfreeze", currency: "EUR", account: ledger.id("Nia") });
  // Spending the last unit and closing can share a transaction.
  sendOk(ledger, "Cy", pay(ledger, "Nia", 5));
  sendOk(ledger, "Nia", pay(ledger, "Cy", 5), close);
  expect(code(ledger, "Iss", { ...order, kind: "pay.freeze" })).toBe("CLOSED");
  expectInvariants(ledger);
});

test("I-12 a refused transaction leaves the balance count unchanged", () => {
  const ledger = withNia();
  expect(code(ledger, "Cy", pay(ledger, "Nia", 10), pay(ledger, "Nia", 5_000))).toBe("INSUFFICIENT_FUNDS");
  expect(participantOf(ledger, ledger.id("Nia")).balances).toBe(0);
  sendOk(ledger, "Nia", close);
});

test("I-12 the payee of a hold cannot close until the hold is posted, voided or expired", () => {
  const until = (ledger: TestChain) => later(ledger, DAY);
  const hold = (ledger: TestChain) =>
    ({
      kind: "pay.hold",
      currency: "EUR",
      amount: amount(10),
      releaser: ledger.id("Ivo"),
      payee: ledger.id("Nia"),
      until: until(ledger),
    }) as const;
  const endings = [
    (ledger: TestChain) => sendOk(ledger, "Nia", { kind: "pay.void", hold: holdId(ledger) }, close),
    (ledger: TestChain) => {
      ledger.wait(DAY);
      sendOk(ledger, "Nia", close);
    },
    (ledger: TestChain) => {
      const post = { kind: "pay.post", hold: holdId(ledger), amount: amount(5) } as const;
      sendOk(ledger, "Ivo", post);
      sendOk(ledger, "Nia", pay(ledger, "Cy", 5));
      expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
      sendOk(ledger, "Ivo", post);
      sendOk(ledger, "Nia", pay(ledger, "Cy", 5), close);
    },
  ];
  let last = new Uint8Array();
  const holdId = (_: TestChain) => toId("hold", last);
  for (const endHold of endings) {
    const ledger = withNia();
    last = Uint8Array.from(createdId(ledger.send("Cy", hold(ledger)), "hold"));
    expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
    endHold(ledger);
    expect(participantOf(ledger, ledger.id("Nia")).dependents).toBe(0);
    expectInvariants(ledger);
  }
});

test("I-12 issuers, attestors, rostered arbiters and validators cannot close", () => {
  const ledger = withNia();
  for (const name of ["Iss", "Att", "Arb", "Backup", "Reg", "Cert"]) {
    expect([name, code(ledger, name, close)]).toEqual([name, "STILL_OPEN"]);
  }
  // Roles alone do not prevent closing.
  sendOk(ledger, "Ada", close);
});

test("I-12 an account with dependents cannot close, and a closed account cannot gain any", () => {
  const ledger = withNia();
  const nia = ledger.id("Nia");
  expect(probe(ledger, "Cy", (ctx) => addDependent(ctx, nia))).toBe("ok");
  expect(code(ledger, "Nia", close)).toBe("STILL_OPEN");
  expect(probe(ledger, "Cy", (ctx) => removeDependent(ctx, nia))).toBe("ok");
  sendOk(ledger, "Nia", close);
  expect(probe(ledger, "Cy", (ctx) => addDependent(ctx, nia))).toBe("CLOSED");
  const until = Nanos.of(ledger.now + DAY);
  const hold = { currency: "EUR", amount: amount(1), releaser: ledger.id("Ivo"), payee: nia, until };
  expect(code(ledger, "Cy", { kind: "pay.hold", ...hold })).toBe("CLOSED");
});

test("I-12 a closed account cannot rotate keys, set a recovery key or be suspended", () => {
  const ledger = withNia();
  const nia = ledger.id("Nia");
  expect(code(ledger, "Nia", close, rotation(ledger, nia, "second"))).toBe("CLOSED");
  expect(code(ledger, "Nia", close, recoveryKey(ledger, nia, "recovery key"))).toBe("CLOSED");
  expect(code(ledger, "Nia", close, close)).toBe("CLOSED");
  sendOk(ledger, "Nia", close);
  expect(code(ledger, "Reg", { kind: "participant.suspend", participant: nia })).toBe("WRONG_STATUS");
  expect(probe(ledger, "Cert", (ctx) => confirmSuspension(ctx, nia))).toBe("WRONG_STATUS");
});

test("I-12 an unregistered key or a suspended participant cannot close an account", () => {
  const ledger = withNia();
  expect(code(ledger, "Unregistered", close)).toBe("NOT_PERMITTED");
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id("Nia") });
  expect(code(ledger, "Nia", close)).toBe("SUSPENDED");
});
