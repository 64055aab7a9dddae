/**
 * N-83: submits a transaction until its outcome is known. After any failure, the same signed bytes are sent to
 * the next node, so a retry can never execute twice.
 *
 * N-154: a node that has seen the bytes can pass them on, whatever it responds. With a trust point, the submitter
 * therefore reports only outcomes that are proven, and rejections that it can check by itself.
 */

import type { TransactionStatus } from "@touchmark/api";
import { bytesToHex, decode, type Height, isRejection, must, type Txid } from "@touchmark/core";
import { envelopeSchema, REFUSALS, registry } from "@touchmark/state";
import { ApiError, ClientError, isTrustError } from "../errors.ts";
import type { Api, Wait } from "../http/api.ts";
import { backoffMs, type RetryTimer, systemTimer } from "../http/backoff.ts";
import { withTimeout } from "../http/light-api.ts";
import { LightClient, type LightOptions } from "../light/light-client.ts";
import { proveOutcome } from "../light/outcomes.ts";
import { type TrustPoint, withSharedStore } from "../light/trust-point.ts";
import { budgetWaitText, readSenderStorage } from "./sender-storage.ts";
import { type Defect, defectOf, type SignedTransaction } from "./transaction.ts";

export interface Outcome {
  /**
   * `received` occurs only if the caller did not wait for finality. `rejected` means that the bytes have a defect,
   * so that they can never execute on this chain.
   */
  readonly kind: TransactionStatus | "rejected";
  readonly txid: Txid;
  /** Why the transaction did not execute. */
  readonly code: string | undefined;
  readonly title: string | undefined;
  /** The height of the block that contains the transaction. */
  readonly height: Height | undefined;
  /** False if the outcome is only a node's claim. */
  readonly isVerified: boolean;
}

export interface SubmitOptions {
  readonly wait?: Wait;
  /** How many nodes to send to at once. With more nodes, the transaction may be ordered earlier. */
  readonly spread?: number;
  readonly signal?: AbortSignal;
  /** After this long, throw OUTCOME_PENDING with the txid. */
  readonly timeoutMs?: number;
}

export interface SubmitterOptions {
  /** The nodes in order of preference. */
  readonly apis: readonly Api[];
  /** From `trustGenesis`. Without it, outcomes are not verified. */
  readonly trusted?: TrustPoint | undefined;
  readonly light?: LightOptions;
  readonly retryTimer?: RetryTimer;
}

const TIMEOUT_MS = 120_000;
/** These take at least five seconds, in which the default budget earns a small transaction. */
const OVER_BUDGET_ROUNDS = 7;

export function refusalTitle(code: string | undefined): string | undefined {
  return REFUSALS.find((it) => it.code === code)?.message;
}

/** N-154: whether signing the same operations again cannot make them execute twice. */
export function isSafeToSignAgain({ kind, code, isVerified }: Omit<Outcome, "txid">): boolean {
  // After REPLAYED, a twin with the same `at` may have executed. After WRONG_CHAIN, another chain may execute it.
  return isVerified && kind !== "ok" && kind !== "received" && code !== "REPLAYED" && code !== "WRONG_CHAIN";
}

interface Node {
  readonly api: Api;
  readonly light: LightClient | undefined;
}

/** The result of sending to one node. */
type Attempt = Outcome | ApiError | ClientError;

interface Submission {
  readonly transaction: SignedTransaction;
  readonly wait: Wait;
  readonly signal: AbortSignal;
}

export class Submitter {
  private readonly nodes: readonly Node[];
  private readonly chainId: string | undefined;
  private readonly retryTimer: RetryTimer;

  constructor({ apis, trusted, light, retryTimer = systemTimer }: SubmitterOptions) {
    if (apis.length === 0) throw new ClientError("ADDRESS_INVALID", "empty node list");
    const shared = trusted && withSharedStore(trusted);
    this.nodes = apis.map((api) => ({ api, light: shared && new LightClient(api, shared, light) }));
    this.chainId = trusted?.chainId;
    this.retryTimer = retryTimer;
  }

  async submit(
    transaction: SignedTransaction,
    { wait = "final", spread = 1, signal, timeoutMs = TIMEOUT_MS }: SubmitOptions = {},
  ): Promise<Outcome> {
    const { chainId, nodes } = this;
    // A malicious node could forward these bytes to the other chain, so it must not see them.
    if (chainId !== undefined && transaction.chainId !== chainId) {
      const title = `The transaction is for chain ${transaction.chainId}, expected ${chainId}`;
      return rejected(transaction, { code: "WRONG_CHAIN", title });
    }
    const submission = { transaction, wait, signal: withTimeout(signal, timeoutMs) };
    const width = Math.min(Math.max(1, spread), nodes.length);
    /** Consecutive failed rounds, and consecutive claims that the bytes can never execute. */
    let [failures, denials] = [0, 0];
    let cause: Error | undefined;
    const overBudget = new Set<Node>();
    for (let from = 0; !submission.signal.aborted && denials < nodes.length; from += width) {
      const selected = Array.from({ length: width }, (_, i) =>
        must(nodes[(from + i) % nodes.length], "node"),
      );
      const attempts = await sendToAll(selected, submission);
      const outcome = attempts.find((it) => isSufficient(it, wait));
      if (outcome !== undefined) return outcome;
      const errors = attempts.filter((it) => it instanceof Error);
      cause = errors.findLast((it) => it.code !== "ABORTED") ?? cause;
      // A node that responded with "still pending" has not failed, so reset the backoff.
      failures = errors.length === attempts.length ? failures + 1 : 0;
      denials = attempts.every(isDenial) ? denials + width : 0;
      for (const [i, node] of selected.entries())
        if (isOverBudget(attempts[i])) overBudget.add(node);
        else overBudget.delete(node);
      // A minority of the nodes cannot end the retries, and every node is tried first.
      if (2 * overBudget.size > nodes.length && failures >= Math.max(OVER_BUDGET_ROUNDS, nodes.length))
        throw await budgetError(must([...overBudget][0], "a node"), submission);
      if (denials < nodes.length) await this.backOff(submission, failures, errors);
    }
    throw new ClientError("OUTCOME_PENDING", bytesToHex(transaction.txid), cause?.message, { cause });
  }

  private backOff({ signal }: Submission, failures: number, [error]: readonly Error[]): Promise<void> {
    // Honour Retry-After only if there is no other node to try.
    const retryAfterMs =
      this.nodes.length === 1 && error instanceof ApiError ? error.retryAfterMs : undefined;
    return this.retryTimer.sleep(backoffMs(failures, retryAfterMs, this.retryTimer), signal);
  }
}

/**
 * Retrying these until the transaction expires would only hide the reason. A version's activation may be days
 * away (N-374), and a channel's node keeps rejecting the same credentials (N-492).
 */
const LASTING_ERRORS: ReadonlySet<string> = new Set([
  "VERSION_NOT_ACTIVE",
  "SIGN_IN_REQUIRED",
  "SIGN_IN_DENIED",
  "API_KEY_INVALID",
  "CHAIN_MISMATCH",
]);

function isDenial(attempt: Attempt): boolean {
  if (isTrustError(attempt)) return true;
  return attempt instanceof ApiError && (!attempt.mayExecute || LASTING_ERRORS.has(attempt.code));
}

function isOverBudget(attempt: Attempt | undefined): boolean {
  return attempt instanceof ApiError && attempt.code === "BUDGET_EXCEEDED";
}

/** The wait comes from proven state, which lacks the transactions that a node has accepted but not executed. */
async function budgetError({ api, light }: Node, { transaction, signal }: Submission): Promise<ClientError> {
  const request = decode(envelopeSchema(registry), transaction.bytes);
  const storage =
    light && !isRejection(request) ? await readSenderStorage({ api, light, signal }, request) : undefined;
  const wait = storage && `try again in ${budgetWaitText(storage.waitSeconds)}`;
  return new ClientError("BUDGET_EXCEEDED", bytesToHex(transaction.txid), wait);
}

function isSufficient(attempt: Attempt, wait: Wait): attempt is Outcome {
  return !(attempt instanceof Error) && (wait === "received" || attempt.kind !== "received");
}

function rejected({ txid }: SignedTransaction, defect: Defect): Outcome {
  return { kind: "rejected", txid, ...defect, height: undefined, isVerified: true };
}

/** Sends to all given nodes in parallel, and stops once one delivers the awaited outcome. */
function sendToAll(nodes: readonly Node[], submission: Submission): Promise<readonly Attempt[]> {
  // A single request has no others to cancel, and signals are slow in Node.
  const finished = nodes.length > 1 ? new AbortController() : undefined;
  const signal = finished ? AbortSignal.any([submission.signal, finished.signal]) : submission.signal;
  return Promise.all(
    nodes.map(async (node) => {
      const attempt = await sendTo(node, { ...submission, signal }).catch(expectedError);
      if (isSufficient(attempt, submission.wait)) finished?.abort();
      return attempt;
    }),
  );
}

function expectedError(error: unknown): ApiError | ClientError {
  if (error instanceof ApiError || error instanceof ClientError) return error;
  throw error;
}

async function sendTo(node: Node, submission: Submission): Promise<Attempt> {
  const { transaction, wait, signal } = submission;
  const claim = await node.api.submit(transaction, { wait, signal }).catch(expectedError);
  if (claim instanceof Error) {
    if (claim instanceof ClientError || claim.isRetryable) return claim;
    const defect = defectOf(transaction.bytes);
    if (defect !== undefined) return rejected(transaction, defect);
    return (await prove(node, submission).catch(expectedError).then(outcomeOnly)) ?? claim;
  }
  const { txid, status: kind, height, failure } = claim;
  if (kind === "received" || node.light === undefined)
    return { kind, txid, code: failure?.code, title: failure?.title, height, isVerified: false };
  return (await prove(node, submission)) ?? node.light.unproven(`no proof of the outcome "${kind}"`);
}

/** After a rejection, the node's reason is more useful than a failure to prove an outcome. */
function outcomeOnly(attempt: Attempt | undefined): Outcome | undefined {
  return attempt instanceof Error ? undefined : attempt;
}

async function prove(
  { api, light }: Node,
  { transaction, signal }: Submission,
): Promise<Outcome | undefined> {
  const proven = light && (await proveOutcome(api, light, transaction, { signal }));
  if (proven === undefined) return undefined;
  const { kind, code, height } = proven;
  return { kind, txid: transaction.txid, code, title: refusalTitle(code), height, isVerified: true };
}
