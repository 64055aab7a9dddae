/** Prints the outcome of a transaction, with advice that cannot lead to a double payment. */
import {
  failureDetails,
  isSafeToSignAgain,
  type Outcome,
  readTransaction,
  TransactionError,
} from "@touchmark/client";
import { Journal } from "@touchmark/client/native";
import { bytesToHex, isRejection } from "@touchmark/core";
import { explainRefusal, StepReceipt, type TaskClient } from "@touchmark/tasks/internal";
import { CliError, EXIT, toCliError } from "../terminal/errors.ts";
import { withInvocation } from "./invocation.ts";
import type { Session } from "./session.ts";

export function outcomeRow({ txid, kind, code, title, height }: Outcome) {
  return { txid: bytesToHex(txid), status: kind, height, code, reason: title };
}

/** Prints a transaction's outcome. Throws unless it succeeded or the caller did not wait for it. */
export async function printOutcome(
  session: Session,
  outcome: Outcome & { readonly isResent?: boolean },
): Promise<void> {
  const { out, isJson } = session;
  const { kind, isVerified: isProven, isResent } = outcome;
  const ids = await createdIds(session, outcome);
  const created = ids.length === 0 ? undefined : ids.join(" ");
  out.record({ ...outcomeRow(outcome), ...(isJson ? { created: ids, isProven, isResent } : { created }) });

  if (isResent === true) {
    out.note("An earlier run of this command signed this transaction. Nothing new was signed.");
  }
  if (kind === "received") {
    out.note("The transaction is not final yet. `touchmark chain tx get TXID` shows its outcome.");
  } else if (kind !== "rejected") {
    out.verification(isProven);
  }

  if (kind !== "ok" && kind !== "received") throw await explainFailure(session, outcome);
}

/** The outcome is already known, so a failure to read its events must not change the exit code. */
async function createdIds(session: Session, { kind, txid }: Outcome): Promise<readonly string[]> {
  const light = kind === "ok" ? await session.light() : undefined;
  if (light === undefined) return [];
  try {
    const receipt = await StepReceipt.read(session.api, light, txid);
    const { transaction } = await session.api.transaction(txid);
    return transaction === undefined ? [] : receipt.createdIds(transaction.signature);
  } catch (error) {
    if (toCliError(error) === undefined) throw error;
    return [];
  }
}

const FAILURE_MESSAGES: Partial<Record<Outcome["kind"], string>> = {
  failed: "the ledger refused the transaction",
  expired: "the transaction expired before it was ordered",
};

/** Explains to its sender, whose identity `client` has, why the ledger refused a transaction. */
export async function refusalError(
  { api }: Session,
  client: TaskClient,
  outcome: Outcome,
): Promise<CliError> {
  const error = await explainRefusal(
    client,
    new TransactionError(outcome, await failureDetails(api, outcome)),
  );

  // These commands take operations, so the error names the one that failed.
  const subject = error.operation === undefined ? "" : `the ledger refused ${error.operation}: `;
  return new CliError(error.code, EXIT.refused, subject + error.message, error.advice, error);
}

async function explainFailure(session: Session, outcome: Outcome): Promise<CliError> {
  const { kind, code = "FAILED" } = outcome;
  if (kind === "failed" && isSafeToSignAgain(outcome)) {
    const { message, advice, cause } = await withInvocation(session, {}, (cli) =>
      refusalError(session, cli.client, outcome),
    );
    return new CliError(code, EXIT.refused, message, `${advice}\n${adviceAfter(outcome)}`, cause);
  }
  const message = FAILURE_MESSAGES[kind] ?? "the transaction is invalid";
  return new CliError(code, EXIT.refused, message, adviceAfter(outcome));
}

function adviceAfter(outcome: Outcome): string {
  const details =
    outcome.kind === "failed" ? ` \`touchmark chain tx get ${bytesToHex(outcome.txid)}\` shows details.` : "";
  if (isSafeToSignAgain(outcome)) return `It will never execute, so it is safe to sign a new one.`;
  if (outcome.code === "WRONG_CHAIN" && outcome.isVerified) {
    return "Use the genesis and the nodes of the transaction's chain.";
  }
  if (outcome.isVerified) {
    return "Another transaction with the same `at` was ordered. Check what it did before you sign again.";
  }
  return `This is only the node's claim. Run the command again with --trust GENESIS before you sign a new transaction.${details}`;
}

/**
 * Removes a transaction from the pending journal, unless its failure is only a node's claim or its outcome could
 * not be printed. Call this after printing, so that a crash in between makes the next run report the outcome again.
 */
export async function settle({ journalHome, io }: Session, key: string, outcome: Outcome): Promise<void> {
  if ((!outcome.isVerified && outcome.kind !== "ok") || (await io.flush()) !== undefined) return;
  const journal = Journal.pending(journalHome);
  const entry = await journal.get(key);
  const stored = entry && readTransaction(entry.bytes);
  // A concurrent command may have stored a newer transaction under the same key.
  if (stored !== undefined && !isRejection(stored) && bytesToHex(stored.txid) === bytesToHex(outcome.txid)) {
    await journal.replace(key, entry, undefined);
  }
}
