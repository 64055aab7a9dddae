import { MessageChannel, type MessagePort, type Worker } from "node:worker_threads";
import type { Committee, TransactionMetadata } from "@touchmark/consensus";
import { assert, concatBytes, copyBytes, DIGEST_BYTES, must, Nanos, toTxid } from "@touchmark/core";
import { SUPPORTED_VERSION } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { startWorker, WorkerRpc } from "../runtime/worker-rpc.ts";
import type { VerifiedBatch, VerifierApi, VerifierThreadData } from "./verifier-worker.ts";

export interface VerifierOptions {
  readonly chainId: string;
  readonly threads: number;
  /** N-370: transactions that need a later ledger version are rejected. By default, none are. */
  readonly activeVersion?: () => number;
  /** Called when a thread fails. Its pending verifications never complete. */
  readonly onFailure: (error: NodeError) => void;
}

/** The metadata of a valid transaction, or the rejection code of an invalid one. */
export type VerificationResult =
  | { readonly metadata: TransactionMetadata; readonly code: undefined }
  | { readonly metadata: undefined; readonly code: string };

interface QueuedTransaction {
  readonly bytes: Uint8Array;
  readonly onResult: (result: VerificationResult) => void;
}

interface VerifierThread {
  readonly worker: Worker;
  readonly rpc: WorkerRpc<VerifierApi>;
  readonly executorPort: MessagePort;
  /** Transactions and messages that the thread has not finished. */
  load: number;
}

/** Maximum transactions per call, so that a burst is spread over all threads. */
const BATCH_MAX = 256;
const ORIGIN = { code: "VERIFIER_FAILED", at: "verifier" } as const;

/**
 * N-60: verifies signatures on worker threads. Transactions that arrive in the same event loop iteration are
 * sent as a batch, because a round trip to a thread takes about a quarter as long as verifying one signature.
 */
export class VerifierPool {
  private readonly threads: readonly VerifierThread[];
  private readonly onFailure: VerifierOptions["onFailure"];
  private readonly activeVersion: () => number;
  private queue: QueuedTransaction[] = [];
  private isClosed = false;

  constructor({ chainId, threads, onFailure, activeVersion = () => SUPPORTED_VERSION }: VerifierOptions) {
    assert(threads >= 1, "the verifier pool needs at least one thread");
    this.onFailure = onFailure;
    this.activeVersion = activeVersion;
    this.threads = Array.from({ length: threads }, () => this.startThread(chainId));
  }

  /** N-62: one port per thread, to be transferred to the executor. */
  get executorPorts(): readonly MessagePort[] {
    return this.threads.map((it) => it.executorPort);
  }

  /** The caller must not modify `bytes` until `onResult` is called. */
  verifyTransaction(bytes: Uint8Array, onResult: (result: VerificationResult) => void): void {
    if (this.queue.push({ bytes, onResult }) === 1) setImmediate(() => this.dispatch());
  }

  /** M-2: resolves to the rejection code of a consensus message, or to undefined if it is valid. */
  verifyMessage(bytes: Uint8Array, committees: readonly Committee[]): Promise<string | undefined> {
    const sets = committees.map(({ epoch, keys }) => ({ epoch, keys }));
    return new Promise((resolve) => this.run(1, (rpc) => rpc.call("verifyMessage", [bytes, sets]), resolve));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.threads.map((it) => it.worker.terminate()));
  }

  private startThread(chainId: string): VerifierThread {
    const { port1, port2 } = new MessageChannel();
    const data: VerifierThreadData = { chainId, executorPort: port1 };
    const worker = startWorker(new URL("./verifier-worker.ts", import.meta.url), "verifier", data, [port1]);
    worker.on("error", (cause) => this.fail(new NodeError(ORIGIN.code, { at: ORIGIN.at, cause })));
    const rpc = new WorkerRpc<VerifierApi>(worker, { handlers: {}, origin: ORIGIN });
    return { worker, rpc, executorPort: port2, load: 0 };
  }

  private readonly fail = (error: NodeError): void => {
    if (!this.isClosed) this.onFailure(error);
  };

  /** Makes a call on the least loaded thread. */
  private run<T>(
    weight: number,
    call: (rpc: WorkerRpc<VerifierApi>) => Promise<T>,
    onResult: (result: T) => void,
  ): void {
    const thread = this.threads.reduce((a, b) => (b.load < a.load ? b : a));
    thread.load += weight;
    call(thread.rpc).then((result) => {
      thread.load -= weight;
      onResult(result);
    }, this.fail);
  }

  private dispatch(): void {
    const { queue } = this;
    this.queue = [];
    if (this.isClosed) return;
    const size = Math.min(BATCH_MAX, Math.ceil(queue.length / this.threads.length));
    for (let start = 0; start < queue.length; start += size) this.send(queue.slice(start, start + size));
  }

  private send(batch: readonly QueuedTransaction[]): void {
    const lengths = Uint32Array.from(batch, (it) => it.bytes.length);
    const bytes = concatBytes(...batch.map((it) => it.bytes));
    this.run(
      batch.length,
      (rpc) => rpc.call("verifyTransactions", [bytes, lengths, this.activeVersion()]),
      (verified) => {
        for (const [i, it] of batch.entries()) it.onResult(resultAt(verified, i, it.bytes.length));
      },
    );
  }
}

function resultAt(batch: VerifiedBatch, index: number, bytes: number): VerificationResult {
  const code = batch.codes[index];
  if (code !== undefined) return { metadata: undefined, code };
  const idIn = (ids: Uint8Array) => copyBytes(ids, DIGEST_BYTES * index, DIGEST_BYTES * (index + 1));
  const validUntil = Nanos.of(must(batch.validUntil[index], "the expiry time of a verified transaction"));
  const metadata = { txid: toTxid(idIn(batch.txids)), sender: idIn(batch.senders), validUntil, bytes };
  return { metadata, code: undefined };
}
