import { Amount, addNanos, DAY, Duration } from "@touchmark/core";
import { balanceOf } from "@touchmark/engine";
import { expect } from "vitest";
import { moneyViolations } from "../invariants/payments.ts";
import { codeOf, TestChain, type TestChainOptions } from "./chain.ts";
import { digestOf } from "./parties.ts";

export function amount(value: number): Amount {
  return Amount.of(value);
}

/** A ledger in which the named participants hold these amounts of EUR. */
export function fundedLedger(
  funds: Readonly<Record<string, number>>,
  options: TestChainOptions = {},
): TestChain {
  return fund(new TestChain(options), funds);
}

export function fund<L extends TestChain>(ledger: L, funds: Readonly<Record<string, number>>): L {
  const until = addNanos(ledger.now, Duration.of(30n * DAY));
  const attest = {
    kind: "currency.attest",
    currency: "EUR",
    amount: amount(1_000_000),
    until,
    digest: digestOf("report"),
  } as const;
  expect(codeOf(ledger.send("Att", attest))).toBe("ok");
  const mints = Object.entries(funds).map(
    ([name, value]) =>
      ({ kind: "currency.mint", currency: "EUR", to: ledger.id(name), amount: amount(value) }) as const,
  );
  if (mints.length > 0) expect(codeOf(ledger.send("Iss", ...mints))).toBe("ok");
  return ledger;
}

/** Lets a test redeem single cents. */
export function withoutMinimum<L extends TestChain>(ledger: L): L {
  const op = { kind: "currency.setMinimum", currency: "EUR", amount: amount(0) } as const;
  expect(codeOf(ledger.send("Iss", op))).toBe("ok");
  return ledger;
}

/** The free balance, in minor units of EUR. */
export function free(ledger: TestChain, name: string): number {
  return balanceOf(ledger.view, ledger.id(name), "EUR").free;
}

export function held(ledger: TestChain, name: string): number {
  return balanceOf(ledger.view, ledger.id(name), "EUR").held;
}

/** L-22: checks that balances and holds add up to the supply. */
export function expectMoneyConserved(ledger: TestChain): void {
  expect(moneyViolations(ledger.store)).toEqual([]);
}
