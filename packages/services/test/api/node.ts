import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { SchedulerSettings } from "@touchmark/client/native/scheduler";
import type { SubmitResult } from "@touchmark/consensus";
import {
  addNanos,
  bytesToHex,
  bytesToKey,
  Duration,
  Epoch,
  Height,
  must,
  Nanos,
  SECOND,
  type Txid,
  toTxid,
  View,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { NodeStatus } from "@touchmark/node/app/node";
import type { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import type { Prover } from "@touchmark/node/execution/prover";
import type { HashedTransaction } from "@touchmark/node/mempool/ports";
import {
  decodeTransaction,
  envelopeSchema,
  LEDGER_VERSION,
  type LedgerSecret,
  registry,
} from "@touchmark/state";
import { onTestFinished } from "vitest";
import { type OnFinished, temporaryDirectory } from "../../../node/test/execution/threads.ts";
import type { AccessMode } from "../../src/access/caller.ts";
import type { HttpSettings } from "../../src/api/http/http-server.ts";
import { startMetricsServer } from "../../src/api/http/metrics-server.ts";
import type { WebSettings } from "../../src/api/http/web-app.ts";
import { API_LIMITS, type ApiLimits } from "../../src/api/limits.ts";
import type { NodeLink } from "../../src/api/node-link.ts";
import type { NodeView } from "../../src/api/node-view.ts";
import { ApiServer } from "../../src/api/server.ts";
import type { FileSettings } from "../../src/files/file-settings.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";
import { testFileSettings, testMessageSettings } from "../files/settings.ts";
import { HEALTHY_LIVENESS } from "../healthy-liveness.ts";
import { lazyIndex } from "../indexer/lazy-index.ts";
import { ChainBuilder, type FullBlock, finalityOf, genesisOf, keyOf, validatorName } from "../test-chain.ts";
import { openExecutor } from "./executor.ts";

const LOCAL = { host: "127.0.0.1", port: 0 } as const;
const envelope = envelopeSchema(registry);

export const GENESIS = genesisOf();
export const EUR = "EUR";
/** The server measures parsing in wall time, so with the default a pause of the host could close connections. */
export const TEST_LIMITS: ApiLimits = { ...API_LIMITS, receiveBurstMs: 60_000 };

/** Stands in for the consensus thread. Submitted transactions wait until the test puts them in a block. */
export class TestLoop implements NodeLink {
  readonly builder: ChainBuilder;
  readonly executor: BlockExecutor;
  readonly waiting = new Map<string, Uint8Array>();
  /** Overrides the result of submissions. */
  submitOverride: ((bytes: Uint8Array) => SubmitResult | undefined) | undefined;
  statusOverrides: Partial<NodeStatus> = {};
  submissions = 0;
  final: (height: Height, block: FullBlock) => Promise<void> = () => Promise.resolve();

  constructor(executor: BlockExecutor, builder = new ChainBuilder(GENESIS)) {
    this.builder = builder;
    this.executor = executor;
  }

  submit(transactions: readonly HashedTransaction[]): Promise<readonly SubmitResult[]> {
    this.submissions += transactions.length;
    return Promise.resolve(transactions.map(({ bytes }) => this.admit(bytes)));
  }

  private admit(bytes: Uint8Array): SubmitResult {
    const override = this.submitOverride?.(bytes);
    if (override !== undefined) return override;
    const transaction = decodeTransaction(envelope, nativeHasher, bytes);
    if ("code" in transaction) return { status: "rejected", code: transaction.code };
    this.waiting.set(bytesToKey(transaction.txid), bytes);
    return { status: "received", txid: transaction.txid };
  }

  view(): Promise<NodeView> {
    return Promise.resolve(this.currentView());
  }

  currentView(): NodeView {
    const { chain, genesis } = this.builder.start;
    const { validators } = genesis;
    const counts = { bytesIn: 1, bytesOut: 2, framesIn: 3, framesOut: 4, queuedBytes: 0, framesDropped: 0 };
    const health = { isConnected: true, release: "7.0.0", supported: 1, ping: undefined, absence: undefined };
    const members = this.builder.start.genesis.validators.map((key) => ({ key, health }));
    // The second validator is frozen, and the node knows nothing about the last.
    const voting = validators.slice(0, -1).map((key, at) => ({ key, isVoting: at !== 1 }));
    const viewChange = {
      ...{ time: Nanos.of(4n), epoch: Epoch.of(0), height: Height.of(0), view: View.of(1) },
      previousLeader: must(validators[0], "a validator"),
      reason: "P-5 TIMER",
    };
    return {
      status: {
        key: keyOf(validatorName(0)),
        chainId: chain.chainId,
        genesis: genesis.digest,
        version: "0.1.0",
        isValidator: true,
        epoch: Epoch.of(0),
        finalHeight: Height.of(0),
        peers: 3,
        validators: 4,
        networkHeight: Height.of(0),
        halted: undefined,
        clockFault: undefined,
        stateSync: undefined,
        liveness: HEALTHY_LIVENESS,
        ...this.statusOverrides,
      },
      peers: {
        peers: [
          {
            key: must(validators[0], "a validator"),
            address: "/ip4/127.0.0.1/tcp/7711",
            wireVersion: 1,
            direction: "outbound",
            since: 1_790_000_000_000.5,
            score: 60,
            ...counts,
          },
        ],
        bans: [{ target: "192.0.2.7", reason: "FLOOD", until: 1_790_000_000_000 }],
      },
      clocks: {
        uncertainty: 1_200_000,
        lanes: [
          {
            key: must(validators[1], "a validator"),
            offset: -35_000,
            measuredAt: Nanos.of(1_790_000_000_000_000_000n),
            roundTrip: Duration.of(2_000_000n),
            blocksBehind: 3,
          },
        ],
      },
      versions: validators.map((key, at) => ({
        key,
        supported: at === 0 ? undefined : LEDGER_VERSION + Math.min(1, at - 1),
        digest: at === 0 ? undefined : ZERO_DIGEST,
      })),
      network: {
        time: Nanos.of(5n),
        consensus: undefined,
        mempool: 2,
        members,
        voting,
        viewChanges: [viewChange],
      },
    };
  }

  metrics(): Promise<string> {
    return Promise.resolve("# HELP touchmark_heights heights\n");
  }

  prove: Prover = async (keys, height) => ({ proofs: this.executor.proveAll(keys, height), workMs: 0 });
  requestPeer: NodeLink["requestPeer"] = () => Promise.resolve(undefined);
  reportMissingFiles: NodeLink["reportMissingFiles"] = () => undefined;
  log: NodeLink["log"] = () => undefined;

  /** Executes and finalizes a block, by default of all waiting transactions. */
  async commit(bodies: readonly Uint8Array[] = [...this.waiting.values()]): Promise<Height> {
    this.waiting.clear();
    return await this.commitBlock(this.builder.block(bodies));
  }

  async commitBlock(block: FullBlock): Promise<Height> {
    await this.execute(block);
    await this.final(block.block.height, block);
    return block.block.height;
  }

  async execute({ block, bodies }: FullBlock): Promise<void> {
    // The server handles its pending input first, as it would while another thread executes.
    await setImmediate();
    this.executor.execute(block, bodies, block.isCheckpoint);
  }
}

export interface TestNode {
  readonly loop: TestLoop;
  readonly server: ApiServer;
  readonly chain: ChainReader;
  /** The directory of the chain database. */
  readonly path: string;
  readonly url: string;
  readonly metricsUrl: string;
  readonly failures: unknown[];
}

export interface TestNodeOptions extends HttpSettings, SchedulerSettings {
  readonly access?: AccessMode;
  readonly genesis?: Uint8Array;
  readonly secret?: LedgerSecret;
  readonly files?: FileSettings;
  readonly web?: WebSettings;
  readonly transactionsPerSecond?: number;
  readonly limits?: Partial<ApiLimits>;
  readonly link?: (loop: TestLoop, limits: ApiLimits) => NodeLink;
  readonly replayHeight?: Height;
  readonly keepsHistory?: boolean;
  readonly onFinished?: OnFinished;
  /** Blocks to add before the server starts. */
  readonly blocks?: (builder: ChainBuilder) => Iterable<readonly Uint8Array[]>;
}

/** Starts the API on an on-disk chain whose first block funds the test accounts. */
export async function startNode({
  limits: limitOverrides = {},
  link,
  blocks,
  keepsHistory = false,
  genesis = GENESIS,
  secret,
  onFinished = onTestFinished,
  ...settings
}: TestNodeOptions = {}): Promise<TestNode> {
  const limits = { ...TEST_LIMITS, ...limitOverrides };
  const path = join(temporaryDirectory(onFinished), "chain");
  const executor = await openExecutor({ path, genesis, keepsHistory, ...(secret && { secret }) }, onFinished);
  const loop = new TestLoop(executor, new ChainBuilder(genesis, secret));
  const { builder } = loop;
  await loop.commit(builder.funding(builder.nextTime));
  for (const bodies of blocks?.(builder) ?? []) await loop.commit(bodies);
  const chain = await ChainReader.open(nodeLedger, path);
  onFinished(() => chain.close());
  const failures: unknown[] = [];
  const nodeLink = link?.(loop, limits) ?? loop;
  const index = lazyIndex(chain, builder.start.chain.chainId, onFinished);
  const server = await ApiServer.start({
    index,
    access: "public",
    ledger: builder.start.chain,
    files: testFileSettings({}, temporaryDirectory(onFinished)),
    messages: testMessageSettings(temporaryDirectory(onFinished)),
    listen: LOCAL,
    chain,
    link: nodeLink,
    finalHeight: chain.height,
    hasher: nativeHasher,
    limits,
    ...settings,
    onFailure: (error) => failures.push(error),
  });
  onFinished(() => server.close());
  const metricsServer = await startMetricsServer({
    listen: LOCAL,
    link: nodeLink,
    metrics: server.metrics,
    hosts: settings.hosts ?? [],
    limits,
    onFailure: (error) => failures.push(error),
  });
  onFinished(() => metricsServer.close());
  loop.final = (height, block) => {
    const { stateRoot } = must(chain.outcome(height), "an outcome");
    server.finality.final(height, finalityOf(block, stateRoot));
    return Promise.resolve();
  };
  return {
    loop,
    server,
    chain,
    path,
    url: `http://127.0.0.1:${server.port}`,
    metricsUrl: `http://127.0.0.1:${metricsServer.port}`,
    failures,
  };
}

/** A payment from Ada to Ben. */
export function payment({ builder }: TestLoop, amount = 1): Uint8Array {
  return builder.transfer("Ada", "Ben", amount, builder.nextTime);
}

export function txidOf(bytes: Uint8Array): Txid {
  return toTxid(nativeHasher.sha256(bytes));
}

export function hexTxid(bytes: Uint8Array): string {
  return bytesToHex(txidOf(bytes));
}

/** Advances consensus time with an empty block. */
export function advanceTime(
  loop: Pick<TestLoop, "builder" | "commitBlock">,
  seconds: number,
): Promise<Height> {
  const { builder } = loop;
  const until = addNanos(builder.nextTime, Duration.of(BigInt(seconds) * SECOND));
  return loop.commitBlock(builder.block([], { horizon: until, timersUntil: until }));
}

export interface TestResponse {
  readonly status: number;
  readonly type: string;
  readonly headers: Headers;
  readonly body: Readonly<Record<string, unknown>>;
}

export async function call(url: string, path: string, init: RequestInit = {}): Promise<TestResponse> {
  const response = await fetch(`${url}${path}`, init);
  const text = await response.text();
  const body = JSON.parse(text) as Readonly<Record<string, unknown>>;
  return {
    status: response.status,
    type: response.headers.get("content-type") ?? "",
    headers: response.headers,
    body,
  };
}

export function post(
  url: string,
  path: string,
  bytes: Uint8Array,
  type = "application/octet-stream",
): Promise<TestResponse> {
  return call(url, path, { method: "POST", body: new Uint8Array(bytes), headers: { "content-type": type } });
}

export function postJson(url: string, path: string, json: unknown): Promise<TestResponse> {
  const init = {
    method: "POST",
    body: JSON.stringify(json),
    headers: { "content-type": "application/json" },
  };
  return call(url, path, init);
}

/** The status and code of a problem document, such as "404 ROUTE_NOT_FOUND". */
export async function problem(response: Promise<TestResponse>): Promise<string> {
  const { status, type, body } = await response;
  if (type !== "application/problem+json") return `${status} ${type}`;
  return `${body["status"] === status ? status : "status differs"} ${body["code"]}`;
}
