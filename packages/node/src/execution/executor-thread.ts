import { on } from "node:events";
import { resolve } from "node:path";
import { MessageChannel, type MessagePort, type Worker } from "node:worker_threads";
import {
  type ArchivedBlock,
  type ArchiveRequest,
  type Block,
  type FinalityCertificate,
  finalityCertificate,
  type Genesis,
  laneBatch,
  type PeerKey,
  type SetChange,
  setChange,
} from "@touchmark/consensus";
import { encode, encodeEach, type Height, must, packList, unpackList } from "@touchmark/core";
import {
  type Allowance,
  type Budget,
  type BuildListener,
  budgetLevel,
  ledgerHead,
  refundedBytes,
  SINGLETON_KEY,
} from "@touchmark/engine";
import type { ExecutedReport, ExecutorPort, SpeculatedReport } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { type NodeLedger, startLedgerWorker } from "../runtime/ledger.ts";
import {
  buffersOf,
  decodeTrusted,
  deserializeError,
  onWorkerFailure,
  WorkerRpc,
} from "../runtime/worker-rpc.ts";
import type { Database } from "../storage/level-handle.ts";
import { openSharedDatabase } from "../storage/level-store.ts";
import { WriteBuffer } from "../storage/write-buffer.ts";
import {
  type ImportChunk,
  type ImportNeeds,
  type ImportProgress,
  type SnapshotRequest,
  snapshotRequest,
  snapshotResponse,
} from "../sync/snapshot-protocol.ts";
import type { ExecutorOptions, FaultReport } from "./block-executor.ts";
import { ChainReader } from "./chain-reader.ts";
import type { ExecutorApi, ExecutorEvents, ExecutorInfo, Startup } from "./executor-worker.ts";
import { laneHeader, laneHeaderOf } from "./lane-history.ts";
import { SenderCache } from "./sender-cache.ts";
import { installImport } from "./state-import.ts";
import { blockRecord, outcomeRecord } from "./tables.ts";

const ORIGIN = { code: "EXECUTOR_FAILED", at: "executor" } as const;

/** Certificates and archived heights go with the next block, which saves waking the thread, or after this delay. */
const FINALS_DELAY_MS = 40;

/** LevelDB's lock only excludes other processes, so this set rejects a second executor in the same process. */
const openPaths = new Set<string>();

/** For calls whose failure has already been reported through `onFailure`. */
const ignore = (): void => undefined;

/** N-41: the main thread's handle on the thread that executes blocks and writes the chain database. */
export class ExecutorThread implements ExecutorPort {
  /** The latest durable height at startup. */
  readonly height: Height;
  readonly ledger: NodeLedger;
  readonly chainId: string;
  readonly genesis: Genesis;
  /** For occasional reads on the main thread. Heavy readers open their own on another thread. */
  readonly reader: ChainReader;
  onExecuted: (report: ExecutedReport) => void = ignore;
  onSpeculated: (report: SpeculatedReport) => void = ignore;
  /**
   * N-47: called when `adopt` names a height whose state this node does not have. The listener then downloads
   * that state from peers (state sync).
   */
  onStateMissing: (height: Height, needs: ImportNeeds | undefined) => void = ignore;
  /** N-368: called if the next block has an earlier ledger version. Nothing is executed afterwards. */
  onEarlierBlock: (height: Height, version: number) => void = ignore;
  /** L-50: the block has been executed, and the node continues. */
  onFault: (report: FaultReport) => void = ignore;
  /** T-18: called every few seconds while a block waits for the tree of a new ledger secret. */
  onWaitingForTree: BuildListener = ignore;
  hasWaitedForTree = false;
  /** Called at most once. Nothing is executed afterwards. */
  onFailure: (error: NodeError) => void = ignore;
  /** T-18: how much of the tree of the next ledger secret is built. Undefined if there is no such secret. */
  rotationPercent: number | undefined;
  readonly hasRebuiltTree: boolean;
  private onRotationProgress: (percent: number) => void = ignore;
  private readonly worker: Worker;
  private readonly rpc: WorkerRpc<ExecutorApi, ExecutorEvents>;
  private readonly database: Database;
  private readonly senders: SenderCache;
  /** Set once the thread has failed or is closing. */
  private stopReason: NodeError | undefined;
  private closing: Promise<void> | undefined;
  private hasExited = false;
  private readonly finals: Uint8Array[] = [];
  private queuedFinality: FinalityCertificate | undefined;
  private finalsTimer: NodeJS.Timeout | undefined;

  private constructor(
    ledger: NodeLedger,
    worker: Worker,
    info: ExecutorInfo,
    reader: ChainReader,
    database: Database,
  ) {
    this.hasRebuiltTree = info.hasRebuiltTree;
    this.ledger = ledger;
    this.worker = worker;
    this.database = database;
    this.height = info.height;
    this.chainId = info.chainId;
    this.genesis = info.genesis;
    this.reader = reader;
    this.senders = new SenderCache(reader.view);

    this.rpc = new WorkerRpc<ExecutorApi, ExecutorEvents>(worker, {
      origin: ORIGIN,
      handlers: {
        executed: (outcome, changedKeys, writeMs) => this.handleExecuted(outcome, changedKeys, writeMs),
        speculated: (report) => this.onSpeculated(report),
        stateMissing: (height, needs) => this.onStateMissing(height, needs),
        earlierBlock: (height, version) => this.onEarlierBlock(height, version),
        faulted: (report) => this.onFault(report),
        rotationPrepared: (percent) => {
          this.rotationPercent = percent;
          this.onRotationProgress(percent);
        },
        waitingForTree: (entries, total) => {
          this.hasWaitedForTree = true;
          this.onWaitingForTree(entries, total);
        },
        failed: (error) => this.fail(deserializeError(error)),
      },
    });

    worker.once("exit", () => {
      this.hasExited = true;
    });
    onWorkerFailure(worker, ORIGIN, (error) => this.fail(error));
  }

  static async start(
    ledger: NodeLedger,
    { onTreeProgress, ...options }: ExecutorOptions,
  ): Promise<ExecutorThread> {
    const path = resolve(options.path);
    if (openPaths.has(path)) throw new NodeError("STORE_LOCKED", { at: path });
    openPaths.add(path);

    let database: Database | undefined;
    let worker: Worker | undefined;
    try {
      database = await openChainDatabase(path);
      WriteBuffer.share(path);
      worker = startLedgerWorker(ledger, new URL("./executor-worker.ts", import.meta.url), "executor", {
        ...options,
        path,
      });
      const startup = await waitForStartup(worker, onTreeProgress);
      const reader = await ChainReader.open(ledger, path, { checksTables: false });
      return new ExecutorThread(ledger, worker, startup, reader, database);
    } catch (error) {
      await worker?.terminate();
      await database?.close();
      WriteBuffer.unshare(path);
      openPaths.delete(path);
      throw error;
    }
  }

  /** N-62: lets the verifier threads share the signature checks of each block. */
  useVerifiers(ports: readonly MessagePort[]): void {
    this.rpc.notify("useVerifiers", [ports], ports);
  }

  execute(block: Block, bodies: readonly Uint8Array[]): void {
    this.send("execute", [
      encode(blockRecord, block),
      packList(bodies),
      block.isCheckpoint,
      this.takeFinals(),
    ]);
  }

  speculate(block: Block, bodies: readonly Uint8Array[]): void {
    this.send("speculate", [encode(blockRecord, block), packList(bodies)]);
  }

  /** Y-1: skips ahead to the state at the certificate's height, without executing the blocks in between. */
  adopt(finality: FinalityCertificate): void {
    this.sendFinals();
    this.send("adopt", [encode(finalityCertificate, finality)]);
  }

  /** Stores the certificate that proves a height final. */
  final(_height: Height, finality: FinalityCertificate): void {
    if (finality !== this.queuedFinality) this.queueFinal(finality, []);
  }

  archive(block: ArchivedBlock): void {
    const batches = encodeEach(block.batches, (writer, batch) => laneBatch.write(writer, batch));
    this.queueFinal(block.finality, [encode(laneHeader, laneHeaderOf(block)), ...batches]);
  }

  restoreSetChanges(ends: readonly SetChange[]): void {
    this.send("restoreSetChanges", [ends.map((it) => encode(setChange, it))]);
  }

  archiveBodies(height: Height, bodies: readonly Uint8Array[]): void {
    this.send("archiveBodies", [height, packList(bodies)]);
  }

  allowPruning(below: Height): void {
    this.send("allowPruning", [below]);
  }

  /** Starts the scrubber (T-17), and builds the tree of the next ledger secret (T-18). */
  startBackgroundWork(onRotationProgress: (percent: number) => void): void {
    this.onRotationProgress = onRotationProgress;
    this.send("startBackgroundWork", []);
  }

  whenDurable(run: () => void): void {
    this.flush().then(run, ignore);
  }

  /** Resolves once all earlier requests are durable. Rejects if the thread has stopped. */
  flush(): Promise<void> {
    return this.call("flush", []);
  }

  readArchive(request: ArchiveRequest, peer?: PeerKey): Promise<readonly Uint8Array[]> {
    return this.call("readArchive", [request, peer]).catch(() => []);
  }

  /** Returns a port for `connectToProver`, which any thread may use. */
  openProofPort(): MessagePort {
    const { port1, port2 } = new MessageChannel();
    if (this.stopReason === undefined) this.rpc.notify("serveProofs", [port1], [port1]);
    else port1.close();
    return port2;
  }

  /** N-46: returns the encoded response to a snapshot request. */
  serveSnapshot(request: SnapshotRequest, peer?: PeerKey): Promise<Uint8Array> {
    // A lease reads nothing, and must not lapse because the peer has spent its time on downloads (N-57).
    const payer = request.kind === "lease" ? undefined : peer;
    const response = this.call("serveSnapshot", [encode(snapshotRequest, request), payer]);
    return response.catch((error: unknown) => {
      const isBusy = error instanceof NodeError && error.code === "REQUEST_BUSY";
      return encode(snapshotResponse, { kind: isBusy ? "busy" : "unknown" });
    });
  }

  /** N-47: imports chunks in order. Await the result before sending more. Stays pending if the thread fails. */
  importChunks(chunks: readonly ImportChunk[]): Promise<ImportProgress> {
    return new Promise((done) => void this.call("importChunks", [chunks]).then(done, ignore));
  }

  /** S-2 (b): whether the latest executed state allows this key to send transactions. */
  accepts(sender: Uint8Array): boolean {
    return this.allowanceOf(sender) !== undefined;
  }

  /** L-55: the budgets of a key in the latest executed state, or undefined if that state does not accept it. */
  allowanceOf(sender: Uint8Array): Allowance | undefined {
    return this.senders.allowanceOf(sender);
  }

  refundedBytes(budget: Budget): number {
    return refundedBytes(this.reader.view, budget);
  }

  /** L-55: a budget's level at the time of the latest executed block. */
  budgetLevel(budget: Budget): bigint {
    const { view } = this.reader;
    return budgetLevel(view, budget, view.get(ledgerHead, SINGLETON_KEY)?.header.time ?? 0n);
  }

  /** Stops the thread after it has completed all earlier requests. */
  close(): Promise<void> {
    this.closing ??= this.shutDown();
    return this.closing;
  }

  private async shutDown(): Promise<void> {
    this.sendFinals();
    this.stopReason ??= new NodeError(ORIGIN.code, { at: ORIGIN.at, detail: "the executor is closed" });
    if (!this.hasExited) {
      // Not `events.once`, which rejects on an error event: the database must be closed however the thread ends.
      const exited = new Promise((done) => this.worker.once("exit", done));
      this.rpc.notify("close", []);
      await exited;
    }
    await this.reader.close();
    await this.database.close();
    WriteBuffer.unshare(this.database.location);
    openPaths.delete(this.database.location);
  }

  private queueFinal(finality: FinalityCertificate, archived: readonly Uint8Array[]): void {
    this.queuedFinality = finality;
    this.finals.push(packList([encode(finalityCertificate, finality), ...archived]));
    this.finalsTimer ??= setTimeout(() => this.sendFinals(), FINALS_DELAY_MS);
  }

  private takeFinals(): Uint8Array {
    clearTimeout(this.finalsTimer);
    this.finalsTimer = undefined;
    return packList(this.finals.splice(0));
  }

  private sendFinals(): void {
    if (this.finals.length > 0) this.send("storeFinals", [this.takeFinals()]);
  }

  /** Sends a one-way call. Byte arrays are transferred to the thread, so each must own its whole buffer. */
  private send<Name extends keyof ExecutorApi>(method: Name, args: Parameters<ExecutorApi[Name]>): void {
    const values: readonly unknown[] = args;
    if (this.stopReason !== undefined) return;
    this.rpc.notify(method, args, buffersOf(values.filter((it) => it instanceof Uint8Array)));
  }

  private call<Name extends keyof ExecutorApi>(method: Name, args: Parameters<ExecutorApi[Name]>) {
    this.sendFinals();
    return this.stopReason === undefined ? this.rpc.call(method, args) : Promise.reject(this.stopReason);
  }

  private handleExecuted(outcome: Uint8Array, packedKeys: Uint8Array, writeMs: number): void {
    const changedKeys = must(unpackList(packedKeys), "the packed list of changed keys");
    this.senders.invalidate(changedKeys);
    this.onExecuted({
      ...decodeTrusted(outcomeRecord, outcome),
      sendersChanged: changedKeys.length > 0,
      writeMs,
    });
  }

  private fail(error: NodeError): void {
    if (this.stopReason !== undefined) return;
    this.stopReason = error;
    this.rpc.abort(error);
    this.onFailure(error);
  }
}

async function waitForStartup(
  worker: Worker,
  onTreeProgress: BuildListener | undefined,
): Promise<ExecutorInfo> {
  for await (const [message] of on(worker, "message", { close: ["exit"] })) {
    const startup: Startup = message;
    if ("error" in startup) throw deserializeError(startup.error);
    if (!("treeProgress" in startup)) return startup;
    onTreeProgress?.(...startup.treeProgress);
  }
  throw new NodeError(ORIGIN.code, { at: ORIGIN.at, detail: "the thread exited during startup" });
}

function openChainDatabase(path: string): Promise<Database> {
  try {
    installImport(path);
  } catch (cause) {
    throw new NodeError("STORE_IO", { at: path, cause });
  }
  return openSharedDatabase(path);
}
