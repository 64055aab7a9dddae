/**
 * Turns events into the movements of each account. A movement changes an account's available and held
 * money together, so putting money on hold or releasing it is not one.
 */
import type { Movement } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import type { Named, StateView } from "@touchmark/state";
import { DOMAINS } from "../../domains.ts";
import { combineRules } from "../event-rule.ts";
import type { Payment } from "./payment-rule.ts";

export interface AccountMovement extends Omit<Movement, "height" | "time" | "txid"> {
  readonly account: Id<"acct">;
  /** The design version that earned the money, if the movement is an earning. */
  readonly version?: Id<"vers"> | undefined;
}

const paymentsOf = combineRules(DOMAINS.map((it) => it.payments ?? {}));
export const salesOf = combineRules(DOMAINS.map((it) => it.sales ?? {}));

/** Royalties that a contest withholds leave the payer at once, and reach an author when the contest ends. */
export function movementsOf(events: readonly Named[], state: StateView): readonly AccountMovement[] {
  const movements: AccountMovement[] = [];
  for (const event of events) {
    for (const payment of paymentsOf(event, state)) {
      if (payment.amount !== 0) addMovements(movements, payment);
    }
  }
  return movements;
}

function addMovements(movements: AccountMovement[], payment: Payment): void {
  const { from, to, amount, reason, currency, record, version, isPayerHidden } = payment;
  if (from !== undefined) {
    movements.push({ account: from, amount: -amount, counterparty: to, reason, currency, record });
  }
  const counterparty = isPayerHidden === true ? undefined : from;
  if (to !== undefined) {
    movements.push({ account: to, amount, counterparty, reason, currency, record, version });
  }
}
