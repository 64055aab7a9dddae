/** A booked payment or a rejection, as the server stores it. */
import { bytesToHex, type Digest, type Id } from "@touchmark/core";

/** Why an entry needs the operator, and what to check. */
export const REVIEW_REASONS = {
  unmatched: "The credit has no participant's reference. Find out whose it is, or pay it back.",
  ambiguous: "The credit fits several participants.",
  "no-bank-reference":
    "The bank gave the credit no reference, so an overlapping statement could list it again. Assign it only once.",
  "reference-reused": "Another entry has this bank reference. Assign it only if it is a separate payment.",
  batch: "The details of the batch are missing or do not add up. Ask the bank for a statement with details.",
  amount: "The amount is in another currency, or has more decimals than the currency.",
  reversed: "The bank has reversed a payment. If it was minted, you bear the loss.",
  "account-closed": "The participant has closed its account. Pay the money back.",
  "unexpected-debit": "The debit is not a withdrawal. It may be a bank charge.",
  "transfer-unconfirmed":
    "The entry names a withdrawal, but may be a direct debit. If the bank confirms your own transfer, run `touchmark pay currency honour`. Then dismiss a debit, or assign a return.",
  "withdrawal-mismatch": "The entry does not fit the amount or the status of its withdrawal. Ask the bank.",
  "rejection-unclear":
    "The bank may have rejected only a second copy. If it will not pay, run `touchmark pay currency refund`.",
  "rejection-limit":
    "Today's rejections exceed the daily limit. If the bank confirms this one, run `touchmark pay currency refund`.",
  "daily-limit": "The credit exceeds the daily limit. Send its command to the currency's attestor:",
} as const;
export type ReviewReason = keyof typeof REVIEW_REASONS;

/** A return is a credit that undoes a debit, and a reversal is a debit that undoes a credit. */
export const ENTRY_KINDS = ["credit", "debit", "return", "reversal", "rejection"] as const;

export interface ImportedEntry {
  /** The same in every file that lists this entry. */
  readonly id: Digest;
  /** BK-1: the id under which the ledger mints it. Entries share one if the bank has reused a reference. */
  readonly creditId: Digest;
  readonly kind: (typeof ENTRY_KINDS)[number];
  /** In minor units. Undefined if the currency cannot express it. */
  readonly amount: number | undefined;
  readonly shownAmount: string;
  readonly bookingDate: string | undefined;
  readonly bankReference: string | undefined;
  /** How many details share the bank reference. */
  readonly details: number;
  /** The pay-in reference, if there is exactly one. */
  readonly reference: string | undefined;
  /** The withdrawal that the payment id names. */
  readonly hold: Id<"hold"> | undefined;
  /** Set by the import if the file alone shows that the entry needs a review, and later by the worker. */
  readonly reason: ReviewReason | undefined;
  /** Personal data, which is erased when the entry is done or dismissed. */
  readonly partyName: string | undefined;
  readonly partyAccount: string | undefined;
  readonly remittance: string | undefined;
}

export interface Entry extends ImportedEntry {
  /** The recipient that the operator chose. */
  readonly assignedTo: Id<"acct"> | undefined;
  /** BK-10: the attestor's command, if the entry is in review because it exceeded the daily limit. */
  readonly approval: string | undefined;
}

export const SHORT_ID_DIGITS = 12;

export function shortEntryId({ id }: Entry): string {
  return bytesToHex(id).slice(0, SHORT_ID_DIGITS);
}
