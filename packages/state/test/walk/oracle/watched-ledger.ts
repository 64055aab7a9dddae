import { Amount, addNanos, DAY, must, Nanos, Quantity } from "@touchmark/core";
import { expect } from "vitest";
import type { Named } from "../../../src/engine/registry.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import { readAll } from "../../../src/store/store.ts";
import { codeOf, Ledger, type LedgerOptions, type Sent } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import type { Leaves, ObservedBlock } from "./observed-block.ts";
import { Oracle } from "./oracle.ts";

/** A ledger whose every block is shown to the oracle. */
export class WatchedLedger extends Ledger {
  readonly leaves: Leaves = { all: (space) => readAll(this.store, space) };
  readonly oracle: Oracle;
  readonly codes = new Set<string>();
  private made: Transaction[] = [];

  constructor(options: LedgerOptions & { readonly blockTimersMax: number }) {
    super(options);
    const { blockTimersMax } = options;
    this.oracle = new Oracle({ chainId: this.chain.chainId, genesis: this.leaves, blockTimersMax });
  }

  override transaction(sent: Sent): Transaction {
    const transaction = super.transaction(sent);
    this.made.push(transaction);
    return transaction;
  }

  /** A block, as the oracle is to see it. */
  observed(sent: readonly Sent[], horizon: Nanos): ObservedBlock {
    this.made = [];
    const { height, receipts } = this.block(sent, horizon);
    const times = sent.map((it) => it.time);
    const transactions = this.made.map((transaction, i) => ({ transaction, time: must(times[i], "a time") }));
    for (const it of receipts) this.codes.add(`${it.kind} ${codeOf(it)}`);
    return { height, horizon, transactions, receipts };
  }

  /** A block, and all that the oracle has against it. */
  watch(sent: readonly Sent[], horizon: Nanos): readonly string[] {
    const block = this.observed(sent, horizon);
    return [...this.oracle.observe(block), ...this.oracle.compare(this.leaves)];
  }
}

export const PEOPLE = ["Sue", "Cy", "Mia"] as const;

export function registration(producedAt: Nanos, quantity: Quantity): Named {
  const goods = { class: "PA12", unit: "g", programme: undefined, bestBefore: undefined };
  return { kind: "lot.register", ...goods, quantity, producedAt, digest: digestOf("sheet") };
}

/** Money and lots for everybody to begin with. */
export function begin(ledger: WatchedLedger): void {
  const amount = Amount.of(1_000);
  const until = addNanos(ledger.now, Nanos.of(30n * DAY));
  const time = addNanos(ledger.now, Nanos.of(1n));
  const mints = PEOPLE.map((it) => ({
    kind: "currency.mint",
    currency: "EUR",
    to: ledger.id(it),
    amount: Amount.of(5),
  }));
  const sent: readonly Sent[] = [
    {
      by: "Att",
      time,
      ops: [{ kind: "currency.attest", currency: "EUR", amount, until, digest: digestOf("report") }],
    },
    { by: "Iss", time, ops: mints },
    { by: "Sue", time, ops: [9, 5, 1].map((it) => registration(time, Quantity.of(it))) },
  ];
  expect(ledger.watch(sent, time)).toEqual([]);
}
