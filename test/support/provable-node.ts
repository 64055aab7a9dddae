/** A real API and executor with real certificates, whose blocks and clock the test controls. */

import type { FeedEvent } from "@touchmark/api";
import {
  Api,
  type Outbox,
  type OutboxEntry,
  op,
  type SignedTransaction,
  Submitter,
  TransactionBuilder,
} from "@touchmark/client";
import {
  readVerifiedEvents,
  type TrustPoint,
  trustGenesis,
  type VerifiedFeedOptions,
} from "@touchmark/client/light";
import { isValidatorKey } from "@touchmark/consensus";
import { Amount, DAY, decode, isRejection, MILLISECOND, must, SECOND, toJson } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import type { Op } from "@touchmark/state";
import { balances, genesisSchema, validUntilOf } from "@touchmark/state";
import { onTestFinished, vi } from "vitest";
import { certify } from "../../packages/light/test/signed-chain.ts";
import { signerOf, validatorName } from "../../packages/node/test/execution/test-chain.ts";
import { onFileFinished } from "../../packages/node/test/execution/threads.ts";
import {
  advanceTime,
  GENESIS,
  startNode,
  type TestNode,
  type TestNodeOptions,
  txidOf,
} from "../../packages/services/test/api/node.ts";

const genesis = decode(genesisSchema, GENESIS);
if (isRejection(genesis)) throw new Error(`invalid test genesis: ${genesis}`);

export const GENESIS_JSON = toJson(genesisSchema, genesis);
export const NATIVE = { hasher: nativeHasher, verifier: nativeVerifier };
// Each test moves the chain past the time of the worker's earlier tests, which can exceed any trust period.
const { expiry: _, ...withoutExpiry } = trustGenesis(GENESIS_JSON, NATIVE);
export const TRUSTED: TrustPoint = withoutExpiry;
/** Retries at once, but lets a response or an abort arrive first. */
export const NO_DELAY = {
  sleep: () => new Promise<void>((resolve) => setImmediate(resolve)),
  random: () => 0,
};

const VALIDATORS = [0, 1, 2, 3]
  .map((index) => signerOf(validatorName(index)))
  .map((signer) => ({ signer, key: must([signer.publicKey].find(isValidatorKey), "a validator key") }))
  .sort((a, b) => Buffer.compare(a.key, b.key));

export class ProvableNode {
  readonly node: TestNode;
  readonly api: Api;
  /** While false, the node rejects every submission with OUTSIDE_WINDOW. Otherwise each one gets a block. */
  accepts = true;

  private constructor(node: TestNode) {
    this.node = node;
    this.api = new Api({ url: node.url });
  }

  /** `Date.now()` follows the chain's time until the test ends. */
  static async start(options: TestNodeOptions = {}): Promise<ProvableNode> {
    return await (await ProvableNode.create(options)).beginTest();
  }

  /** Returns a function like `start`, which gives all tests of the file the same node. */
  static sharedInFile(): () => Promise<ProvableNode> {
    const onFinished = onFileFinished();
    let shared: Promise<ProvableNode> | undefined;
    return async () => {
      shared ??= ProvableNode.create({ onFinished });
      return await (await shared).beginTest();
    };
  }

  private static async create(options: TestNodeOptions): Promise<ProvableNode> {
    const node = await startNode(options);
    const { loop, chain, server } = node;
    loop.final = (height, { block }) => {
      const { stateRoot } = must(chain.outcome(height), "an outcome");
      const ledger = { chainId: loop.builder.start.chain.chainId, hasher: nativeHasher };
      server.finality.final(height, certify({ epoch: 0, height, by: VALIDATORS, stateRoot, chain: ledger }));
      vi.setSystemTime(Number(block.timersUntil / MILLISECOND));
      return Promise.resolve();
    };
    const admit = loop.submit.bind(loop);
    let queue: Promise<unknown> = Promise.resolve();
    loop.submit = (transactions) => {
      const results = queue.then(async () => {
        const admitted = await admit(transactions);
        if (loop.waiting.size > 0) await loop.commit();
        return admitted;
      });
      queue = results;
      return results;
    };
    return new ProvableNode(node);
  }

  private async beginTest(): Promise<this> {
    const { loop, chain } = this.node;
    this.accepts = true;
    loop.submitOverride = (bytes) => {
      const txid = txidOf(bytes);
      // O-2: consensus orders a txid at most once.
      if (chain.receipt(txid) !== undefined) return { status: "received", txid };
      const isOpen = this.accepts && (validUntilOf(bytes) ?? 0n) >= loop.builder.nextTime;
      return isOpen ? undefined : { status: "rejected", code: "OUTSIDE_WINDOW" };
    };
    vi.useFakeTimers({ toFake: ["Date"], now: Number(loop.builder.nextTime / MILLISECOND) });
    onTestFinished(() => void vi.useRealTimers());
    // A process never lowers `at`, so the chain must pass the time at which any earlier test signed.
    const { at } = this.sign(this.transfer(1));
    await this.advance(Number((at - loop.builder.nextTime + DAY) / SECOND));
    return this;
  }

  async advance(seconds: number): Promise<void> {
    await advanceTime(this.node.loop, seconds);
  }

  /** A payment to Ben. */
  transfer(amount: number) {
    return op("pay.transfer", {
      to: this.node.loop.builder.idOf("Ben"),
      currency: "EUR",
      amount: Amount.of(amount),
    });
  }

  /** Signs as Ada. The transaction is valid for 30 seconds. */
  sign(...ops: readonly Op[]): SignedTransaction {
    return new TransactionBuilder({ chainId: TRUSTED.chainId, signer: signerOf("Ada") }).build(...ops);
  }

  /** Ben's true balance. */
  get balance(): number {
    const account = this.node.loop.builder.idOf("Ben");
    return this.node.chain.view.get(balances, { account, currency: "EUR" })?.free ?? 0;
  }
}

export function submitterOf(...apis: readonly Api[]): Submitter {
  return new Submitter({ apis, trusted: TRUSTED, light: NATIVE, retryTimer: NO_DELAY });
}

export function memoryOutbox(): Outbox {
  const entries = new Map<string, OutboxEntry>();
  return {
    get: (key) => Promise.resolve(entries.get(key)),
    replace: (key, previous, entry) =>
      Promise.resolve(entries.get(key) === previous && entries.set(key, entry).has(key)),
  };
}

/** Reads verified events until the reader has reached the end of the chain. */
export async function readAll(
  options: Omit<VerifiedFeedOptions, "trusted"> & { readonly trusted?: TrustPoint },
): Promise<readonly FeedEvent[]> {
  const stop = new AbortController();
  let hasFailed = false;
  const onDisconnect = () => {
    hasFailed = true;
  };
  // The reader sleeps after a failure, and at the end of the chain.
  const sleep = () => {
    if (!hasFailed) stop.abort();
    hasFailed = false;
    return Promise.resolve();
  };
  const hooks = { signal: stop.signal, retryTimer: { ...NO_DELAY, sleep }, onDisconnect };
  const events: FeedEvent[] = [];
  for await (const it of readVerifiedEvents({ trusted: TRUSTED, light: NATIVE, ...hooks, ...options }))
    events.push(it);
  return events;
}
