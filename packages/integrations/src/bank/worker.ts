/** Moves money between the bank's files and the ledger. */
import { TransactionError } from "@touchmark/client";
import { bytesToKey } from "@touchmark/core";
import { budgetUsage, CLIENT_LEVEL_MAX, levelAt } from "@touchmark/state";
import type { Bank } from "./bank.ts";
import { EntryProcessor } from "./entries.ts";
import { type Entry, shortEntryId } from "./entry.ts";
import { importInbox } from "./inbox.ts";
import { requireNotPaused } from "./ledger.ts";
import type { Withdrawal } from "./withdrawal-store.ts";
import { processWithdrawal } from "./withdrawals.ts";

/** BK-9: the other half of the budget's burst is kept for deposits. */
const SPARE_LEVEL_MAX = CLIENT_LEVEL_MAX / 2n;

async function hasSpareBudget({ ledger, issuer }: Bank): Promise<boolean> {
  const payer = { account: issuer, by: "session" } as const;
  // L-55: a session uses both the budget of all sessions and its own part of it.
  const usages = await Promise.all(
    [undefined, await ledger.sender()].map((key) =>
      ledger.get(budgetUsage, { payer, isReserve: false, key }),
    ),
  );
  return usages.every((it) => it === undefined || levelAt(it, it.rate, ledger.now()) <= SPARE_LEVEL_MAX);
}

export class BankWorker {
  private readonly bank: Bank;
  /** The credits that wait for reserves. They cost no reads until the reserves cover them. */
  private readonly waiting = new Set<string>();

  constructor(bank: Bank) {
    this.bank = bank;
  }

  /** Does the work that is due. A refused transaction stops only its own item, and is thrown at the end. */
  async runOnce(): Promise<void> {
    const { bank } = this;
    const { store, withdrawals, ledger } = bank;
    await importInbox(bank);
    if (withdrawals.removeUnusedPayouts() > 0) store.db.eraseDeleted();
    const { lastRow } = store;
    const requested = withdrawals.unprocessed(ledger.now());
    const entries = store.entries("new");
    if (requested.length + entries.length === 0) return;
    await requireNotPaused(ledger, store);
    const refusals: TransactionError[] = [];
    const keepRefusal = (error: unknown): void => {
      if (!(error instanceof TransactionError)) throw error;
      refusals.push(error);
    };
    const processor = new EntryProcessor(bank);
    const { urgent, others } = await this.prioritise(processor, requested, entries);
    const process = (it: Entry | Withdrawal) =>
      "kind" in it ? this.processEntry(processor, it) : processWithdrawal(bank, it);
    for (const it of urgent) await process(it).catch(keepRefusal);
    for (const it of others) {
      if (!(await hasSpareBudget(bank))) break;
      await process(it).catch(keepRefusal);
      // A new entry may be a deposit, which the next pass handles first.
      await importInbox(bank);
      if (store.lastRow > lastRow) break;
    }
    store.db.eraseDeleted();
    if (refusals[0] !== undefined) throw refusals[0];
  }

  /** BK-9: only deposits and lost locks (BK-7) are urgent. Anyone can cause the other work at almost no cost. */
  private async prioritise(
    processor: EntryProcessor,
    requested: readonly Withdrawal[],
    all: readonly Entry[],
  ) {
    const { minWithdrawal } = await processor.currency();
    const available = await processor.available();
    const entries = all.filter((it) => !this.waiting.has(bytesToKey(it.id)) || (it.amount ?? 0) <= available);
    const credits = entries.filter((it) => it.kind === "credit");
    return {
      urgent: [
        ...requested.filter((it) => it.status === "sent"),
        ...credits.filter((it) => (it.amount ?? 0) >= minWithdrawal),
      ],
      others: [
        ...entries.filter((it) => it.kind !== "credit"),
        ...requested.filter((it) => it.status !== "sent"),
        ...credits.filter((it) => (it.amount ?? 0) < minWithdrawal),
      ],
    };
  }

  private async processEntry(processor: EntryProcessor, entry: Entry): Promise<void> {
    const key = bytesToKey(entry.id);
    const isWaiting = !(await processor.process(entry));
    if (isWaiting && !this.waiting.has(key)) {
      this.bank.log.warn(`The bank entry ${shortEntryId(entry)} waits until the attested reserves cover it.`);
    }
    if (isWaiting) this.waiting.add(key);
    else this.waiting.delete(key);
  }
}
