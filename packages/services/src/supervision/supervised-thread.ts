import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Worker } from "node:worker_threads";
import { causeOf, NodeError } from "@touchmark/node/runtime/errors";
import {
  type Methods,
  onWorkerFailure,
  type RpcOptions,
  stopWorker,
  WorkerRpc,
} from "@touchmark/node/runtime/worker-rpc";

export const SERVICE_NAMES = ["api", "index"] as const;
export type ServiceName = (typeof SERVICE_NAMES)[number];

/** The delay before a restart. It doubles with each failure that follows a short run. */
const DELAY_MS = { min: 250, max: 30_000 };
const SHORT_RUN_MS = 60_000;
/** The heap of one thread, including its buffers. */
const MEMORY_MIB_MAX = 512;
/** `stopWorker` can wait for a child thread. Above this size, further growth is the greater risk to the process. */
const STOPPING_MEMORY_MIB_MAX = 1_024;
const MEMORY_CHECK_MS = 200;

/**
 * Resolves when the worker exceeds the limit, even in an endless loop. Rejects if it exits first. V8's own limit
 * ignores buffers, and aborts the process if a large allocation crosses it.
 */
async function exceedsMemoryLimit(worker: Worker, mib: number): Promise<void> {
  for (;;) {
    await sleep(MEMORY_CHECK_MS, undefined, { ref: false });
    const heap = await worker.getHeapStatistics();
    if (heap.used_heap_size + heap.external_memory > mib * 2 ** 20) return;
  }
}

export interface SupervisionOptions<Local extends Methods<Local>> extends RpcOptions<Local> {
  createWorker(): Worker;
  /** Called when a thread has ended. The next one starts when both the delay and this call have ended. */
  onFailure(cause: string, delay: Promise<void>): Promise<void> | void;
  onRestart(): void;
}

/** N-660: a worker thread that is replaced whenever it fails. */
export class SupervisedThread<Remote extends Methods<Remote>, Local extends Methods<Local>> {
  private readonly options: SupervisionOptions<Local>;
  private readonly closing = new AbortController();
  private current: {
    readonly worker: Worker;
    readonly rpc: WorkerRpc<Remote, Local>;
    readonly failure: PromiseWithResolvers<NodeError>;
  };
  private supervising: Promise<void> | undefined;

  constructor(options: SupervisionOptions<Local>) {
    this.options = options;
    this.current = this.launch();
  }

  /** While no thread runs, calls fail and notifications are dropped. */
  get rpc(): WorkerRpc<Remote, Local> {
    return this.current.rpc;
  }

  /** Enables restarts. Until then, the owner can treat a failure as an error of its own start. */
  supervise(): void {
    this.supervising ??= this.restartUntilClosed();
  }

  /** Replaces a thread that is still alive but does not work. */
  fail(cause: unknown): void {
    const { code, at } = this.options.origin;
    this.current.failure.resolve(new NodeError(code, { at, cause }));
  }

  /** Waits up to `ms` for the thread to finish its work, and then terminates it. */
  async close(finished: Promise<unknown>, ms: number): Promise<void> {
    this.closing.abort();
    await Promise.race([finished.catch(() => undefined), sleep(ms, undefined, { ref: false })]);
    await stopWorker(this.current.worker);
    await this.supervising;
  }

  private launch(): SupervisedThread<Remote, Local>["current"] {
    const worker = this.options.createWorker();
    const rpc = new WorkerRpc<Remote, Local>(worker, this.options);
    const failure = Promise.withResolvers<NodeError>();
    onWorkerFailure(worker, this.options.origin, failure.resolve);
    void failure.promise.then((error) => rpc.abort(error));
    this.limitMemory(worker).catch(() => undefined);
    return { worker, rpc, failure };
  }

  private async limitMemory(worker: Worker): Promise<void> {
    await once(worker, "online");
    await exceedsMemoryLimit(worker, MEMORY_MIB_MAX);
    this.fail(`the thread used more than ${MEMORY_MIB_MAX} MiB of memory`);
    await exceedsMemoryLimit(worker, STOPPING_MEMORY_MIB_MAX);
    await worker.terminate();
  }

  private async restartUntilClosed(): Promise<void> {
    const { signal } = this.closing;
    for (let delayMs = DELAY_MS.min; ; delayMs = Math.min(2 * delayMs, DELAY_MS.max)) {
      const startedAt = performance.now();
      const error = await this.current.failure.promise;
      // The thread holds its ports and files until it has exited.
      await stopWorker(this.current.worker);
      if (signal.aborted) return;
      if (performance.now() - startedAt >= SHORT_RUN_MS) delayMs = DELAY_MS.min;
      const delay = sleep(delayMs, undefined, { signal }).catch(() => undefined);
      await Promise.all([delay, this.options.onFailure(`${error.detail ?? causeOf(error)}`, delay)]);
      if (signal.aborted) return;
      try {
        this.current = this.launch();
        this.options.onRestart();
      } catch {
        // The host has no memory or threads to spare. The loop reports the last failure again, and retries.
      }
    }
  }
}
