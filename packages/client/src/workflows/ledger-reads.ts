/** Proven reads of lists, and of entries that the caller may be denied. */
import type { Keyspace, ListedEntity } from "@touchmark/state";
import { ApiError } from "../errors.ts";
import type { ListingOptions } from "../http.ts";
import type { WorkflowClient } from "./client.ts";

/** Stops a node from serving pages forever. */
const PAGES_MAX = 50;
const PAGE_SIZE = 200;

export function isAccessDenied(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403;
}

/** Like `client.get`, but also undefined if the caller may not read the entry. */
export function getIfReadable<K, V>(
  client: WorkflowClient,
  space: Keyspace<K, V>,
  key: K,
): Promise<V | undefined> {
  return client.get(space, key).catch((error: unknown) => {
    if (isAccessDenied(error)) return undefined;
    throw error;
  });
}

/** The listed records that satisfy `where`. Each one is proven, but the node can omit some. */
export async function listProven<K, V>(
  client: WorkflowClient,
  entity: ListedEntity<K, V>,
  query: Pick<ListingOptions, "of" | "status">,
  where: (record: V) => boolean,
): Promise<readonly { readonly id: K; readonly record: V }[]> {
  const found: { id: K; record: V }[] = [];
  let cursor: Pick<ListingOptions, "after"> = {};
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await client.api.list(entity, {
      ...query,
      ...cursor,
      limit: PAGE_SIZE,
      signal: client.signal,
    });
    for (const { id } of page.items.filter((it) => where(it.record))) {
      const record = await client.get(entity, id);
      if (record !== undefined && where(record)) found.push({ id, record });
    }
    if (page.next === undefined) break;
    cursor = { after: page.next };
  }
  return found;
}
