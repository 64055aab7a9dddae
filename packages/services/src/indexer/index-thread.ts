import { randomInt } from "node:crypto";
import { currentCharge } from "@touchmark/client/native/scheduler";
import { type ErrorOrigin, startWorker } from "@touchmark/node/runtime/worker-rpc";
import { firstFileOf } from "../ledger/chain-modules.ts";
import { SupervisedThread } from "../supervision/supervised-thread.ts";
import type { Dialect, Row, SqlValue } from "./database.ts";
import { dialectOf, type Indexer, type IndexerOptions, type IndexSettings } from "./indexer.ts";
import type { Index, NeededRows, Readiness } from "./readiness.ts";

/** Served by the index thread. */
export type IndexMethods = Pick<Indexer, "final" | "reach" | "query" | "rebuild" | "close">;

/** Served by the API thread. */
export type IndexHost = Pick<IndexerOptions, "readFile" | "log" | "onIndexed">;

export interface IndexThreadData extends IndexSettings {
  readonly chainPath: string;
  readonly origin: ErrorOrigin;
}

const ORIGIN = { code: "API_FAILED", at: "index" } as const;
/**
 * Blocks are collected for this long, so that a record that changes in several of them is written once. A query
 * ends the group at once. The delay is random, because all validators see a block at the same time. If they also
 * indexed at the same time, no quorum would have its CPU free for the next block.
 */
const GROUP_DELAY_MS = { min: 1_000, max: 4_000 };
const CALL_TIMEOUT_MS = 15_000;
/** A database that does not respond must not delay the node's shutdown. */
const CLOSE_TIMEOUT_MS = 2_000;

/** Runs the indexer on a thread that belongs to the API thread. Consensus never waits for either. */
export class IndexThread implements Index {
  readonly dialect: Dialect;
  private readonly thread: SupervisedThread<IndexMethods, IndexHost>;
  private groupTimer: NodeJS.Timeout | undefined;
  private finalHeight = 0;

  constructor(
    settings: IndexSettings,
    chainPath: string,
    host: IndexHost,
    onFailure: (cause: string) => void,
  ) {
    this.dialect = dialectOf(settings);
    const data: IndexThreadData = { ...settings, chainPath, origin: ORIGIN };
    this.thread = new SupervisedThread<IndexMethods, IndexHost>({
      createWorker: () =>
        startWorker(firstFileOf(new URL("./index-worker.ts", import.meta.url)), "index", data),
      handlers: host,
      origin: ORIGIN,
      timeout: { ms: CALL_TIMEOUT_MS, error: () => new Error("the index thread did not respond") },
      onFailure,
      onRestart: () => this.final(this.finalHeight),
    });
    this.thread.supervise();
  }

  final(height: number): void {
    this.finalHeight = height;
    this.groupTimer ??= setTimeout(
      () => {
        this.groupTimer = undefined;
        this.thread.rpc.notify("final", [this.finalHeight]);
      },
      randomInt(GROUP_DELAY_MS.min, GROUP_DELAY_MS.max),
    ).unref();
  }

  reach(height: number, ms: number, needed: NeededRows = "all"): Promise<Readiness> {
    return this.thread.rpc.call("reach", [height, ms, needed]).catch(() => "failed");
  }

  query(statement: string, parameters?: readonly SqlValue[]): Promise<readonly Row[]> {
    return this.thread.rpc.call("query", [statement, parameters], [], currentCharge());
  }

  rebuild(): Promise<void> {
    return this.thread.rpc.call("rebuild", []);
  }

  close(): Promise<void> {
    clearTimeout(this.groupTimer);
    return this.thread.close(this.thread.rpc.call("close", []), CLOSE_TIMEOUT_MS);
  }
}
