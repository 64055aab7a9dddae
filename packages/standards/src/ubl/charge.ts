/** What the ledger charges under an invoice or a settled order. */
import type { CurrencyFormat } from "@touchmark/client/text";
import type { Nanos } from "@touchmark/core";

export interface LedgerParty {
  readonly id: string;
  /** The proven name. It includes a short id unless the name is unique. */
  readonly name: string;
}

/** Amounts are in minor units, and include any VAT. */
export interface Charge {
  /** The id of the ledger's invoice or order. */
  readonly id: string;
  readonly order: string;
  readonly issuedAt: Nanos;
  readonly dueAt: Nanos | undefined;
  readonly deliveredAt: Nanos | undefined;
  readonly seller: LedgerParty;
  readonly buyer: LedgerParty;
  /** Set if one participant other than the seller holds the whole claim. */
  readonly payee: LedgerParty | undefined;
  /** A debt from an advance or from recourse, not a sale. */
  readonly isFinancial: boolean;
  readonly item: { readonly name: string; readonly version: string | undefined; readonly quantity: number };
  readonly currency: CurrencyFormat;
  /** What was deducted from the item's price to give `total`. */
  readonly allowances: readonly { readonly reason: string; readonly amount: number }[];
  readonly total: number;
  readonly paid: number;
  /** The tax rate that a rate-card order added to its prices. */
  readonly taxBps?: number | undefined;
  readonly paymentTerms: string;
  readonly notes: readonly string[];
}
