import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import {
  defaultParams,
  type FinalityCertificate,
  type Params,
  type PeerKey,
  type ReplicaConfig,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import {
  bytesToKey,
  compareBytes,
  decode,
  equalBytes,
  Height,
  isRejection,
  must,
  Nanos,
  SECOND,
  type Txid,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, toMetadata } from "@touchmark/engine";
import { expect, onTestFinished } from "vitest";
import { ConsensusLoop } from "../../src/consensus/loop.ts";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { pruningOf } from "../../src/execution/pruner.ts";
import type { NodeLedger } from "../../src/runtime/ledger.ts";
import { type ImportNeeds, type SnapshotRequest, snapshotRequest } from "../../src/sync/snapshot-protocol.ts";
import { StateSync } from "../../src/sync/state-sync.ts";
import type { SyncNetwork } from "../../src/sync/sync-peers.ts";
import { FakeMempool, MemoryWal, processClock } from "../consensus/fakes.ts";
import { ledger as testLedger } from "../test-ledger.ts";
import { ChainBuilder, genesisOf, keyOf, signerOf, validatorName } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const INDEXES = [0, 1, 2, 3] as const;
const TIMEOUT_MS = 100_000;

interface Cluster {
  readonly ledger: NodeLedger;
  readonly envelope: ReturnType<typeof envelopeSchema>;
  readonly nodes: readonly TestValidator[];
  readonly params: Partial<Params>;
  readonly archives: boolean;
  readonly bodies: Map<string, Uint8Array>;
}

/** A consensus loop with an in-memory WAL and a real executor on disk. */
export class TestValidator {
  readonly key: ValidatorKey;
  readonly finalities = new Map<number, FinalityCertificate>();
  readonly failures: unknown[] = [];
  readonly wrongChunks: string[] = [];
  private readonly name: string;
  private readonly cluster: Cluster;
  /** The directory of the chain database. */
  readonly directory = join(temporaryDirectory(), "data", "chain");
  private readonly genesis: Uint8Array;
  private readonly mempool = new FakeMempool();
  private wal = new MemoryWal();
  private loop: ConsensusLoop | undefined;
  private refs = 0;
  thread: ExecutorThread | undefined;
  sync: StateSync | undefined;
  /** N-47: the heights of the snapshots that it has synced. */
  readonly fetched: number[] = [];
  /** Serves snapshot requests. Tests replace it to simulate a lying peer. */
  serve = (request: SnapshotRequest): Promise<Uint8Array> =>
    this.thread?.serveSnapshot(request) ?? Promise.reject(new Error("the validator is down"));

  constructor(node: number, genesis: Uint8Array, cluster: Cluster) {
    this.name = validatorName(node);
    this.genesis = genesis;
    this.cluster = cluster;
    const validators = new ChainBuilder(genesis, undefined, cluster.ledger).start.genesis.validators;
    this.key = must(
      validators.find((it) => equalBytes(it, keyOf(this.name))),
      "a validator",
    );
  }

  /** The durable WAL records. */
  get records(): readonly WalRecord[] {
    return [...this.wal.durable];
  }

  get height(): number {
    return this.thread?.reader.height ?? 0;
  }

  async start(records: readonly WalRecord[] = []): Promise<void> {
    const params = { ...defaultParams(INDEXES.length), ...this.cluster.params };
    const thread = await ExecutorThread.start(this.cluster.ledger, {
      path: this.directory,
      genesis: this.genesis,
      sync: true,
      ...pruningOf(0, this.cluster.archives, params.retainedHeights),
    });
    this.thread = thread;
    const sync = this.createSync(params);
    this.sync = sync;
    thread.onStateMissing = (height, needs) => void this.syncState(sync, thread, height, needs);
    const { chainId, genesis } = thread;
    const config: ReplicaConfig = {
      chain: { chainId, hasher: nativeHasher },
      params,
      genesis,
      signer: signerOf(this.name),
      ...(this.cluster.archives ? { archives: true } : {}),
    };
    const loop = this.createLoop(config, thread);
    this.loop = loop;
    thread.onExecuted = (report) => loop.executed(report);
    thread.onSpeculated = (result) => loop.step({ kind: "speculated", ...result });
    thread.onFailure = (error) => {
      loop.stop();
      this.failures.push(error);
    };
    void sync.catchUp();
    loop.start({ records, stateHeight: thread.height, observeOnly: false });
  }

  private async syncState(
    sync: StateSync,
    thread: ExecutorThread,
    height: Height,
    needs: ImportNeeds | undefined,
  ): Promise<void> {
    this.loop?.stop();
    if (!(await sync.download(height, needs, (chunks) => thread.importChunks(chunks)))) return;
    await this.start(await this.crash());
    this.fetched.push(height);
  }

  private createSync({ retainedHeights }: Params): StateSync {
    const network: SyncNetwork = {
      peers: () => this.cluster.nodes.filter((it) => it !== this).map((it) => it.key),
      request: (peer, body) => {
        const node = must(
          this.cluster.nodes.find((it) => it.key === peer),
          "a validator",
        );
        const request = decode(snapshotRequest, body);
        return isRejection(request) ? Promise.reject(new Error(request.code)) : node.serve(request);
      },
      now: () => performance.now(),
      sleep: (ms) => setTimeout(ms / 2),
      rejected: (_from, code) => this.wrongChunks.push(code),
    };
    return new StateSync({
      path: this.directory,
      retainedHeights,
      network,
      log: { info: () => undefined },
      finalHeight: () => Height.of(this.height),
      networkHeight: () => this.loop?.peerHeights.networkHeight(this.loop.committees.current),
    });
  }

  private createLoop(config: ReplicaConfig, executor: ExecutorThread): ConsensusLoop {
    const { wal, mempool } = this;
    mempool.onFetch = (txids) => {
      for (const txid of txids) {
        const known = this.cluster.bodies.get(bytesToKey(txid));
        if (known !== undefined) this.submit(known);
      }
    };
    return new ConsensusLoop(config, this.key, {
      prefersBlocks: () => this.sync?.prefersBlocks === true,
      clock: processClock,
      wal,
      executor,
      mempool,
      peers: { send: (to, bytes) => this.send(to, bytes) },
      verifier: nativeVerifier,
      verifierPool: { verifyMessage: () => Promise.resolve(undefined) },
      listener: {
        event: () => undefined,
        pong: () => undefined,
        sighted: () => undefined,
        delivered: () => undefined,
        executed: () => undefined,
        final: (height, finality) => this.finalities.set(height, finality),
        fault: () => undefined,
        signerFailed: () => undefined,
        rejected: (_from, code) => this.failures.push(code),
        evidence: () => undefined,
        halted: (diagnosis) => this.failures.push(diagnosis),
      },
    });
  }

  private send(to: PeerKey, bytes: Uint8Array): void {
    const node = this.cluster.nodes.find((it) => compareBytes(it.key, to) === 0);
    setImmediate(() => node?.loop?.receive(this.key, bytes));
  }

  /** Loses the records that are not durable, and returns the rest. */
  async crash(): Promise<readonly WalRecord[]> {
    this.loop?.stop();
    this.wal.crash();
    const records = [...this.wal.durable];
    this.wal = new MemoryWal(records);
    this.sync?.stop();
    await this.thread?.close();
    return records;
  }

  async stop(): Promise<void> {
    this.loop?.stop();
    this.sync?.stop();
    await this.thread?.close();
  }

  submit(bytes: Uint8Array): Txid {
    const transaction = decodeTransaction(this.cluster.envelope, nativeHasher, bytes);
    if (isRejection(transaction)) throw new Error(`${transaction}`);
    this.cluster.bodies.set(bytesToKey(transaction.txid), bytes);
    this.mempool.stored.set(bytesToKey(transaction.txid), bytes);
    const ref = this.refs++;
    this.loop?.step({ kind: "arrived", refs: [ref] });
    this.loop?.step({ kind: "checked", bodies: [{ ref, transaction: toMetadata(transaction) }] });
    return transaction.txid;
  }
}

/** The validators of the current test. */
let running: readonly TestValidator[] = [];

export async function startAll({
  ledger = testLedger,
  archives = true,
  ...params
}: Partial<Params> & { readonly ledger?: NodeLedger; readonly archives?: boolean } = {}) {
  const domains = ledger.registry.optionalDomains.map((it) => it.name);
  const genesis = genesisOf({ domains, time: Nanos.of(processClock.now() - SECOND) });
  const nodes: TestValidator[] = [];
  const cluster = {
    ledger,
    envelope: envelopeSchema(ledger.registry),
    nodes,
    params,
    archives,
    bodies: new Map<string, Uint8Array>(),
  };
  for (const node of INDEXES) nodes.push(new TestValidator(node, genesis, cluster));
  running = nodes;
  onTestFinished(async () => {
    await Promise.all(nodes.map((it) => it.stop()));
  });
  await Promise.all(nodes.map((it) => it.start()));
  return { nodes, genesis, builder: new ChainBuilder(genesis, undefined, ledger) };
}

export async function until(condition: () => boolean): Promise<void> {
  const end = performance.now() + TIMEOUT_MS;
  while (!condition()) {
    for (const { failures } of running) expect(failures).toEqual([]);
    if (performance.now() > end) throw new Error("timed out waiting for the condition");
    await setTimeout(10);
  }
}

/** Submits each transaction to every validator. */
export function submitToAll(nodes: readonly TestValidator[], bodies: readonly Uint8Array[]): readonly Txid[] {
  return bodies.map((bytes) => must(nodes.map((node) => node.submit(bytes))[0], "a txid"));
}

export function hasAll(node: TestValidator, txids: readonly Txid[]): boolean {
  return txids.every((txid) => node.thread?.reader.body(txid) !== undefined);
}

/** Makes `count` payments and waits until all validators have executed them. The accounts must be funded. */
export async function pay(
  nodes: readonly TestValidator[],
  builder: ChainBuilder,
  count: number,
): Promise<readonly Txid[]> {
  const now = processClock.now();
  const payments = Array.from({ length: count }, (_, i) =>
    builder.transfer("Ada", i % 2 === 0 ? "Ben" : "Cy", 10, now),
  );
  const txids = submitToAll(nodes, payments);
  await until(() => nodes.every((node) => hasAll(node, txids)));
  return txids;
}
