import { MessageChannel, type MessagePort, type Worker } from "node:worker_threads";
import type { Committee, VerificationResult } from "@touchmark/consensus";
import { assert, packList } from "@touchmark/core";
import { toMetadata } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { type NodeLedger, startLedgerWorker } from "../runtime/ledger.ts";
import { stopWorker, WorkerRpc } from "../runtime/worker-rpc.ts";
import { unpackVerified } from "./verified-batch.ts";
import type { VerifierApi, VerifierThreadData } from "./verifier-worker.ts";
import { transactionVerifierOf, type VerifyTransaction } from "./verify-transaction.ts";

export interface VerifierOptions {
  readonly ledger: NodeLedger;
  readonly chainId: string;
  /** K-6: the manifests that are accepted without a quorum. */
  readonly forks?: readonly Uint8Array[];
  readonly threads: number;
  /** Called when a thread fails. Its pending verifications never complete. */
  readonly onFailure: (error: NodeError) => void;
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
/** A round trip to an idle thread takes about as long as verifying this many small transactions. */
const INLINE_MAX = 4;
const INLINE_BYTES_MAX = 1_024;
const ORIGIN = { code: "VERIFIER_FAILED", at: "verifier" } as const;

/** N-60: verifies signatures on worker threads. Transactions and their results travel as packed buffers. */
export class VerifierPool {
  private readonly threads: readonly VerifierThread[];
  private readonly onFailure: VerifierOptions["onFailure"];
  private readonly verifyTransaction: VerifyTransaction;
  private isClosed = false;

  constructor({ ledger, chainId, forks = [], threads, onFailure }: VerifierOptions) {
    assert(threads >= 1, "the verifier pool needs at least one thread");
    this.verifyTransaction = transactionVerifierOf(ledger, chainId);
    this.onFailure = onFailure;
    this.threads = Array.from({ length: threads }, () => this.startThread(ledger, chainId, forks));
  }

  /** N-62: one port per thread, to be transferred to the executor. */
  get executorPorts(): readonly MessagePort[] {
    return this.threads.map((it) => it.executorPort);
  }

  /** The number of threads. */
  get size(): number {
    return this.threads.length;
  }

  /** Verifies on the calling thread if that is faster than waking a thread. Otherwise returns undefined. */
  verifyInline(bodies: readonly Uint8Array[]): readonly VerificationResult[] | undefined {
    if (bodies.length > INLINE_MAX || bodies.some((it) => it.length > INLINE_BYTES_MAX)) return undefined;
    if (this.threads.some((it) => it.load > 0)) return undefined;
    return bodies.map((body): VerificationResult => {
      const result = this.verifyTransaction(body);
      return typeof result === "string"
        ? { metadata: undefined, code: result }
        : { metadata: toMetadata(result), code: undefined };
    });
  }

  /** Resolves to one result per transaction. The caller must not modify the transactions until then. */
  async verifyTransactions(bodies: readonly Uint8Array[]): Promise<readonly VerificationResult[]> {
    const size = Math.min(BATCH_MAX, Math.ceil(bodies.length / this.threads.length));
    if (size === bodies.length && size > 0) return await this.verifyBatch(bodies);
    const batches: Promise<readonly VerificationResult[]>[] = [];
    for (let at = 0; at < bodies.length; at += size) {
      batches.push(this.verifyBatch(bodies.slice(at, at + size)));
    }
    return (await Promise.all(batches)).flat();
  }

  /**
   * M-2: resolves to the rejection code of a consensus message, or to undefined if it is valid.
   * P-20: the threads do not load forks, so the caller supplies the `leader` of a proposal or a NEW-VIEW.
   */
  verifyMessage(
    bytes: Uint8Array,
    committees: readonly Committee[],
    leader?: number,
  ): Promise<string | undefined> {
    const sets = committees.map(({ epoch, keys }) => ({ epoch, keys }));
    return new Promise((resolve) =>
      this.run(1, (rpc) => rpc.call("verifyMessage", [bytes, sets, leader]), resolve),
    );
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.threads.map((it) => stopWorker(it.worker)));
  }

  private startThread(ledger: NodeLedger, chainId: string, forks: readonly Uint8Array[]): VerifierThread {
    const { port1, port2 } = new MessageChannel();
    const data: VerifierThreadData = { chainId, forks, executorPort: port1 };
    const url = new URL("./verifier-worker.ts", import.meta.url);
    const worker = startLedgerWorker(ledger, url, "verifier", data, [port1]);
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
      if (!this.isClosed) onResult(result);
    }, this.fail);
  }

  private verifyBatch(bodies: readonly Uint8Array[]): Promise<readonly VerificationResult[]> {
    const packed = packList(bodies);
    return new Promise((resolve) =>
      this.run(
        bodies.length,
        (rpc) => rpc.call("verifyTransactions", [packed], [packed.buffer]),
        (verified) => resolve(unpackVerified(verified, bodies)),
      ),
    );
  }
}
