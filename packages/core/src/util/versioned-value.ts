/** L-1020: a value that later ledger versions change, such as a price, a limit or a permission. */
import { assert } from "./errors.ts";

class VersionedValue<T> {
  /** In ascending order. */
  readonly changes: readonly { readonly from: number; readonly value: T }[];
  readonly first: T;

  constructor(first: T, later: Readonly<Record<number, T>>) {
    this.first = first;
    // JavaScript lists integer keys in ascending order.
    this.changes = Object.entries(later).map(([from, value]) => ({ from: Number(from), value }));
    assert(
      this.changes.every(({ from }) => Number.isInteger(from) && from > 1),
      "a value can change only from version 2 on",
    );
  }
}

/** A plain value is the same in every version. */
export type Versioned<T> = T | VersionedValue<T>;

/** `versioned(8, { 2: 12 })` is 8 in version 1, and 12 from version 2 on. */
export function versioned<T>(first: T, later: Readonly<Record<number, T>>): VersionedValue<T> {
  return new VersionedValue(first, later);
}

export function valueAt<T>(declared: Versioned<T>, version: number): T {
  if (!(declared instanceof VersionedValue)) return declared;
  let value = declared.first;
  for (const change of declared.changes) if (change.from <= version) value = change.value;
  return value;
}

type Plain<T> = T extends VersionedValue<infer Value> ? Value : T;
export type ValuesAt<T> = { readonly [Name in keyof T]: Plain<T[Name]> };

/** A copy in which each property has its value of this version. */
export function valuesAt<T extends object>(declared: T, version: number): ValuesAt<T>;
export function valuesAt(declared: object, version: number): object {
  return Object.fromEntries(Object.entries(declared).map(([name, it]) => [name, valueAt(it, version)]));
}
