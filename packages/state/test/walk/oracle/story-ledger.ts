import { must, type Nanos } from "@touchmark/core";
import type { AppliedBlock } from "../../../src/engine/engine.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import { Ledger, type Sent } from "../../support/ledger.ts";
import { Oracle } from "./oracle.ts";

const TIMERS_MAX = 10_000;

/** A ledger that passes every block to the oracle. */
export class StoryLedger extends Ledger {
  readonly violations: string[] = [];
  private readonly oracle = new Oracle({
    chainId: this.chain.chainId,
    genesis: this.store,
    blockTimersMax: TIMERS_MAX,
  });
  private created: Transaction[] = [];

  override transaction(sent: Sent): Transaction {
    const transaction = super.transaction(sent);
    this.created.push(transaction);
    return transaction;
  }

  override block(sent: readonly Sent[], timersUntil?: Nanos): AppliedBlock {
    this.created = [];
    const applied = super.block(sent, timersUntil);
    const { height, receipts } = applied;
    const transactions = this.created.map((it, i) => ({
      transaction: it,
      time: must(sent[i], "a transaction").time,
    }));
    this.violations.push(...this.oracle.observe({ height, horizon: this.now, transactions, receipts }));
    this.violations.push(...this.oracle.compare(this.store));
    return applied;
  }
}
