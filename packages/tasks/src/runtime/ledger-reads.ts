/** Proven reads of entries that the caller may be denied. */

import { ApiError } from "@touchmark/client";
import type { Keyspace } from "@touchmark/state";
import type { TaskClient } from "./client.ts";

export function isAccessDenied(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403;
}

/** Like `client.get`, but also undefined if the caller may not read the entry. */
export function getIfReadable<K, V>(
  client: TaskClient,
  space: Keyspace<K, V>,
  key: K,
): Promise<V | undefined> {
  return client.get(space, key).catch((error: unknown) => {
    if (isAccessDenied(error)) return undefined;
    throw error;
  });
}
