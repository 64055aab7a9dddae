import type { Worker } from "node:worker_threads";
import type { Overview } from "@touchmark/api";
import { type FinalityCertificate, finalityCertificate, type PeerKey } from "@touchmark/consensus";
import { encode, type Height } from "@touchmark/core";
import type { FileAdminRequest } from "../files/file-admin.ts";
import type { IndexSettings } from "../indexer/indexer.ts";
import type { NodeError } from "../runtime/errors.ts";
import { onWorkerFailure, serializeError, startWorker, WorkerRpc } from "../runtime/worker-rpc.ts";
import { isDamage } from "../storage/damage-reports.ts";
import {
  API_ORIGIN,
  type ApiMethods,
  type ApiRequestName,
  type ListenAddress,
  type NodeLink,
  type NodeMethods,
} from "./node-link.ts";
import type { ApiSettings } from "./server.ts";
import { packResults, unpackTransactions } from "./submit-batch.ts";

export interface ApiConfig extends ApiSettings {
  /** The directory of the chain database. */
  readonly path: string;
  readonly api: ListenAddress;
  readonly metrics: ListenAddress;
  /** Absent if the index is disabled. */
  readonly index?: IndexSettings | undefined;
  /** N-169: The digests of the API keys at startup. */
  readonly apiKeys?: readonly string[];
}

export interface ApiThreadOptions extends ApiConfig {
  readonly host: NodeLink;
  /** Called with the stack trace of an unexpected error in a request. */
  readonly onInternalError: (stack: string) => void;
  /** Called if the thread dies after it has started. */
  readonly onFailure: (error: NodeError) => void;
}

/** N-70: Runs the API in its own thread, so that requests never delay the timestamping of transactions. */
export class ApiThread {
  apiPort = 0;
  metricsPort = 0;
  private readonly worker: Worker;
  private readonly rpc: WorkerRpc<ApiMethods, NodeMethods>;
  private isRunning = false;

  private constructor({ host, onInternalError, onFailure, ...config }: ApiThreadOptions) {
    this.worker = startWorker(new URL("./api-worker.ts", import.meta.url), "api", config);
    const handlers: NodeMethods = {
      ...host,
      submit: (packed, client) => host.submit(unpackTransactions(packed), client).then(packResults),
      internalError: onInternalError,
    };
    const onHandlerError = (error: unknown): void => {
      if (!isDamage(error)) onInternalError(serializeError(error, API_ORIGIN).cause);
    };
    this.rpc = new WorkerRpc<ApiMethods, NodeMethods>(this.worker, {
      handlers,
      origin: API_ORIGIN,
      onHandlerError,
    });
    onWorkerFailure(this.worker, API_ORIGIN, (error) => {
      this.rpc.abort(error);
      if (!this.isRunning) return;
      this.isRunning = false;
      onFailure(error);
    });
  }

  static async start(options: ApiThreadOptions): Promise<ApiThread> {
    const thread = new ApiThread(options);
    try {
      const ports = await thread.rpc.call("start", []);
      thread.apiPort = ports.api;
      thread.metricsPort = ports.metrics;
      thread.isRunning = true;
      return thread;
    } catch (error) {
      await thread.worker.terminate();
      throw error;
    }
  }

  final(height: Height, finality: FinalityCertificate): void {
    if (this.isRunning) this.rpc.notify("final", [height, encode(finalityCertificate, finality)]);
  }

  halted(diagnosis: string): void {
    if (this.isRunning) this.rpc.notify("halted", [diagnosis]);
  }

  /** N-169: Resolves once the API accepts exactly the keys with these digests. */
  async setApiKeys(digests: readonly string[]): Promise<void> {
    await this.rpc.call("setApiKeys", [digests]);
  }

  servePeer(from: PeerKey, name: ApiRequestName, body: Uint8Array): Promise<Uint8Array | undefined> {
    return this.rpc.call("servePeer", [from, name, body]);
  }

  /** Starts a rebuild of the index. Resolves to false if the index is disabled. */
  reindex(): Promise<boolean> {
    return this.rpc.call("reindex", []);
  }

  overview(): Promise<Overview> {
    return this.rpc.call("overview", []);
  }

  manageFiles(request: FileAdminRequest): Promise<object> {
    return this.rpc.call("manageFiles", [request]);
  }

  async close(): Promise<void> {
    if (!this.isRunning) return;
    this.isRunning = false;
    // The call fails if the thread dies while closing, which leaves nothing more to close.
    await this.rpc.call("close", []).catch(() => undefined);
    await this.worker.terminate();
  }
}
