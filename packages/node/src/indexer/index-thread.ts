import { setTimeout as sleep } from "node:timers/promises";
import type { Worker } from "node:worker_threads";
import {
  type ErrorOrigin,
  onWorkerFailure,
  startWorker,
  stopWorker,
  WorkerRpc,
} from "../runtime/worker-rpc.ts";
import type { Dialect, Row, SqlValue } from "./database.ts";
import {
  dialectOf,
  type Index,
  type Indexer,
  type IndexerOptions,
  type IndexSettings,
  type Readiness,
} from "./indexer.ts";

/** Served by the index thread. */
export type IndexMethods = Pick<Indexer, "final" | "reach" | "query" | "rebuild" | "close">;

/** Served by the API thread. */
export type IndexHost = Pick<IndexerOptions, "readFile" | "log" | "onIndexed">;

export interface IndexThreadData extends IndexSettings {
  readonly chainPath: string;
  readonly origin: ErrorOrigin;
}

const ORIGIN = { code: "API_FAILED", at: "index" } as const;
/** While no query waits, blocks are collected for this long. Larger groups cost less per block. */
const GROUP_DELAY_MS = 1_000;
const CALL_TIMEOUT_MS = 15_000;
/** A database that does not respond must not delay the node's shutdown. */
const CLOSE_TIMEOUT_MS = 2_000;
const RESTART_DELAY_MS = 10_000;

/** Runs the indexer on a thread that belongs to the API thread. Consensus never waits for either. */
export class IndexThread implements Index {
  readonly dialect: Dialect;
  private readonly data: IndexThreadData;
  private readonly host: IndexHost;
  private thread: { readonly worker: Worker; readonly rpc: WorkerRpc<IndexMethods, IndexHost> };
  private restartTimer: NodeJS.Timeout | undefined;
  private groupTimer: NodeJS.Timeout | undefined;
  private finalHeight = 0;
  private isClosed = false;

  constructor(settings: IndexSettings, chainPath: string, host: IndexHost) {
    this.dialect = dialectOf(settings);
    this.data = { ...settings, chainPath, origin: ORIGIN };
    this.host = host;
    this.thread = this.start();
  }

  final(height: number): void {
    this.finalHeight = height;
    this.groupTimer ??= setTimeout(() => {
      this.groupTimer = undefined;
      this.thread.rpc.notify("final", [this.finalHeight]);
    }, GROUP_DELAY_MS).unref();
  }

  reach(height: number, ms: number): Promise<Readiness> {
    return this.thread.rpc.call("reach", [height, ms]).catch(() => "failed");
  }

  query(statement: string, parameters?: readonly SqlValue[]): Promise<readonly Row[]> {
    return this.thread.rpc.call("query", [statement, parameters]);
  }

  rebuild(): Promise<void> {
    return this.thread.rpc.call("rebuild", []);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.restartTimer);
    clearTimeout(this.groupTimer);
    const { rpc, worker } = this.thread;
    await Promise.race([
      rpc.call("close", []).catch(() => undefined),
      sleep(CLOSE_TIMEOUT_MS, undefined, { ref: false }),
    ]);
    await stopWorker(worker);
  }

  private start(): IndexThread["thread"] {
    const worker = startWorker(new URL("./index-worker.ts", import.meta.url), "index", this.data);
    const timeout = { ms: CALL_TIMEOUT_MS, error: () => new Error("the index thread did not respond") };
    const rpc = new WorkerRpc<IndexMethods, IndexHost>(worker, {
      handlers: this.host,
      origin: ORIGIN,
      timeout,
    });
    let hasFailed = false;
    onWorkerFailure(worker, ORIGIN, (error) => {
      rpc.abort(error);
      if (this.isClosed || hasFailed) return;
      hasFailed = true;
      this.host.log("warn", "the index thread crashed; restarting it", {
        error: `${error.cause ?? error.detail}`,
      });
      this.restartTimer = setTimeout(() => {
        this.thread = this.start();
      }, RESTART_DELAY_MS);
    });
    return { worker, rpc };
  }
}
