import { must, type Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import type { AppliedBlock } from "../../../src/engine/engine.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import { readAll } from "../../../src/store/store.ts";
import { load, STORIES } from "../../stories/files.ts";
import { runStory } from "../../stories/run.ts";
import { Ledger, type Sent } from "../../support/ledger.ts";
import type { Leaves } from "./observed-block.ts";
import { Oracle } from "./oracle.ts";

const TIMERS_MAX = 10_000;

/** A ledger whose oracle sees whatever is sent to it. */
class OverseenLedger extends Ledger {
  readonly faults: string[] = [];
  private readonly leaves: Leaves = { all: (space) => readAll(this.store, space) };
  private readonly oracle = new Oracle({
    chainId: this.chain.chainId,
    genesis: this.leaves,
    blockTimersMax: TIMERS_MAX,
  });
  private made: Transaction[] = [];

  override transaction(sent: Sent): Transaction {
    const transaction = super.transaction(sent);
    this.made.push(transaction);
    return transaction;
  }

  override block(sent: readonly Sent[], timersUntil?: Nanos): AppliedBlock {
    this.made = [];
    const applied = super.block(sent, timersUntil);
    const { height, receipts } = applied;
    const transactions = this.made.map((it, i) => ({ transaction: it, time: must(sent[i], "it").time }));
    this.faults.push(...this.oracle.observe({ height, horizon: this.now, transactions, receipts }));
    this.faults.push(...this.oracle.compare(this.leaves));
    return applied;
  }
}

test.each(STORIES)("A-9 L-22 the oracle finds what the story tells: %s", (file) => {
  const ledgers: OverseenLedger[] = [];
  const told = runStory(load(file), load, undefined, (options) => {
    const ledger = new OverseenLedger(options);
    ledgers.push(ledger);
    return ledger;
  });
  expect(told).toBeUndefined();
  expect(ledgers.flatMap((it) => it.faults)).toEqual([]);
});
