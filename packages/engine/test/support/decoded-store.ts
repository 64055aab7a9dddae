import { bytesToKey, compareBytes } from "@touchmark/core";
import {
  decodeStored,
  type Keyspace,
  keyOf,
  MemoryStore,
  numberOfKey,
  type StateView,
  type StoredEntry,
  storeKey,
  type Write,
} from "@touchmark/engine";

interface CachedEntry extends StoredEntry {
  /** Filled in on first use. */
  decoded?: readonly [key: unknown, value: unknown];
}

/** The entries of one keyspace. */
class Table {
  /** The checks that have read this table. */
  readonly readers = new Set<string>();
  readonly entries = new Map<string, CachedEntry>();
  /** Sorted by key bytes. Cleared by a write. */
  sorted: readonly CachedEntry[] | undefined;
  decoded: readonly (readonly [key: unknown, value: unknown])[] | undefined;
  /** The invariants look up the same ids after every block, and encoding is most of a lookup's cost. */
  private names: WeakMap<Uint8Array, string> | undefined;

  nameOf<K, V>(space: Keyspace<K, V>, key: K): string {
    if (!(key instanceof Uint8Array)) return bytesToKey(storeKey(space, key));
    this.names ??= new WeakMap();
    const known = this.names.get(key);
    if (known !== undefined) return known;
    const name = bytesToKey(storeKey(space, key));
    this.names.set(key, name);
    return name;
  }

  get inOrder(): readonly CachedEntry[] {
    this.sorted ??= [...this.entries.values()].sort((a, b) => compareBytes(a.key, b.key));
    return this.sorted;
  }
}

/**
 * An in-memory store that caches decoded entries, because walks and invariants scan whole
 * keyspaces many times. The engine reads raw bytes, as from any store.
 */
export class DecodedStore extends MemoryStore {
  readonly view: StateView = { get: (space, key) => this.find(space, key) };
  private readonly tables = new Map<number, Table>();
  private readonly passed = new Set<string>();
  /** The name of the check that is running. */
  private checking: string | undefined;

  private table(number: number): Table {
    let table = this.tables.get(number);
    if (table === undefined) {
      table = new Table();
      this.tables.set(number, table);
    }
    if (this.checking !== undefined) table.readers.add(this.checking);
    return table;
  }

  /** Skips a check that has passed, until a keyspace that it read changes. It must depend only on this store. */
  check(name: string, violations: () => readonly string[]): readonly string[] {
    if (this.passed.has(name)) return [];
    this.checking = name;
    try {
      const found = violations();
      if (found.length === 0) this.passed.add(name);
      return found;
    } finally {
      this.checking = undefined;
    }
  }

  override get(key: Uint8Array): Uint8Array | undefined {
    if (this.checking !== undefined) this.table(numberOfKey(key));
    return super.get(key);
  }

  /** The copy shares the entries, which are immutable. */
  copy(): DecodedStore {
    const copy = new DecodedStore();
    for (const [name, value] of this.values) copy.values.set(name, value);
    for (const [number, table] of this.tables) {
      const { entries } = copy.table(number);
      for (const [name, entry] of table.entries) entries.set(name, entry);
    }
    return copy;
  }

  find<K, V>(space: Keyspace<K, V>, key: K): V | undefined {
    const table = this.table(space.number);
    const entry = table.entries.get(table.nameOf(space, key));
    return entry === undefined ? undefined : decodedOf(space, entry)[1];
  }

  override entries(number: number, from?: Uint8Array): Iterable<StoredEntry> {
    const table = this.table(number);
    return from === undefined ? table.inOrder : super.entries(number, from);
  }

  /** All decoded entries of a keyspace, sorted by key bytes. */
  all<K, V>(space: Keyspace<K, V>): readonly (readonly [key: K, value: V])[] {
    const table = this.table(space.number);
    table.decoded ??= table.inOrder.map((entry) => decodedOf(space, entry));
    return table.decoded as readonly (readonly [K, V])[];
  }

  override write(batch: readonly Write[]): void {
    super.write(batch);
    for (const { key, value } of batch) {
      const table = this.table(numberOfKey(key));
      if (value === undefined) table.entries.delete(bytesToKey(key));
      else table.entries.set(bytesToKey(key), { key, value });
      for (const name of table.readers) this.passed.delete(name);
      table.sorted = undefined;
      table.decoded = undefined;
    }
  }
}

function decodedOf<K, V>(space: Keyspace<K, V>, entry: CachedEntry): readonly [key: K, value: V] {
  entry.decoded ??= [keyOf(space, entry.key), decodeStored(space.value, entry.value, space.name)];
  return entry.decoded as readonly [K, V];
}
