/** N-70: The calls between the API thread and the consensus thread. */

import type { MessagePort } from "node:worker_threads";
import type { Overview, ValidatorHealth, ValidatorVersion } from "@touchmark/api";
import { Problem, RETRY_AFTER } from "@touchmark/api";
import type { PeerKey, SubmitResult } from "@touchmark/consensus";
import { copyBytes, type Epoch, type Height, type Txid } from "@touchmark/core";
import type { ClockReport, LaneClock } from "../clock/clock-monitor.ts";
import type { EntryProof } from "../execution/executor-thread.ts";
import type { FileAdminRequest } from "../files/file-admin.ts";
import type { HashedTransaction } from "../mempool/ports.ts";
import type { PeerReport } from "../p2p/peer-manager.ts";
import { NodeError } from "../runtime/errors.ts";
import { type RpcHandlers, WorkerRpc } from "../runtime/worker-rpc.ts";
import { isDamage } from "../storage/damage-reports.ts";
import type { LogFields } from "../telemetry/log.ts";
import { type PackedResults, packTransactions, unpackResults } from "./submit-batch.ts";

export interface NodeStatus {
  readonly key: Uint8Array;
  readonly chainId: string;
  readonly genesis: Uint8Array;
  readonly version: string;
  readonly isValidator: boolean;
  readonly epoch: Epoch;
  readonly finalHeight: Height;
  readonly peers: number;
  /** The size of the validator set. */
  readonly validators: number;
  /** A height that an honest validator reports as final. Undefined until f + 1 have reported. */
  readonly networkHeight: Height | undefined;
  /** The reason the node halted, if it has. */
  readonly halted: string | undefined;
  /** S-7: why the node's clock cannot be used, and what to do. */
  readonly clockFault: string | undefined;
}

/** N-23: the other validators' clocks, and how far each validator is behind this node. */
export interface ValidatorClocks extends ClockReport {
  readonly lanes: readonly (LaneClock & { readonly blocksBehind: number | undefined })[];
}

/** N-535: the part of the overview that only the consensus thread knows. */
export interface NetworkView extends Pick<Overview, "time" | "consensus" | "mempool"> {
  readonly members: readonly { readonly key: Uint8Array; readonly health: ValidatorHealth }[];
}

/** The calls that the API makes to the consensus thread. */
export interface NodeLink {
  /** N-61: Returns one result per transaction, in the same order. `client` is the client's address. */
  submit(transactions: readonly HashedTransaction[], client: string): Promise<readonly SubmitResult[]>;
  /** The bytes of a transaction that this node has received but that is in no block yet. */
  pendingTransaction(txid: Txid): Promise<Uint8Array | undefined>;
  status(): Promise<NodeStatus>;
  peers(): Promise<PeerReport>;
  clocks(): Promise<ValidatorClocks>;
  /** N-373: one item for each current validator. */
  validatorVersions(): Promise<readonly ValidatorVersion[]>;
  network(): Promise<NetworkView>;
  metrics(): Promise<string>;
  /** T-7: Returns a Merkle proof of the key's value, or of its absence, in the latest executed state. */
  prove(key: Uint8Array): Promise<EntryProof>;
  /** N-452: Like `prove`, for several keys in one state. */
  proveAll(keys: readonly Uint8Array[]): Promise<readonly EntryProof[]>;
  /**
   * N-185: Sends a request to the API thread of a connected peer. Undefined if the peer is busy, fails or does
   * not respond within `PEER_REQUEST_MS`.
   */
  requestPeer(to: PeerKey, name: ApiRequestName, body: Uint8Array): Promise<Uint8Array | undefined>;
  log(level: "info" | "warn", message: string, fields: LogFields): void;
}

/** The peer requests that the API thread sends and serves. Their handlers are in peer-requests.ts. */
export const API_REQUESTS = ["file", "share", "history", "message"] as const;
export type ApiRequestName = (typeof API_REQUESTS)[number];
/** Below the timeout for calls to the consensus thread. */
export const PEER_REQUEST_MS = 4_500;

export interface ListenAddress {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
}

export const API_ORIGIN = { code: "API_FAILED", at: "api" } as const;

/** Served by the consensus thread. */
export interface NodeMethods extends Omit<NodeLink, "submit"> {
  submit(packedTransactions: Uint8Array, client: string): Promise<PackedResults>;
  internalError(stack: string): void;
}

/** Served by the API thread. */
export interface ApiMethods {
  start(): Promise<{ readonly api: number; readonly metrics: number }>;
  final(height: Height, encodedCertificate: Uint8Array): void;
  halted(diagnosis: string): void;
  setApiKeys(digests: readonly string[]): void;
  /** Undefined fails the request. */
  servePeer(from: PeerKey, name: ApiRequestName, body: Uint8Array): Promise<Uint8Array | undefined>;
  overview(): Promise<Overview>;
  reindex(): Promise<boolean>;
  manageFiles(request: FileAdminRequest): Promise<object>;
  close(): Promise<void>;
}

/** Creates the API thread's end of the link. A failed call throws a `Problem` for the client. */
export function connectToNode(
  port: MessagePort,
  timeoutMs: number,
  handlers: RpcHandlers<ApiMethods>,
): NodeLink & Pick<NodeMethods, "internalError"> {
  const timeout = { ms: timeoutMs, error: (method: string) => new Error(method) };
  const rpc = new WorkerRpc<NodeMethods, ApiMethods>(port, { handlers, origin: API_ORIGIN, timeout });
  const call: typeof rpc.call = (method, args, transfer) =>
    rpc.call(method, args, transfer).catch((error: unknown) => {
      if (isDamage(error)) throw error;
      // A NodeError comes from the handler, and the consensus thread has already logged it. Anything else is a timeout.
      throw error instanceof NodeError
        ? new Problem("INTERNAL")
        : new Problem("NODE_UNRESPONSIVE", method, RETRY_AFTER);
    });
  return {
    // N-68: One call per request, so that no client waits for another client's transactions to be admitted.
    async submit(transactions, client) {
      const packed = packTransactions(transactions);
      return unpackResults(await call("submit", [packed, client], [packed.buffer]), transactions);
    },
    pendingTransaction: (txid) => call("pendingTransaction", [txid]),
    status: () => call("status", []),
    peers: () => call("peers", []),
    clocks: () => call("clocks", []),
    validatorVersions: () => call("validatorVersions", []),
    network: () => call("network", []),
    metrics: () => call("metrics", []),
    prove: (key) => call("prove", [copyBytes(key, 0, key.length)]),
    proveAll: (keys) => call("proveAll", [keys.map((key) => copyBytes(key, 0, key.length))]),
    requestPeer: (to, name, body) => rpc.call("requestPeer", [to, name, body]).catch(() => undefined),
    log: (level, message, fields) => rpc.notify("log", [level, message, fields]),
    internalError: (stack) => rpc.notify("internalError", [stack]),
  };
}
