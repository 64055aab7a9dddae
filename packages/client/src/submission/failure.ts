/** Explains why a transaction did not succeed. */

import { bytesToHex } from "@touchmark/core";
import { REFUSALS } from "@touchmark/state";
import { ApiError, ClientError, type Suggestion } from "../errors.ts";
import type { Api } from "../http/api.ts";
import type { Outcome } from "./submit.ts";

export interface FailureDetails {
  /** The name of the refused operation. */
  readonly operation: string | undefined;
  readonly details: Readonly<Record<string, string>>;
}

/** The transaction was refused, rejected or expired. The outcome is proven, but the details are the node's. */
export class TransactionError extends Error {
  override readonly name = "TransactionError";
  readonly outcome: Outcome;
  readonly code: string;
  readonly operation: string | undefined;
  readonly details: FailureDetails["details"];
  /** What to do next. */
  readonly advice: string;
  /** The task that removes the cause. */
  fix: Suggestion | undefined;

  constructor(outcome: Outcome, { operation, details }: FailureDetails) {
    super(outcome.title ?? `transaction ${bytesToHex(outcome.txid)} failed`);
    this.outcome = outcome;
    this.code = outcome.code ?? "FAILED";
    this.operation = operation;
    this.details = details;
    this.advice = REFUSALS.find((it) => it.code === outcome.code)?.advice ?? "";
  }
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
