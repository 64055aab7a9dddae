import { Amount, addNanos, DAY, Duration, must, type Nanos, Quantity } from "@touchmark/core";
import { expect } from "vitest";
import type { Named } from "../../../src/engine/registry.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import { codeOf, Ledger, type LedgerOptions, type Sent } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import type { ObservedBlock, StateEntries } from "./model.ts";
import { Oracle } from "./oracle.ts";

/** A test ledger with an oracle attached. */
export class OracleLedger extends Ledger {
  readonly state: StateEntries = this.store;
  readonly oracle: Oracle;
  readonly codes = new Set<string>();
  private created: Transaction[] = [];

  constructor(options: LedgerOptions & { readonly blockTimersMax: number }) {
    super(options);
    const { blockTimersMax } = options;
    this.oracle = new Oracle({ chainId: this.chain.chainId, genesis: this.state, blockTimersMax });
  }

  override transaction(sent: Sent): Transaction {
    const transaction = super.transaction(sent);
    this.created.push(transaction);
    return transaction;
  }

  /** Executes a block and returns it in the form that the oracle takes. */
  execute(sent: readonly Sent[], horizon: Nanos): ObservedBlock {
    this.created = [];
    const { height, receipts } = this.block(sent, horizon);
    const times = sent.map((it) => it.time);
    const transactions = this.created.map((transaction, i) => ({
      transaction,
      time: must(times[i], "a time"),
    }));
    for (const it of receipts) this.codes.add(`${it.kind} ${codeOf(it)}`);
    return { height, horizon, transactions, receipts };
  }

  /** Executes a block and returns the oracle's violations. */
  executeAndCheck(sent: readonly Sent[], horizon: Nanos): readonly string[] {
    const block = this.execute(sent, horizon);
    return [...this.oracle.observe(block), ...this.oracle.compare(this.state)];
  }
}

export const PARTICIPANTS = ["Sue", "Cy", "Mia"] as const;

export function registration(producedAt: Nanos, quantity: Quantity): Named {
  const material = { class: "PA12", unit: "g", programme: undefined, bestBefore: undefined };
  return { kind: "lot.register", ...material, quantity, producedAt, digest: digestOf("sheet") };
}

/** Mints money for the test participants and registers three lots. */
export function seedLedger(ledger: OracleLedger): void {
  const amount = Amount.of(1_000);
  const until = addNanos(ledger.now, Duration.of(30n * DAY));
  const time = addNanos(ledger.now, Duration.of(1n));
  const mints = PARTICIPANTS.map((it) => ({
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
  expect(ledger.executeAndCheck(sent, time)).toEqual([]);
}
