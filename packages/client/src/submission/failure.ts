/** Explains why a transaction did not succeed. */

import { detailText } from "@touchmark/api";
import { bytesToHex, type Txid } from "@touchmark/core";
import { catalog, type Op, type RefusalRecord } from "@touchmark/state";
import { ApiError, ClientError, type Suggestion } from "../errors.ts";
import type { Api } from "../http/api.ts";
import { type Outcome, refusalTitle } from "./submit.ts";

export interface FailureDetails {
  /** The name of the refused operation. */
  readonly operation: string | undefined;
  readonly details: Readonly<Record<string, string>>;
}

/** `txid` is undefined if a preview found the refusal, so that nothing was signed. */
type FailedOutcome = Omit<Outcome, "txid"> & { readonly txid: Txid | undefined };

/** The transaction was refused, rejected or expired. The outcome is proven, but the details are the node's. */
export class TransactionError extends Error {
  override readonly name = "TransactionError";
  readonly outcome: FailedOutcome;
  readonly code: string;
  readonly operation: string | undefined;
  readonly details: FailureDetails["details"];
  /** What to do next. */
  advice: string;
  /** The task that removes the cause. */
  fix: Suggestion | undefined;

  constructor(outcome: FailedOutcome, { operation, details }: FailureDetails) {
    super(
      outcome.title ??
        (outcome.txid ? `transaction ${bytesToHex(outcome.txid)} failed` : "the transaction would fail"),
    );
    this.outcome = outcome;
    this.code = outcome.code ?? "FAILED";
    this.operation = operation;
    this.details = details;
    this.advice = catalog.refusals.find((it) => it.code === outcome.code)?.advice ?? "";
  }
}

/** The error for a refusal that a preview of these operations found. */
export function previewError(ops: readonly Op[], { code, opIndex, data }: RefusalRecord): TransactionError {
  return unsignedError(code, {
    operation: opIndex === undefined ? undefined : ops[opIndex]?.kind,
    details: Object.fromEntries(data.map((it) => [it.name, detailText(it)])),
  });
}

/** The error for a refusal that proven state shows before anything is signed. */
export function unsignedError(code: string, details: FailureDetails): TransactionError {
  return new TransactionError(
    { kind: "failed", txid: undefined, code, title: refusalTitle(code), height: undefined, isVerified: true },
    details,
  );
}

const NO_DETAILS: FailureDetails = { operation: undefined, details: {} };

/** Asks the node for the details of a refusal. They only explain it, so it is no error if the node has none. */
export async function failureDetails(
  api: Pick<Api, "transaction">,
  { kind, code, txid }: Outcome,
): Promise<FailureDetails> {
  if (kind !== "failed") return NO_DETAILS;
  try {
    const { failure, transaction } = await api.transaction(txid);
    if (failure === undefined || failure.code !== code) return NO_DETAILS;
    const operation = failure.opIndex === undefined ? undefined : transaction?.ops[failure.opIndex]?.kind;
    return { operation, details: Object.fromEntries(failure.details.map((it) => [it.name, it.value])) };
  } catch (error) {
    if (error instanceof ApiError || error instanceof ClientError) return NO_DETAILS;
    throw error;
  }
}
