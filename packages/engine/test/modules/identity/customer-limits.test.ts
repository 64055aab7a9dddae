import { DAY, MILLISECOND } from "@touchmark/core";
import { allowanceUsage, CHAIN_PARAMETERS, parameters } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, type TestChain } from "../../support/chain.ts";
import { amount, fundedLedger } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { admission, code, later, sendOk, sessionGrant } from "./world.ts";

const KIB = 1_024;
const MIB = KIB * KIB;
const FLOOD_MAX = 200;
const ATTACKERS = ["A", "B", "C", "D", "E", "F"];

function pay(ledger: TestChain, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

function mint(ledger: TestChain, to: string): void {
  sendOk(ledger, "Iss", { ...pay(ledger, to, 100), kind: "currency.mint", credit: undefined });
}

function withdrawal(value: number) {
  return { kind: "pay.redeem", currency: "EUR", amount: amount(value), payout: digestOf("iban") } as const;
}

/** Sends large ordinary and then essential transactions until none is accepted. Returns their total size. */
function flood(ledger: TestChain, by: string): number {
  let total = 0;
  for (const op of [pay(ledger, "Max", 1_000), withdrawal(1_000)])
    for (let count = 0; count < FLOOD_MAX; count++) {
      const sent = ledger.sendAny({ by, ops: [op], bytes: 32 * KIB, time: later(ledger, MILLISECOND) });
      if (codeOf(sent) === "DAILY_BUDGET") break;
      total += 32 * KIB;
    }
  return total;
}

/** The shared budget allows a burst of 1.3 MiB. */
function withCustomers(): TestChain {
  const ledger = fundedLedger({ Mia: 1_000 });
  ledger.plant(parameters, CHAIN_PARAMETERS.customerBudgetMiB.number, { kind: "number", value: 16 });
  for (const name of [...ATTACKERS, "Nova"]) sendOk(ledger, "Reg", admission(ledger, name));
  return ledger;
}

test("I-26 once their allowances are spent, many accounts add no more than the shared budget and reserve", () => {
  const ledger = withCustomers();
  const floodAll = () => ATTACKERS.reduce((sum, it) => sum + flood(ledger, it), 0);
  floodAll();
  ledger.wait(DAY);
  expect(floodAll() / MIB).toBeCloseTo(2, 0);
});

test("I-26 a flood stops neither a new customer nor a withdrawal, and only an issuer's mint renews an allowance", () => {
  const ledger = withCustomers();
  const signIn = (key: string) => code(ledger, "Nova", sessionGrant(ledger, ledger.id("Nova"), key));
  flood(ledger, "A");
  flood(ledger, "B");
  expect(["phone", "laptop", "tablet"].map(signIn)).toEqual(["ok", "ok", "ok"]);
  ledger.sendAny({ by: "Nova", ops: [pay(ledger, "Max", 1)], bytes: 256 * KIB });
  sendOk(ledger, "Mia", pay(ledger, "Nova", 100));
  flood(ledger, "C");
  expect([signIn("desk"), code(ledger, "Nova", withdrawal(100))]).toEqual(["DAILY_BUDGET", "ok"]);
  mint(ledger, "Nova");
  expect(signIn("desk")).toBe("ok");
});

test("I-26 a customer that has spent its allowance renews it with a deposit, although others use up the shared reserve", () => {
  const ledger = withCustomers();
  for (const name of ["Nova", ...ATTACKERS]) flood(ledger, name);
  expect(code(ledger, "Nova", withdrawal(1))).toBe("DAILY_BUDGET");
  mint(ledger, "Nova");
  expect(code(ledger, "Nova", withdrawal(100))).toBe("ok");
});

test("I-26 the results of one transaction cannot take new accounts beyond their allowances and the shared budget", () => {
  const ledger = withCustomers();
  const codes = ["A", "B"].map((by) => {
    ledger.plant(allowanceUsage, { account: ledger.id(by), by: "key" }, 255 * KIB);
    // Each session sets a timer, so the charge is many times the transaction's size.
    const grants = Array.from({ length: 40 }, (_, i) => sessionGrant(ledger, ledger.id(by), `${by} ${i}`));
    if (by === "B") for (const name of ["C", "D"]) flood(ledger, name);
    return code(ledger, by, ...grants);
  });
  expect(codes).toEqual(["ok", "DAILY_BUDGET"]);
});
