import { DAY, Nanos, SECOND, toId } from "@touchmark/core";
import { sessions } from "@touchmark/engine";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { amount, free, fundedLedger } from "../../support/money.ts";
import {
  code,
  codeAt,
  createdId,
  expectInvariants,
  later,
  participantOf,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "./world.ts";

function pay(ledger: TestChain, value: number) {
  return { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(value) } as const;
}

/** Grants a session of Mia to the named key and returns its id. */
function grantSession(ledger: TestChain, key: string, duration?: bigint) {
  const receipt = ledger.send("Mia", sessionGrant(ledger, ledger.id("Mia"), key, duration));
  return toId("sess", createdId(receipt, "session"));
}

test("I-8 a session acts within its scope and limits, through its expiry time", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const until = later(ledger, DAY);
  const id = grantSession(ledger, "gate");
  expect(participantOf(ledger, ledger.id("Mia")).openObjects).toBe(1);
  expect(code(ledger, "gate", pay(ledger, 60))).toBe("ok");
  expect(code(ledger, "gate", pay(ledger, 60))).toBe("SPENDING_LIMIT");
  expect(code(ledger, "gate", { kind: "pay.void", hold: toId("hold", id) })).toBe("OUT_OF_SCOPE");
  expectInvariants(ledger);
  expect(codeAt(ledger, "gate", until, pay(ledger, 10))).toBe("ok");
  expect(codeAt(ledger, "gate", Nanos.of(until + 1n), pay(ledger, 10))).toBe("SESSION_OVER");
  expect(participantOf(ledger, ledger.id("Mia")).openObjects).toBe(0);
  expect(code(ledger, "Mia", { kind: "session.revoke", session: id })).toBe("WRONG_STATUS");
  expect(free(ledger, "Cy")).toBe(70);
  expectInvariants(ledger);
});

test("I-8 a session must expire in the future and within 90 days, and list no duplicates", () => {
  const ledger = new TestChain();
  const op = sessionGrant(ledger, ledger.id("Mia"), "gate");
  const now = Nanos.of(ledger.now + SECOND);
  const latest = Nanos.of(now + 90n * DAY);
  expect(code(ledger, "Mia", { ...op, until: now })).toBe("DEADLINE_PASSED");
  const far = { ...op, until: Nanos.of(latest + SECOND + 1n) };
  expect(code(ledger, "Mia", far)).toBe("DEADLINE_OUT_OF_BOUNDS");
  expect(code(ledger, "Mia", { ...op, ops: [520, 520] })).toBe("DUPLICATE");
  const limit = { currency: "EUR", left: 1 };
  expect(code(ledger, "Mia", { ...op, limits: [limit, { ...limit, left: 2 }] })).toBe("DUPLICATE");
  expect(code(ledger, "Mia", { ...op, until: latest })).toBe("ok");
});

test("I-8 a session key must be new and have a proof for this participant", () => {
  const ledger = new TestChain();
  const op = sessionGrant(ledger, ledger.id("Mia"), "gate");
  expect(code(ledger, "Max", op)).toBe("POSSESSION_UNPROVEN");
  expect(code(ledger, "Mia", sessionGrant(ledger, ledger.id("Mia"), "Max"))).toBe("KEY_USED");
  sendOk(ledger, "Mia", op);
  expect(code(ledger, "Mia", op)).toBe("KEY_USED");
  expect(code(ledger, "Reg", registration(ledger, "gate", "Reg"))).toBe("KEY_USED");
});

test("I-8 a session cannot grant sessions, rotate keys, delegate or close, even if its scope lists them", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const mia = ledger.id("Mia");
  const operationNumbers = [
    100, 102, 104, 108, 109, 110, 111, 113, 122, 126, 140, 141, 150, 151, 152, 160, 161, 500,
  ];
  sendOk(ledger, "Mia", { ...sessionGrant(ledger, mia, "gate"), ops: operationNumbers });
  const scope = sessionGrant(ledger, mia, "gate 2");
  const { ops, objects, limits, until } = scope;
  expect(code(ledger, "gate", scope)).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", rotation(ledger, mia, "second"))).toBe("NOT_PERMITTED");
  const offer = { kind: "delegation.offer", to: ledger.id("Moe"), ops, objects, limits, until } as const;
  expect(code(ledger, "gate", offer)).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", { kind: "participant.close" })).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", pay(ledger, 1))).toBe("OUT_OF_SCOPE");
});

test("I-8 a grantor can revoke its sessions, and a session can revoke only itself", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const [first, second] = [grantSession(ledger, "gate"), grantSession(ledger, "gate 2")];
  const revoke = (session: typeof first) => ({ kind: "session.revoke", session }) as const;
  expect(code(ledger, "Max", revoke(first))).toBe("NOT_YOURS");
  expect(code(ledger, "gate", revoke(second))).toBe("NOT_YOURS");
  sendOk(ledger, "gate", revoke(first));
  expect(code(ledger, "gate", pay(ledger, 1))).toBe("SESSION_OVER");
  sendOk(ledger, "Mia", revoke(second));
  expect(code(ledger, "Mia", revoke(second))).toBe("WRONG_STATUS");
  expect(code(ledger, "Mia", revoke(toId("sess", new Uint8Array(20))))).toBe("NOT_FOUND");
  expect(participantOf(ledger, ledger.id("Mia")).openObjects).toBe(0);
  // Revocation cancelled their timers.
  expect(ledger.wait(DAY).receipts).toEqual([]);
  expectInvariants(ledger);
});

test("I-8 sessions count towards openObjectsMax and prevent closing", () => {
  const genesis = { parameters: [{ number: 7, value: { kind: "number", value: 100 } as const }] };
  const ledger = new TestChain({ genesis });
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  const nia = ledger.id("Nia");
  for (let i = 0; i < 100; i += 50) {
    const ops = Array.from({ length: 50 }, (_, j) => sessionGrant(ledger, nia, `gate ${i + j}`));
    sendOk(ledger, "Nia", ...ops);
  }
  expect(code(ledger, "Nia", sessionGrant(ledger, nia, "gate"))).toBe("TOO_MANY_OPEN");
  expect(code(ledger, "Nia", { kind: "participant.close" })).toBe("STILL_OPEN");
  expect([...ledger.wait(DAY).receipts].filter((it) => it.refusal !== undefined)).toEqual([]);
  expect(ledger.view.get(sessions, toId("sess", new Uint8Array(20)))).toBeUndefined();
  sendOk(ledger, "Nia", { kind: "participant.close" });
  expectInvariants(ledger);
});

test("I-8 a closed account cannot grant a session, even in the closing transaction", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  const nia = ledger.id("Nia");
  const close = { kind: "participant.close" } as const;
  expect(code(ledger, "Nia", close, sessionGrant(ledger, nia, "gate"))).toBe("CLOSED");
  sendOk(ledger, "Nia", close);
  expect(code(ledger, "Nia", sessionGrant(ledger, nia, "gate"))).toBe("CLOSED");
});
