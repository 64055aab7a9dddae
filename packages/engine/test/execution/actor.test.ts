import { addNanos, Duration, type Id, must, type Nanos, SECOND, toId } from "@touchmark/core";
import { delegations, keys, type Participant, participants, type Scope, sessions } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../support/chain.ts";
import { amount, free, fundedLedger } from "../support/money.ts";
import { keyOf } from "../support/parties.ts";
import { toyRegistry } from "../support/toy.ts";

const [TRANSFER, POST] = [520, 522];

function transferOp(ledger: TestChain, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

function scopeOf(ledger: TestChain, changes: Partial<Scope> = {}): Scope {
  const until = addNanos(ledger.now, Duration.of(100n * SECOND));
  return { ops: [TRANSFER], objects: undefined, limits: [{ currency: "EUR", left: 100 }], until, ...changes };
}

function change(ledger: TestChain, name: string, changes: Partial<Participant>): void {
  const id = ledger.id(name);
  ledger.plant(participants, id, { ...must(ledger.view.get(participants, id), name), ...changes });
}

const SESSION = toId("sess", new Uint8Array(20).fill(5));

function plantSession(ledger: TestChain, grantor: string, scope: Scope, changes: object = {}): void {
  const session = {
    grantor: ledger.id(grantor),
    key: keyOf("session"),
    generation: 0,
    revoked: false,
    read: false,
    ...scope,
    ...changes,
  };
  ledger.plant(sessions, SESSION, session);
  ledger.plant(keys, keyOf("session"), { kind: "session", id: SESSION });
}

function plantDelegation(ledger: TestChain, from: string, to: string, scope: Scope, accepted = true): void {
  const id = toId("dlgt", new Uint8Array(20).fill(6));
  ledger.plant(
    delegations,
    { from: ledger.id(from), to: ledger.id(to) },
    { id, accepted, ...scope, staff: undefined },
  );
}

test("L-7 an unregistered key can only register", () => {
  const ledger = fundedLedger({});
  expect(codeOf(ledger.sendAny({ by: "nobody", ops: [transferOp(ledger, "Mia", 1)] }))).toBe("NOT_PERMITTED");
  const forCy = { by: "nobody", for: ledger.id("Cy"), ops: [transferOp(ledger, "Mia", 1)] };
  expect(codeOf(ledger.sendAny(forCy))).toBe("UNKNOWN_SENDER");
});

test("L-7 recovery keys and previous keys can only sign operations that allow them", () => {
  const ledger = fundedLedger({ Cy: 100 });
  const op = transferOp(ledger, "Mia", 1);
  ledger.plant(keys, keyOf("recovery"), { kind: "participant", id: ledger.id("Cy") });
  ledger.plant(keys, keyOf("previous"), { kind: "participant", id: ledger.id("Cy") });
  const previousKeyUntil = addNanos(ledger.now, Duration.of(2n * SECOND));
  change(ledger, "Cy", { recoveryKey: keyOf("recovery"), previousKey: keyOf("previous"), previousKeyUntil });
  expect(codeOf(ledger.sendAny({ by: "recovery", ops: [op] }))).toBe("NOT_PERMITTED");
  expect(codeOf(ledger.sendAny({ by: "previous", ops: [op], time: previousKeyUntil }))).toBe("NOT_PERMITTED");
  const afterExpiry = addNanos(previousKeyUntil, Duration.of(1n));
  expect(codeOf(ledger.sendAny({ by: "previous", ops: [op], time: afterExpiry }))).toBe("UNKNOWN_SENDER");
});

test("L-7 a closed participant cannot act, and a suspended one can only run always-allowed operations", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  change(ledger, "Cy", { status: "CLOSED" });
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [{ kind: "toy.exit" }] }))).toBe("CLOSED");
  change(ledger, "Mia", { status: "SUSPENDED" });
  const due = addNanos(ledger.now, Duration.of(100n * SECOND));
  expect(codeOf(ledger.sendAny({ by: "Mia", ops: [{ kind: "toy.set", due, tag: 1, left: 0 }] }))).toBe(
    "SUSPENDED",
  );
  expect(codeOf(ledger.sendAny({ by: "Mia", ops: [{ kind: "toy.exit" }] }))).toBe("ok");
});

test("L-7 a seal key cannot send transactions", () => {
  const ledger = fundedLedger({});
  ledger.plant(keys, keyOf("chip"), { kind: "seal", id: toId("seal", new Uint8Array(20)) });
  expect(codeOf(ledger.sendAny({ by: "chip", ops: [transferOp(ledger, "Mia", 1)] }))).toBe("UNKNOWN_SENDER");
});

test("L-8 a session is bound by its spending limit, its operations and its exact expiry", () => {
  const ledger = fundedLedger({ Cy: 1_000 });
  plantSession(ledger, "Cy", scopeOf(ledger));
  const pay = (value: number, time?: Nanos) =>
    codeOf(
      ledger.sendAny({ by: "session", ops: [transferOp(ledger, "Mia", value)], ...(time ? { time } : {}) }),
    );
  expect(pay(60)).toBe("ok");
  expect(pay(41)).toBe("SPENDING_LIMIT");
  expect(pay(39)).toBe("ok");
  expect(ledger.view.get(sessions, SESSION)?.limits).toEqual([{ currency: "EUR", left: 1 }]);
  expect(free(ledger, "Cy")).toBe(901);
  const op = { kind: "pay.post", hold: toId("hold", new Uint8Array(20)), amount: amount(1) };
  expect(codeOf(ledger.sendAny({ by: "session", ops: [op] }))).toBe("OUT_OF_SCOPE");
  const until = must(ledger.view.get(sessions, SESSION), "session").until;
  expect(pay(1, until)).toBe("ok");
  expect(pay(0, addNanos(until, Duration.of(1n)))).toBe("SESSION_OVER");
});

test("L-8 a session's limit falls with each operation and is restored by a rollback", () => {
  const ledger = fundedLedger({ Cy: 1_000 });
  plantSession(ledger, "Cy", scopeOf(ledger));
  const ops = [transferOp(ledger, "Mia", 60), transferOp(ledger, "Max", 60)];
  expect(codeOf(ledger.sendAny({ by: "session", ops }))).toBe("SPENDING_LIMIT");
  expect(ledger.view.get(sessions, SESSION)?.limits).toEqual([{ currency: "EUR", left: 100 }]);
});

test("L-8 a session cannot spend a currency without a limit, and ends when revoked or superseded", () => {
  const ledger = fundedLedger({ Cy: 1_000 });
  const op = transferOp(ledger, "Mia", 1);
  plantSession(ledger, "Cy", scopeOf(ledger, { limits: [] }));
  expect(codeOf(ledger.sendAny({ by: "session", ops: [op] }))).toBe("SPENDING_LIMIT");
  plantSession(ledger, "Cy", scopeOf(ledger), { revoked: true });
  expect(codeOf(ledger.sendAny({ by: "session", ops: [op] }))).toBe("SESSION_OVER");
  plantSession(ledger, "Cy", scopeOf(ledger));
  change(ledger, "Cy", { sessionGeneration: 1 });
  expect(codeOf(ledger.sendAny({ by: "session", ops: [op] }))).toBe("SESSION_OVER");
});

test("L-8 a scope that lists objects covers only operations on those objects", () => {
  const ledger = fundedLedger({ Cy: 1_000 });
  const [mine, other] = [toId("hold", new Uint8Array(20).fill(1)), toId("hold", new Uint8Array(20).fill(2))];
  plantSession(ledger, "Cy", scopeOf(ledger, { ops: [TRANSFER, POST], objects: [mine] }));
  const post = (hold: Id<"hold">) =>
    codeOf(ledger.sendAny({ by: "session", ops: [{ kind: "pay.post", hold, amount: amount(1) }] }));
  expect(post(mine)).toBe("NOT_FOUND");
  expect(post(other)).toBe("OUT_OF_SCOPE");
  expect(codeOf(ledger.sendAny({ by: "session", ops: [transferOp(ledger, "Mia", 1)] }))).toBe("OUT_OF_SCOPE");
});

test("L-8 a delegate acts for the delegator within the scope and uses up its limit", () => {
  const ledger = fundedLedger({ Mia: 500, Cy: 7 });
  plantDelegation(ledger, "Mia", "Cy", scopeOf(ledger));
  const pair = { from: ledger.id("Mia"), to: ledger.id("Cy") };
  const sent = { by: "Cy", for: ledger.id("Mia"), ops: [transferOp(ledger, "Max", 70)] };
  expect(codeOf(ledger.sendAny(sent))).toBe("ok");
  expect([free(ledger, "Mia"), free(ledger, "Cy"), free(ledger, "Max")]).toEqual([430, 7, 70]);
  expect(codeOf(ledger.sendAny(sent))).toBe("SPENDING_LIMIT");
  expect(ledger.view.get(delegations, pair)?.limits).toEqual([{ currency: "EUR", left: 30 }]);
});

test("L-8 `for` is refused without an accepted, current delegation, from a session, and from a suspended delegate", () => {
  const ledger = fundedLedger({ Mia: 500 });
  const send = (by: string) =>
    codeOf(ledger.sendAny({ by, for: ledger.id("Mia"), ops: [transferOp(ledger, "Max", 1)] }));
  expect(send("Cy")).toBe("NOT_DELEGATED");
  plantDelegation(ledger, "Mia", "Cy", scopeOf(ledger), false);
  expect(send("Cy")).toBe("NOT_DELEGATED");
  plantDelegation(ledger, "Mia", "Cy", scopeOf(ledger, { until: ledger.now }));
  expect(send("Cy")).toBe("NOT_DELEGATED");
  plantDelegation(ledger, "Mia", "Cy", scopeOf(ledger));
  expect(send("Cy")).toBe("ok");
  plantSession(ledger, "Cy", scopeOf(ledger));
  expect(send("session")).toBe("NOT_DELEGATED");
  change(ledger, "Cy", { status: "SUSPENDED" });
  expect(send("Cy")).toBe("SUSPENDED");
});
