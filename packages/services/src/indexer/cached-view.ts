import { bytesToKey, encode } from "@touchmark/core";
import type { Keyspace, StateView } from "@touchmark/state";

/** N-660: the cache is emptied at this size. A value counts with its largest encoded size. */
const CACHE_BYTES_MAX = 16 * 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 1_024;

/** Reads and decodes each entry once. It misses later changes, so use it for one group of blocks only. */
export function cachedView(state: StateView): StateView {
  const spaces = new Map<number, Map<string, unknown>>();
  let bytes = 0;
  return {
    get<K, V>(space: Keyspace<K, V>, key: K) {
      if (bytes > CACHE_BYTES_MAX) {
        spaces.clear();
        bytes = 0;
      }
      const values = spaces.get(space.number) ?? new Map<string, unknown>();
      const name = bytesToKey(key instanceof Uint8Array ? key : encode(space.key, key));
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: each map has one keyspace, which determines the type.
      if (values.has(name)) return values.get(name) as V | undefined;
      const value = state.get(space, key);
      bytes += ENTRY_OVERHEAD_BYTES + (value === undefined ? 0 : space.value.maxBytes);
      spaces.set(space.number, values.set(name, value));
      return value;
    },
  };
}
