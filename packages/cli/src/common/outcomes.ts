/** N-157: prints the outcome of a transaction, with advice that cannot lead to a double payment. */
import { bytesToHex, isRejection, isSafeToSignAgain, type Outcome, readTransaction } from "@touchmark/client";
import { CliError, EXIT } from "./errors.ts";
import { Journal } from "./journal.ts";
import type { Session } from "./session.ts";

export function outcomeRow({ txid, kind, code, title, height }: Outcome) {
  return { txid: bytesToHex(txid), status: kind, height, code, reason: title };
}

/** Throws unless the transaction succeeded or the caller did not wait for it. */
export function printOutcome(
  { out, isJson }: Session,
  outcome: Outcome & { readonly isResent?: boolean },
): void {
  const { kind, isVerified: isProven, isResent } = outcome;
  out.record({ ...outcomeRow(outcome), ...(isJson ? { isProven, isResent } : {}) });
  if (isResent === true)
    out.note("An earlier run of this command signed this transaction. Nothing new was signed.");
  if (kind === "received")
    out.note("The transaction is not final yet. `touchmark tx get TXID` shows its outcome.");
  else if (kind !== "rejected") out.verification(isProven);
  if (kind !== "ok" && kind !== "received") throw failureOf(outcome);
}

const FAILURE_MESSAGES: Partial<Record<Outcome["kind"], string>> = {
  failed: "the ledger refused the transaction",
  expired: "the transaction expired before it was ordered",
};

function failureOf(outcome: Outcome): CliError {
  const { kind, code = "FAILED" } = outcome;
  const message = FAILURE_MESSAGES[kind] ?? "the transaction is invalid";
  return new CliError(code, EXIT.refused, message, adviceAfter(outcome));
}

function adviceAfter(outcome: Outcome): string {
  const details =
    outcome.kind === "failed"
      ? ` \`touchmark tx get ${bytesToHex(outcome.txid)} --json\` shows details.`
      : "";
  if (isSafeToSignAgain(outcome)) return `It will never execute, so it is safe to sign a new one.${details}`;
  if (outcome.code === "WRONG_CHAIN" && outcome.isVerified)
    return "Use the genesis and the nodes of the transaction's chain.";
  if (outcome.isVerified)
    return "Another transaction with the same `at` was ordered. Check what it did before you sign again.";
  return `This is only the node's claim. Run the command again with --trust GENESIS before you sign a new transaction.${details}`;
}

/**
 * Removes a transaction from the pending journal, unless its failure is only a node's claim or its outcome could
 * not be printed. Call this after printing, so that a crash in between makes the next run report the outcome again.
 */
export async function settle({ home, io }: Session, key: string, outcome: Outcome): Promise<void> {
  if ((!outcome.isVerified && outcome.kind !== "ok") || (await io.flush()) !== undefined) return;
  const journal = Journal.pending(home);
  const entry = await journal.get(key);
  const stored = entry && readTransaction(entry.bytes);
  // A concurrent command may have stored a newer transaction under the same key.
  if (stored !== undefined && !isRejection(stored) && bytesToHex(stored.txid) === bytesToHex(outcome.txid))
    await journal.replace(key, entry, undefined);
}
