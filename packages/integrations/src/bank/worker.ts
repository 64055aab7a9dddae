/** Moves money between the bank's files and the ledger. */
import { TransactionError } from "@touchmark/client";
import { bytesToKey } from "@touchmark/core";
import type { Bank } from "./bank.ts";
import { EntryProcessor } from "./entries.ts";
import { shortEntryId } from "./entry.ts";
import { importInbox } from "./inbox.ts";
import { requireNotPaused } from "./ledger.ts";
import { processWithdrawal } from "./withdrawals.ts";

export class BankWorker {
  private readonly bank: Bank;
  /** The credits that wait for reserves. They cost no reads until the reserves cover them. */
  private readonly waiting = new Set<string>();

  constructor(bank: Bank) {
    this.bank = bank;
  }

  /** Does all the work that is due. A refused transaction stops only its own item, and is thrown at the end. */
  async runOnce(): Promise<void> {
    const { bank } = this;
    const { store, withdrawals, ledger } = bank;
    importInbox(store, bank.account, bank.log);
    if (withdrawals.removeUnusedPayouts() > 0) store.db.eraseDeleted();
    const [requested, entries] = [withdrawals.unprocessed(), store.entries("new")];
    if (requested.length + entries.length === 0) return;
    await requireNotPaused(ledger, store);
    const refusals: TransactionError[] = [];
    const keepRefusal = (error: unknown): void => {
      if (!(error instanceof TransactionError)) throw error;
      refusals.push(error);
    };
    for (const it of requested) await processWithdrawal(bank, it).catch(keepRefusal);
    const processor = new EntryProcessor(bank);
    const available = this.waiting.size === 0 ? 0 : await processor.available();
    for (const entry of entries) {
      const key = bytesToKey(entry.id);
      if (this.waiting.has(key) && (entry.amount ?? 0) > available) continue;
      const isWaiting = (await processor.process(entry).catch(keepRefusal)) === false;
      if (isWaiting && !this.waiting.has(key))
        bank.log.warn(`The bank entry ${shortEntryId(entry)} waits until the attested reserves cover it.`);
      if (isWaiting) this.waiting.add(key);
      else this.waiting.delete(key);
    }
    store.db.eraseDeleted();
    if (refusals[0] !== undefined) throw refusals[0];
  }
}
