/**
 * N-83: submits a transaction until its outcome is known. After a timeout, an invalid response or an overload
 * error, the same signed bytes are sent to the next node, so a retry can never execute twice.
 *
 * One node's rejection does not decide the outcome if another node may already have accepted the bytes. The
 * submitter then polls until the transaction is in a block or has expired.
 */
import { defaultParams } from "@touchmark/consensus";
import { bytesToHex, isRejection, must, type Txid } from "@touchmark/core";
import type { TransactionStatus } from "./api-schemas.ts";
import { backoffMs, type RetryTimer, systemTimer } from "./backoff.ts";
import { ApiError, ClientError } from "./errors.ts";
import type { Api, Wait } from "./http.ts";
import { readTransaction, type SignedTransaction } from "./transaction.ts";

export type Outcome =
  /** The status on the chain. It is `received` only if the caller did not wait for finality. */
  | {
      readonly kind: TransactionStatus;
      readonly txid: Txid;
      /** The refusal code, if the transaction failed. */
      readonly code: string | undefined;
      readonly title: string | undefined;
    }
  /** No node accepted the transaction, so it will never execute. */
  | { readonly kind: "rejected"; readonly txid: Txid; readonly error: ApiError };

export interface SubmitOptions {
  readonly wait?: Wait;
  /** How many nodes to send to at once. With more nodes, the transaction may be ordered earlier. */
  readonly spread?: number;
  readonly signal?: AbortSignal;
  /**
   * Set if the bytes may have been sent before, for example by a process that crashed. A rejection then does
   * not prove that the transaction failed.
   */
  readonly isResend?: boolean;
  /** After this long, throw OUTCOME_PENDING with the txid. */
  readonly timeoutMs?: number;
}

export interface SubmitterOptions {
  /** The nodes in order of preference. */
  readonly apis: readonly Api[];
  readonly retryTimer?: RetryTimer;
}

const TIMEOUT_MS = 120_000;
/** O-2: the maximum validity period of a transaction. */
const VALIDITY_MAX = defaultParams(1).ttl;

/** The result of sending to one node. */
type AttemptResult =
  | { readonly kind: "outcome"; readonly outcome: Exclude<Outcome, { kind: "rejected" }> }
  | { readonly kind: "rejected"; readonly error: ApiError }
  | { readonly kind: "unknown"; readonly retryAfterMs: number | undefined; readonly cause: unknown };

interface Submission {
  readonly transaction: SignedTransaction;
  readonly wait: Wait;
  readonly signal: AbortSignal;
}

export class Submitter {
  private readonly apis: readonly Api[];
  private readonly retryTimer: RetryTimer;

  constructor({ apis, retryTimer = systemTimer }: SubmitterOptions) {
    if (apis.length === 0) throw new ClientError("ADDRESS_INVALID", "empty node list");
    this.apis = apis;
    this.retryTimer = retryTimer;
  }

  async submit(
    transaction: SignedTransaction,
    { wait = "final", spread = 1, signal, isResend = false, timeoutMs = TIMEOUT_MS }: SubmitOptions = {},
  ): Promise<Outcome> {
    const timeout = AbortSignal.timeout(timeoutMs);
    const submission = {
      transaction,
      wait,
      signal: signal === undefined ? timeout : AbortSignal.any([timeout, signal]),
    };
    const width = Math.min(Math.max(1, spread), this.apis.length);
    let mayBeAccepted = isResend;
    let failures = 0;
    let cause: unknown;
    for (let nodeIndex = 0; !submission.signal.aborted; nodeIndex += width) {
      const results = await this.sendToAll(submission, this.selectNodes(nodeIndex, width));
      const sufficient = results.find((it) => it.kind === "outcome" && isSufficient(it.outcome, wait));
      if (sufficient?.kind === "outcome") return sufficient.outcome;
      if (results.some((it) => it.kind !== "rejected")) mayBeAccepted = true;
      const rejection = results.find((it) => it.kind === "rejected");
      if (rejection !== undefined) {
        if (!mayBeAccepted) return { kind: "rejected", txid: transaction.txid, error: rejection.error };
        return await this.pollOutcome(submission);
      }
      const unknowns = results.filter((it) => it.kind === "unknown");
      cause = unknowns.at(-1)?.cause ?? cause;
      // A node that responded with "still pending" has not failed, so reset the backoff.
      failures = unknowns.length === results.length ? failures + 1 : 0;
      await this.backOff(submission, failures, unknowns);
    }
    throw pendingError(transaction, cause);
  }

  /** Selects `width` nodes round-robin, starting at `from`. */
  private selectNodes(from: number, width: number): readonly Api[] {
    return Array.from({ length: width }, (_, i) => must(this.apis[(from + i) % this.apis.length], "node"));
  }

  /** Sends to all given nodes in parallel, and stops once one reports the awaited status. */
  private async sendToAll(submission: Submission, apis: readonly Api[]): Promise<readonly AttemptResult[]> {
    const finished = new AbortController();
    const signal = AbortSignal.any([submission.signal, finished.signal]);
    return await Promise.all(
      apis.map(async (api) => {
        const results = await sendTo(api, { ...submission, signal });
        if (results.kind === "outcome" && isSufficient(results.outcome, submission.wait)) finished.abort();
        return results;
      }),
    );
  }

  private async backOff(
    { signal }: Submission,
    failures: number,
    unknowns: readonly { readonly retryAfterMs: number | undefined }[],
  ): Promise<void> {
    const retryAfters = unknowns.flatMap((it) => (it.retryAfterMs === undefined ? [] : [it.retryAfterMs]));
    // Honour Retry-After only if there is no other node to try.
    const retryAfterMs =
      this.apis.length === 1 && retryAfters.length > 0 ? Math.min(...retryAfters) : undefined;
    await this.retryTimer.sleep(backoffMs(failures, retryAfterMs, this.retryTimer), signal);
  }

  /** Polls for the outcome of a transaction that one node rejected and another may have accepted. */
  private async pollOutcome(submission: Submission): Promise<Outcome> {
    const { transaction, signal } = submission;
    let cause: unknown;
    for (let at = 0; !signal.aborted; at++) {
      try {
        const outcome = await lookUp(must(this.selectNodes(at, 1)[0], "node"), submission);
        if (outcome !== undefined && isSufficient(outcome, submission.wait)) return outcome;
      } catch (error) {
        cause = error;
      }
      await this.retryTimer.sleep(
        backoffMs(Math.floor(at / this.apis.length), undefined, this.retryTimer),
        signal,
      );
    }
    throw pendingError(transaction, cause);
  }
}

function isSufficient({ kind }: { readonly kind: TransactionStatus }, wait: Wait): boolean {
  return wait === "received" || kind !== "received";
}

function pendingError({ txid }: SignedTransaction, cause: unknown): ClientError {
  return new ClientError("OUTCOME_PENDING", bytesToHex(txid), undefined, { cause });
}

async function sendTo(api: Api, { transaction, wait, signal }: Submission): Promise<AttemptResult> {
  try {
    const { txid, status, failure } = await api.submit(transaction, { wait, signal });
    return { kind: "outcome", outcome: { kind: status, txid, code: failure?.code, title: failure?.title } };
  } catch (error) {
    // OUTCOME_PRUNED means that the node no longer remembers the transaction, which may have executed.
    if (error instanceof ApiError && !error.isRetryable && error.code !== "OUTCOME_PRUNED")
      return { kind: "rejected", error };
    const retryAfterMs = error instanceof ApiError ? error.retryAfterMs : undefined;
    if (error instanceof ApiError || error instanceof ClientError)
      return { kind: "unknown", retryAfterMs, cause: error };
    throw error;
  }
}

/**
 * Looks up a transaction. The node's horizon is read first. If the horizon is past `validUntil` and the node
 * then does not find the transaction, the transaction has expired.
 */
async function lookUp(
  api: Api,
  { transaction, signal }: Submission,
): Promise<Exclude<Outcome, { kind: "rejected" }> | undefined> {
  const { txid, validUntil } = transaction;
  const { horizon, prunedUntil } = await api.status({ signal });
  try {
    const { status, failure } = await api.transaction(txid, { signal });
    return { kind: status, txid, code: failure?.code, title: failure?.title };
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== "TRANSACTION_NOT_FOUND") throw error;
    // N-49: "not found" proves nothing if the node pruned blocks that could hold the transaction.
    const isCovered = prunedUntil === undefined || prunedUntil <= validUntil - VALIDITY_MAX;
    const isExpired = horizon !== undefined && horizon > validUntil && isCovered;
    return isExpired ? { kind: "expired", txid, code: undefined, title: undefined } : undefined;
  }
}

/** Durable storage for signed transactions, by idempotency key. */
export interface Outbox {
  get(key: string): Promise<Uint8Array | undefined>;
  /** Replaces the stored value atomically. It must be durable when the promise resolves. */
  put(key: string, bytes: Uint8Array): Promise<void>;
}

export interface IdempotentRequest {
  readonly key: string;
  readonly sign: () => Promise<SignedTransaction>;
}

interface SubmitOnceServices {
  readonly outbox: Outbox;
  readonly submitter: Submitter;
}

/**
 * N-124: submits a transaction at most once per idempotency key, even across crashes. The signed bytes are
 * stored before they are sent, and a repeated call resends them. A new transaction is signed only after the
 * stored one has expired or been refused by the ledger.
 */
export async function submitOnce(
  { outbox, submitter }: SubmitOnceServices,
  { key, sign }: IdempotentRequest,
  options: SubmitOptions = {},
): Promise<Outcome> {
  const stored = await outbox.get(key);
  if (stored !== undefined) {
    const previous = readTransaction(stored);
    if (isRejection(previous)) throw new ClientError("TRANSACTION_INVALID", key, `${previous}`);
    const outcome = await submitter.submit(previous, { ...options, isResend: true });
    if (outcome.kind !== "expired" && outcome.kind !== "failed") return outcome;
  }
  const transaction = await sign();
  await outbox.put(key, transaction.bytes);
  return await submitter.submit(transaction, options);
}
