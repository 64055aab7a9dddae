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

/** A leaf as it is written: no value takes the leaf away. */
export interface Write {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export interface StoredEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * What the engine asks of a store. It is synchronous: execution never waits half-way through a block.
 * Bytes that a reader hands out are never changed by either side.
 */
export interface Reader {
  /** The value under these bytes (keyspace number and key), if there is one. */
  get(key: Uint8Array): Uint8Array | undefined;
  /** Every leaf of a keyspace, by ascending key bytes. Only for the start: it may be slow. */
  entries(number: number): Iterable<StoredEntry>;
}

/** A reader that takes a block's writes: all of them, or, if the machine stops, none. */
export interface Store extends Reader {
  write(batch: readonly Write[]): void;
}

/** What a store held at one moment, whatever is written after it. */
export interface PinnedReader extends Reader {
  release(): void;
}

/** A store of which snapshots are made, and in which they are kept. */
export interface SnapshotStore extends Store {
  /** The same list from these key bytes on, they included. */
  entries(number: number, from?: Uint8Array): Iterable<StoredEntry>;
  pin(): PinnedReader;
}

/** A store in memory. */
export class MemoryStore implements SnapshotStore, PinnedReader {
  private readonly leaves = new Map<string, Uint8Array>();

  get size(): number {
    return this.leaves.size;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.leaves.get(bytesToKey(key));
  }

  entries(number: number, from: Uint8Array = numberPrefix(number)): Iterable<StoredEntry> {
    const prefix = bytesToKey(numberPrefix(number));
    const least = bytesToKey(from);
    // The Map's order is that of the writes; what is handed out is sorted. Texts compare as the bytes do.
    const found = [...this.leaves].filter(([key]) => key.startsWith(prefix) && key >= least);
    found.sort(([a], [b]) => (a < b ? -1 : 1));
    return found.map(([key, value]) => ({ key: keyToBytes(key), value }));
  }

  pin(): PinnedReader {
    const fixed = new MemoryStore();
    for (const [key, value] of this.leaves) fixed.leaves.set(key, value);
    return fixed;
  }

  release(): void {
    this.leaves.clear();
  }

  write(batch: readonly Write[]): void {
    // Checked before anything is changed, so that a bad batch changes nothing.
    for (const { key } of batch) numberOfKey(key);
    for (const { key, value } of batch) {
      if (value === undefined) this.leaves.delete(bytesToKey(key));
      // A copy: what a block writes shares its memory, and one leaf must not keep all of it.
      else this.leaves.set(bytesToKey(key), new Uint8Array(value));
    }
  }
}

/** Every key and value of a keyspace, by ascending key bytes: for invariants and for the start. */
export function* readAll<K, V>(reader: Reader, space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]> {
  for (const { key, value } of reader.entries(space.number)) {
    yield [keyOf(space, key), decodeStored(space.value, value, space.name)];
  }
}

/** A store as a view of the state, without any cache. */
export function viewOf(reader: Reader): StateView {
  return {
    get(space, key) {
      const value = reader.get(storeKey(space, key));
      return value === undefined ? undefined : decodeStored(space.value, value, space.name);
    },
  };
}
