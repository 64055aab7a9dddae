import type { Keyspace } from "../store/keyspace.ts";
import type { Context } from "./module.ts";

/** Adds to a counter whose entry exists only while it is positive. Returns the new value. */
export function addToCounter<K>(ctx: Context, counters: Keyspace<K, number>, key: K, change: number): number {
  const count = (ctx.get(counters, key) ?? 0) + change;
  if (count === 0) ctx.remove(counters, key);
  else ctx.put(counters, key, count);
  return count;
}
