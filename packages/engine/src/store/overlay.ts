import { assert, must } from "@touchmark/core";
import { RecentValues } from "./block-values.ts";
import { CachedRecord, type RecordFormat } from "./cached-record.ts";
import { type Change, encodeChanges } from "./changes.ts";
import { type HashSecret, KeyBytes, KeyCache, NO_SECRET } from "./key-table.ts";
import { decodeStored, type Keyspace, type StateView } from "./keyspace.ts";
import type { Reader, Write } from "./store.ts";
import { UndoLog } from "./undo-log.ts";

interface UndoRecord {
  readonly table: Table;
  readonly index: number;
  readonly before: CachedRecord | undefined;
  readonly written: CachedRecord | undefined;
  readonly wasChanged: boolean;
  /** The journal is a linked list, because emptying an array after each transaction would reallocate it. */
  readonly previous: UndoRecord | undefined;
}

/** Marks an entry whose decoded value was evicted and must be reloaded from the store. */
const EVICTED = new CachedRecord(undefined, 0);

type TableFormat = RecordFormat & Pick<Keyspace<unknown, unknown>, "name" | "number" | "key" | "position">;

/** The cached entries of one keyspace. */
class Table {
  readonly space: TableFormat;
  readonly entries = new KeyCache<CachedRecord | undefined>();
  /** The last key looked up, compared by identity. A `put` usually follows a `get` of the same key. */
  lastKey: unknown;
  lastIndex = -1;
  /** Incremented by every write and every rollback. */
  revision = 0;
  /** Maps the index of each entry written in this block to its record in the store, if it has one. */
  readonly changed = new Map<number, CachedRecord | undefined>();
  /** The indexes of entries first loaded in this block. `evict` drops their decoded values. */
  firstLoads: number[] = [];

  constructor({ name, number, key, value, position = "plain", projections }: TableFormat) {
    // Keyspaces have many hidden classes, which makes each access slow. These copies all have the same one.
    this.space = { name, number, key, value, position, projections };
  }

  /** Returns a function that makes the entries changed so far load from the store again. */
  undoOfChanges(): () => void {
    const indexes = [...this.changed.keys()];
    return () => {
      for (const index of indexes) this.entries.values[index] = EVICTED;
      this.lastIndex = -1;
      this.revision++;
    };
  }
}

/** L-56: what an entry takes in the Merkle tree and the database, apart from its key and value. */
const ENTRY_OVERHEAD_BYTES = 64;

function entryBytes({ space, entries }: Table, index: number, record: CachedRecord | undefined): number {
  if (record === undefined) return 0;
  const entryCount = 1 + (space.projections?.length ?? 0);
  const overhead = entryCount * (ENTRY_OVERHEAD_BYTES + entries.keys.lengthAt(index));
  return overhead + record.sizeIn(space) + record.projectedSizeIn(space);
}

/** The number of decoded entries to keep. Each takes up to about 1 kB of the JavaScript heap. */
export const DEFAULT_CACHE_SIZE = 50_000;

/**
 * A write-back cache of decoded state entries on top of a store, with an undo journal for rolling back
 * transactions.
 *
 * An entry is decoded on first read and encoded when its size is needed or the block ends. Values are
 * immutable, so the journal only has to remember the previous object.
 *
 * L-12: the cache never affects results. Every write loads the entry first, so a block produces the same
 * writes regardless of what was cached.
 */
export class Overlay implements StateView {
  private readonly reader: Pick<Reader, "get">;
  private readonly cacheSize: number;
  /** By keyspace number. No result depends on their order, because a block's writes are sorted. */
  private readonly tables = new Map<number, Table>();
  /** The last keyspace that was used, compared by identity. */
  private lastKeyspace: unknown;
  private lastTable: Table | undefined;
  private journal: UndoRecord | undefined;
  private journalLength = 0;
  /** Writes are numbered in order. This is the number of the journal's first write. */
  private committedWrites = 0;
  private readonly lookupKey: KeyBytes;
  private readonly undo: UndoLog;
  private readonly recentValues = new RecentValues();
  private hasBeenFull = false;
  private readFailure: { readonly error: unknown } | undefined;

  constructor(
    reader: Pick<Reader, "get">,
    cacheSize: number = DEFAULT_CACHE_SIZE,
    secret: HashSecret = NO_SECRET,
    undo: UndoLog = new UndoLog(),
  ) {
    this.undo = undo;
    this.reader = reader;
    this.cacheSize = cacheSize;
    this.lookupKey = new KeyBytes(secret);
  }

  get<K, V>(keyspace: Keyspace<K, V>, key: K): V | undefined {
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: a table of a keyspace holds what its schema read, or what was put
    return this.recordAt(keyspace, key)?.value as V | undefined;
  }

  /** The encoded size of the entry's value, or 0 if it is absent. */
  sizeOf<K, V>(keyspace: Keyspace<K, V>, key: K): number {
    return this.recordAt(keyspace, key)?.sizeIn(keyspace) ?? 0;
  }

  /** The caller must not modify the value afterwards. `bytes` is its encoding, if the caller has that. */
  put<K, V>(keyspace: Keyspace<K, V>, key: K, value: V, bytes?: Uint8Array): void {
    const writeNumber = this.committedWrites + this.journalLength;
    const record =
      value === undefined ? undefined : new CachedRecord(value, bytes?.length, bytes, writeNumber);
    this.set(keyspace, key, record);
  }

  remove<K>(keyspace: Keyspace<K, unknown>, key: K): void {
    this.set(keyspace, key, undefined);
  }

  /** Changes whenever the keyspace is written, so that callers can invalidate derived values. */
  revision<K, V>(keyspace: Keyspace<K, V>): number {
    return this.tableOf(keyspace).revision;
  }

  /** L-51: throws the error of a failed read again, also if a handler has caught or replaced it. */
  rethrowReadFailure(): void {
    if (this.readFailure !== undefined) throw this.readFailure.error;
  }

  /** Returns a savepoint for `revert`. Savepoints can be nested. */
  mark(): number {
    return this.journalLength;
  }

  /** L-5: rolls back every write since the savepoint. */
  revert(mark: number): void {
    assert(mark >= 0 && mark <= this.journalLength, "the savepoint must be within the journal");
    for (; this.journalLength > mark; this.journalLength--) {
      const { table, index, before, wasChanged, previous } = must(this.journal, "a journal entry");
      this.journal = previous;
      table.entries.values[index] = before;
      table.revision++;
      if (!wasChanged) table.changed.delete(index);
    }
  }

  /** L-56: the bytes that the writes since the savepoint added to the state. Negative if they freed bytes. */
  growthSince(mark: number, isCounted: (keyspace: number) => boolean): number {
    const firstWrite = this.committedWrites + mark;
    let growth = 0;
    let entry = this.journal;
    for (let length = this.journalLength; length > mark; length--) {
      const { table, index, before, written, previous } = must(entry, "a journal entry");
      entry = previous;
      if (!isCounted(table.space.number)) continue;

      // A record that was written and then replaced adds nothing, and measuring it would encode it.
      const isLatest = written === table.entries.values[index];
      if (isLatest) growth += entryBytes(table, index, written);

      const existedAtMark = before !== undefined && before.writeNumber < firstWrite;
      if (existedAtMark) {
        growth -= entryBytes(table, index, before);
        before.release();
      }
    }
    return growth;
  }

  /** Makes all writes so far permanent and discards the savepoints. */
  commit(): void {
    this.committedWrites += this.journalLength;
    this.journal = undefined;
    this.journalLength = 0;
  }

  /**
   * Returns the writes since the last call, in ascending key order, with each key once. An entry that was
   * created and then removed produces no write.
   *
   * The caller must store the writes before the next block. They share one buffer, which later blocks also read, so
   * modify none and copy any that you keep.
   */
  takeChanges(): readonly Write[] {
    assert(this.journalLength === 0, "changes cannot be taken during a transaction");
    const changes: Change[] = [];
    for (const table of this.tables.values()) {
      const { space, entries, changed } = table;
      if (changed.size === 0) continue;
      this.undo.recorder?.push(table.undoOfChanges());
      const isProjectionUsed = space.projections?.some((it) => this.tables.has(it.number));
      assert(isProjectionUsed !== true, "a module must not access a projection");
      changed.forEach((original, index) => {
        const record = entries.values[index];
        if (original !== undefined || record !== undefined) {
          changes.push({ space, keys: entries.keys, index, record, original });
        }
      });
      changed.clear();
    }
    return encodeChanges(changes, { get: (key) => this.read(() => this.reader.get(key)) }, this.recentValues);
  }

  /**
   * Evicts entries. Call between blocks, after the store has all writes.
   *
   * Once the cache has been full, an entry stays decoded only if a second block reads it. Most entries of a
   * large ledger are read rarely, and caching their decoded values would slow garbage collection.
   */
  evict(): void {
    const young = this.tables.values().reduce((sum, table) => sum + table.entries.size, 0);
    const isFull = young > this.cacheSize / 2;
    this.hasBeenFull ||= isFull;
    for (const table of this.tables.values()) {
      assert(table.changed.size === 0, "unwritten changes must not be evicted");
      for (const index of table.firstLoads) table.entries.values[index] = EVICTED;
      table.firstLoads = [];
      if (isFull) table.entries.rotate();
      table.lastKey = undefined;
      table.lastIndex = -1;
    }
  }

  private recordAt<K>(keyspace: Keyspace<K, unknown>, key: K): CachedRecord | undefined {
    const table = this.tableOf(keyspace);
    const index = this.indexOf(table, key);
    return table.entries.values[index];
  }

  private set<K>(keyspace: Keyspace<K, unknown>, key: K, written: CachedRecord | undefined): void {
    const table = this.tableOf(keyspace);
    const index = this.indexOf(table, key);
    const { values } = table.entries;
    const before = values[index];
    const wasChanged = table.changed.has(index);
    this.journal = { table, index, before, written, wasChanged, previous: this.journal };
    this.journalLength++;
    // Before its first write in this block, the cached value is the stored value.
    if (!wasChanged) table.changed.set(index, before);
    before?.release();
    values[index] = written;
    table.revision++;
  }

  private tableOf<K, V>(keyspace: Keyspace<K, V>): Table {
    if (this.lastTable !== undefined && this.lastKeyspace === keyspace) return this.lastTable;

    let table = this.tables.get(keyspace.number);
    if (table === undefined) {
      table = new Table(keyspace);
      this.tables.set(keyspace.number, table);
    }
    this.lastKeyspace = keyspace;
    this.lastTable = table;
    return table;
  }

  private indexOf(table: Table, key: unknown): number {
    if (table.lastIndex >= 0 && table.lastKey === key) return table.lastIndex;
    const { lookupKey } = this;
    const { space } = table;
    lookupKey.set(space.number, space.key, key, space.position === "blinded");
    let index = table.entries.find(lookupKey);
    if (index < 0) {
      const value = this.load(space);
      index = table.entries.add(lookupKey, value);
      if (this.hasBeenFull && value !== undefined) table.firstLoads.push(index);
    } else if (table.entries.values[index] === EVICTED) table.entries.values[index] = this.load(space);
    table.lastKey = key;
    table.lastIndex = index;
    return index;
  }

  private load(space: TableFormat): CachedRecord | undefined {
    return this.read(() => {
      const bytes = this.reader.get(this.lookupKey.copy());
      return bytes && new CachedRecord(decodeStored(space.value, bytes, space.name), bytes.length);
    });
  }

  private read<T>(fromStore: () => T): T {
    try {
      return fromStore();
    } catch (error) {
      this.readFailure ??= { error };
      throw error;
    }
  }
}
