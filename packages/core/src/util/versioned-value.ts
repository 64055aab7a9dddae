/** L-1020: a value that later ledger versions change, such as a price, a limit or a permission. */
import { assert } from "./errors.ts";

export class VersionedValue<T> {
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
