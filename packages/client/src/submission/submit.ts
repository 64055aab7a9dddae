/**
 * N-83: submits a signed transaction until its outcome is known. After any failure, the same signed bytes are sent to
 * the next node, so a retry can never execute twice. This file never signs. `submit-once.ts` decides when to sign
 * again.
 *
 * One node at a time is asked for the outcome. Up to f other nodes get copies at the same time, where f is the number
 * of faulty validators that the chain tolerates. If the client knows the nodes of f + 1 operators, no node can then
 * hold the transaction back and send its own first.
 *
 * N-154: a node that has seen the bytes can pass them on, whatever it responds. Its error is therefore only a claim.
 * With a trust point, the submitter reports a final outcome only in these cases:
 *
 *   ok, failed   A proven receipt.
 *   expired      A proven receipt, or a proof that no block in the period of validity has the transaction.
 *   rejected     A defect that the client finds in the bytes itself, such as a wrong signature.
 *
 * Without a trust point, the first two are the node's claim, and `isVerified` is false. "received" is always a claim.
 *
 * A denial is a response that a retry is unlikely to change. If all nodes deny the transaction in a row, or time runs
 * out, the submitter throws OUTCOME_PENDING. After that or any other error, the transaction may still execute. A caller
 * that signed the same operations again could then pay twice, so it must do so only if `isSafeToSignAgain` holds.
 */

import { type TransactionStatus, VERSION_REJECTIONS } from "@touchmark/api";
import { faultsTolerated } from "@touchmark/consensus";
import { bytesToHex, decode, type Height, isRejection, must, type Txid } from "@touchmark/core";
import { type LightOptions, type TrustPoint, withSharedStore } from "@touchmark/light";
import { catalog, envelopeSchema, registry } from "@touchmark/state";
import { ApiError, ClientError, isTrustError } from "../errors.ts";
import type { Api, Wait } from "../http/api.ts";
import { backoffMs, type RetryTimer, systemTimer } from "../http/backoff.ts";
import { withTimeout } from "../http/light-api.ts";
import { UPGRADE_PAUSE_MS_MAX } from "../http/upgrade-pause.ts";
import { LightClient } from "../light/light-client.ts";
import { NodeSelector } from "../light/node-selector.ts";
import { proveOutcome } from "../light/outcomes.ts";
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
  readonly signal?: AbortSignal;
  /** After this long, throw OUTCOME_PENDING with the txid. An upgrade that is due adds a minute. */
  readonly timeoutMs?: number;
}

export interface SubmitterOptions {
  /** The nodes in order of preference. To prevent front-running, list those of at least f + 1 operators. */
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
  return catalog.refusals.find((it) => it.code === code)?.message;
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

/** The copies of one transaction. Each node gets at most one, so retries do not multiply the load. */
class Copies {
  private readonly transaction: SignedTransaction;
  private readonly finished = new AbortController();
  private readonly signal: AbortSignal;
  private readonly accepted = new Map<Node, Promise<boolean>>();

  constructor({ transaction, signal }: Submission) {
    this.transaction = transaction;
    this.signal = AbortSignal.any([signal, this.finished.signal]);
  }

  /** Sends to the first `count` nodes at once, and replaces each one that fails with the next. Never rejects. */
  async send(nodes: readonly Node[], count: number): Promise<void> {
    const remaining = nodes.values();
    const sendOne = async (): Promise<void> => {
      for (const node of remaining) if (this.signal.aborted || (await this.sendOnce(node))) return;
    };
    await Promise.all(Array.from({ length: count }, sendOne));
  }

  cancel(): void {
    this.finished.abort();
  }

  private sendOnce(node: Node): Promise<boolean> {
    const { transaction, signal } = this;
    const isAccepted =
      this.accepted.get(node) ??
      node.api.submit(transaction, { wait: "received", signal }).then(
        () => true,
        () => false,
      );
    this.accepted.set(node, isAccepted);
    return isAccepted;
  }
}

export class Submitter {
  private readonly nodes: readonly Node[];
  /** Undefined without a trust point. */
  private readonly selector: NodeSelector | undefined;
  private readonly chainId: string | undefined;
  private readonly retryTimer: RetryTimer;

  constructor({ apis, trusted, light, retryTimer = systemTimer }: SubmitterOptions) {
    if (apis.length === 0) throw new ClientError("ADDRESS_INVALID", "empty node list");
    const shared = trusted && withSharedStore(trusted);
    this.nodes = apis.map((api) => ({ api, light: shared && new LightClient(api, shared, light) }));
    this.selector = shared && NodeSelector.of({ apis, trusted: shared, light });
    this.chainId = trusted?.chainId;
    this.retryTimer = retryTimer;
  }

  async submit(
    transaction: SignedTransaction,
    { wait = "final", signal, timeoutMs = TIMEOUT_MS }: SubmitOptions = {},
  ): Promise<Outcome> {
    const { chainId, nodes } = this;
    // A malicious node could forward these bytes to the other chain, so it must not see them.
    if (chainId !== undefined && transaction.chainId !== chainId) {
      const title = `The transaction is for chain ${transaction.chainId}, expected ${chainId}`;
      return rejected(transaction, { code: "WRONG_CHAIN", title });
    }
    const submission = { transaction, wait, signal: withTimeout(signal, timeoutMs + this.pauseMs) };
    // Signals are slow in Node, and a single node needs no further one.
    const copies = nodes.length > 1 ? new Copies(submission) : undefined;
    try {
      return await this.tryInTurn(submission, copies);
    } finally {
      copies?.cancel();
    }
  }

  /** N-377: the extra time that a transaction signed now may need, because the nodes are about to restart. */
  get pauseMs(): number {
    return this.nodes.some((it) => it.api.upgradePause.isNear) ? UPGRADE_PAUSE_MS_MAX : 0;
  }

  /** The trusted set may be absent or out of date, so every listed node counts as a possible validator. */
  private get f(): number {
    const { nodes } = this;
    return faultsTolerated(Math.max(nodes.length, nodes[0]?.light?.trusted.validators.length ?? 0));
  }

  /** N-164: a node that is behind would report the outcome late, so the current ones come first. */
  private async rankedNodes(signal: AbortSignal): Promise<readonly Node[]> {
    const { nodes, selector } = this;
    if (selector?.hasChoice !== true) return nodes;

    const ranking = await selector.rank(signal);
    return nodes.toSorted((a, b) => ranking.indexOf(a.api) - ranking.indexOf(b.api));
  }

  /** One node at a time reports the outcome, so the caller's next read from its preferred node includes it. */
  private async tryInTurn(submission: Submission, copies: Copies | undefined): Promise<Outcome> {
    const { transaction, wait, signal } = submission;
    const nodes = await this.rankedNodes(signal);
    const f = copies === undefined ? 0 : this.f;

    /** Consecutive failed rounds, and consecutive claims that the bytes can never execute. */
    let failures = 0;
    let denials = 0;
    let cause: Error | undefined;
    const overBudget = new Set<Node>();
    for (let at = 0; !signal.aborted && denials < nodes.length; at = (at + 1) % nodes.length) {
      const node = must(nodes[at], "node");
      const sending = sendTo(node, submission).catch(expectedError);
      const others = [...nodes.slice(at + 1), ...nodes.slice(0, at)];
      const copying = copies?.send(others, f);

      const attempt = await sending;
      const error = attempt instanceof Error ? attempt : undefined;
      if (!(attempt instanceof Error) && (wait === "received" || attempt.kind !== "received")) {
        // "Received" has no proof, so it must not cancel the copies.
        if (attempt.kind === "received") await copying;
        return attempt;
      }

      // This node may lack the transaction, so another takes its place before the backoff.
      this.selector?.demote(node.api);
      void copies?.send(others, f + 1);

      if (error !== undefined && error.code !== "ABORTED") cause = error;
      // A node that responded with "still pending" has not failed, so reset the backoff.
      failures = error === undefined ? 0 : failures + 1;
      denials = isDenial(attempt, node) ? denials + 1 : 0;
      if (isOverBudget(attempt)) overBudget.add(node);
      else overBudget.delete(node);

      // A minority of the nodes cannot end the retries, and every node is tried first.
      const isMajorityOverBudget = 2 * overBudget.size > nodes.length;
      if (isMajorityOverBudget && failures >= Math.max(OVER_BUDGET_ROUNDS, nodes.length)) {
        throw await budgetError(must([...overBudget][0], "a node"), submission);
      }

      if (denials < nodes.length) await this.backOff(submission, failures, error);
    }

    throw new ClientError("OUTCOME_PENDING", bytesToHex(transaction.txid), cause?.message, { cause });
  }

  private backOff({ signal }: Submission, failures: number, error: Error | undefined): Promise<void> {
    // Honour Retry-After only if there is no other node to try.
    const retryAfterMs =
      this.nodes.length === 1 && error instanceof ApiError ? error.retryAfterMs : undefined;
    return this.retryTimer.sleep(backoffMs(failures, retryAfterMs, this.retryTimer), signal);
  }
}

/** Retrying these until the transaction expires would only hide the reason (N-378, N-492). */
const LASTING_ERRORS: ReadonlySet<string> = new Set([
  "CLIENT_OUTDATED",
  "SIGN_IN_REQUIRED",
  "SIGN_IN_DENIED",
  "API_KEY_INVALID",
  "CHAIN_MISMATCH",
]);

function isDenial(attempt: Attempt, { api }: Node): boolean {
  if (!(attempt instanceof Error)) return false;
  if (isTrustError(attempt) || LASTING_ERRORS.has(attempt.code)) return true;
  // N-374: the activation of the version that has this operation may be days away.
  if (VERSION_REJECTIONS.includes(attempt.code) && !api.upgradePause.isNear) return true;
  return attempt instanceof ApiError && !attempt.mayExecute;
}

function isOverBudget(attempt: Attempt): boolean {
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

function rejected({ txid }: SignedTransaction, defect: Defect): Outcome {
  return { kind: "rejected", txid, ...defect, height: undefined, isVerified: true };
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
  if (kind === "received" || node.light === undefined) {
    return { kind, txid, code: failure?.code, title: failure?.title, height, isVerified: false };
  }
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
