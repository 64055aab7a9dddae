import { assert, byteAt, compareBytes, encodeEach, must } from "@touchmark/core";
import { KeyCache } from "./key-cache.ts";
import { type HashSecret, KeyBytes, NO_SECRET } from "./key-table.ts";
import { decodeStored, type Keyspace, type StateView } from "./keyspace.ts";
import type { Reader, Write } from "./reader.ts";

/**
 * What execution sees of the state: decoded objects above a store, with a journal that takes a transaction's
 * writes back.
 *
 * A leaf is decoded when it is first asked for, and encoded once, at the end of the block. Values never change:
 * a write replaces the object. So the journal need only remember which object stood there before, and to take
 * back costs one step for each write.
 *
 * What is cached between blocks never decides anything: every put looks at the store first, so that the same
 * block gives the same writes whatever was cached (L-12).
 */
interface Undo {
  readonly table: Table;
  readonly place: number;
  readonly value: unknown;
  readonly wasChanged: boolean;
}

/** Stands for a leaf that was let go: the store has it. */
const LET_GO = Symbol("let go");

/** The leaves of one keyspace. */
class Table {
  readonly space: Pick<Keyspace<unknown, unknown>, "value">;
  readonly leaves = new KeyCache<unknown>();
  /** The last key that was asked for, as that very object: a put most often follows its own get. */
  lastKey: unknown;
  lastPlace = -1;
  /** Rises with every write and every write taken back: what was computed from the values before is stale. */
  revision = 0;
  /** The place of each leaf that was written since the last block, and whether the store has it. */
  readonly changed = new Map<number, boolean>();
  /** The places of leaves that this block has read from the store, and none of late before it. */
  newcomers: number[] = [];

  constructor(space: Pick<Keyspace<unknown, unknown>, "value">) {
    this.space = space;
  }
}

export const CACHED_LEAVES_DEFAULT = 200_000;

export class Overlay implements StateView {
  private readonly reader: Reader;
  private readonly cachedMax: number;
  private readonly tables: (Table | undefined)[] = [];
  private readonly journal: Undo[] = [];
  private readonly asked: KeyBytes;
  /** Whether more leaves have been asked for than have room. */
  private isCrowded = false;

  constructor(reader: Reader, cachedMax: number = CACHED_LEAVES_DEFAULT, secret: HashSecret = NO_SECRET) {
    this.reader = reader;
    this.cachedMax = cachedMax;
    this.asked = new KeyBytes(secret);
  }

  get<K, V>(keyspace: Keyspace<K, V>, key: K): V | undefined {
    const table = this.tableOf(keyspace);
    const place = this.placeOf(table, keyspace, key);
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: a table of a keyspace holds what its schema read, or what was put
    return table.leaves.values[place] as V | undefined;
  }

  /** The value is the overlay's from here on: nobody changes it. */
  put<K, V>(keyspace: Keyspace<K, V>, key: K, value: V): void {
    this.set(keyspace, key, value);
  }

  remove<K>(keyspace: Keyspace<K, unknown>, key: K): void {
    this.set(keyspace, key, undefined);
  }

  /** How often the leaves of a keyspace were written: a memory of them is good while this stays. */
  revision<K, V>(keyspace: Keyspace<K, V>): number {
    return this.tableOf(keyspace).revision;
  }

  /** Where the journal stands; `revert` goes back to it. Marks nest: the journal is a stack. */
  mark(): number {
    return this.journal.length;
  }

  /** L-5: takes back every write since the mark. */
  revert(mark: number): void {
    assert(mark >= 0 && mark <= this.journal.length, "a mark is of this journal");
    while (this.journal.length > mark) {
      const { table, place, value, wasChanged } = must(this.journal.pop(), "an entry of the journal");
      table.leaves.values[place] = value;
      table.revision++;
      if (!wasChanged) table.changed.delete(place);
    }
  }

  /** What was written since the last mark stays; nothing before this can be taken back any more. */
  commit(): void {
    this.journal.length = 0;
  }

  /**
   * The writes since the last call, by ascending key bytes, each key once. A leaf that came and went leaves
   * nothing. The caller writes them to the store before the next block; they share their memory, so who keeps one
   * copies it.
   */
  takeChanges(): readonly Write[] {
    assert(this.journal.length === 0, "a block ends between transactions");
    // By the keyspace's number, with which every key begins.
    return this.tables.flatMap((table) => (table === undefined ? [] : writesOf(table)));
  }

  /**
   * Between blocks, once the store has all writes: what wasn't asked for since the last turn goes, where there is too
   * much. From then on a leaf stays decoded only if a second block asks for it: most of a large ledger is wanted once in
   * a long while, and an object that lives for a little is the dearest garbage (ADR 25).
   */
  age(): void {
    const young = this.tables.reduce((sum, table) => sum + (table?.leaves.size ?? 0), 0);
    const isFull = young > this.cachedMax / 2;
    this.isCrowded ||= isFull;
    for (const table of this.tables) {
      if (table === undefined) continue;
      assert(table.changed.size === 0, "nothing goes that the store doesn't have");
      for (const place of table.newcomers) table.leaves.values[place] = LET_GO;
      table.newcomers = [];
      if (isFull) table.leaves.turn();
      table.lastKey = undefined;
      table.lastPlace = -1;
    }
  }

  private set<K>(keyspace: Keyspace<K, unknown>, key: K, value: unknown): void {
    const table = this.tableOf(keyspace);
    const place = this.placeOf(table, keyspace, key);
    const { values } = table.leaves;
    const before = values[place];
    const wasChanged = table.changed.has(place);
    this.journal.push({ table, place, value: before, wasChanged });
    // What nobody has written yet is what the store has.
    if (!wasChanged) table.changed.set(place, before !== undefined);
    values[place] = value;
    table.revision++;
  }

  private tableOf<K, V>(keyspace: Keyspace<K, V>): Table {
    const known = this.tables[keyspace.number];
    if (known !== undefined) return known;
    const made = new Table(keyspace);
    this.tables[keyspace.number] = made;
    return made;
  }

  private placeOf<K>(table: Table, keyspace: Keyspace<K, unknown>, key: K): number {
    if (table.lastPlace >= 0 && table.lastKey === key) return table.lastPlace;
    const { asked } = this;
    asked.set(keyspace.number, keyspace.key, key);
    let place = table.leaves.find(asked);
    if (place < 0) {
      const value = this.load(keyspace);
      place = table.leaves.add(asked, value);
      if (this.isCrowded && value !== undefined) table.newcomers.push(place);
    } else if (table.leaves.values[place] === LET_GO) table.leaves.values[place] = this.load(keyspace);
    table.lastKey = key;
    table.lastPlace = place;
    return place;
  }

  private load(keyspace: Pick<Keyspace<unknown, unknown>, "name" | "value">): unknown {
    const bytes = this.reader.get(this.asked.copy());
    return bytes === undefined ? undefined : decodeStored(keyspace.value, bytes, keyspace.name);
  }
}

/** What changed in this keyspace, by ascending key bytes; from here on the store has it. */
function writesOf({ space, leaves, changed }: Table): readonly Write[] {
  const { keys: names, values: current } = leaves;
  const places: number[] = [];
  for (const [place, isStored] of changed) if (isStored || current[place] !== undefined) places.push(place);
  changed.clear();
  const keys = encodeEach(places, (writer, place) => names.write(writer, place));
  const values = encodeEach(places, (writer, place) => {
    const value = current[place];
    if (value !== undefined) space.value.write(writer, value);
  });
  return ascending(keys).map((i) => ({
    key: must(keys[i], "a key"),
    value: current[places[i] ?? 0] === undefined ? undefined : values[i],
  }));
}

/** More keys than this aren't presorted. */
const PLACES = 0x10_0000;

/**
 * The order of the keys. Four bytes behind what all of them share tell nearly all apart, and numbers are sorted ten
 * times faster than keys; what comes after finds them in order.
 */
function ascending(keys: readonly Uint8Array[]): readonly number[] {
  const first = keys[0] ?? new Uint8Array();
  const compare = (a: number, b: number): number => compareBytes(keys[a] ?? first, keys[b] ?? first);
  if (keys.length > PLACES) return Array.from(keys, (_, i) => i).sort(compare);
  const shared = keys.reduce((most, key) => sharedLength(first, key, most), first.length);
  const ranks = Float64Array.from(keys, (key, i) => rankOf(key, shared) * PLACES + i).sort();
  return Array.from(ranks, (rank) => rank % PLACES).sort(compare);
}

function sharedLength(a: Uint8Array, b: Uint8Array, most: number): number {
  let length = 0;
  while (length < most && a[length] === b[length]) length++;
  return length;
}

/** Four bytes as a number. A key that ends before them comes first. */
function rankOf(key: Uint8Array, from: number): number {
  let rank = 0;
  for (let i = from; i < from + 4; i++) rank = rank * 256 + byteAt(key, i);
  return rank;
}
