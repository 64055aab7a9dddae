import { assert, byteAt, compareBytes, encodeEach, equalBytes, must } from "@touchmark/core";
import { type HashSecret, KeyBytes, KeyCache, NO_SECRET } from "./key-table.ts";
import { decodeStored, type Keyspace, projectedKey, type StateView } from "./keyspace.ts";
import type { Reader, Write } from "./store.ts";

/**
 * A write-back cache of decoded state entries on top of a store, with an undo journal for rolling back
 * transactions.
 *
 * An entry is decoded on first read and encoded once, at the end of the block. Values are immutable, so the
 * journal only has to remember the previous object.
 *
 * L-12: the cache never affects results. Every write loads the entry first, so a block produces the same
 * writes regardless of what was cached.
 */
interface UndoRecord {
  readonly table: Table;
  readonly index: number;
  readonly value: unknown;
  readonly wasChanged: boolean;
}

/** Marks an entry whose decoded value was evicted and must be reloaded from the store. */
const EVICTED = Symbol("evicted");

/** The cached entries of one keyspace. */
class Table {
  readonly space: Pick<Keyspace<unknown, unknown>, "value" | "projection">;
  readonly entries = new KeyCache<unknown>();
  /** The last key looked up, compared by identity. A `put` usually follows a `get` of the same key. */
  lastKey: unknown;
  lastIndex = -1;
  /** Incremented by every write and every rollback. */
  revision = 0;
  /** Maps the index of each entry written in this block to whether the entry already exists in the store. */
  readonly changed = new Map<number, boolean>();
  /** The indexes of entries first loaded in this block. `evict` drops their decoded values. */
  firstLoads: number[] = [];

  constructor(space: Table["space"]) {
    this.space = space;
  }
}

export const DEFAULT_CACHE_SIZE = 200_000;

export class Overlay implements StateView {
  private readonly reader: Reader;
  private readonly cacheSize: number;
  private readonly tables: (Table | undefined)[] = [];
  private readonly journal: UndoRecord[] = [];
  private readonly lookupKey: KeyBytes;
  private hasBeenFull = false;

  constructor(reader: Reader, cacheSize: number = DEFAULT_CACHE_SIZE, secret: HashSecret = NO_SECRET) {
    this.reader = reader;
    this.cacheSize = cacheSize;
    this.lookupKey = new KeyBytes(secret);
  }

  get<K, V>(keyspace: Keyspace<K, V>, key: K): V | undefined {
    const table = this.tableOf(keyspace);
    const index = this.indexOf(table, keyspace, key);
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: a table of a keyspace holds what its schema read, or what was put
    return table.entries.values[index] as V | undefined;
  }

  /** The caller must not modify the value afterwards. */
  put<K, V>(keyspace: Keyspace<K, V>, key: K, value: V): void {
    this.set(keyspace, key, value);
  }

  remove<K>(keyspace: Keyspace<K, unknown>, key: K): void {
    this.set(keyspace, key, undefined);
  }

  /** Changes whenever the keyspace is written, so that callers can invalidate derived values. */
  revision<K, V>(keyspace: Keyspace<K, V>): number {
    return this.tableOf(keyspace).revision;
  }

  /** Returns a savepoint for `revert`. Savepoints can be nested. */
  mark(): number {
    return this.journal.length;
  }

  /** L-5: rolls back every write since the savepoint. */
  revert(mark: number): void {
    assert(mark >= 0 && mark <= this.journal.length, "the savepoint must be within the journal");
    while (this.journal.length > mark) {
      const { table, index, value, wasChanged } = must(this.journal.pop(), "a journal entry");
      table.entries.values[index] = value;
      table.revision++;
      if (!wasChanged) table.changed.delete(index);
    }
  }

  /** Makes all writes so far permanent and discards the savepoints. */
  commit(): void {
    this.journal.length = 0;
  }

  /**
   * Returns the writes since the last call, in ascending key order, with each key once. An entry that was
   * created and then removed produces no write.
   *
   * The caller must store the writes before the next block. They share one buffer, so copy any that you keep.
   */
  takeChanges(): readonly Write[] {
    assert(this.journal.length === 0, "changes cannot be taken during a transaction");
    // The keyspace number is also the key prefix, so the result is sorted.
    const byNumber: (readonly Write[])[] = [];
    for (const [number, table] of this.tables.entries()) {
      if (table === undefined || table.changed.size === 0) continue;
      const { writes, projected } = writesOf(table, this.reader);
      byNumber[number] = writes;
      const { projection } = table.space;
      if (projection === undefined) continue;
      assert(this.tables[projection.number] === undefined, "a module must not access a projection");
      byNumber[projection.number] = projected;
    }
    return byNumber.flat();
  }

  /**
   * Evicts entries. Call between blocks, after the store has all writes.
   *
   * Once the cache has been full, an entry stays decoded only if a second block reads it. Most entries of a
   * large ledger are read rarely, and caching their decoded values would slow garbage collection (ADR 25).
   */
  evict(): void {
    const young = this.tables.reduce((sum, table) => sum + (table?.entries.size ?? 0), 0);
    const isFull = young > this.cacheSize / 2;
    this.hasBeenFull ||= isFull;
    for (const table of this.tables) {
      if (table === undefined) continue;
      assert(table.changed.size === 0, "unwritten changes must not be evicted");
      for (const index of table.firstLoads) table.entries.values[index] = EVICTED;
      table.firstLoads = [];
      if (isFull) table.entries.rotate();
      table.lastKey = undefined;
      table.lastIndex = -1;
    }
  }

  private set<K>(keyspace: Keyspace<K, unknown>, key: K, value: unknown): void {
    const table = this.tableOf(keyspace);
    const index = this.indexOf(table, keyspace, key);
    const { values } = table.entries;
    const before = values[index];
    const wasChanged = table.changed.has(index);
    this.journal.push({ table, index, value: before, wasChanged });
    // Before its first write in this block, the cached value is the stored value.
    if (!wasChanged) table.changed.set(index, before !== undefined);
    values[index] = value;
    table.revision++;
  }

  private tableOf<K, V>(keyspace: Keyspace<K, V>): Table {
    const existing = this.tables[keyspace.number];
    if (existing !== undefined) return existing;
    const created = new Table(keyspace);
    this.tables[keyspace.number] = created;
    return created;
  }

  private indexOf<K>(table: Table, keyspace: Keyspace<K, unknown>, key: K): number {
    if (table.lastIndex >= 0 && table.lastKey === key) return table.lastIndex;
    const { lookupKey } = this;
    lookupKey.set(keyspace.number, keyspace.key, key);
    let index = table.entries.find(lookupKey);
    if (index < 0) {
      const value = this.load(keyspace);
      index = table.entries.add(lookupKey, value);
      if (this.hasBeenFull && value !== undefined) table.firstLoads.push(index);
    } else if (table.entries.values[index] === EVICTED) table.entries.values[index] = this.load(keyspace);
    table.lastKey = key;
    table.lastIndex = index;
    return index;
  }

  private load(keyspace: Pick<Keyspace<unknown, unknown>, "name" | "value">): unknown {
    const bytes = this.reader.get(this.lookupKey.copy());
    return bytes === undefined ? undefined : decodeStored(keyspace.value, bytes, keyspace.name);
  }
}

interface TableWrites {
  readonly writes: readonly Write[];
  /** L-36: the writes to the table's projection. */
  readonly projected: readonly Write[];
}

/** Encodes and clears the table's pending writes, in ascending key order. */
function writesOf({ space, entries, changed }: Table, reader: Reader): TableWrites {
  const { keys: keyTable, values: current } = entries;
  const indexes: number[] = [];
  for (const [index, wasStored] of changed)
    if (wasStored || current[index] !== undefined) indexes.push(index);
  changed.clear();
  const keys = encodeEach(indexes, (writer, index) => keyTable.write(writer, index));
  const values = encodeEach(indexes, (writer, index) => {
    const value = current[index];
    if (value !== undefined) space.value.write(writer, value);
  });
  const { projection } = space;
  const projected: Write[] = [];
  const writes = sortedIndexes(keys).map((i) => {
    const key = must(keys[i], "an encoded key");
    const record = current[indexes[i] ?? 0];
    if (projection !== undefined) {
      const value = record === undefined ? undefined : projection.encode(record);
      const write = { key: projectedKey(projection, key), value };
      if (!isStored(reader, write)) projected.push(write);
    }
    return { key, value: record === undefined ? undefined : values[i] };
  });
  return { writes, projected };
}

function isStored(reader: Reader, { key, value }: Write): boolean {
  const stored = reader.get(key);
  return stored === undefined || value === undefined ? stored === value : equalBytes(stored, value);
}

/** The most keys for which a four-byte key prefix and the key's index fit exactly in one double. */
const PRESORT_MAX = 0x10_0000;

/**
 * Returns the indexes of the keys in ascending key order. It first sorts numerically by the four bytes after
 * the common prefix, which is ten times faster than comparing keys and leaves the final sort almost nothing
 * to do.
 */
function sortedIndexes(keys: readonly Uint8Array[]): readonly number[] {
  const first = keys[0] ?? new Uint8Array();
  const compare = (a: number, b: number): number => compareBytes(keys[a] ?? first, keys[b] ?? first);
  if (keys.length > PRESORT_MAX) return Array.from(keys, (_, i) => i).sort(compare);
  const shared = keys.reduce((max, key) => sharedLength(first, key, max), first.length);
  const ranks = Float64Array.from(keys, (key, i) => rankOf(key, shared) * PRESORT_MAX + i).sort();
  return Array.from(ranks, (rank) => rank % PRESORT_MAX).sort(compare);
}

function sharedLength(a: Uint8Array, b: Uint8Array, max: number): number {
  let length = 0;
  while (length < max && a[length] === b[length]) length++;
  return length;
}

/** Four bytes as a big-endian number, zero-padded if the key is shorter. */
function rankOf(key: Uint8Array, from: number): number {
  let rank = 0;
  for (let i = from; i < from + 4; i++) rank = rank * 256 + byteAt(key, i);
  return rank;
}
