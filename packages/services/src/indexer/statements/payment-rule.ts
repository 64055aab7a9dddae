/** The forms in which a domain declares the payments and sales in its events. */
import type { MovementReason } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import {
  chainSpace,
  type EventName,
  type EventOf,
  type Price,
  SINGLETON_KEY,
  type StateView,
} from "@touchmark/state";

export interface Money {
  readonly currency: string;
  readonly amount: number;
}

export interface Payment extends Money {
  /** A side is absent if money is created or destroyed, or if another event accounts for that side. */
  readonly from?: Id<"acct"> | undefined;
  readonly to?: Id<"acct"> | undefined;
  readonly reason: MovementReason;
  readonly record?: string;
  readonly version?: Id<"vers"> | undefined;
  /** Set if the payee may be unable to read the record that names the payer (L-37). */
  readonly isPayerHidden?: boolean;
}

export type PaymentsOf<Name extends EventName> = (
  event: EventOf<Name>,
  state: StateView,
) => readonly Payment[];

export function money({ currency, amount }: Money): Money {
  return { currency, amount };
}

export function fundOf(state: StateView): Id<"acct"> | undefined {
  return state.get(chainSpace, SINGLETON_KEY)?.fund;
}

/** The amounts of a credit note are negative. */
export interface Sale {
  readonly seller: Id<"acct">;
  readonly version: Id<"vers"> | undefined;
  readonly currency: string;
  /** What the buyer owes for the goods, without shipping and added VAT. Undefined without a visible price. */
  readonly amount: number | undefined;
  /** The seller's share, if it is paid or invoiced on the ledger. */
  readonly earned: number;
}

export function directSale(seller: Id<"acct">, version: Sale["version"], price: NonNullable<Price>): Sale {
  return { seller, version, ...price, earned: price.amount };
}
