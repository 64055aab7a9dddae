import { bytesToKey, compareBytes } from "@touchmark/core";
import {
  decodeStored,
  type Keyspace,
  keyOf,
  numberOfKey,
  type StateView,
  storeKey,
} from "../../src/store/keyspace.ts";
import type { Store, StoredEntry, Write } from "../../src/store/store.ts";

interface Leaf extends StoredEntry {
  /** Key and value, once somebody has asked. */
  decoded?: readonly [key: unknown, value: unknown];
}

/** The leaves of one keyspace. */
class Shelf {
  readonly leaves = new Map<string, Leaf>();
  /** By ascending key bytes; none after a write. */
  sorted: readonly Leaf[] | undefined;
  decoded: readonly (readonly [key: unknown, value: unknown])[] | undefined;

  get inOrder(): readonly Leaf[] {
    this.sorted ??= [...this.leaves.values()].sort((a, b) => compareBytes(a.key, b.key));
    return this.sorted;
  }
}

/**
 * A store in memory that also keeps what it has decoded: whoever draws the next operation looks at everything, many
 * times a block. The engine and the invariants read bytes, as of any store.
 */
export class WalkStore implements Store {
  readonly view: StateView = { get: (space, key) => this.find(space, key) };
  private readonly shelves = new Map<number, Shelf>();

  private shelf(number: number): Shelf {
    const known = this.shelves.get(number);
    if (known !== undefined) return known;
    const made = new Shelf();
    this.shelves.set(number, made);
    return made;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.shelf(numberOfKey(key)).leaves.get(bytesToKey(key))?.value;
  }

  /** One leaf by its key, decoded. */
  find<K, V>(space: Keyspace<K, V>, key: K): V | undefined {
    const leaf = this.shelf(space.number).leaves.get(bytesToKey(storeKey(space, key)));
    return leaf === undefined ? undefined : decodedOf(space, leaf)[1];
  }

  entries(number: number): Iterable<StoredEntry> {
    return this.shelf(number).inOrder;
  }

  /** Every key and value, by ascending key bytes. */
  all<K, V>(space: Keyspace<K, V>): readonly (readonly [key: K, value: V])[] {
    const shelf = this.shelf(space.number);
    shelf.decoded ??= shelf.inOrder.map((leaf) => decodedOf(space, leaf));
    return shelf.decoded as readonly (readonly [K, V])[];
  }

  /** Every leaf, for whoever builds the whole tree anew. */
  *leaves(): Iterable<StoredEntry> {
    for (const shelf of this.shelves.values()) yield* shelf.inOrder;
  }

  write(batch: readonly Write[]): void {
    for (const { key, value } of batch) {
      const shelf = this.shelf(numberOfKey(key));
      if (value === undefined) shelf.leaves.delete(bytesToKey(key));
      else shelf.leaves.set(bytesToKey(key), { key, value });
      shelf.sorted = undefined;
      shelf.decoded = undefined;
    }
  }
}

function decodedOf<K, V>(space: Keyspace<K, V>, leaf: Leaf): readonly [key: K, value: V] {
  leaf.decoded ??= [keyOf(space, leaf.key), decodeStored(space.value, leaf.value, space.name)];
  return leaf.decoded as readonly [K, V];
}
