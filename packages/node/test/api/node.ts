import { join } from "node:path";
import {
  addNanos,
  bytesToHex,
  bytesToKey,
  Epoch,
  Height,
  must,
  Nanos,
  SECOND,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, registry } from "@touchmark/state";
import { onTestFinished } from "vitest";
import { API_LIMITS, type ApiLimits } from "../../src/api/limits.ts";
import { OperatorServer } from "../../src/api/operator-server.ts";
import type { ChainReads, LeafProof, NodeLink, NodeStatus } from "../../src/api/ports.ts";
import { ApiServer } from "../../src/api/server.ts";
import type { ClockReport } from "../../src/clock/clock-watch.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import type { SubmitAnswer } from "../../src/mempool/ports.ts";
import type { PeerReport } from "../../src/p2p/admission.ts";
import { Driver, temporaryDirectory } from "../execution/threads.ts";
import { type FullBlock, finalityOf, genesisOf, keyOf, Maker, validatorName } from "../execution/world.ts";

const LOCAL = { host: "127.0.0.1", port: 0 } as const;
const envelope = envelopeSchema(registry);

export const GENESIS = genesisOf();
export const EUR = "EUR";

/** What a loop does, without consensus: what is submitted waits until the test puts it into a block. */
export class TestLoop implements NodeLink {
  readonly maker = new Maker(GENESIS);
  readonly driver: Driver;
  readonly waiting = new Map<string, Uint8Array>();
  /** What the next submissions are answered with instead. */
  answer: ((bytes: Uint8Array) => SubmitAnswer | undefined) | undefined;
  status_: Partial<NodeStatus> = {};
  silent = false;
  submissions = 0;
  final: (height: Height, block: FullBlock) => Promise<void> = () => Promise.resolve();

  constructor(driver: Driver) {
    this.driver = driver;
  }

  submit(transactions: readonly Uint8Array[]): Promise<readonly SubmitAnswer[]> {
    this.submissions += transactions.length;
    return this.speak(transactions.map((bytes) => this.answerTo(bytes)));
  }

  private answerTo(bytes: Uint8Array): SubmitAnswer {
    const own = this.answer?.(bytes);
    if (own !== undefined) return own;
    const transaction = decodeTransaction(envelope, nativeHasher, bytes);
    if ("code" in transaction) return { status: "refused", code: transaction.code };
    this.waiting.set(bytesToKey(transaction.txid), bytes);
    return { status: "received", txid: transaction.txid };
  }

  held(txid: Txid): Promise<Uint8Array | undefined> {
    return this.speak(this.waiting.get(bytesToKey(txid)));
  }

  status(): Promise<NodeStatus> {
    const { chain, genesis } = this.maker.start;
    return this.speak({
      key: keyOf(validatorName(0)),
      chainId: chain.chainId,
      genesis: genesis.digest,
      version: "0.1.0",
      isValidator: true,
      epoch: Epoch.of(0),
      finalHeight: Height.of(0),
      peers: 3,
      validators: 4,
      toldHeight: Height.of(0),
      halted: undefined,
      ...this.status_,
    });
  }

  peers(): Promise<PeerReport> {
    const [key] = this.maker.start.genesis.validators;
    const counts = { bytesIn: 1, bytesOut: 2, framesIn: 3, framesOut: 4, queuedBytes: 0, framesDropped: 0 };
    return this.speak({
      peers: [
        {
          key: must(key, "a validator"),
          address: "/ip4/127.0.0.1/tcp/7711",
          direction: "outbound",
          since: 1_790_000_000_000.5,
          score: 60,
          ...counts,
        },
      ],
      bans: [{ who: "192.0.2.7", why: "FLOOD", until: 1_790_000_000_000 }],
    });
  }

  clocks(): Promise<ClockReport> {
    const key = must(this.maker.start.genesis.validators[1], "a validator");
    return this.speak({
      uncertainty: 1_200_000,
      lanes: [{ key, offset: -35_000, measuredAt: Nanos.of(1_790_000_000_000_000_000n) }],
    });
  }

  metrics(): Promise<string> {
    return this.speak("# HELP touchmark_heights heights\n");
  }

  prove(key: Uint8Array): Promise<LeafProof> {
    return this.driver.thread.prove(key);
  }

  /** All that waits, in one block that is final. */
  async seal(contents: readonly Uint8Array[] = [...this.waiting.values()]): Promise<Height> {
    this.waiting.clear();
    return await this.sealAs(this.maker.block(contents));
  }

  async sealAs(block: FullBlock): Promise<Height> {
    await this.execute(block);
    await this.final(block.block.height, block);
    return block.block.height;
  }

  async execute(block: FullBlock): Promise<void> {
    await this.driver.runOne(block);
  }

  private speak<T>(answer: T): Promise<T> {
    return this.silent ? new Promise(() => undefined) : Promise.resolve(answer);
  }
}

export interface TestNode {
  readonly loop: TestLoop;
  readonly server: ApiServer;
  readonly chain: ChainReads;
  readonly url: string;
  readonly operatorUrl: string;
  readonly failures: unknown[];
}

export interface TestNodeOptions {
  readonly readsPerSecond?: number;
  readonly proxies?: readonly string[];
  readonly origins?: readonly string[];
  readonly limits?: Partial<ApiLimits>;
  readonly link?: (loop: TestLoop, limits: ApiLimits) => NodeLink;
  /** N-115 */
  readonly keepsHistory?: boolean;
  /** Blocks that are there before the server starts. */
  readonly blocks?: (maker: Maker) => Iterable<readonly Uint8Array[]>;
}

/** The API over a chain on disk, with a money supply in its first block. */
export async function startNode({
  limits: changes = {},
  link,
  blocks,
  keepsHistory = false,
  ...rations
}: TestNodeOptions = {}): Promise<TestNode> {
  const limits = { ...API_LIMITS, ...changes };
  const path = join(temporaryDirectory(), "chain");
  const loop = new TestLoop(await Driver.start({ path, genesis: GENESIS, keepsHistory }));
  const { maker } = loop;
  await loop.seal(maker.funding(maker.nextTime));
  for (const contents of blocks?.(maker) ?? []) await loop.seal(contents);
  const chain = await ChainReader.open(path);
  onTestFinished(() => chain.close());
  const failures: unknown[] = [];
  const seen = link?.(loop, limits) ?? loop;
  const server = await ApiServer.start({
    listen: LOCAL,
    chain,
    link: seen,
    finalHeight: chain.height,
    hasher: nativeHasher,
    limits,
    ...rations,
    onFailure: (error) => failures.push(error),
  });
  onTestFinished(() => server.close());
  const operator = await OperatorServer.start({ listen: LOCAL, link: seen, metrics: server.metrics, limits });
  onTestFinished(() => operator.close());
  loop.final = (height, block) => {
    const { stateRoot } = must(chain.outcome(height), "an outcome");
    server.progress.final(height, finalityOf(block, stateRoot));
    return Promise.resolve();
  };
  return {
    loop,
    server,
    chain,
    url: `http://127.0.0.1:${server.port}`,
    operatorUrl: `http://127.0.0.1:${operator.port}`,
    failures,
  };
}

/** A payment that goes, unless more is asked for than there is. */
export function payment({ maker }: TestLoop, amount = 1): Uint8Array {
  return maker.transfer("Ada", "Ben", amount, maker.nextTime);
}

export function txidOf(bytes: Uint8Array): Txid {
  return toTxid(nativeHasher.sha256(bytes));
}

export function hexTxid(bytes: Uint8Array): string {
  return bytesToHex(txidOf(bytes));
}

/** Consensus time goes on by so many seconds with a block of nothing. */
export function pass(loop: TestLoop, seconds: number): Promise<Height> {
  const { maker } = loop;
  const until = addNanos(maker.nextTime, Nanos.of(BigInt(seconds) * SECOND));
  return loop.sealAs(maker.block([], { horizon: until, timersUntil: until }));
}

export interface Got {
  readonly status: number;
  readonly type: string;
  readonly headers: Headers;
  // The tests look into it with matchers.
  readonly body: Readonly<Record<string, unknown>>;
}

export async function call(url: string, path: string, init: RequestInit = {}): Promise<Got> {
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
): Promise<Got> {
  return call(url, path, { method: "POST", body: new Uint8Array(bytes), headers: { "content-type": type } });
}

export function postJson(url: string, path: string, json: unknown): Promise<Got> {
  const init = {
    method: "POST",
    body: JSON.stringify(json),
    headers: { "content-type": "application/json" },
  };
  return call(url, path, init);
}

/** The code of a problem document, with its status; the document is looked at as a whole elsewhere. */
export async function problem(got: Promise<Got>): Promise<string> {
  const { status, type, body } = await got;
  if (type !== "application/problem+json") return `${status} ${type}`;
  return `${body["status"] === status ? status : "status differs"} ${body["code"]}`;
}
