/** Reads and plants a participant's record together with its usage counts. */
import { type Id, must } from "@touchmark/core";
import {
  type AccountUsage,
  accountUsage,
  countBalances,
  type Participant,
  participants,
  type StateView,
  usageOf,
} from "@touchmark/engine";
import type { TestChain } from "./chain.ts";

export type Account = Participant & AccountUsage & { readonly balances: number };

export function accountOf(state: StateView, id: Id<"acct">): Account {
  return {
    ...must(state.get(participants, id), "a participant"),
    ...usageOf(state, id),
    balances: countBalances(state, id),
  };
}

export function plantAccount(ledger: TestChain, id: Id<"acct">, changes: Partial<Account>): void {
  const {
    openObjects,
    balances: _,
    dependents,
    ...participant
  } = { ...accountOf(ledger.view, id), ...changes };
  ledger.plant(participants, id, participant);
  ledger.plant(accountUsage, id, { openObjects, dependents });
}
