/** Finds and calls the integration servers of registrars and issuers (I-25). */
import { ApiError, ClientError, InputError, LightApi } from "@touchmark/client";
import { equalBytes, type Id, type Json, type Schema } from "@touchmark/core";
import { hasRole, participants, type Role, SINGLETON_KEY, servers } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

const SERVER_TIMEOUT_MS = 45_000;

export interface ListedServer {
  readonly participant: Id<"acct">;
  readonly url: string;
}

/** The proven address of a participant's server. */
export async function serverOf(client: TaskClient, account: Id<"acct">): Promise<string | undefined> {
  return (await client.get(servers, SINGLETON_KEY))?.find((it) => equalBytes(it.participant, account))?.url;
}

/** The servers of the participants that have the role now and are not suspended. The list is proven. */
export async function listServers(client: TaskClient, role: Role): Promise<readonly ListedServer[]> {
  const checked = ((await client.get(servers, SINGLETON_KEY)) ?? []).map(async (it) => {
    const participant = await client.require(participants, it.participant);
    return participant.status === "VERIFIED" && hasRole(participant, role, client.now()) ? [it] : [];
  });
  return (await Promise.all(checked)).flat();
}

export interface ServerRequest<T> {
  readonly method: "GET" | "POST";
  /** May have a query. Personal data belongs in `json`, because proxies log paths. */
  readonly path: string;
  readonly json?: Json;
  /** The server sends `toJson(response, value)`. */
  readonly response: Schema<T>;
  readonly timeoutMs?: number | undefined;
}

/** The usual messages and advice of these errors are about a node. */
function toServerError(url: string, cause: unknown): unknown {
  if (cause instanceof ApiError) {
    return new InputError(`the server at ${url} refused the request`, cause.message, cause.code, { cause });
  }
  if (!(cause instanceof ClientError) || cause.code === "ABORTED") return cause;
  const message = `the server at ${url} gave no valid response (${cause.code})`;
  return new InputError(message, "Try again later.", "SERVER_UNAVAILABLE", { cause });
}

/** A problem that the server reports becomes an `InputError` with the server's code and text. */
export async function callServer<T>(
  { signal }: TaskClient,
  url: string,
  { method, path, json, response, timeoutMs = SERVER_TIMEOUT_MS }: ServerRequest<T>,
): Promise<T> {
  const body = json === undefined ? {} : { body: JSON.stringify(json) };
  const request = { method, path, signal, timeoutMs, ...body };
  return await new LightApi({ url })
    .json(response, request)
    .catch((error: unknown) => Promise.reject(toServerError(url, error)));
}
