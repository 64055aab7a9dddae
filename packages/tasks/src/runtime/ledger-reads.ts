/** Proven reads of entries that the caller may be denied. */

import { ApiError } from "@touchmark/client";
import type { Keyspace } from "@touchmark/state";
import type { StepContext } from "./step-context.ts";

export function isAccessDenied(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403;
}

/** For `catch`. Unlike `ignoreDenial`, it keeps the error that asks the caller to sign in. */
export function ignoreForbidden(error: unknown): undefined {
  if (isAccessDenied(error)) return undefined;
  throw error;
}

/** Like `client.get`, but also undefined if the caller may not read the entry. */
export function getIfReadable<K, V>(
  client: StepContext,
  space: Keyspace<K, V>,
  key: K,
): Promise<V | undefined> {
  return client.get(space, key).catch(ignoreForbidden);
}
