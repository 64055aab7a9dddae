import { must, type Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import type { AppliedBlock } from "../../../src/engine/engine.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import { readAll } from "../../../src/store/store.ts";
import { load, STORIES } from "../../stories/files.ts";
import { runStory } from "../../stories/run.ts";
import { Ledger, type Sent } from "../../support/ledger.ts";
import type { StateEntries } from "./model.ts";
import { Oracle } from "./oracle.ts";

const TIMERS_MAX = 10_000;

/** A ledger that passes every block to the oracle. */
class StoryLedger extends Ledger {
  readonly violations: string[] = [];
  private readonly state: StateEntries = { all: (space) => readAll(this.store, space) };
  private readonly oracle = new Oracle({
    chainId: this.chain.chainId,
    genesis: this.state,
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
    this.violations.push(...this.oracle.compare(this.state));
    return applied;
  }
}

test.each(STORIES)("A-9 L-22 the oracle agrees with story %s", (file) => {
  const ledgers: StoryLedger[] = [];
  const failure = runStory(load(file), load, undefined, (options) => {
    const ledger = new StoryLedger(options);
    ledgers.push(ledger);
    return ledger;
  });
  expect(failure).toBeUndefined();
  expect(ledgers.flatMap((it) => it.violations)).toEqual([]);
});
