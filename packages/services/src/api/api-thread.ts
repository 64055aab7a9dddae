/**
 * The consensus thread's handle on the API thread. This file runs on the consensus thread, and `api-worker.ts` is the
 * other end. The API has its own thread so that requests neither delay nor stop consensus (N-70, N-660).
 *
 *   consensus -> API   final heights, the node's status, settings, requests of peers and of the operator
 *   API -> consensus   transactions, requests to peers, logs and reports of failures
 *   API -> executor    requests for proofs, on a port of their own
 *
 * The API thread reads the chain database itself. The node's status is pushed to it four times a second, so that
 * reading the status makes no work for the consensus thread. The reply to each push also shows that the API thread is
 * alive. It is replaced if it fails, uses too much memory, or is silent for a minute.
 *
 * What must stay true:
 * - Consensus never waits for the API thread, which may be down or slow. While it is down, calls fail and notifications
 *   are dropped.
 * - A new thread gets no earlier messages. Whatever it needs from them must be saved here before it is sent, as the
 *   final height, the API keys and the reloaded settings are. Otherwise a restart could, for example, accept a revoked
 *   API key again.
 */
import type { MessagePort } from "node:worker_threads";
import type { Overview } from "@touchmark/api";
import { type FinalityCertificate, finalityCertificate, type PeerKey } from "@touchmark/consensus";
import { encode, type Height } from "@touchmark/core";
import type { ApiRequestName } from "@touchmark/node/app/api-requests";
import type { NodeServices } from "@touchmark/node/app/node";
import type { OpenedHome } from "@touchmark/node/config/home";
import { serializeError, startWorker } from "@touchmark/node/runtime/worker-rpc";
import { isDamage } from "@touchmark/node/storage/damage-reports";
import type { TradeGap } from "@touchmark/state";
import type { FileAdminRequest } from "../files/file-admin.ts";
import type { IndexSettings } from "../indexer/indexer.ts";
import { firstFileOf } from "../ledger/chain-modules.ts";
import { type ServiceName, SupervisedThread } from "../supervision/supervised-thread.ts";
import {
  API_ORIGIN,
  type ApiMethods,
  type ListenAddress,
  type NodeLink,
  type NodeMethods,
  type ReloadableSettings,
  reloadableSettingsOf,
} from "./node-link.ts";
import type { NodeView } from "./node-view.ts";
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

export interface ApiThreadData extends ApiConfig {
  readonly proofPort: MessagePort;
}

export interface ApiHost extends Omit<NodeLink, "view" | "prove">, Pick<NodeMethods, "internalError"> {
  view(): NodeView;
  openProofPort(): MessagePort;
  serviceFailed(name: ServiceName, cause: string): void;
  /** The API's ports are free until `delay` ends. The thread restarts once this call has ended too. */
  whileApiIsDown(delay: Promise<void>): Promise<void>;
}

const PUBLISH_INTERVAL_MS = 250;
/** A minute without a response. Counting intervals excludes the time in which the whole process was stopped. */
const SILENT_INTERVALS_MAX = 240;
const CLOSE_TIMEOUT_MS = 30_000;

export class ApiThread implements NodeServices {
  ports = { api: 0, metrics: 0 };
  private readonly host: ApiHost;
  private readonly thread: SupervisedThread<ApiMethods, NodeMethods>;
  /** The parts of the configuration that change. A new thread starts from them. */
  private readonly latest: { finalHeight: Height; apiKeys: readonly string[] };
  private reloaded: ReloadableSettings | undefined;
  private publisher: NodeJS.Timeout | undefined;
  private silentIntervals = 0;

  private constructor(config: ApiConfig, host: ApiHost) {
    this.host = host;
    this.latest = { finalHeight: config.finalHeight, apiKeys: config.apiKeys ?? [] };
    this.thread = new SupervisedThread<ApiMethods, NodeMethods>({
      createWorker: () => {
        const data: ApiThreadData = {
          ...config,
          ...this.latest,
          ...this.reloaded,
          proofPort: host.openProofPort(),
        };
        return startWorker(firstFileOf(new URL("./api-worker.ts", import.meta.url)), "api", data, [
          data.proofPort,
        ]);
      },
      handlers: {
        ...host,
        submit: (packed, client) => host.submit(unpackTransactions(packed), client).then(packResults),
        indexFailed: (cause) => host.serviceFailed("index", cause),
      },
      origin: API_ORIGIN,
      onHandlerError(error) {
        if (!isDamage(error)) host.internalError(serializeError(error, API_ORIGIN).cause);
      },
      onFailure(cause, delay) {
        host.serviceFailed("api", cause);
        return host.whileApiIsDown(delay);
      },
      onRestart: () => void this.listen().catch((error: unknown) => this.thread.fail(error)),
    });
  }

  /** A failure of the first start is thrown, because it usually has a cause that the operator must fix. */
  static async start(config: ApiConfig, host: ApiHost): Promise<ApiThread> {
    const api = new ApiThread(config, host);
    try {
      await api.listen();
    } catch (error) {
      await api.thread.close(Promise.resolve(), 0);
      throw error;
    }
    api.supervise();
    return api;
  }

  private supervise(): void {
    this.thread.supervise();
    this.publisher = setInterval(() => {
      if (++this.silentIntervals > SILENT_INTERVALS_MAX) this.thread.fail("the thread stopped responding");
      this.statusChanged();
    }, PUBLISH_INTERVAL_MS);
  }

  private async listen(): Promise<void> {
    this.silentIntervals = 0;
    this.statusChanged();
    this.ports = await this.thread.rpc.call("start", []);
    this.statusChanged();
  }

  final(height: Height, finality: FinalityCertificate): void {
    if (height > this.latest.finalHeight) this.latest.finalHeight = height;
    this.thread.rpc.notify("final", [height, encode(finalityCertificate, finality)]);
  }

  statusChanged(): void {
    const onResponse = (): void => {
      this.silentIntervals = 0;
    };
    this.thread.rpc.call("publish", [this.host.view()]).then(onResponse, () => undefined);
  }

  /** N-169: Resolves once the API accepts exactly the keys with these digests. */
  async setApiKeys(digests: readonly string[]): Promise<void> {
    this.latest.apiKeys = digests;
    // The call fails only if the thread has ended, and the next thread starts with these keys.
    await this.thread.rpc.call("setApiKeys", [digests]).catch(() => undefined);
  }

  async reconfigure(home: OpenedHome): Promise<void> {
    this.reloaded = reloadableSettingsOf(home);
    // The call fails only if the thread has ended, and the next thread starts with these settings.
    await this.thread.rpc.call("reconfigure", [this.reloaded]).catch(() => undefined);
  }

  servePeer(from: PeerKey, name: ApiRequestName, body: Uint8Array): Promise<Uint8Array | undefined> {
    return this.thread.rpc.call("servePeer", [from, name, body]);
  }

  /** Starts a rebuild of the index. Resolves to false if the index is disabled. */
  reindex(): Promise<boolean> {
    return this.thread.rpc.call("reindex", []);
  }

  overview(): Promise<Overview> {
    return this.thread.rpc.call("overview", []);
  }

  manageFiles(request: FileAdminRequest): Promise<object> {
    return this.thread.rpc.call("manageFiles", [request]);
  }

  tradeGaps(): Promise<readonly TradeGap[]> {
    return this.thread.rpc.call("tradeGaps", []);
  }

  close(): Promise<void> {
    clearInterval(this.publisher);
    return this.thread.close(this.thread.rpc.call("close", []), CLOSE_TIMEOUT_MS);
  }
}
