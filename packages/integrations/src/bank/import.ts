/** Turns a bank's file into entries. It needs no ledger, and one file is one database transaction. */
import { readFileSync, statSync } from "node:fs";
import { InputError, inputErrorFrom } from "@touchmark/client";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import { type Digest, portableHasher, utf8ToBytes } from "@touchmark/core";
import {
  BANK_DECIMALS,
  type BankAmount,
  type BankFile,
  type BankStatement,
  type BankTransaction,
  type Rejection,
  readBankFile,
  requireBankFileSize,
  toMinorUnits,
} from "@touchmark/standards/bank";
import { findPayInReferences, holdOfPayment } from "@touchmark/tasks/internal/payments";
import type { ImportedEntry, ReviewReason } from "./entry.ts";
import type { BankSettings } from "./settings.ts";
import type { BankStore } from "./store.ts";

export type ImportAccount = Pick<BankSettings, "iban" | "ownAccounts"> & CurrencyFormat;

interface ImportResult {
  readonly added: number;
  /** The entries that an earlier file had. */
  readonly known: number;
  /** The statements that were ignored, because they are for another account or currency. */
  readonly otherAccounts: number;
}

export function readBankPath(path: string): BankFile {
  try {
    requireBankFileSize(path, statSync(path).size);
    return readBankFile(path, readFileSync(path));
  } catch (cause) {
    if (cause instanceof InputError) throw cause;
    throw inputErrorFrom(cause, `cannot read ${path}`, "Check the file's name and permissions.");
  }
}

/**
 * BK-1: the ledger stores some of these digests, so their inputs must never change. They have no secret, which could
 * be lost, and no name or account of a payer.
 */
function digestOf(...parts: readonly (string | number | undefined)[]): Digest {
  return portableHasher.sha256(utf8ToBytes(JSON.stringify(["touchmark/bank-entry", ...parts])));
}

function minorUnitsOf(amount: BankAmount, { code, decimals }: CurrencyFormat): number | undefined {
  return amount.currency === code ? toMinorUnits(amount, decimals) : undefined;
}

function kindOf({ isCredit, isReversal }: BankTransaction): ImportedEntry["kind"] {
  if (isCredit) return isReversal ? "return" : "credit";
  return isReversal ? "reversal" : "debit";
}

function reasonOf(it: BankTransaction, references: number, isWithdrawal: boolean): ReviewReason | undefined {
  if (it.isUnsplitBatch) return "batch";
  // BK-5: a bank need not mark a direct debit. Its creditor can be the withdrawal's own, so the IBAN proves nothing.
  if (isWithdrawal) return it.isTransfer ? undefined : "transfer-unconfirmed";
  if (it.isReversal) return "reversed";
  if (!it.isCredit) return "unexpected-debit";
  if (it.bankReference === undefined) return "no-bank-reference";
  if (references === 0) return "unmatched";
  return references > 1 ? "ambiguous" : undefined;
}

/** Shows all decimals that the bank has sent, without trailing zeros. */
function formatBankAmount({ value, currency }: BankAmount): string {
  const digits = `${value}`.padStart(BANK_DECIMALS + 1, "0");
  const decimal = digits.replace(new RegExp(`.{${BANK_DECIMALS}}$`), ".$&");
  return `${decimal.replace(/\.?0+$/, "")} ${currency}`;
}

/** `repeats` counts the entries of the statement that look the same, which are separate payments. */
function entryOf(
  account: ImportAccount,
  statement: BankStatement,
  transaction: BankTransaction,
  repeats: Map<string, number>,
): ImportedEntry {
  const { bankReference, bookingDate, remittance } = transaction;
  const kind = kindOf(transaction);
  const references = findPayInReferences(remittance);

  // Others choose the ids of a credit and of a direct debit. Only the issuer's own transfer, or its return, has its id.
  const isOwnTransfer = (kind === "debit" || kind === "return") && !transaction.isDirectDebit;
  const paymentId = isOwnTransfer ? transaction.paymentIds.find(holdOfPayment) : undefined;

  const source =
    bankReference === undefined ? [undefined, statement.id] : [bankReference, transaction.detail];
  const { value, currency } = transaction.amount;
  const content = JSON.stringify([source, kind, `${value}`, currency, bookingDate, references, paymentId]);
  const repeat = repeats.get(content) ?? 0;
  repeats.set(content, repeat + 1);
  const id = digestOf("entry", account.iban, content, repeat);
  const byReference = bankReference === undefined ? id : digestOf("credit", account.iban, ...source);

  const amount = minorUnitsOf(transaction.amount, account);
  return {
    id,
    // A withdrawal can come back only once, whatever references the bank uses.
    creditId: kind === "return" && paymentId !== undefined ? digestOf("return", paymentId) : byReference,
    kind,
    amount,
    shownAmount: amount === undefined ? formatBankAmount(transaction.amount) : formatMoney(amount, account),
    bookingDate,
    bankReference,
    details: transaction.details,
    reference: references.length === 1 ? references[0] : undefined,
    hold: paymentId === undefined ? undefined : holdOfPayment(paymentId),
    reason:
      amount === undefined ? "amount" : reasonOf(transaction, references.length, paymentId !== undefined),
    partyName: transaction.partyName,
    partyAccount: transaction.partyAccount,
    remittance: remittance.join(" ") || undefined,
  };
}

/** Returns whether each entry was new. */
function importStatement(
  store: BankStore,
  account: ImportAccount,
  statement: BankStatement,
  isFinal: boolean,
): readonly boolean[] {
  const { closingBalance, sequence, transactions } = statement;
  const balance = closingBalance && minorUnitsOf(closingBalance, account);
  if (isFinal && closingBalance !== undefined && balance !== undefined) {
    store.recordBalance(balance, closingBalance.date, sequence);
  }

  const booked = new Map<string, number>();
  const pending = new Map<string, number>();
  return transactions.flatMap((transaction) => {
    if (transaction.amount.value === 0n) return [];

    const entry = entryOf(account, statement, transaction, transaction.isBooked ? booked : pending);
    const { id, creditId, kind, reference, amount, hold, partyAccount = "" } = entry;
    if (!isFinal || !transaction.isBooked) {
      const isShown = kind === "credit" && reference !== undefined && amount !== undefined;
      return isShown ? [store.addNotice(creditId, reference, amount)] : [];
    }

    const isNew = store.add(entry);
    const isOwn = reference === undefined && hold === undefined && account.ownAccounts.includes(partyAccount);
    if (isNew && isOwn) store.settle(id, "dismissed");
    return [isNew];
  });
}

function importRejection(
  store: BankStore,
  { id: paymentId, reasons, isConclusive }: Rejection,
): readonly boolean[] {
  const hold = holdOfPayment(paymentId);
  if (hold === undefined) return [];

  const id = digestOf("rejection", paymentId, ...reasons);
  const isNew = store.add({
    id,
    creditId: id,
    kind: "rejection",
    hold,
    details: 1,
    shownAmount: "",
    remittance: reasons.join(" "),
    amount: undefined,
    bookingDate: undefined,
    bankReference: undefined,
    reference: undefined,
    partyName: undefined,
    partyAccount: undefined,
    reason: isConclusive ? undefined : "rejection-unclear",
  });
  return [isNew];
}

export function importBankFile(store: BankStore, account: ImportAccount, file: BankFile): ImportResult {
  const statements = file.kind === "pain.002" ? [] : file.statements;
  const own = statements.filter(
    (it) => it.account === account.iban && (it.currency ?? account.code) === account.code,
  );
  const results = store.db.transaction(() =>
    file.kind === "pain.002"
      ? file.rejections.flatMap((it) => importRejection(store, it))
      : own.flatMap((it) => importStatement(store, account, it, file.kind === "camt.053")),
  );
  const added = results.filter(Boolean).length;
  return { added, known: results.length - added, otherAccounts: statements.length - own.length };
}
