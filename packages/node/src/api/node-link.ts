/** N-70: The calls between the API thread and the consensus thread. */
import type { MessagePort } from "node:worker_threads";
import { copyBytes, type Height, packList } from "@touchmark/core";
import type { SubmitResult } from "../mempool/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { type RpcHandlers, WorkerRpc } from "../runtime/worker-rpc.ts";
import type { NodeLink } from "./ports.ts";
import { Problem, RETRY_AFTER } from "./problems.ts";

export const API_ORIGIN = { code: "API_FAILED", at: "api" } as const;

/** Served by the consensus thread. */
export interface NodeMethods extends Omit<NodeLink, "submit"> {
  submit(packedTransactions: Uint8Array): Promise<readonly SubmitResult[]>;
  internalError(stack: string): void;
}

/** Served by the API thread. */
export interface ApiMethods {
  start(): Promise<{ readonly api: number; readonly metrics: number }>;
  final(height: Height, encodedCertificate: Uint8Array): void;
  halted(diagnosis: string): void;
  close(): Promise<void>;
}

/** Creates the API thread's end of the channel. A failed call becomes a problem for the client. */
export function connectToNode(
  port: MessagePort,
  timeoutMs: number,
  handlers: RpcHandlers<ApiMethods>,
): NodeLink & Pick<NodeMethods, "internalError"> {
  const timeout = { ms: timeoutMs, error: (method: string) => new Error(method) };
  const rpc = new WorkerRpc<NodeMethods, ApiMethods>(port, { handlers, origin: API_ORIGIN, timeout });
  const call: typeof rpc.call = (method, args, transfer) =>
    rpc.call(method, args, transfer).catch((error: unknown) => {
      // A NodeError comes from the handler, and the consensus thread has already logged it. Anything else is a timeout.
      throw error instanceof NodeError
        ? new Problem("INTERNAL")
        : new Problem("NODE_UNRESPONSIVE", method, RETRY_AFTER);
    });
  return {
    // N-68: One call per request, so that no client waits for another client's transactions to be admitted.
    submit(transactions) {
      const packed = packList(transactions);
      return call("submit", [packed], [packed.buffer]);
    },
    pendingTransaction: (txid) => call("pendingTransaction", [txid]),
    status: () => call("status", []),
    peers: () => call("peers", []),
    clocks: () => call("clocks", []),
    metrics: () => call("metrics", []),
    prove: (key) => call("prove", [copyBytes(key, 0, key.length)]),
    internalError: (stack) => rpc.notify("internalError", [stack]),
  };
}
