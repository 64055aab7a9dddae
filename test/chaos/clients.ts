/** Submits transactions through the real client, with proven outcomes, and records everything in the history. */
import {
  type Outbox,
  type OutboxEntry,
  type Outcome,
  op,
  type SignedTransaction,
  type SubmitOptions,
  Submitter,
  submitOnce,
  TransactionBuilder,
} from "@touchmark/client";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { Amount, bytesToHex, Duration, MILLISECOND, must, Nanos, Prng, SECOND } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { signerNamed } from "../support/memory-chain.ts";
import { CURRENCY } from "./genesis.ts";
import type { ChainName, Effect, Intent } from "./history.ts";
import type { Host } from "./host.ts";
import { ignoreRequestError, type Network } from "./network.ts";

/** Long enough to outlast a round of faults on a slow host. */
const VALID_FOR = Duration.of(200n * SECOND);
/** After this long, the client repeats its request with the same idempotency key. */
const ATTEMPT_MS = 20_000;
const PAYMENT_MAX = 1_000;

interface Request {
  readonly chain: ChainName;
  readonly signer: string;
  readonly ops: readonly Op[];
  readonly effect?: Effect;
  /** The validity of the first transaction. If it expires, the client must prove that before it signs again. */
  readonly firstValidFor?: Duration | undefined;
  /** Sends to all nodes at once, so that a node that is down costs no time. */
  readonly isUrgent?: boolean;
  /** A refusal that is not a failure of the run. */
  readonly mayFailWith?: string;
}

export function fromNow(duration: bigint): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND + duration);
}

export class Clients {
  readonly random: Prng;
  /** The signed transactions by idempotency key. A real client keeps them on disk. */
  readonly journal = new Map<string, OutboxEntry>();
  /** The highest height at which a client has seen a transaction. */
  readonly heights = { main: 0, channel: 0 };
  private readonly network: Network;
  private readonly submitters = new Map<string, Submitter>();
  private readonly outbox: Outbox = {
    get: (key) => Promise.resolve(this.journal.get(key)),
    // Each key has one caller, so the comparison cannot fail.
    replace: (key, _, entry) => Promise.resolve(this.journal.set(key, entry).has(key)),
  };

  constructor(network: Network) {
    this.network = network;
    this.random = new Prng(network.plan.seed);
  }

  /** A payment between two random accounts. */
  payment(chain: ChainName): Request {
    const { accounts, idOf } = this.network.genesis[chain];
    const [from = "", to = ""] = this.random.shuffle(accounts);
    const amount = Amount.of(this.random.between(1, PAYMENT_MAX));
    const ops = [op("pay.transfer", { to: idOf(to), currency: CURRENCY, amount })];
    return { chain, signer: from, ops, effect: { kind: "pay", from, to, amount } };
  }

  /** Makes a payment that only a new block can finalise. */
  async probe(chain: ChainName): Promise<void> {
    await this.run({ ...this.payment(chain), isUrgent: true });
  }

  newIntent({ chain, ops, effect = { kind: "none" } }: Request): Intent {
    const { intents } = this.network.history;
    const intent = { id: `${ops[0]?.kind} #${intents.length + 1}`, chain, effect, txids: [] };
    intents.push(intent);
    return intent;
  }

  /** Repeats a request until it has executed. Throws if the ledger refuses it. */
  async run(request: Request, intent = this.newIntent(request)): Promise<Outcome & { bytes: Uint8Array }> {
    const { network, outbox } = this;
    const submitter = { submit: this.submit.bind(this, request) };
    const once = { key: intent.id, ops: request.ops, sign: () => this.sign(request, intent) };
    const options = { timeoutMs: ATTEMPT_MS, signal: network.failed };
    const outcome = await network.until(
      `the outcome of ${intent.id} on the ${request.chain} chain`,
      async () => {
        const result = await submitOnce({ outbox, submitter }, once, options);
        return result.kind !== "expired" && result;
      },
    );
    const { bytes } = must(this.journal.get(intent.id), "the signed transaction");
    if (outcome.kind === "ok" || outcome.code === request.mayFailWith) return { ...outcome, bytes };
    throw new Error(`${intent.id} was refused with ${outcome.code}`);
  }

  /** Sends a request to one node and never again, so it reaches the chain only if that node keeps it. */
  async sendOnce(request: Request, host: Host): Promise<void> {
    const { network } = this;
    const [transaction, sentAt] = [this.sign(request, this.newIntent(request)), Date.now()];
    const response = await network
      .api(host)
      .submit(transaction, { wait: "received" })
      .catch(ignoreRequestError);
    if (response === undefined) return;
    const [chain, txid] = [request.chain, bytesToHex(transaction.txid)];
    network.history.acknowledgements.push({ chain, txid, outcome: "received", node: host.name, sentAt });
  }

  private sign(
    { chain, signer, ops, firstValidFor = VALID_FOR }: Request,
    { txids }: Intent,
  ): SignedTransaction {
    const { chainId } = this.network.genesis[chain].trusted;
    const validFor = txids.length === 0 ? firstValidFor : VALID_FOR;
    const transaction = new TransactionBuilder({ chainId, signer: signerNamed(signer), validFor }).build(
      ...ops,
    );
    txids.push(bytesToHex(transaction.txid));
    return transaction;
  }

  private async submit(request: Request, transaction: SignedTransaction, options?: SubmitOptions) {
    const { chain } = request;
    const sentAt = Date.now();
    const finished = new AbortController();
    const signal = AbortSignal.any([finished.signal, ...(options?.signal ? [options.signal] : [])]);
    const attempts = this.submittersFor(request).map((it) => it.submit(transaction, { ...options, signal }));
    // If every attempt fails, the first error is thrown.
    const outcome = await Promise.any(attempts)
      .catch(() => Promise.race(attempts))
      .finally(() => finished.abort());
    const { kind, height } = outcome;
    const txid = bytesToHex(transaction.txid);
    this.network.history.acknowledgements.push({ chain, txid, outcome: kind, height, sentAt });
    this.heights[chain] = Math.max(this.heights[chain], height ?? 0);
    return outcome;
  }

  /** Starts at a random node, and fails over to the others. An urgent request waits at every node instead. */
  private submittersFor(request: Request): readonly Submitter[] {
    const nodes = this.network.nodes(request.chain);
    if (request.isUrgent === true)
      return nodes.filter((it) => !it.isPaused).map((it) => this.submitterOf(request, [it]));
    const first = this.random.below(nodes.length);
    return [this.submitterOf(request, [...nodes.slice(first), ...nodes.slice(0, first)])];
  }

  private submitterOf({ chain, signer }: Request, hosts: readonly Host[]): Submitter {
    const { network, submitters } = this;
    const key = [chain === "channel" ? signer : "", ...hosts.map((it) => it.name)].join();
    const [apis, { trusted }] = [hosts.map((it) => network.api(it, signer)), network.genesis[chain]];
    const submitter = submitters.get(key) ?? new Submitter({ apis, trusted, light: NATIVE_CRYPTO });
    submitters.set(key, submitter);
    return submitter;
  }
}
