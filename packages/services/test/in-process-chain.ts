/**
 * A chain without consensus in the test's process. The executor, the certificates, the HTTP API, the search index,
 * the file storage and the key custody are real, and use the settings and the data of node homes. Each submission
 * gets its block at once, at the time `Date.now()`.
 */

import { mkdirSync } from "node:fs";
import {
  defaultParams,
  finalDigest,
  isValidatorIndex,
  type SubmitResult,
  validatorsHash,
} from "@touchmark/consensus";
import {
  assert,
  Epoch,
  equalBytes,
  Height,
  MILLISECOND,
  must,
  Nanos,
  SECOND,
  type Signer,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { NodeStatus } from "@touchmark/node/app/node";
import { type OpenedHome, openHome } from "@touchmark/node/config/home";
import type { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import type { OutcomeRecord } from "@touchmark/node/execution/tables";
import { SenderBudgets } from "@touchmark/node/mempool/sender-budgets";
import { RELEASE } from "@touchmark/node/runtime/release";
import { transactionVerifierOf } from "@touchmark/node/verify/verify-transaction";
import {
  allowanceOfSender,
  budgetLevel,
  LEDGER_VERSION,
  refundedBytes,
  type Transaction,
} from "@touchmark/state";
import { vi } from "vitest";
import type { OnFinished } from "../../node/test/execution/threads.ts";
import { apiConfigOf } from "../src/api/api-config.ts";
import type { NodeLink } from "../src/api/node-link.ts";
import { servePeer } from "../src/api/peer-requests.ts";
import { ApiServer } from "../src/api/server.ts";
import { Indexer } from "../src/indexer/indexer.ts";
import { nodeLedger } from "../src/ledger/node-ledger.ts";
import { openExecutor } from "./api/executor.ts";
import { HEALTHY_LIVENESS } from "./healthy-liveness.ts";

/** Environment variables of the nodes, such as `TOUCHMARK_API_CORS_ORIGINS`. */
export type NodeEnv = Readonly<Record<string, string>>;

interface Validator extends OpenedHome {
  readonly signer: Signer;
}

interface Submitted {
  readonly transaction: Transaction;
  readonly bytes: Uint8Array;
}

const INDEX_TIMEOUT_MS = 60_000;
const TIMER_CHECK_INTERVAL_MS = 50;
/** An idle chain adds a block at this interval, so that light clients do not reject its last block as stale. */
const IDLE_INTERVAL = 30n * SECOND;
const TRAFFIC = { bytesIn: 0, bytesOut: 0, framesIn: 0, framesOut: 0, queuedBytes: 0, framesDropped: 0 };

function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

async function openValidator(directory: string, env: NodeEnv): Promise<Validator> {
  const home = await openHome(nodeLedger, directory, {
    flags: {},
    env,
    passphrase: () => Promise.resolve(""),
  });
  assert("sign" in home.validatorKey, "the validator key must be in a file");
  mkdirSync(home.paths.chain, { recursive: true });
  return { ...home, signer: home.validatorKey };
}

export class InProcessChain {
  /** Unexpected errors of the API, and faults of the ledger's handlers. */
  readonly failures: unknown[] = [];
  /** Called after a transaction has succeeded, and before its sender gets a response. */
  onSuccess: (transaction: Transaction) => void = () => undefined;
  private readonly validators: readonly Validator[];
  private readonly executor: BlockExecutor;
  private readonly reader: ChainReader;
  private readonly index: Indexer;
  private readonly budgets: SenderBudgets;
  /** In the order of `validators`. They share the database, but each stores its own files. */
  private readonly servers: ApiServer[] = [];
  private epoch: Epoch;
  private time: Nanos;
  private last: OutcomeRecord | undefined;

  private constructor(validators: readonly Validator[], executor: BlockExecutor, reader: ChainReader) {
    this.validators = validators;
    this.last = reader.outcome(reader.height);
    this.epoch = this.last?.epoch ?? Epoch.of(0);
    this.time = reader.block(reader.height)?.horizon ?? Nanos.of(0n);
    this.executor = executor;
    this.reader = reader;
    executor.onFault = (report) => this.failures.push(report);
    this.budgets = new SenderBudgets({
      registry: nodeLedger.registry,
      chainId: this.chainId,
      params: defaultParams(validators.length),
      ledger: {
        allowanceOf: (sender) => allowanceOfSender(reader.view, sender),
        refundedBytes: (budget) => refundedBytes(reader.view, budget),
        budgetLevel: (budget) => budgetLevel(reader.view, budget, this.time),
      },
      now,
      elapsed: now,
    });
    this.index = new Indexer({
      path: must(validators[0], "a validator").paths.index,
      url: "",
      chainId: this.chainId,
      chain: reader,
      readFile: async (digest, bytesMax) =>
        await this.servers[0]?.service.files.readByDigest(digest, bytesMax),
      onIndexed: () => undefined,
      log: (level, _, fields) => void (level === "warn" && this.failures.push(fields)),
    });
  }

  /**
   * Continues the chain in the first home. A real node cannot start from these homes afterwards. A test that fakes
   * `Date` must do so first, and call `runTimers` whenever it moves the clock.
   */
  static async start(
    homes: readonly string[],
    env: NodeEnv,
    onFinished: OnFinished,
  ): Promise<InProcessChain> {
    const validators = await Promise.all(homes.map((it) => openValidator(it, env)));
    const { paths, genesis, secrets } = must(validators[0], "a validator");
    const path = paths.chain;
    const executor = await openExecutor({ path, genesis: genesis.bytes, ...secrets }, onFinished);
    const reader = await ChainReader.open(nodeLedger, path);
    onFinished(() => reader.close());
    const chain = new InProcessChain(validators, executor, reader);
    onFinished(() => chain.index.close());
    for (const validator of validators) {
      const server = await chain.startServer(validator);
      onFinished(() => server.close());
      chain.servers.push(server);
    }
    chain.runTimers();
    if (!vi.isFakeTimers()) {
      const interval = setInterval(() => chain.addDueBlocks(), TIMER_CHECK_INTERVAL_MS);
      onFinished(() => clearInterval(interval));
    }
    return chain;
  }

  private addDueBlocks(): void {
    const due = this.last?.nextTimerDue;
    if ((due !== undefined && due <= now()) || this.time + IDLE_INTERVAL <= now()) this.runTimers();
  }

  /** Adds empty blocks until every timer that is due at `Date.now()` has run. */
  runTimers(): void {
    let due: Nanos | undefined;
    do due = this.addBlock([]).nextTimerDue;
    while (due !== undefined && due <= now());
  }

  /** A request waits only briefly for the index, which is not enough after many blocks. */
  async waitForIndex(): Promise<void> {
    await this.index.reach(this.executor.store.height, INDEX_TIMEOUT_MS);
  }

  /** Replaces the API keys that the first validator accepts. */
  setApiKeys(digests: readonly string[]): void {
    this.servers[0]?.setApiKeys(digests);
  }

  private get chainId(): string {
    return this.executor.start.chain.chainId;
  }

  private startServer(validator: Validator): Promise<ApiServer> {
    const config = apiConfigOf(validator);
    return ApiServer.start({
      ...config,
      listen: config.api,
      chain: this.reader,
      link: this.linkOf(validator.signer.publicKey),
      index: this.index,
      finalHeight: this.reader.height,
      hasher: nativeHasher,
      onFailure: (error) => this.failures.push(error),
    });
  }

  /** Replaces the consensus thread of the validator with this key. */
  private linkOf(key: Uint8Array): NodeLink {
    const { executor } = this;
    const keys = executor.start.genesis.validators;
    const self = must(
      keys.find((it) => equalBytes(it, key)),
      "a validator of the genesis",
    );
    const connection = {
      address: "",
      wireVersion: 1,
      direction: "outbound",
      since: Date.now(),
      score: 0,
      ...TRAFFIC,
    } as const;
    const peers = keys.filter((it) => it !== self).map((it) => ({ key: it, ...connection }));
    return {
      submit: async (transactions) => this.submit(transactions.map((it) => it.bytes)),
      view: async () => ({
        status: this.statusOf(key),
        peers: { peers, bans: [] },
        clocks: { uncertainty: 0, lanes: [] },
        versions: keys.map((it) => ({ key: it, supported: LEDGER_VERSION })),
        network: {
          time: Nanos.of(BigInt(Date.now()) * MILLISECOND),
          consensus: undefined,
          mempool: 0,
          members: [],
          voting: keys.map((it) => ({ key: it, isVoting: true })),
          viewChanges: [],
        },
      }),
      metrics: async () => "",
      prove: async (entries) => ({ proofs: entries.map((it) => executor.prove(it)), workMs: 0 }),
      reportMissingFiles: () => undefined,
      requestPeer: async (to, name, body) => {
        const peer = this.servers[this.validators.findIndex((it) => equalBytes(it.signer.publicKey, to))];
        return peer && (await servePeer(peer.service, self, name, body));
      },
      log: () => undefined,
    };
  }

  private statusOf(key: Uint8Array): NodeStatus {
    const { height } = this.executor.store;
    const { digest, validators } = this.executor.start.genesis;
    return {
      key,
      chainId: this.chainId,
      genesis: digest,
      version: RELEASE,
      isValidator: true,
      epoch: this.epoch,
      finalHeight: height,
      peers: validators.length - 1,
      validators: validators.length,
      networkHeight: height,
      halted: undefined,
      clockFault: undefined,
      stateSync: undefined,
      liveness: HEALTHY_LIVENESS,
    };
  }

  private submit(bodies: readonly Uint8Array[]): readonly SubmitResult[] {
    return bodies.map((bytes) => {
      const transaction = transactionVerifierOf(nodeLedger, this.chainId)(bytes);
      if (typeof transaction === "string") return { status: "rejected", code: transaction };
      const { txid } = transaction;
      // O-2: consensus orders a txid at most once.
      if (this.reader.receipt(txid) !== undefined) return { status: "received", txid };
      const charge = this.budgets.charge(bytes, "client");
      if (charge.status !== "charged") return charge;
      this.addBlock([{ transaction, bytes }]);
      const { receipt } = must(this.reader.receipt(txid), "the receipt of an executed transaction");
      if (receipt.refusal === undefined) this.onSuccess(transaction);
      return { status: "received", txid };
    });
  }

  private addBlock(submitted: readonly Submitted[]): OutcomeRecord {
    if (vi.isFakeTimers()) vi.setSystemTime(Date.now() + 1);
    // No two blocks may have the same time.
    const time = now() > this.time ? now() : Nanos.of(this.time + 1n);
    this.time = time;
    const height = Height.of(this.executor.store.height + 1);
    const digest = nativeHasher.sha256(utf8ToBytes(`block ${height}`));
    const block = {
      height,
      epoch: this.epoch,
      digest,
      parentBlockHash: this.last?.blockHash ?? this.executor.start.genesis.digest,
      blockHash: digest,
      horizon: time,
      timersUntil: time,
      transactions: submitted.map(({ transaction }) => ({ txid: transaction.txid, time, expired: false })),
    };
    const bodies = submitted.map((it) => it.bytes);
    this.last = this.executor.execute(block, bodies).outcome;
    this.finalise(this.last);
    return this.last;
  }

  /** A change of the validator set ends the epoch at once. Only the validators of the genesis can sign. */
  private finalise({ height, epoch, blockHash, stateRoot, validators, nextValidators }: OutcomeRecord): void {
    const { chain } = this.executor.start;
    const nextValidatorsHash = nextValidators && validatorsHash(chain, epoch, nextValidators);
    const body = {
      epoch,
      height,
      digest: blockHash,
      blockHash,
      stateRoot,
      validatorsSince: epoch,
      nextValidatorsHash,
      liveHash: undefined,
    };
    const digest = finalDigest(chain, body);
    const signers = validators.flatMap((key, validator) => {
      const local = this.validators.find((it) => equalBytes(it.signer.publicKey, key));
      return local && isValidatorIndex(validator)
        ? [{ validator, signature: local.signer.sign(digest) }]
        : [];
    });
    const certificate = { ...body, signers };
    this.executor.store.storeFinality(certificate);
    if (nextValidators !== undefined) this.epoch = Epoch.of(epoch + 1);
    for (const server of this.servers) server.finality.final(height, certificate);
    this.index.final(height);
  }
}
