/** Compares the bank's closing balance with the currency's supply. */
import { must } from "@touchmark/core";
import { currencies, supplies } from "@touchmark/state";
import type { Entry } from "./entry.ts";
import { type IssuerLedger, isPaused } from "./ledger.ts";
import type { BankStore } from "./store.ts";
import { WithdrawalStore } from "./withdrawal-store.ts";

function total(entries: readonly Entry[], includes: (entry: Entry) => boolean): number {
  return entries.filter(includes).reduce((sum, it) => sum + (it.amount ?? 0), 0);
}

/** The amounts are in minor units. */
export async function reconcile(ledger: Pick<IssuerLedger, "get">, store: BankStore) {
  const { supply } = must(await ledger.get(supplies, store.currency), "the supply");
  const { attested } = must(await ledger.get(currencies, store.currency), "the currency");
  const queued = store.entries("new");
  const inReview = store.entries("review");
  const { balance } = store;
  const creditsNotMinted = total(
    [...queued, ...inReview],
    (it) => it.kind === "credit" || it.kind === "return",
  );
  const debitsNotBurned = total(queued, (it) => it.kind === "debit" && it.hold !== undefined);
  return {
    amounts: {
      bankBalance: balance?.amount,
      supply,
      creditsNotMinted,
      debitsNotBurned,
      /** The issuer's own money in the account. If it is negative, the issuer must pay in the difference. */
      surplus: balance && balance.amount - supply - creditsNotMinted + debitsNotBurned,
      attestedReserves: attested,
      withdrawalsAtBank: new WithdrawalStore(store.db).sentAmount(),
    },
    statementDate: balance?.date,
    entriesQueued: queued.length,
    entriesToReview: inReview.length,
    isPaused: await isPaused(ledger, store),
  };
}
