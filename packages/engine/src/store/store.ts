import { bytesToKey, keyToBytes } from "@touchmark/core";
import {
  decodeStored,
  type Keyspace,
  keyOf,
  numberOfKey,
  numberPrefix,
  type StateView,
  storeKey,
} from "./keyspace.ts";

/** A write to the store. An undefined value deletes the entry. */
export interface Write {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export interface StoredEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * Read access to a key-value store. It is synchronous, because execution never waits in the middle of a
 * block. Neither the store nor the caller may modify the returned bytes.
 */
export interface Reader {
  /** `key` includes the keyspace number. */
  get(key: Uint8Array): Uint8Array | undefined;
  /** All entries of a keyspace, in ascending key order. May be slow, and damage can hide an entry (L-92). */
  entries(number: number): Iterable<StoredEntry>;
}

/** A store that applies each batch atomically, even across a crash. */
export interface Store extends Reader {
  write(batch: readonly Write[]): void;
}

/** A point-in-time view of a store that ignores later writes. */
export interface PinnedReader extends Pick<Reader, "get"> {
  release(): void;
}

/** A store that can be the source or the destination of a snapshot. */
export interface SnapshotStore extends Store {
  /** Returns only the entries whose key is `from` or greater. */
  entries(number: number, from?: Uint8Array): Iterable<StoredEntry>;
  pin(): PinnedReader;
}

/** A store that keeps all entries in a map. Pinning it makes a copy. */
export class MemoryStore implements SnapshotStore, PinnedReader {
  protected readonly values = new Map<string, Uint8Array>();

  get size(): number {
    return this.values.size;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.values.get(bytesToKey(key));
  }

  entries(number: number, from: Uint8Array = numberPrefix(number)): Iterable<StoredEntry> {
    const prefix = bytesToKey(numberPrefix(number));
    const start = bytesToKey(from);
    // These strings compare in the same order as the bytes they encode.
    const found: [key: string, value: Uint8Array][] = [];
    this.values.forEach((value, key) => {
      if (key >= start && key.startsWith(prefix)) found.push([key, value]);
    });
    found.sort(([a], [b]) => (a < b ? -1 : 1));
    return found.map(([key, value]) => ({ key: keyToBytes(key), value }));
  }

  pin(): MemoryStore {
    const copy = new MemoryStore();
    for (const [key, value] of this.values) copy.values.set(key, value);
    return copy;
  }

  release(): void {
    this.values.clear();
  }

  write(batch: readonly Write[]): void {
    // Validate first, so that an invalid batch changes nothing.
    for (const { key } of batch) numberOfKey(key);
    for (const { key, value } of batch) {
      if (value === undefined) this.values.delete(bytesToKey(key));
      // Copy the value. A block's writes share one buffer, which a single entry must not keep alive.
      else this.values.set(bytesToKey(key), new Uint8Array(value));
    }
  }
}

/** Decodes every entry of a keyspace, in ascending key order. */
export function* readAll<K, V>(reader: Reader, space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]> {
  for (const { key, value } of reader.entries(space.number)) {
    yield [keyOf(space, key), decodeStored(space.value, value, space.name)];
  }
}

/** An uncached, typed view of a store. */
export function viewOf(reader: Pick<Reader, "get">): StateView {
  return {
    get(space, key) {
      const value = reader.get(storeKey(space, key));
      return value === undefined ? undefined : decodeStored(space.value, value, space.name);
    },
  };
}
