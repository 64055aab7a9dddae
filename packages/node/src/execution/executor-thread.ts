import { once } from "node:events";
import { resolve } from "node:path";
import { type MessagePort, Worker } from "node:worker_threads";
import {
  type ArchiveAsk,
  type ArchivedBlock,
  type Block,
  cut,
  type FinalityCertificate,
  finalityCertificate,
  type Genesis,
  laneBatch,
} from "@touchmark/consensus";
import {
  AssertionFailed,
  assert,
  assertNever,
  type Digest,
  decode,
  encode,
  encodeEach,
  type Height,
  isRejection,
  must,
  packList,
  unpackList,
} from "@touchmark/core";
import { type StateProof, stateProof } from "@touchmark/state";
import type { ExecutedReport, ExecutorPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { openBeforeOthers } from "../storage/level-store.ts";
import type { Database } from "../storage/open-level.ts";
import { type StateAsk, stateAnswer, stateAsk } from "../sync/state-wire.ts";
import { ChainReader } from "./chain-reader.ts";
import type { ExecutorReply, ExecutorRequest, ExecutorThreadData, ProvenReply } from "./executor-protocol.ts";
import { SenderVerdicts } from "./sender-verdicts.ts";
import { type ImportChunk, type ImportWants, putInPlace } from "./state-import.ts";
import { blockRecord, outcomeRecord } from "./tables.ts";

export type ExecutorOptions = ExecutorThreadData;

/** LevelDB refuses another process; threads of this one share what they open, so a second executor is refused here. */
const openPaths = new Set<string>();

/** A leaf of a state, or that it isn't there. */
interface LeafProof {
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly value: Uint8Array | undefined;
  readonly proof: StateProof;
}

interface PendingProof {
  resolve(proof: LeafProof): void;
  reject(error: NodeError): void;
}

type Ready = Extract<ExecutorReply, { readonly kind: "ready" }>;
export type ImportedReply = Extract<ExecutorReply, { readonly kind: "imported" }>;

/** N-41: the loop's side of the thread that executes blocks and writes the chain database. */
export class ExecutorThread implements ExecutorPort {
  /** The newest height whose state was durable at the start. */
  readonly height: Height;
  readonly chainId: string;
  readonly genesis: Genesis;
  /** For the loop's own few reads; whoever reads much has a reader in a thread of its own. */
  readonly reader: ChainReader;
  onExecuted: (report: ExecutedReport) => void = () => undefined;
  /** N-47: an adopted height's state isn't here; `give` takes its pieces. */
  onBehind: (height: Height, wants: ImportWants) => void = () => undefined;
  /** The world's failure: nothing more is executed, and nothing is answered. */
  onFailure: (error: NodeError) => void = () => undefined;
  private readonly worker: Worker;
  private readonly database: Database;
  private readonly path: string;
  private readonly verdicts: SenderVerdicts;
  private readonly flushes: (() => void)[] = [];
  private readonly answers: ((messages: readonly Uint8Array[]) => void)[] = [];
  private readonly proofs: PendingProof[] = [];
  private readonly served: ((answer: Uint8Array) => void)[] = [];
  private given: ((reply: ImportedReply) => void) | undefined;
  private failure: NodeError | undefined;
  private closing: Promise<void> | undefined;
  private hasExited = false;
  private isOver = false;

  private constructor(
    worker: Worker,
    { height, chainId, genesis }: Ready,
    reader: ChainReader,
    database: Database,
    path: string,
  ) {
    this.worker = worker;
    this.database = database;
    this.path = path;
    this.height = height;
    this.chainId = chainId;
    this.genesis = genesis;
    this.reader = reader;
    this.verdicts = new SenderVerdicts(reader.view);
    worker.on("message", (reply: ExecutorReply) => this.take(reply));
    worker.on("error", (cause) => this.fail(new NodeError("EXECUTOR_FAILED", { at: "executor", cause })));
    worker.on("exit", (code) => {
      this.hasExited = true;
      this.fail(new NodeError("EXECUTOR_FAILED", { at: "executor", what: `it ended with ${code}` }));
    });
  }

  static async start({ path: directory, ...options }: ExecutorOptions): Promise<ExecutorThread> {
    const path = resolve(directory);
    if (openPaths.has(path)) throw new NodeError("STORE_LOCKED", { at: path });
    openPaths.add(path);
    try {
      return await ExecutorThread.open({ path, ...options });
    } catch (error) {
      openPaths.delete(path);
      throw error;
    }
  }

  private static async open(options: ExecutorOptions): Promise<ExecutorThread> {
    const { path } = options;
    const database = await ExecutorThread.openFirst(path);
    let worker: Worker | undefined;
    try {
      worker = new Worker(new URL("./executor-worker.ts", import.meta.url), {
        name: "executor",
        workerData: options,
        execArgv: [],
      });
      const [reply]: ExecutorReply[] = await once(worker, "message");
      if (reply?.kind === "failed") throw errorOf(reply);
      assert(reply?.kind === "ready", "the first that is said is whether it is ready");
      return new ExecutorThread(worker, reply, await ChainReader.open(path), database, path);
    } catch (error) {
      await worker?.terminate();
      await database.close();
      throw error;
    }
  }

  private static openFirst(path: string): Promise<Database> {
    try {
      putInPlace(path);
    } catch (cause) {
      throw new NodeError("STORE_IO", { at: path, cause });
    }
    return openBeforeOthers(path);
  }

  /** N-62 */
  helpedBy(ports: readonly MessagePort[]): void {
    this.worker.postMessage({ kind: "helpers", ports } satisfies ExecutorRequest, ports);
  }

  execute(block: Block, contents: readonly Uint8Array[]): void {
    this.ask({ kind: "execute", block: encode(blockRecord, block), contents: packList(contents) });
  }

  adopt(finality: FinalityCertificate): void {
    this.ask({ kind: "adopt", finality: encode(finalityCertificate, finality) });
  }

  final(_height: Height, finality: FinalityCertificate): void {
    this.ask({ kind: "final", finality: encode(finalityCertificate, finality) });
  }

  archive({ cut: archived, finality, batches }: ArchivedBlock): void {
    this.ask({
      kind: "archive",
      cut: encode(cut, archived),
      finality: encode(finalityCertificate, finality),
      batches: packList(encodeEach(batches, (writer, batch) => laneBatch.write(writer, batch))),
    });
  }

  settled(below: Height): void {
    this.ask({ kind: "settled", below });
  }

  whenDurable(run: () => void): void {
    this.flushes.push(run);
    this.ask({ kind: "flush" });
  }

  answer(ask: ArchiveAsk): Promise<readonly Uint8Array[]> {
    if (this.isOver) return Promise.resolve([]);
    return new Promise((done) => {
      this.answers.push(done);
      this.ask({ kind: "answer", ask });
    });
  }

  /** T-7: of the newest executed state. Fails where the thread has. */
  prove(key: Uint8Array): Promise<LeafProof> {
    return new Promise((done, reject) => {
      if (this.isOver) {
        reject(this.failure ?? new NodeError("EXECUTOR_FAILED", { at: "executor", what: "it is closed" }));
        return;
      }
      this.proofs.push({ resolve: done, reject });
      this.ask({ kind: "prove", key: key.slice() });
    });
  }

  /** N-46: what a peer asks of a copied state, answered. */
  serve(ask: StateAsk): Promise<Uint8Array> {
    if (this.isOver) return Promise.resolve(encode(stateAnswer, { kind: "unknown" }));
    return new Promise((done) => {
      this.served.push(done);
      this.ask({ kind: "serve", ask: encode(stateAsk, ask) });
    });
  }

  /** N-47: a piece of the state that is wanted; the next one once this is answered. Never answered where the thread fails. */
  give(chunk: ImportChunk): Promise<ImportedReply> {
    return new Promise((done) => {
      this.given = done;
      this.ask({ kind: "import", chunk });
    });
  }

  accepts(sender: Uint8Array): boolean {
    return this.verdicts.accepts(sender);
  }

  /** What was asked for is done first. */
  close(): Promise<void> {
    this.closing ??= this.end();
    return this.closing;
  }

  private async end(): Promise<void> {
    this.isOver = true;
    if (!this.hasExited) {
      // However it ends: the database is closed behind it in any case.
      const exited = new Promise((done) => this.worker.once("exit", done));
      this.worker.postMessage({ kind: "close" } satisfies ExecutorRequest);
      await exited;
    }
    await this.reader.close();
    await this.database.close();
    openPaths.delete(this.path);
  }

  private ask(request: ExecutorRequest): void {
    if (this.isOver) return;
    const moved = Object.values(request).flatMap((it) =>
      it instanceof Uint8Array && it.buffer instanceof ArrayBuffer ? [it.buffer] : [],
    );
    this.worker.postMessage(request, moved);
  }

  private take(reply: ExecutorReply): void {
    switch (reply.kind) {
      case "executed":
        this.executed(reply);
        break;
      case "answered":
        must(this.answers.shift(), "an answer's question")(reply.messages);
        break;
      case "proven":
        this.proven(reply);
        break;
      case "served":
        must(this.served.shift(), "an answer's question")(reply.answer);
        break;
      case "behind":
        this.onBehind(reply.height, reply.wants);
        break;
      case "imported":
        must(this.given, "a piece that was given")(reply);
        break;
      case "flushed":
        must(this.flushes.shift(), "what waits for durability")();
        break;
      case "failed":
        this.fail(errorOf(reply));
        break;
      case "ready":
        throw new AssertionFailed("a thread is ready once");
      default:
        assertNever(reply);
    }
  }

  private executed({
    outcome: bytes,
    admissionChanges,
    writeMs,
  }: Extract<ExecutorReply, { kind: "executed" }>): void {
    const outcome = decode(outcomeRecord, bytes);
    assert(!isRejection(outcome), "an outcome that the executor has encoded");
    const changes = must(unpackList(admissionChanges), "packed keys");
    this.verdicts.changed(changes);
    this.onExecuted({ ...outcome, sendersChanged: changes.length > 0, writeMs });
  }

  private proven({ height, stateRoot, value, proof: bytes }: ProvenReply): void {
    const proof = decode(stateProof, bytes);
    assert(!isRejection(proof), "a proof that the executor has encoded");
    must(this.proofs.shift(), "a proof's question").resolve({ height, stateRoot, value, proof });
  }

  private fail(error: NodeError): void {
    if (this.isOver) return;
    this.isOver = true;
    this.failure = error;
    for (const answer of this.answers.splice(0)) answer([]);
    for (const { reject } of this.proofs.splice(0)) reject(error);
    for (const serve of this.served.splice(0)) serve(encode(stateAnswer, { kind: "unknown" }));
    this.onFailure(error);
  }
}

function errorOf({ code, at, what, cause }: Extract<ExecutorReply, { kind: "failed" }>): NodeError {
  return new NodeError(code, { at, cause, ...(what === undefined ? {} : { what }) });
}
