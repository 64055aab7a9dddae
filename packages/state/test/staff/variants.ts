/** Changes the numbers of an ordinary transaction in the ways that a dishonest clerk would try. */
import { isDeepStrictEqual } from "node:util";
import type { Named } from "@touchmark/engine";

const PRICES = /^(price|unitPrice|maxUnitPrice|fee)$/;
const PAYMENTS = /^(price|unitPrice|maxUnitPrice|fee|amount|credit|refund|repayment|bond|bonus)$/;
const QUANTITIES = /^(quantity|quantities|scrap|quota)$/;

/** These numbers divide a price, or must match the record that the operation names. */
const FIXED = /^(per|vatBps|item|line|received|revision)$/;

/** The ledger refuses a number that exceeds the stock or the balance, so each variant tries several. */
const FACTORS = [1_000, 30, 5, 2];

export interface Variant {
  readonly name: string;
  /** The most harmful first. */
  readonly attempts: readonly (readonly Named[])[];
}

type Change = (value: number) => number;

export function variantsOf(ops: readonly Named[]): readonly Variant[] {
  const raises = FACTORS.map((factor) => (value: number) => Math.max(value, 1) * factor);

  const attemptsOf = (fields: RegExp, changes: readonly Change[]) =>
    changes
      .map((change) => ops.map((op) => ({ ...changeFields(op, fields, change, false), kind: op.kind })))
      .filter((changed) => !isDeepStrictEqual(changed, ops));

  return [
    { name: "as written", attempts: [ops] },
    { name: "at the lowest price", attempts: attemptsOf(PRICES, [() => 0, () => 1]) },
    { name: "with the highest payment", attempts: attemptsOf(PAYMENTS, raises) },
    { name: "with the largest quantity", attempts: attemptsOf(QUANTITIES, raises) },
  ];
}

function changeFields(record: object, fields: RegExp, change: Change, isInside: boolean): object {
  const entries = Object.entries(record).map(([name, value]) => {
    const isChosen = (isInside || fields.test(name)) && !FIXED.test(name);
    return [name, changeValue(value, fields, change, isChosen)];
  });
  return Object.fromEntries(entries);
}

function changeValue(value: unknown, fields: RegExp, change: Change, isChosen: boolean): unknown {
  if (typeof value === "number") return isChosen ? change(value) : value;
  if (Array.isArray(value)) return value.map((it) => changeValue(it, fields, change, isChosen));

  const isRecord = typeof value === "object" && value !== null && !(value instanceof Uint8Array);
  return isRecord ? changeFields(value, fields, change, isChosen) : value;
}
