/** Money invariants, for tests and random walks. They scan the whole store. */
import { bytesToKey } from "@touchmark/core";
import { balances, holds, supplies } from "@touchmark/engine";
import { type Reader, readAll } from "./reader.ts";

/** Describes a broken invariant and the record that breaks it. */
export type Violation = string;

interface Sums {
  money: bigint;
  held: Map<string, bigint>;
}

function addTo(sums: Map<string, bigint>, name: string, amount: number): void {
  sums.set(name, (sums.get(name) ?? 0n) + BigInt(amount));
}

/** L-22, H-7: balances and pools add up to the supply, and each account's held amount is the sum of its holds. */
export function moneyViolations(
  reader: Reader,
  pools: Iterable<{ readonly currency: string; readonly amount: number }> = [],
): readonly Violation[] {
  const violations: Violation[] = [];
  const byCurrency = new Map<string, Sums>();
  const sumsOf = (code: string): Sums => {
    const sums = byCurrency.get(code) ?? { money: 0n, held: new Map() };
    byCurrency.set(code, sums);
    return sums;
  };
  for (const [{ account, currency }, { free, held }] of readAll(reader, balances)) {
    const sums = sumsOf(currency);
    sums.money += BigInt(free) + BigInt(held);
    addTo(sums.held, bytesToKey(account), held);
  }
  for (const [, { payer, currency, left }] of readAll(reader, holds)) {
    if (left === 0) violations.push(`${currency}: an empty hold is stored`);
    addTo(sumsOf(currency).held, bytesToKey(payer), -left);
  }
  for (const { currency, amount } of pools) sumsOf(currency).money += BigInt(amount);
  for (const [code, { supply }] of readAll(reader, supplies)) {
    const { money } = sumsOf(code);
    if (money !== BigInt(supply))
      violations.push(`${code}: balances total ${money} but the supply is ${supply}`);
  }
  for (const [code, { held }] of byCurrency) {
    for (const difference of held.values()) {
      if (difference !== 0n)
        violations.push(`${code}: an account's held amount differs from the sum of its holds`);
    }
  }
  return violations;
}
