import type { Endpoint, JsonResponse, PAGE_QUERY } from "@touchmark/api";
import { assert } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import { type Route, route } from "./router.ts";
import { type EntryPage, entryPage } from "./state-queries.ts";

/** Lists a keyspace whose entries every permitted caller may read. */
export function listRoute<K, V>(
  endpoint: Endpoint<Record<never, never>, typeof PAGE_QUERY, undefined, JsonResponse<EntryPage<K, V>>>,
  space: Keyspace<K, V>,
): Route {
  assert(endpoint.visibility !== "parties", `${endpoint.path} does not filter its entries`);
  return route(endpoint, ({ chain }, { query }) => entryPage(chain, space, query));
}
