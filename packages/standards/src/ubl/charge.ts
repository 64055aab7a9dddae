/** What the ledger charges under an invoice, a settled order or a receipt, or what it credits. */
import type { CurrencyFormat } from "@touchmark/client/text";
import type { Nanos } from "@touchmark/core";

export interface LedgerParty {
  readonly id: string;
  /** The proven name. It includes a short id unless the name is unique. */
  readonly name: string;
}

export interface ChargeLine {
  readonly name: string;
  readonly version: string | undefined;
  readonly quantity: number;
  /** The default is pieces. */
  readonly unit?: string;
  /** The number of the purchase order's line. */
  readonly orderLine?: number;
  /** The agreed price of `per` units, with VAT. */
  readonly price?: { readonly amount: number | bigint; readonly per: number | bigint } | undefined;
  /** The last line needs none, because it is the rest of the total and the allowances. */
  readonly amount?: number | undefined;
}

/** Amounts are in minor units, and include any VAT. */
export interface Charge {
  /** The id of the ledger's record. */
  readonly id: string;
  /** The buyer's order number, or else the order's id. */
  readonly order: string;
  /** Set in a credit note: the id of the charge that it reduces. */
  readonly credits?: string;
  readonly issuedAt: Nanos;
  readonly dueAt: Nanos | undefined;
  readonly deliveredAt: Nanos | undefined;
  readonly seller: LedgerParty;
  readonly buyer: LedgerParty;
  /** Set if one participant other than the seller holds the whole claim. */
  readonly payee: LedgerParty | undefined;
  /** A debt from an advance or from recourse, not a sale. */
  readonly isFinancial: boolean;
  readonly lines: readonly ChargeLine[];
  readonly currency: CurrencyFormat;
  /** What was deducted from the lines to give `total`. */
  readonly allowances: readonly { readonly reason: string; readonly amount: number }[];
  readonly total: number;
  readonly paid: number;
  readonly isPaidOutside?: boolean;
  /** The tax rate that the order added to its prices. */
  readonly taxBps?: number | undefined;
  readonly paymentTerms: string;
  readonly notes: readonly string[];
}
