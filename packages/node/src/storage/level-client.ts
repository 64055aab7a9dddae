import { once } from "node:events";
import { MessageChannel, type MessagePort, receiveMessageOnPort, type Worker } from "node:worker_threads";
import { must } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { waitForChange } from "../runtime/wait-for-change.ts";
import { countWork } from "../runtime/work-counters.ts";
import { startWorker } from "../runtime/worker-rpc.ts";
import {
  type LevelClientOptions,
  type LevelReply,
  type LevelRequest,
  type LevelThreadData,
  toStoreError,
} from "./level-protocol.ts";

/** A call that takes longer than this is treated as a disk failure. */
const CALL_TIMEOUT_MS = 60_000;
/** How long a thread waits for another database after its own has closed. A new thread costs 0.1 s of CPU time. */
const IDLE_THREAD_MS = 2_000;

const idleThreads = new Map<Worker, NodeJS.Timeout>();

function takeThread(): Worker {
  const [idle] = idleThreads.keys();
  if (idle === undefined) return startWorker(new URL("./level-worker.ts", import.meta.url), "database", {});
  clearTimeout(idleThreads.get(idle));
  idleThreads.delete(idle);
  idle.ref();
  return idle;
}

function releaseThread(worker: Worker): void {
  const stop = () => {
    idleThreads.delete(worker);
    void worker.terminate();
  };
  idleThreads.set(worker, setTimeout(stop, IDLE_THREAD_MS).unref());
}

/**
 * A synchronous client for LevelDB's asynchronous API. A worker thread makes each call while this thread
 * blocks on `Atomics.wait`. `WorkerRpc` cannot do this, because it needs the event loop.
 */
export class BlockingLevelClient {
  private readonly path: string;
  private readonly worker: Worker;
  private readonly port: MessagePort;
  private readonly signal = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  /** After a failure the stored state is unknown, so all further calls fail. */
  private failure: NodeError | undefined;
  /** The worker increments `signal` with each reply. This is its value before the pending request, if any. */
  private pendingSignal: number | undefined;

  private constructor(options: LevelClientOptions) {
    const { port1, port2: port } = new MessageChannel();
    const data: LevelThreadData = { ...options, port, signal: this.signal };
    this.path = options.path;
    this.port = port1;
    this.worker = takeThread();
    this.worker.postMessage(data, [port]);
  }

  static async start(options: LevelClientOptions): Promise<BlockingLevelClient> {
    const client = new BlockingLevelClient(options);
    const { path, worker } = client;
    try {
      const [opened]: LevelReply[] = await once(worker, "message");
      if (opened?.kind === "failed") throw toStoreError(path, opened.error, opened.codes);
    } catch (error) {
      await worker.terminate();
      client.port.close();
      throw toStoreError(path, error);
    }
    // The worker need not keep the process alive, because exiting without `close` loses no data.
    worker.unref();
    return client;
  }

  checkFailure(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  call(request: LevelRequest): LevelReply {
    this.send(request);
    return this.awaitReply(must(this.pendingSignal, "a pending request"));
  }

  /** Sends a request without waiting. The next request waits for its result first. */
  send(request: LevelRequest): void {
    this.waitForPending();
    this.checkFailure();
    const before = Atomics.load(this.signal, 0);
    countWork("thread_round_trip");
    this.port.postMessage(request);
    this.pendingSignal = before;
  }

  /** Whether `waitForPending` would block. */
  get isBusy(): boolean {
    return Atomics.load(this.signal, 0) === this.pendingSignal;
  }

  /** Blocks until the pending request has completed. */
  waitForPending(): void {
    if (this.pendingSignal !== undefined) this.awaitReply(this.pendingSignal);
  }

  private awaitReply(pendingSignal: number): LevelReply {
    this.pendingSignal = undefined;
    waitForChange(this.signal, pendingSignal, CALL_TIMEOUT_MS);
    const reply: LevelReply | undefined = receiveMessageOnPort(this.port)?.message;
    if (reply !== undefined && reply.kind !== "failed") return reply;
    this.failure =
      reply === undefined
        ? new NodeError("STORE_IO", { at: this.path, cause: "the database thread did not respond" })
        : toStoreError(this.path, reply.error, reply.codes);
    throw this.failure;
  }

  /** Call this once. A thread that has failed is terminated instead of reused. */
  async close(): Promise<void> {
    try {
      if (this.failure === undefined) this.call({ kind: "close" });
    } finally {
      this.port.close();
      if (this.failure === undefined) releaseThread(this.worker);
      else await this.worker.terminate();
    }
  }
}
