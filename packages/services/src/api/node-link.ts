/** N-70: The calls between the API thread and the threads of the node. */

import { setTimeout as sleep } from "node:timers/promises";
import type { MessagePort } from "node:worker_threads";
import { type Overview, Problem, RETRY_AFTER } from "@touchmark/api";
import { currentCharge } from "@touchmark/client/native/scheduler";
import type { PeerKey, SubmitResult } from "@touchmark/consensus";
import type { Height, Id } from "@touchmark/core";
import type { ApiRequestName, PeerRequestServer } from "@touchmark/node/app/api-requests";
import { splitList } from "@touchmark/node/config/config";
import type { OpenedHome } from "@touchmark/node/config/home";
import type { Prover } from "@touchmark/node/execution/prover";
import type { HashedTransaction } from "@touchmark/node/mempool/ports";
import { NodeError } from "@touchmark/node/runtime/errors";
import { type RpcHandlers, WorkerRpc } from "@touchmark/node/runtime/worker-rpc";
import { isDamage } from "@touchmark/node/storage/damage-reports";
import type { LogFields } from "@touchmark/node/telemetry/log";
import { sharedScrapes } from "@touchmark/node/telemetry/metrics";
import type { TradeGap } from "@touchmark/state";
import type { FileAdminRequest } from "../files/file-admin.ts";
import type { NodeView } from "./node-view.ts";
import { type PackedResults, packTransactions, unpackResults } from "./submit-batch.ts";

/** What the API needs from the node. */
export interface NodeLink {
  /** N-61: Returns one result per transaction, in the same order. `client` is the client's address. */
  submit(transactions: readonly HashedTransaction[], client: string): Promise<readonly SubmitResult[]>;
  /** The latest status that the consensus thread has published. */
  view(): Promise<NodeView>;
  metrics(): Promise<string>;
  readonly prove: Prover;
  /**
   * N-185: Sends a request to the API thread of a connected peer. Undefined if the peer is busy, fails or does
   * not respond within `PEER_REQUEST_MS`.
   */
  requestPeer(to: PeerKey, name: ApiRequestName, body: Uint8Array): Promise<Uint8Array | undefined>;
  /** F-12: Has the validator report files that were never uploaded. */
  reportMissingFiles(ids: readonly Id<"file">[]): void;
  log(level: "info" | "warn", message: string, fields: LogFields): void;
}

/** Below the timeout for calls to the consensus thread. */
export const PEER_REQUEST_MS = 4_500;
/** With an older status, a request waits for the next one. */
const VIEW_AGE_MS_MAX = 1_000;

export interface ListenAddress {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
}

/** N-100: A request to a peer takes time on both consensus threads and on the peer's API thread. */
const PEER_REQUEST_COST = { ms: 5, bytesPerMs: 50_000 };

export const API_ORIGIN = { code: "API_FAILED", at: "api" } as const;

/** Served by the consensus thread. */
export interface NodeMethods
  extends Pick<NodeLink, "metrics" | "requestPeer" | "log" | "reportMissingFiles"> {
  submit(packedTransactions: Uint8Array, client: string): Promise<PackedResults>;
  internalError(stack: string): void;
  indexFailed(cause: string): void;
}

/** N-1004: the settings that a running API thread can adopt. */
export function reloadableSettingsOf({ config, tls }: OpenedHome) {
  return {
    clientTimePercent: config["api.client-time-percent"],
    transactionsPerSecond: config["api.transactions-per-second"],
    tls,
    hosts: splitList(config["api.hosts"]),
    proxies: splitList(config["api.trusted-proxies"]),
  };
}
export type ReloadableSettings = ReturnType<typeof reloadableSettingsOf>;

/** Served by the API thread. */
export interface ApiMethods extends PeerRequestServer {
  start(): Promise<{ readonly api: number; readonly metrics: number }>;
  final(height: Height, encodedCertificate: Uint8Array): void;
  publish(view: NodeView): void;
  setApiKeys(digests: readonly string[]): void;
  reconfigure(settings: ReloadableSettings): void;
  tradeGaps(): Promise<readonly TradeGap[]>;
  overview(): Promise<Overview>;
  reindex(): Promise<boolean>;
  manageFiles(request: FileAdminRequest): Promise<object>;
  close(): Promise<void>;
}

/** Creates the API thread's end of the link. A failed call throws a `Problem` for the client. */
export function connectToNode(
  port: MessagePort,
  prove: Prover,
  timeoutMs: number,
  handlers: RpcHandlers<ApiMethods>,
): NodeLink & Pick<NodeMethods, "internalError" | "indexFailed"> {
  let latest: { readonly view: NodeView; readonly at: number } | undefined;
  let next = Promise.withResolvers<NodeView>();
  let waiting: Promise<NodeView | undefined> | undefined;
  const publish = (view: NodeView) => {
    latest = { view, at: performance.now() };
    next.resolve(view);
    next = Promise.withResolvers<NodeView>();
    waiting = undefined;
    return handlers.publish(view);
  };

  const timeout = { ms: timeoutMs, error: (method: string) => new Error(method) };
  const rpc = new WorkerRpc<NodeMethods, ApiMethods>(port, {
    handlers: { ...handlers, publish },
    origin: API_ORIGIN,
    timeout,
    combined: "submit",
  });
  const call: typeof rpc.call = (method, args, transfer) =>
    rpc.call(method, args, transfer).catch((error: unknown) => {
      if (isDamage(error)) throw error;
      // A NodeError comes from the handler, and the consensus thread has already logged it. Anything else is a timeout.
      throw error instanceof NodeError
        ? new Problem("INTERNAL")
        : new Problem("NODE_UNRESPONSIVE", method, RETRY_AFTER);
    });

  return {
    // N-68: One call per submission, so that no client waits for another client's transactions to be admitted.
    async submit(transactions, client) {
      const packed = packTransactions(transactions);
      return unpackResults(await call("submit", [packed, client], [packed.buffer]), transactions);
    },
    async view() {
      if (latest !== undefined && performance.now() - latest.at < VIEW_AGE_MS_MAX) return latest.view;

      waiting ??= Promise.race([next.promise, sleep(timeoutMs, undefined)]);
      const view = await waiting;
      if (view === undefined) throw new Problem("NODE_UNRESPONSIVE", "status", RETRY_AFTER);
      return view;
    },
    metrics: sharedScrapes(() => call("metrics", [])),
    prove: (keys, height) =>
      prove(keys, height).catch((error: unknown) => {
        // The executor stops before the API does, for example at an activation. The node logs the reason.
        const hasStopped = error instanceof NodeError && error.code === "EXECUTOR_FAILED";
        throw hasStopped ? new Problem("NODE_UNRESPONSIVE", "the executor has stopped", RETRY_AFTER) : error;
      }),
    indexFailed: (cause) => rpc.notify("indexFailed", [cause]),
    requestPeer(to, name, body) {
      currentCharge()?.(PEER_REQUEST_COST.ms + body.length / PEER_REQUEST_COST.bytesPerMs);
      return rpc.call("requestPeer", [to, name, body]).catch(() => undefined);
    },
    reportMissingFiles: (ids) => rpc.notify("reportMissingFiles", [ids]),
    log: (level, message, fields) => rpc.notify("log", [level, message, fields]),
    internalError: (stack) => rpc.notify("internalError", [stack]),
  };
}
