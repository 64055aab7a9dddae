import type { Nanos } from "@touchmark/core";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import type { Keyspace } from "../../../src/store/keyspace.ts";

/** A block as everybody sees it: what was ordered, and what came of it. */
export interface ObservedBlock {
  readonly height: number;
  /** Timers due up to here run in this block. */
  readonly horizon: Nanos;
  readonly transactions: readonly { readonly transaction: Transaction; readonly time: Nanos }[];
  /** Of transactions and timers, as they ran. */
  readonly receipts: readonly Receipt[];
}

/** Every leaf of a keyspace. */
export interface Leaves {
  all<K, V>(space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]>;
}
