import { Api, type Credentials } from "@touchmark/client";
import { nodeFetch } from "@touchmark/client/native";
import { apiUrl, type Devnet } from "./devnet-home.ts";

/** On a busy host, a healthy node can stall for a minute. A node's exit is reported without this wait. */
export const BUSY_HOST_TIMEOUT_MS = 300_000;

/** The client with which the set-up, the demos and the servers call a node. */
export function nodeApi(devnet: Pick<Devnet, "portBase">, index: number, credentials?: Credentials): Api {
  const timeouts = { timeoutMs: BUSY_HOST_TIMEOUT_MS, waitTimeoutMs: BUSY_HOST_TIMEOUT_MS };
  return new Api({ url: apiUrl(devnet, index), credentials, fetch: nodeFetch, ...timeouts });
}
