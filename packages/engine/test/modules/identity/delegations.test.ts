import { DAY, type Id, must, Nanos, SECOND, toId } from "@touchmark/core";
import { delegations, isIndependent } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { amount, fundedLedger } from "../../support/money.ts";
import { code, codeAt, expectInvariants, later, participantOf, registration, sendOk } from "./world.ts";

function offer(ledger: TestChain, to: string, changes: { until?: Nanos; ops?: number[] } = {}) {
  return {
    kind: "delegation.offer",
    to: ledger.id(to),
    ops: [520],
    objects: undefined,
    limits: [{ currency: "EUR", left: 100 }],
    until: later(ledger, DAY),
    ...changes,
  } as const;
}

function idOf(ledger: TestChain, from: string, to: string): Id<"dlgt"> {
  return must(ledger.view.get(delegations, { from: ledger.id(from), to: ledger.id(to) }), "one").id;
}

function accept(ledger: TestChain, from: string, to: string) {
  return { kind: "delegation.accept", from: ledger.id(from), delegation: idOf(ledger, from, to) } as const;
}

function revoke(ledger: TestChain, from: string, to: string) {
  return { kind: "delegation.revoke", from: ledger.id(from), to: ledger.id(to) } as const;
}

/** Sends a payment signed by `by` on behalf of `principal`, and returns the result code. */
function payFor(ledger: TestChain, by: string, principal: string, time?: Nanos): string {
  const op = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(10) };
  return codeOf(ledger.sendAny({ by, for: ledger.id(principal), ops: [op], ...(time && { time }) }));
}

test("I-9 a delegate can act from acceptance through the expiry time", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const until = later(ledger, DAY);
  sendOk(ledger, "Mia", offer(ledger, "Moe", { until }));
  expect(payFor(ledger, "Moe", "Mia")).toBe("NOT_DELEGATED");
  expectInvariants(ledger);
  sendOk(ledger, "Moe", accept(ledger, "Mia", "Moe"));
  expect(payFor(ledger, "Moe", "Mia")).toBe("ok");
  expect(isIndependent(ledger.view, ledger.id("Mia"), ledger.id("Moe"), ledger.now)).toBe(false);
  expectInvariants(ledger);
  expect(payFor(ledger, "Moe", "Mia", until)).toBe("ok");
  expect(payFor(ledger, "Moe", "Mia", Nanos.of(until + 1n))).toBe("NOT_DELEGATED");
  expect(participantOf(ledger, ledger.id("Mia")).delegates).toEqual([]);
  expectInvariants(ledger);
});

test("I-9 a delegate cannot pass the delegation on", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  sendOk(ledger, "Mia", offer(ledger, "Moe", { ops: [520, 150, 151, 152] }));
  sendOk(ledger, "Moe", accept(ledger, "Mia", "Moe"));
  sendOk(ledger, "Moe", offer(ledger, "Max"));
  sendOk(ledger, "Max", accept(ledger, "Moe", "Max"));
  expect(payFor(ledger, "Max", "Mia")).toBe("NOT_DELEGATED");
  const op = offer(ledger, "Max");
  expect(codeOf(ledger.sendAny({ by: "Moe", for: ledger.id("Mia"), ops: [op] }))).toBe("NOT_PERMITTED");
});

test("I-9 an acceptance does not apply to a replaced offer with a different scope", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  sendOk(ledger, "Mia", offer(ledger, "Moe"));
  const good = accept(ledger, "Mia", "Moe");
  sendOk(ledger, "Mia", revoke(ledger, "Mia", "Moe"), offer(ledger, "Moe", { ops: [520, 521] }));
  expect(code(ledger, "Moe", good)).toBe("NOT_FOUND");
  sendOk(ledger, "Moe", accept(ledger, "Mia", "Moe"));
  expect(code(ledger, "Moe", accept(ledger, "Mia", "Moe"))).toBe("WRONG_STATUS");
  expect(code(ledger, "Mia", offer(ledger, "Moe"))).toBe("DUPLICATE");
  expectInvariants(ledger);
});

test("I-9 either party can revoke a delegation with immediate effect, and a third party cannot", () => {
  for (const by of ["Mia", "Moe"]) {
    const ledger = fundedLedger({ Mia: 1_000 });
    sendOk(ledger, "Mia", offer(ledger, "Moe"));
    sendOk(ledger, "Moe", accept(ledger, "Mia", "Moe"));
    expect(code(ledger, "Max", revoke(ledger, "Mia", "Moe"))).toBe("NOT_YOURS");
    sendOk(ledger, by, revoke(ledger, "Mia", "Moe"));
    expect(payFor(ledger, "Moe", "Mia")).toBe("NOT_DELEGATED");
    expect(code(ledger, by, revoke(ledger, "Mia", "Moe"))).toBe("NOT_FOUND");
    expect(ledger.wait(DAY).receipts).toEqual([]);
    expectInvariants(ledger);
  }
});

test("I-9 an offer must be to another participant, expire within 90 days, and be accepted before it expires", () => {
  const ledger = new TestChain();
  const until = later(ledger, DAY);
  expect(code(ledger, "Mia", offer(ledger, "Mia"))).toBe("SAME_PARTY");
  const far = offer(ledger, "Moe", { until: later(ledger, 91n * DAY) });
  expect(code(ledger, "Mia", far)).toBe("DEADLINE_OUT_OF_BOUNDS");
  expect(code(ledger, "Mia", offer(ledger, "Moe", { until: ledger.now }))).toBe("DEADLINE_PASSED");
  sendOk(ledger, "Mia", offer(ledger, "Moe", { until }), offer(ledger, "Max", { until }));
  const [first, second] = [accept(ledger, "Mia", "Moe"), accept(ledger, "Mia", "Max")];
  expect(codeAt(ledger, "Moe", until, first)).toBe("ok");
  expect(codeAt(ledger, "Max", Nanos.of(until + 1n), second)).toBe("NOT_FOUND");
});

test("I-9 a participant can have at most 16 delegations, and revoking one frees a slot", () => {
  const ledger = new TestChain();
  for (let i = 0; i < 17; i++) sendOk(ledger, "Reg", registration(ledger, `Carrier ${i}`, "Reg"));
  for (let i = 0; i < 16; i++) sendOk(ledger, "Mia", offer(ledger, `Carrier ${i}`));
  expect(code(ledger, "Mia", offer(ledger, "Carrier 16"))).toBe("TOO_MANY_OPEN");
  sendOk(ledger, "Carrier 3", revoke(ledger, "Mia", "Carrier 3"));
  sendOk(ledger, "Mia", offer(ledger, "Carrier 16"));
  expectInvariants(ledger);
});

test("I-9 a delegation cannot be used for payments while either party is suspended", () => {
  const ledger = fundedLedger({});
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"), registration(ledger, "Pia", "Reg"));
  for (const [from, to] of [
    ["Nia", "Mia"],
    ["Mia", "Pia"],
  ] as const) {
    sendOk(ledger, from, offer(ledger, to));
    sendOk(ledger, to, accept(ledger, from, to));
  }
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id("Nia") });
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id("Pia") });
  expect(payFor(ledger, "Mia", "Nia")).toBe("SUSPENDED");
  expect(payFor(ledger, "Pia", "Mia")).toBe("SUSPENDED");
});

test("I-9 closing revokes an account's delegations, and a closed account cannot give or receive new ones", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  sendOk(ledger, "Nia", offer(ledger, "Moe"));
  const close = { kind: "participant.close" } as const;
  expect(code(ledger, "Nia", close, offer(ledger, "Max"))).toBe("CLOSED");
  const late = accept(ledger, "Nia", "Moe");
  sendOk(ledger, "Nia", close);
  expect(code(ledger, "Moe", late)).toBe("NOT_FOUND");
  expect(code(ledger, "Mia", { ...offer(ledger, "Moe"), to: ledger.id("Nia") })).toBe("CLOSED");
  const unknownAccount = toId("acct", new Uint8Array(20));
  expect(code(ledger, "Mia", { ...offer(ledger, "Moe"), to: unknownAccount })).toBe("NOT_FOUND");
  expect(ledger.wait(DAY + SECOND).receipts).toEqual([]);
  expectInvariants(ledger);
});
