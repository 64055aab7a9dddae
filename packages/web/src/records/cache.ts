import type { TaskClient } from "@touchmark/tasks";
import { useClient } from "../account/account.ts";
import { type Load, useLoad } from "../network/use-load.ts";

const ENTRIES_MAX = 2_000;

const caches = new WeakMap<TaskClient, Map<string, Promise<unknown>>>();

/** Shares the result of a read that rarely changes, such as a name. Each key must have one type of value. */
export function cached<T>(client: TaskClient, key: string, read: () => Promise<T>): Promise<T>;
export function cached(client: TaskClient, key: string, read: () => Promise<unknown>): Promise<unknown> {
  const cache = caches.get(client) ?? new Map<string, Promise<unknown>>();
  caches.set(client, cache);
  const known = cache.get(key);
  if (known !== undefined) return known;
  if (cache.size >= ENTRIES_MAX) cache.clear();
  const result = read();
  cache.set(key, result);
  result.catch(() => cache.delete(key));
  return result;
}

export function useCached<T>(key: string, read: (client: TaskClient) => Promise<T>): Load<T> {
  const client = useClient();
  return useLoad(() => cached(client, key, () => read(client)), [client, key]);
}
