import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import {
  type DurableRecord,
  defaultParams,
  type FinalityCertificate,
  type Params,
  type PeerKey,
  type ReplicaConfig,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  bytesToKey,
  compareBytes,
  decode,
  equalBytes,
  type Height,
  isRejection,
  must,
  Nanos,
  SECOND,
  type Txid,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, registry, toFacts } from "@touchmark/state";
import { expect, onTestFinished } from "vitest";
import { Loop } from "../../src/consensus/loop.ts";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import type { ImportWants } from "../../src/execution/state-import.ts";
import { StateFetch } from "../../src/sync/state-fetch.ts";
import { type StateAsk, stateAsk } from "../../src/sync/state-wire.ts";
import { MemoryContent, MemoryLog, processClock } from "../consensus/fakes.ts";
import { temporaryDirectory } from "./threads.ts";
import { genesisOf, keyOf, Maker, signerOf, validatorName } from "./world.ts";

const SEATS = [0, 1, 2, 3] as const;
const PATIENCE_MS = 30_000;
const envelope = envelopeSchema(registry);

interface Given {
  readonly seats: readonly Seat[];
  readonly params: Partial<Params>;
  readonly archives: boolean;
  readonly contents: Map<string, Uint8Array>;
}

/** One validator: a loop on a log in memory and an executor on a disk. */
export class Seat {
  readonly key: ValidatorKey;
  readonly finalities = new Map<number, FinalityCertificate>();
  readonly failures: unknown[] = [];
  readonly wrongChunks: string[] = [];
  private readonly name: string;
  private readonly given: Given;
  /** Of the chain database. */
  readonly directory = join(temporaryDirectory(), "data", "chain");
  private readonly genesis: Uint8Array;
  private readonly content = new MemoryContent();
  private log = new MemoryLog();
  private loop: Loop | undefined;
  private refs = 0;
  thread: ExecutorThread | undefined;
  /** N-47: heights whose states were fetched. */
  readonly fetched: number[] = [];
  /** What it answers whoever fetches a state. */
  serve = (ask: StateAsk): Promise<Uint8Array> =>
    this.thread?.serve(ask) ?? Promise.reject(new Error("it is down"));

  constructor(seat: number, genesis: Uint8Array, given: Given) {
    this.name = validatorName(seat);
    this.genesis = genesis;
    this.given = given;
    const validators = new Maker(genesis).start.genesis.validators;
    this.key = must(
      validators.find((it) => equalBytes(it, keyOf(this.name))),
      "a validator",
    );
  }

  /** What is durable of its log. */
  get records(): readonly DurableRecord[] {
    return [...this.log.durable];
  }

  get height(): number {
    return this.thread?.reader.height ?? 0;
  }

  async start(records: readonly DurableRecord[] = []): Promise<void> {
    const params = { ...defaultParams(SEATS.length), ...this.given.params };
    const thread = await ExecutorThread.start({
      ...{ path: this.directory, genesis: this.genesis, sync: true },
      copyEvery: params.snapshotEvery,
    });
    this.thread = thread;
    thread.onBehind = (height, wants) => void this.fetchState(thread, height, wants);
    const { chainId, genesis } = thread;
    const config: ReplicaConfig = {
      chain: { chainId, hasher: nativeHasher },
      params,
      genesis,
      signer: signerOf(this.name),
      ...(this.given.archives ? { archives: true } : {}),
    };
    const loop = this.createLoop(config, thread);
    this.loop = loop;
    thread.onExecuted = (report) => loop.executed(report);
    thread.onFailure = (error) => {
      loop.stop();
      this.failures.push(error);
    };
    loop.start({ records, stateHeight: thread.height, observeOnly: false });
  }

  private async fetchState(thread: ExecutorThread, height: Height, wants: ImportWants): Promise<void> {
    const fetch = new StateFetch(height, {
      peers: () => this.given.seats.filter((it) => it !== this).map((it) => it.key),
      ask: (peer, body) => {
        const seat = must(
          this.given.seats.find((it) => it.key === peer),
          "a seat",
        );
        const ask = decode(stateAsk, body);
        return isRejection(ask) ? Promise.reject(new Error(ask.code)) : seat.serve(ask);
      },
      give: (chunk) => thread.give(chunk),
      pause: (ms) => setTimeout(ms / 10),
      listener: { progress: () => undefined, refused: (_from, code) => this.wrongChunks.push(code) },
    });
    await fetch.run(wants);
    await this.start(await this.crash());
    this.fetched.push(height);
  }

  private createLoop(config: ReplicaConfig, executor: ExecutorThread): Loop {
    const { log, content } = this;
    content.onFetch = (txids) => {
      for (const txid of txids) {
        const known = this.given.contents.get(bytesToKey(txid));
        if (known !== undefined) this.give(known);
      }
    };
    return new Loop(config, this.key, {
      clock: processClock,
      log,
      executor,
      content,
      peers: { send: (to, bytes) => this.send(to, bytes) },
      verifier: nativeVerifier,
      heavy: { message: () => Promise.resolve(undefined) },
      listener: {
        fact: () => undefined,
        pong: () => undefined,
        sighted: () => undefined,
        delivered: () => undefined,
        executed: () => undefined,
        final: (height, finality) => this.finalities.set(height, finality),
        fault: () => undefined,
        unsigned: () => undefined,
        refused: (_from, code) => this.failures.push(code),
        evidence: () => undefined,
        halted: (diagnosis) => this.failures.push(diagnosis),
      },
    });
  }

  private send(to: PeerKey, bytes: Uint8Array): void {
    const seat = this.given.seats.find((it) => compareBytes(it.key, to) === 0);
    setImmediate(() => seat?.loop?.receive(this.key, bytes));
  }

  /** What isn't durable is gone. */
  async crash(): Promise<readonly DurableRecord[]> {
    this.loop?.stop();
    this.log.crash();
    const records = [...this.log.durable];
    this.log = new MemoryLog(records);
    await this.thread?.close();
    return records;
  }

  async stop(): Promise<void> {
    this.loop?.stop();
    await this.thread?.close();
  }

  give(bytes: Uint8Array): Txid {
    const transaction = decodeTransaction(envelope, nativeHasher, bytes);
    if (isRejection(transaction)) throw new Error(`${transaction}`);
    this.given.contents.set(bytesToKey(transaction.txid), bytes);
    this.content.held.set(bytesToKey(transaction.txid), bytes);
    const ref = this.refs++;
    this.loop?.step({ kind: "arrived", refs: [ref] });
    this.loop?.step({ kind: "checked", contents: [{ ref, transaction: toFacts(transaction) }] });
    return transaction.txid;
  }
}

/** The seats of this file's test, which stops them. */
let running: readonly Seat[] = [];

export async function startAll({
  archives = true,
  ...params
}: Partial<Params> & { readonly archives?: boolean } = {}) {
  const genesis = genesisOf({ time: Nanos.of(processClock.now() - SECOND) });
  const seats: Seat[] = [];
  const given = { seats, params, archives, contents: new Map<string, Uint8Array>() };
  for (const seat of SEATS) seats.push(new Seat(seat, genesis, given));
  running = seats;
  onTestFinished(async () => {
    await Promise.all(seats.map((it) => it.stop()));
  });
  await Promise.all(seats.map((it) => it.start()));
  return { seats, genesis, maker: new Maker(genesis) };
}

export async function until(condition: () => boolean): Promise<void> {
  const end = performance.now() + PATIENCE_MS;
  while (!condition()) {
    for (const { failures } of running) expect(failures).toEqual([]);
    if (performance.now() > end) throw new Error("it didn't come about");
    await setTimeout(10);
  }
}

/** Each transaction goes to all of them. */
export function giveAll(seats: readonly Seat[], contents: readonly Uint8Array[]): readonly Txid[] {
  return contents.map((bytes) => must(seats.map((seat) => seat.give(bytes))[0], "a txid"));
}

export function hasAll(seat: Seat, txids: readonly Txid[]): boolean {
  return txids.every((txid) => seat.thread?.reader.content(txid) !== undefined);
}

/** Hands of money, once it is there. */
export async function pay(seats: readonly Seat[], maker: Maker, count: number): Promise<readonly Txid[]> {
  const now = processClock.now();
  const payments = Array.from({ length: count }, (_, i) =>
    maker.transfer("Ada", i % 2 === 0 ? "Ben" : "Cy", 10, now),
  );
  const txids = giveAll(seats, payments);
  await until(() => seats.every((seat) => hasAll(seat, txids)));
  return txids;
}
