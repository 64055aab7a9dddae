/**
 * A chain without consensus in the test's process. The executor, the certificates, the HTTP API, the search index,
 * the file storage and the key custody are real. Each submission gets its block at once, at the time `Date.now()`.
 */
import { join } from "node:path";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { finalDigest, isValidatorIndex, type SubmitResult, validatorsHash } from "@touchmark/consensus";
import {
  Epoch,
  equalBytes,
  Height,
  MILLISECOND,
  must,
  Nanos,
  type Signer,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { SUPPORTED_VERSION, type Transaction } from "@touchmark/state";
import { vi } from "vitest";
import type { NodeLink, NodeStatus } from "../src/api/node-link.ts";
import { PEER_REQUESTS } from "../src/api/peer-requests.ts";
import { ApiServer } from "../src/api/server.ts";
import { readGenesis } from "../src/config/home.ts";
import { readSecretFile } from "../src/config/secret-file.ts";
import type { BlockExecutor } from "../src/execution/block-executor.ts";
import { ChainReader } from "../src/execution/chain-reader.ts";
import type { OutcomeRecord } from "../src/execution/tables.ts";
import { Indexer } from "../src/indexer/indexer.ts";
import { verifyTransaction } from "../src/verify/verify-transaction.ts";
import { openExecutor } from "./api/executor.ts";
import type { OnFinished } from "./execution/threads.ts";
import { testFileSettings, testMessageSettings } from "./files/settings.ts";

export interface ValidatorPlan {
  readonly signer: Signer;
  readonly encryptionKeys: readonly EncryptionKeyPair[];
  /** The port of the validator's API. */
  readonly port: number;
}

export interface ChainPlan {
  /** Holds the databases and the stored files. */
  readonly directory: string;
  readonly genesisFile: string;
  readonly secretFile: string;
  readonly validators: readonly ValidatorPlan[];
}

interface Submitted {
  readonly transaction: Transaction;
  readonly bytes: Uint8Array;
}

const TRAFFIC = { bytesIn: 0, bytesOut: 0, framesIn: 0, framesOut: 0, queuedBytes: 0, framesDropped: 0 };

function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

export class InProcessChain {
  /** Unexpected errors of the API, and faults of the ledger's handlers. */
  readonly failures: unknown[] = [];
  /** Called after a transaction has succeeded, and before its sender gets a response. */
  onSuccess: (transaction: Transaction) => void = () => undefined;
  private readonly plan: ChainPlan;
  private readonly executor: BlockExecutor;
  private readonly reader: ChainReader;
  private readonly index: Indexer;
  /** In the order of `plan.validators`. They share the database, but each stores its own files. */
  private readonly servers: ApiServer[] = [];
  private epoch = Epoch.of(0);
  private last: OutcomeRecord | undefined;

  private constructor(plan: ChainPlan, executor: BlockExecutor, reader: ChainReader) {
    this.plan = plan;
    this.executor = executor;
    this.reader = reader;
    executor.onFault = (report) => this.failures.push(report);
    this.index = new Indexer({
      path: join(plan.directory, "index.sqlite"),
      url: "",
      chainId: this.chainId,
      chain: reader,
      readFile: async (digest, bytesMax) =>
        await this.servers[0]?.service.files.readByDigest(digest, bytesMax),
      onIndexed: () => undefined,
      log: (level, _, fields) => void (level === "warn" && this.failures.push(fields)),
    });
  }

  /** The test must have faked `Date`. */
  static async start(plan: ChainPlan, onFinished: OnFinished): Promise<InProcessChain> {
    const path = join(plan.directory, "chain");
    const genesis = readGenesis(plan.genesisFile);
    const secrets = readSecretFile(plan.secretFile, genesis);
    const executor = await openExecutor({ path, genesis: genesis.bytes, ...secrets }, onFinished);
    const reader = await ChainReader.open(path);
    onFinished(() => reader.close());
    const chain = new InProcessChain(plan, executor, reader);
    onFinished(() => chain.index.close());
    for (const validator of plan.validators) {
      const server = await chain.startServer(validator);
      onFinished(() => server.close());
      chain.servers.push(server);
    }
    chain.runTimers();
    return chain;
  }

  /** Adds empty blocks until every timer that is due at `Date.now()` has run. */
  runTimers(): void {
    let due: Nanos | undefined;
    do due = this.addBlock([]).nextTimerDue;
    while (due !== undefined && due <= now());
  }

  private get chainId(): string {
    return this.executor.start.chain.chainId;
  }

  private startServer({ signer, encryptionKeys, port }: ValidatorPlan): Promise<ApiServer> {
    return ApiServer.start({
      listen: { host: "127.0.0.1", port },
      access: "members",
      chain: this.reader,
      ledger: this.executor.start.chain,
      link: this.linkOf(signer.publicKey),
      index: this.index,
      files: testFileSettings({}, join(this.plan.directory, `files-${port}`)),
      messages: testMessageSettings(join(this.plan.directory, `files-${port}`)),
      encryptionKeys,
      finalHeight: Height.of(0),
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
      direction: "outbound",
      since: Date.now(),
      score: 0,
      ...TRAFFIC,
    } as const;
    const peers = keys.filter((it) => it !== self).map((it) => ({ key: it, ...connection }));
    return {
      submit: async (transactions) => this.submit(transactions.map((it) => it.bytes)),
      pendingTransaction: async () => undefined,
      status: async () => this.statusOf(key),
      peers: async () => ({ peers, bans: [] }),
      clocks: async () => ({ uncertainty: 0, lanes: [] }),
      validatorVersions: async () => keys.map((it) => ({ key: it, supported: SUPPORTED_VERSION })),
      network: async () => ({
        time: Nanos.of(BigInt(Date.now()) * MILLISECOND),
        consensus: undefined,
        mempool: 0,
        members: [],
      }),
      metrics: async () => "",
      prove: async (entry) => executor.prove(entry),
      proveAll: async (entries) => entries.map((it) => executor.prove(it)),
      requestPeer: async (to, name, body) => {
        const peer =
          this.servers[this.plan.validators.findIndex((it) => equalBytes(it.signer.publicKey, to))];
        return peer && (await PEER_REQUESTS[name](peer.service, self, body));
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
      version: "0.1.0",
      isValidator: true,
      epoch: this.epoch,
      finalHeight: height,
      peers: validators.length - 1,
      validators: validators.length,
      networkHeight: height,
      halted: undefined,
      clockFault: undefined,
    };
  }

  private submit(bodies: readonly Uint8Array[]): readonly SubmitResult[] {
    return bodies.map((bytes) => {
      const transaction = verifyTransaction(bytes, this.chainId, this.reader.versions.active);
      if (typeof transaction === "string") return { status: "rejected", code: transaction };
      const { txid, validUntil } = transaction;
      // O-2: consensus orders a txid at most once.
      if (this.reader.receipt(txid) !== undefined) return { status: "received", txid };
      if (validUntil <= now()) return { status: "rejected", code: "OUTSIDE_WINDOW" };
      this.addBlock([{ transaction, bytes }]);
      const { receipt } = must(this.reader.receipt(txid), "the receipt of an executed transaction");
      if (receipt.refusal === undefined) this.onSuccess(transaction);
      return { status: "received", txid };
    });
  }

  /** Each block takes one millisecond, so that no two blocks have the same time. */
  private addBlock(submitted: readonly Submitted[]): OutcomeRecord {
    vi.setSystemTime(Date.now() + 1);
    const time = now();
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

  /** A change of the validator set ends the epoch at once. Only the validators of the plan can sign. */
  private finalise({ height, epoch, blockHash, stateRoot, validators, nextValidators }: OutcomeRecord): void {
    const { chain } = this.executor.start;
    const nextValidatorsHash = nextValidators && validatorsHash(chain, epoch, nextValidators);
    const body = {
      epoch,
      height,
      digest: blockHash,
      blockHash,
      stateRoot,
      nextValidatorsHash,
      liveHash: undefined,
    };
    const digest = finalDigest(chain, body);
    const signers = validators.flatMap((key, validator) => {
      const local = this.plan.validators.find((it) => equalBytes(it.signer.publicKey, key));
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
