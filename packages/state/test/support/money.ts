import { expect } from "vitest";
import { fund } from "../../../engine/test/support/money.ts";
import { moneyViolations } from "../invariants/payments.ts";
import { Ledger, type LedgerOptions } from "./ledger.ts";

export { amount, free, held } from "../../../engine/test/support/money.ts";

/** A ledger in which the named participants hold these amounts of EUR. */
export function fundedLedger(funds: Readonly<Record<string, number>>, options: LedgerOptions = {}): Ledger {
  return fund(new Ledger(options), funds);
}

/** L-22, H-7: checks that balances, holds and the pools of channels add up to the supply. */
export function expectMoneyConserved(ledger: Ledger): void {
  expect(moneyViolations(ledger.store)).toEqual([]);
}
