import { bytesToKey, encode } from "@touchmark/core";
import type { Keyspace, StateView } from "@touchmark/state";

/** N-660: the cache is emptied at this size. A value counts with its largest encoded size. */
const CACHE_BYTES_MAX = 16 * 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 1_024;

/** Reads and decodes each entry once. It misses later changes, so use it for one group of blocks only. */
export function cachedView(state: StateView): StateView {
  const values = new Map<string, unknown>();
  let bytes = 0;
  return {
    get<K, V>(space: Keyspace<K, V>, key: K) {
      const name = `${space.number} ${bytesToKey(key instanceof Uint8Array ? key : encode(space.key, key))}`;
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: the name includes the keyspace, which determines the type.
      if (values.has(name)) return values.get(name) as V | undefined;
      if (bytes > CACHE_BYTES_MAX) {
        values.clear();
        bytes = 0;
      }
      const value = state.get(space, key);
      bytes += ENTRY_OVERHEAD_BYTES + (value === undefined ? 0 : space.value.maxBytes);
      values.set(name, value);
      return value;
    },
  };
}
