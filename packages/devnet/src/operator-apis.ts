import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Api } from "@touchmark/client";
import { sendAdminRequest } from "@touchmark/client/native";
import { propertiesOf } from "@touchmark/core";
import { type Devnet, nodeHome } from "./devnet-home.ts";
import { DevnetError } from "./errors.ts";
import { nodeApi } from "./node-api.ts";

const SOCKET_RETRY_MS = 100;
const SOCKET_RETRIES_MAX = 600;

/**
 * N-169: the demo reports on every participant, so in members mode it reads as each node's operator. The API
 * keys are revoked afterwards.
 */
export async function withOperatorApis<T>(
  devnet: Devnet,
  anonymous: readonly Api[],
  use: (apis: readonly Api[]) => Promise<T>,
): Promise<T> {
  if (devnet.access === "public") return await use(anonymous);
  const name = `demo-${randomUUID()}`;
  const send = (index: number, kind: string) => sendAdminRequest(nodeHome(devnet, index), { kind, name });
  const connect = async (index: number) => {
    let response = await send(index, "apiKeyIssue");
    // A node opens its admin socket just after its API.
    for (let retry = 0; response === undefined && retry < SOCKET_RETRIES_MAX; retry++) {
      await sleep(SOCKET_RETRY_MS);
      response = await send(index, "apiKeyIssue");
    }
    const { apiKey } = propertiesOf(propertiesOf(response)["result"]);
    if (typeof apiKey === "string") return nodeApi(devnet, index, { apiKey });
    const advice =
      "See the node's log. If its admin socket is unavailable, choose a shorter path with --home.";
    throw new DevnetError("DEMO_FAILED", `node ${index} did not issue an API key`, advice);
  };
  try {
    return await use(await Promise.all(anonymous.map((_, index) => connect(index))));
  } finally {
    // A node that has stopped keeps the key's digest, but the key itself ends with this process.
    await Promise.allSettled(anonymous.map((_, index) => send(index, "apiKeyRevoke")));
  }
}
