import { addNanos, Duration, HOUR, must, toId } from "@touchmark/core";
import { balances, CHAIN_PARAMETERS, holds, participants, readAll, usageOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { plantAccount } from "../../support/accounts.ts";
import { codeOf, eventsOf, type TestChain } from "../../support/chain.ts";
import { amount, expectMoneyConserved, free, fundedLedger, held } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";

function transferOp(ledger: TestChain, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

test("L-22 a transfer moves free money to the payee and emits an event", () => {
  const ledger = fundedLedger({ Cy: 30_000 });
  const receipt = ledger.send("Cy", transferOp(ledger, "Mia", 12_000));
  expect(codeOf(receipt)).toBe("ok");
  expect(eventsOf(receipt)).toEqual(["pay.transferred"]);
  expect([free(ledger, "Cy"), free(ledger, "Mia")]).toEqual([18_000, 12_000]);
  expectMoneyConserved(ledger);
});

test("L-5 if the second transfer in a transaction is refused, the first is rolled back", () => {
  const ledger = fundedLedger({ Cy: 100 });
  const receipt = ledger.send("Cy", transferOp(ledger, "Mia", 60), transferOp(ledger, "Max", 60));
  expect(codeOf(receipt)).toBe("INSUFFICIENT_FUNDS");
  expect(receipt.refusal?.opIndex).toBe(1);
  expect(receipt.events).toEqual([]);
  expect([free(ledger, "Cy"), free(ledger, "Mia"), free(ledger, "Max")]).toEqual([100, 0, 0]);
});

function holdOf(ledger: TestChain) {
  return must([...readAll(ledger.store, holds)][0], "a hold")[0];
}

test("L-10 a hold can be posted in parts through its deadline, and the timer refunds the rest", () => {
  const ledger = fundedLedger({ Cy: 1_000 });
  const until = addNanos(ledger.now, Duration.of(HOUR));
  const receipt = ledger.send("Cy", {
    kind: "pay.hold",
    currency: "EUR",
    amount: amount(900),
    releaser: ledger.id("Ivo"),
    payee: ledger.id("Mia"),
    until,
  });
  expect(codeOf(receipt)).toBe("ok");
  expect([free(ledger, "Cy"), held(ledger, "Cy")]).toEqual([100, 900]);
  const hold = holdOf(ledger);
  expect(codeOf(ledger.send("Mia", { kind: "pay.post", hold, amount: amount(1) }))).toBe("NOT_RELEASER");
  expect(codeOf(ledger.send("Cy", { kind: "pay.void", hold }))).toBe("HOLD_NOT_DUE");
  const post = { kind: "pay.post", hold, amount: amount(300) } as const;
  expect(codeOf(ledger.sendAny({ by: "Ivo", ops: [post], time: until }))).toBe("ok");
  expectMoneyConserved(ledger);
  expect([free(ledger, "Cy"), free(ledger, "Mia")]).toEqual([700, 300]);
  expect(ledger.blocks.at(-1)?.receipts.map((it) => it.kind)).toEqual(["transaction", "timer"]);
  expect(codeOf(ledger.send("Ivo", post))).toBe("NOT_FOUND");
});

test("L-22 a transfer is refused if it is zero, too large, to oneself, or names an unknown payee or currency", () => {
  const ledger = fundedLedger({ Cy: 100 });
  const op = transferOp(ledger, "Mia", 10);
  const unknownAccount = toId("acct", new Uint8Array(20));
  const codeWith = (changes: object) => codeOf(ledger.send("Cy", { ...op, ...changes }));
  expect(codeWith({ amount: amount(0) })).toBe("AMOUNT_ZERO");
  expect(codeWith({ amount: amount(101) })).toBe("INSUFFICIENT_FUNDS");
  expect(codeWith({ to: ledger.id("Cy") })).toBe("SAME_PARTY");
  expect(codeWith({ to: unknownAccount })).toBe("NOT_FOUND");
  expect(codeWith({ currency: "USD" })).toBe("NOT_FOUND");
  expect(free(ledger, "Cy")).toBe(100);
});

test("L-22 a transfer to a closed account is refused", () => {
  const ledger = fundedLedger({ Cy: 100 });
  const id = ledger.id("Mia");
  ledger.plant(participants, id, { ...must(ledger.view.get(participants, id), "Mia"), status: "CLOSED" });
  expect(
    codeOf(ledger.send("Cy", { kind: "pay.transfer", to: id, currency: "EUR", amount: amount(1) })),
  ).toBe("CLOSED");
});

test("L-22 a transfer that would overflow the payee's balance is refused", () => {
  const ledger = fundedLedger({ Cy: 100 });
  const key = { account: ledger.id("Mia"), currency: "EUR" };
  ledger.plant(balances, key, { free: amount(Number.MAX_SAFE_INTEGER), held: amount(0), frozen: undefined });
  expect(codeOf(ledger.send("Cy", transferOp(ledger, "Mia", 1)))).toBe("OVERFLOW");
});

function holdOp(ledger: TestChain, changes: object = {}) {
  const op = {
    kind: "pay.hold",
    currency: "EUR",
    amount: amount(50),
    releaser: ledger.id("Ivo"),
    payee: ledger.id("Mia"),
    until: addNanos(ledger.now, Duration.of(HOUR)),
  } as const;
  return { ...op, ...changes };
}

test("L-22 a hold needs another payee, existing parties, sufficient funds and a deadline within bounds", () => {
  const ledger = fundedLedger({ Cy: 100 });
  const codeWith = (changes: object) => codeOf(ledger.send("Cy", holdOp(ledger, changes)));
  expect(codeWith({ payee: ledger.id("Cy") })).toBe("SAME_PARTY");
  expect(codeWith({ releaser: toId("acct", new Uint8Array(20)) })).toBe("NOT_FOUND");
  expect(codeWith({ until: ledger.now })).toBe("DEADLINE_PASSED");
  expect(codeWith({ until: addNanos(ledger.now, Duration.of(731n * 24n * HOUR)) })).toBe(
    "DEADLINE_OUT_OF_BOUNDS",
  );
  expect(codeWith({ amount: amount(0) })).toBe("AMOUNT_ZERO");
  expect(codeWith({ amount: amount(101) })).toBe("INSUFFICIENT_FUNDS");
});

test("L-22 the releaser or payee can void a hold at any time, which cancels its timer", () => {
  for (const by of ["Ivo", "Mia"]) {
    const ledger = fundedLedger({ Cy: 100 });
    ledger.send("Cy", holdOp(ledger));
    expect(codeOf(ledger.send(by, { kind: "pay.void", hold: holdOf(ledger) }))).toBe("ok");
    expect([free(ledger, "Cy"), held(ledger, "Cy")]).toEqual([100, 0]);
    expect(ledger.wait(2n * HOUR).receipts).toEqual([]);
    expectMoneyConserved(ledger);
  }
});

test("L-22 a payer that is its own releaser cannot void the hold before the deadline", () => {
  const ledger = fundedLedger({ Cy: 100 });
  ledger.send("Cy", holdOp(ledger, { releaser: ledger.id("Cy") }));
  const hold = holdOf(ledger);
  expect(codeOf(ledger.send("Cy", { kind: "pay.void", hold }))).toBe("HOLD_NOT_DUE");
  expect(codeOf(ledger.send("Cy", { kind: "pay.post", hold, amount: amount(1) }))).toBe("ok");
  expect(codeOf(ledger.send("Mia", { kind: "pay.void", hold }))).toBe("ok");
  expect([free(ledger, "Cy"), free(ledger, "Mia")]).toEqual([99, 1]);
});

test("L-22 the payer can void an expired hold whose timer has not run", () => {
  const ledger = fundedLedger({ Cy: 100 }, { blockTimersMax: 0 });
  const op = holdOp(ledger);
  ledger.send("Cy", op);
  const hold = holdOf(ledger);
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [{ kind: "pay.void", hold }], time: op.until }))).toBe(
    "HOLD_NOT_DUE",
  );
  const post = { kind: "pay.post", hold, amount: amount(1) };
  const afterDeadline = addNanos(op.until, Duration.of(1n));
  expect(codeOf(ledger.sendAny({ by: "Ivo", ops: [post], time: afterDeadline }))).toBe("DEADLINE_PASSED");
  expect(codeOf(ledger.sendAny({ by: "Max", ops: [{ kind: "pay.void", hold }] }))).toBe("NOT_RELEASER");
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [{ kind: "pay.void", hold }] }))).toBe("ok");
  expect(free(ledger, "Cy")).toBe(100);
});

test("L-22 a post must be positive and within the hold, and posting the rest deletes the hold and its timer", () => {
  const ledger = fundedLedger({ Cy: 100 });
  ledger.send("Cy", holdOp(ledger));
  const hold = holdOf(ledger);
  const post = (value: number) =>
    codeOf(ledger.send("Ivo", { kind: "pay.post", hold, amount: amount(value) }));
  expect([post(0), post(51), post(20), post(31), post(30), post(1)]).toEqual([
    "AMOUNT_ZERO",
    "INSUFFICIENT_FUNDS",
    "ok",
    "INSUFFICIENT_FUNDS",
    "ok",
    "NOT_FOUND",
  ]);
  expect(free(ledger, "Mia")).toBe(50);
  expect(usageOf(ledger.view, ledger.id("Cy")).openObjects).toBe(0);
  expect(ledger.wait(2n * HOUR).receipts).toEqual([]);
});

test("L-22 holds count towards openObjectsMax", () => {
  const parameters = [
    { number: CHAIN_PARAMETERS.openObjectsMax.number, value: { kind: "number", value: 100 } as const },
  ];
  const ledger = fundedLedger({ Cy: 1_000 }, { genesis: { parameters } });
  const id = ledger.id("Cy");
  plantAccount(ledger, id, { openObjects: 99 });
  expect(codeOf(ledger.send("Cy", holdOp(ledger)))).toBe("ok");
  expect(codeOf(ledger.send("Cy", holdOp(ledger)))).toBe("TOO_MANY_OPEN");
});

test("L-22 a frozen account cannot be debited, but credits and existing holds still work", () => {
  const ledger = fundedLedger({ Cy: 100, Max: 10 });
  ledger.send("Cy", holdOp(ledger));
  const freeze = {
    kind: "pay.freeze",
    currency: "EUR",
    account: ledger.id("Cy"),
    order: digestOf("order"),
  } as const;
  const unfreeze = { kind: "pay.unfreeze", currency: "EUR", account: ledger.id("Cy") } as const;
  expect(codeOf(ledger.send("Max", freeze))).toBe("NOT_YOURS");
  expect(codeOf(ledger.send("Iss", unfreeze))).toBe("NOT_FROZEN");
  expect(codeOf(ledger.send("Iss", freeze))).toBe("ok");
  expect(codeOf(ledger.send("Iss", freeze))).toBe("FROZEN");
  expect(codeOf(ledger.send("Cy", transferOp(ledger, "Max", 1)))).toBe("FROZEN");
  expect(codeOf(ledger.send("Cy", holdOp(ledger)))).toBe("FROZEN");
  expect(codeOf(ledger.send("Max", transferOp(ledger, "Cy", 10)))).toBe("ok");
  expect(codeOf(ledger.send("Ivo", { kind: "pay.post", hold: holdOf(ledger), amount: amount(50) }))).toBe(
    "ok",
  );
  expect(codeOf(ledger.send("Iss", unfreeze))).toBe("ok");
  expect(codeOf(ledger.send("Cy", transferOp(ledger, "Max", 60)))).toBe("ok");
  expectMoneyConserved(ledger);
});
