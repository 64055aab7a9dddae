/** N-41: entry point of the executor thread. Only `ExecutorThread` starts it. */

import { randomInt } from "node:crypto";
import { type MessagePort, workerData } from "node:worker_threads";
import {
  type ArchiveRequest,
  type FinalityCertificate,
  finalityCertificate,
  type Genesis,
  message,
  type PeerKey,
  serveFromArchive,
  setChange,
} from "@touchmark/consensus";
import { encode, type Height, must, packList, toDigest, unpackList } from "@touchmark/core";
import { type BuildListener, LEDGER_VERSION } from "@touchmark/engine";
import type { SpeculatedReport } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { importLedger } from "../runtime/ledger.ts";
import {
  type Elapsed,
  readCostMs,
  rotationRestMs,
  startStopwatch,
  TimeBudgets,
} from "../runtime/time-budgets.ts";
import {
  buffersOf,
  decodeTrusted,
  type RpcHandlers,
  type SerializedError,
  serializeError,
  Transfer,
  WorkerRpc,
  workerPort,
} from "../runtime/worker-rpc.ts";
import { isDamage, reportDamage } from "../storage/damage-reports.ts";
import {
  type ImportChunk,
  type ImportNeeds,
  type ImportProgress,
  snapshotRequest,
  snapshotResponse,
} from "../sync/snapshot-protocol.ts";
import { BlockExecutor, type BlockResult, type FaultReport } from "./block-executor.ts";
import { laneHeader } from "./lane-history.ts";
import { serveProofs } from "./prover.ts";
import { StateImport } from "./state-import.ts";
import { type BlockRecord, blockRecord, outcomeRecord } from "./tables.ts";

/** The methods that the main thread calls. Arguments are encoded as bytes, to be moved without copying. */
export interface ExecutorApi {
  useVerifiers(ports: readonly MessagePort[]): void;
  execute(block: Uint8Array, bodies: Uint8Array, isCheckpoint: boolean, finals: Uint8Array): void;
  speculate(block: Uint8Array, bodies: Uint8Array): void;
  adopt(finality: Uint8Array): void;
  /**
   * A packed list with one packed list per final height: its certificate, and then its lane header and batches
   * if the height is to be archived.
   */
  storeFinals(finals: Uint8Array): void;
  restoreSetChanges(ends: readonly Uint8Array[]): void;
  archiveBodies(height: Height, bodies: Uint8Array): void;
  allowPruning(below: Height): void;
  startBackgroundWork(): void;
  flush(): void;
  readArchive(request: ArchiveRequest, peer?: PeerKey): readonly Uint8Array[];
  serveProofs(port: MessagePort): void;
  serveSnapshot(request: Uint8Array, peer?: PeerKey): Uint8Array;
  importChunks(chunks: readonly ImportChunk[]): ImportProgress;
  close(): void;
}

export interface ExecutorEvents {
  /** `changedKeys` lists the changed state entries that can affect whether a sender is accepted (N-42). */
  executed(outcome: Uint8Array, changedKeys: Uint8Array, writeMs: number): void;
  speculated(report: SpeculatedReport): void;
  stateMissing(height: Height, needs: ImportNeeds | undefined): void;
  /** N-368: this block has an earlier ledger version. It and all later blocks are ignored. */
  earlierBlock(height: Height, version: number): void;
  faulted(report: FaultReport): void;
  rotationPrepared(percent: number): void;
  waitingForTree(entries: number, total?: number): void;
  failed(error: SerializedError): void;
}

export interface ExecutorInfo {
  readonly height: Height;
  readonly chainId: string;
  readonly genesis: Genesis;
  readonly hasRebuiltTree: boolean;
}

/** The thread's first messages, sent before any RPC. Only `treeProgress` is followed by another. */
export type Startup =
  ExecutorInfo | { readonly error: SerializedError } | { readonly treeProgress: Parameters<BuildListener> };

const ORIGIN = { code: "EXECUTOR_FAILED", at: "executor" } as const;
/**
 * N-392: how long a change stays in the write buffer. A flush competes with the WAL for the disk, so the time
 * varies. Otherwise all validators would slow down after the same block.
 */
const FLUSH_AFTER_MS = { min: 700, max: 1_300 };
/** How often to check a flush for which the main thread waits. The database thread sends no event. */
const FLUSH_POLL_MS = 4;

/** After a step, the scrubber rests for this many times the step's duration. */
const SCRUB_REST_FACTOR = 99;
/** The scrubber first lets a restarted node catch up, and later pauses between passes. */
const SCRUB_DELAY_MS = 60_000;
const SCRUB_PAUSE_MS = 600_000;
const PROGRESS_INTERVAL_MS = 5_000;

const port = workerPort();
/** When the thread or the current block started, or the progress of a tree was last reported. */
let reportedAt = performance.now();
let sendTreeProgress: BuildListener = (...treeProgress) =>
  port.postMessage({ treeProgress } satisfies Startup);

/** Handles requests one at a time, in order. After a failure, only `close` has any effect. */
class ExecutorService implements RpcHandlers<ExecutorApi> {
  private readonly executor: BlockExecutor;
  private readonly rpc = new WorkerRpc<ExecutorEvents, ExecutorApi>(port, { handlers: this, origin: ORIGIN });
  private readonly peerBudgets = new TimeBudgets(readCostMs);
  private flushTimer: NodeJS.Timeout | undefined;
  private pollTimer: NodeJS.Timeout | undefined;
  private pruneTimer: NodeJS.Timeout | undefined;
  private isStopped = false;
  private stateImport: StateImport | undefined;
  /** N-47: set during state sync. New blocks are ignored, since consensus resends them after the restart. */
  private isStateMissing = false;
  /** N-368: set after a block of an earlier ledger version. Only a snapshot can then advance the state. */
  private skipsBlocks = false;

  constructor(executor: BlockExecutor) {
    this.executor = executor;
    executor.onFault = (report) => this.rpc.notify("faulted", [report]);
    sendTreeProgress = (...progress) => this.rpc.notify("waitingForTree", progress);
  }

  useVerifiers(ports: readonly MessagePort[]): void {
    this.attempt(() => this.executor.verifier.useVerifiers(ports));
  }

  execute(encoded: Uint8Array, packedBodies: Uint8Array, isCheckpoint: boolean, finals: Uint8Array): void {
    reportedAt = performance.now();
    this.updateChain(() => {
      const block = decodeTrusted(blockRecord, encoded);
      if (this.skips(block)) return;
      const bodies = must(unpackList(packedBodies), "the packed list of transaction bodies");
      this.reportExecuted(this.executor.execute(block, bodies, isCheckpoint, encoded));
    });
    this.storeFinals(finals);
  }

  private skips(block: BlockRecord): boolean {
    if (this.skipsBlocks || block.height <= this.executor.store.height) return this.skipsBlocks;
    const version = this.executor.versionOf(block);
    this.skipsBlocks = version < LEDGER_VERSION;
    if (this.skipsBlocks) this.rpc.notify("earlierBlock", [block.height, version]);
    return this.skipsBlocks;
  }

  speculate(encoded: Uint8Array, packedBodies: Uint8Array): void {
    this.updateChain(() => {
      const block = decodeTrusted(blockRecord, encoded);
      const bodies = must(unpackList(packedBodies), "the packed list of transaction bodies");
      const stateRoot = this.executor.speculate(block, bodies);
      if (stateRoot === undefined) return;
      // Copied because a digest can be a view of a larger buffer, all of which would be cloned.
      const blockHash = toDigest(block.blockHash.slice());
      const root = toDigest(stateRoot.slice());
      this.rpc.notify("speculated", [{ height: block.height, blockHash, stateRoot: root }]);
    });
  }

  adopt(encoded: Uint8Array): void {
    this.updateChain(() => {
      const finality = decodeTrusted(finalityCertificate, encoded);
      const result = this.executor.adopt(finality);
      if (result === undefined) this.beginImport(finality).catch(this.fail);
      else this.reportExecuted(result);
    });
  }

  storeFinals(finals: Uint8Array): void {
    this.updateChain(() => {
      const { store } = this.executor;
      for (const packed of must(unpackList(finals), "the packed list of final heights")) {
        const [finality, header, ...batches] = must(unpackList(packed), "a packed final height");
        store.storeFinality(decodeTrusted(finalityCertificate, must(finality, "a certificate")));
        if (header !== undefined) store.archive(decodeTrusted(laneHeader, header), batches);
      }
    });
  }

  restoreSetChanges(ends: readonly Uint8Array[]): void {
    this.updateChain(() =>
      this.executor.store.restoreSetChanges(ends.map((it) => decodeTrusted(setChange, it))),
    );
  }

  archiveBodies(height: Height, packed: Uint8Array): void {
    const bodies = must(unpackList(packed), "the packed list of transaction bodies");
    this.updateChain(() => this.executor.store.archiveBodies(height, bodies));
  }

  allowPruning(below: Height): void {
    this.updateChain(() => this.executor.allowPruning(below));
  }

  startBackgroundWork(): void {
    let reported: number | undefined;
    this.repeat(rotationRestMs, () => {
      const share = this.executor.prepareRotation();
      if (share === undefined) return undefined;
      const percent = Math.floor(100 * share);
      if (percent !== reported) this.rpc.notify("rotationPrepared", [percent]);
      reported = percent;
      return share < 1 ? 0 : undefined;
    });
    const scrub = () => (this.executor.scrub() ? SCRUB_PAUSE_MS : 0);
    const scrubRestMs = ({ wallMs }: Elapsed) => SCRUB_REST_FACTOR * wallMs;
    setTimeout(() => this.repeat(scrubRestMs, scrub), SCRUB_DELAY_MS).unref();
  }

  /** Runs steps between blocks. A step returns an extra pause in milliseconds, or undefined to stop. */
  private repeat(restMs: (elapsed: Elapsed) => number, step: () => number | undefined): void {
    this.updateChain(() => {
      const elapsed = startStopwatch();
      const pauseMs = step();
      if (pauseMs !== undefined) {
        setTimeout(() => this.repeat(restMs, step), restMs(elapsed()) + pauseMs).unref();
      }
    });
  }

  /** Blocks are executed meanwhile. */
  flush(): Promise<void> {
    return new Promise((done) => {
      this.respond(() => this.executor.store.whenDurable(done));
      this.pollFlush();
    });
  }

  private pollFlush(): void {
    clearTimeout(this.pollTimer);
    if (this.attempt(() => this.executor.store.pollFlush())?.result === true) {
      this.pollTimer = setTimeout(() => this.pollFlush(), FLUSH_POLL_MS);
    }
  }

  readArchive(request: ArchiveRequest, peer?: PeerKey) {
    return this.readFor(peer, () => {
      const messages = serveFromArchive(this.executor.store, request).map((it) => encode(message, it));
      return new Transfer(messages, buffersOf(messages));
    });
  }

  serveProofs(proofPort: MessagePort): void {
    serveProofs(proofPort, (keys, height) => this.read(() => this.executor.proveAll(keys, height)));
  }

  serveSnapshot(request: Uint8Array, peer?: PeerKey) {
    return this.readFor(peer, () => {
      const response = this.executor.snapshots.serve(decodeTrusted(snapshotRequest, request));
      const bytes = encode(snapshotResponse, response);
      return new Transfer(bytes, buffersOf([bytes]));
    });
  }

  async importChunks(chunks: readonly ImportChunk[]): Promise<ImportProgress> {
    try {
      const stateImport = must(this.stateImport, "a state import in progress");
      for (const [index, chunk] of chunks.entries()) {
        const code = stateImport.accept(chunk);
        if (code !== undefined) return { rejection: { index, code }, needs: stateImport.needs };
      }
      return { rejection: undefined, needs: await this.finishImportIfComplete() };
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  async close(): Promise<void> {
    clearTimeout(this.flushTimer);
    clearTimeout(this.pollTimer);
    clearTimeout(this.pruneTimer);
    this.isStopped = true;
    await this.stateImport?.close().catch(this.fail);
    await this.executor.store.close().catch(this.fail);
    // Closing the port lets the thread exit, which signals that everything is written.
    port.close();
  }

  private updateChain(action: () => void): void {
    if (!this.isStateMissing) this.attempt(action);
  }

  /** Runs an action unless the executor has stopped. An exception stops the executor. */
  private attempt<T>(action: () => T): { readonly result: T } | undefined {
    if (this.isStopped) return undefined;
    try {
      const result = action();
      this.scheduleFlush();
      this.schedulePruning();
      return { result };
    } catch (error) {
      this.fail(error);
      return undefined;
    }
  }

  /** Like `attempt`, but throws if the executor has stopped or the action failed. */
  private respond<T>(action: () => T): T {
    const outcome = this.attempt(action);
    if (outcome === undefined) throw new NodeError(ORIGIN.code, { at: ORIGIN.at });
    return outcome.result;
  }

  /** N-57: the reads of peers must leave most of this thread's time to blocks. */
  private readFor<T>(peer: PeerKey | undefined, action: () => T): T {
    if (peer === undefined) return this.read(action);
    if (this.peerBudgets.isExhausted(peer)) throw new NodeError("REQUEST_BUSY", { at: ORIGIN.at });
    return this.peerBudgets.charge(peer, () => this.read(action));
  }

  /** N-404: like `respond`, but damaged data fails only this request. */
  private read<T>(action: () => T): T {
    const outcome = this.respond(() => {
      try {
        return { result: action() };
      } catch (error) {
        if (!isDamage(error)) throw error;
        return error;
      }
    });
    if (!(outcome instanceof NodeError)) return outcome.result;
    reportDamage(outcome);
    throw outcome;
  }

  private reportExecuted({ outcome, admissionChanges, writeMs }: BlockResult): void {
    const bytes = encode(outcomeRecord, outcome);
    const changedKeys = packList(admissionChanges);
    this.rpc.notify("executed", [bytes, changedKeys, writeMs], buffersOf([bytes, changedKeys]));
  }

  private async beginImport(finality: FinalityCertificate): Promise<void> {
    this.isStateMissing = true;
    const { store, start } = this.executor;
    this.stateImport = await StateImport.begin(store.path, start, finality);
    this.rpc.notify("stateMissing", [finality.height, await this.finishImportIfComplete()]);
  }

  /** Returns what an incomplete import needs. */
  private async finishImportIfComplete(): Promise<ImportNeeds | undefined> {
    const stateImport = must(this.stateImport, "a state import in progress");
    if (!stateImport.isSorted) return stateImport.needs;
    this.stateImport = undefined;
    await stateImport.finish();
    return undefined;
  }

  private readonly fail = (error: unknown): void => {
    this.isStopped = true;
    this.rpc.notify("failed", [serializeError(error, ORIGIN)]);
  };

  private scheduleFlush(): void {
    if (this.flushTimer !== undefined || !this.executor.store.hasUnflushedWrites) return;
    this.flushTimer = setTimeout(
      () => {
        this.flushTimer = undefined;
        this.attempt(() => this.executor.store.startFlush());
      },
      randomInt(FLUSH_AFTER_MS.min, FLUSH_AFTER_MS.max),
    );
  }

  /** N-49: prunes in small steps, with pauses that leave most of the time to block execution. */
  private schedulePruning(): void {
    const { pruner } = this.executor;
    if (this.pruneTimer !== undefined || !pruner.hasWork) return;
    this.pruneTimer = setTimeout(() => {
      this.pruneTimer = undefined;
      this.attempt(() => pruner.step());
    }, pruner.restMs);
  }
}

const onTreeProgress: BuildListener = (...progress) => {
  if (performance.now() - reportedAt < PROGRESS_INTERVAL_MS) return;
  reportedAt = performance.now();
  sendTreeProgress(...progress);
};

try {
  const ledger = await importLedger(workerData);
  const executor = await BlockExecutor.open(ledger, { ...workerData, onTreeProgress });
  new ExecutorService(executor);
  const { chain, genesis } = executor.start;
  const { height, state } = executor.store;
  const { hasRebuiltTree } = state;
  port.postMessage({ height, chainId: chain.chainId, genesis, hasRebuiltTree } satisfies Startup);
} catch (error) {
  port.postMessage({ error: serializeError(error, ORIGIN) } satisfies Startup);
}
