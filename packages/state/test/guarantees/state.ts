import { bytesToKey } from "@touchmark/core";
import {
  decodeStored,
  type Keyspace,
  keyOf,
  numberOfKey,
  type StoredEntry,
  type Write,
} from "@touchmark/engine";
import { type Plain, toPlain } from "./values.ts";

type Table = Map<string, StoredEntry & { decoded?: readonly [unknown, unknown] }>;

/** An immutable store. A new version shares the keyspaces that it has not changed. */
export class State {
  private readonly tables: ReadonlyMap<number, Table>;

  constructor(tables: ReadonlyMap<number, Table> = new Map()) {
    this.tables = tables;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.tables.get(numberOfKey(key))?.get(bytesToKey(key))?.value;
  }

  with(writes: readonly Write[]): State {
    const tables = new Map(this.tables);
    for (const [number, changes] of Map.groupBy(writes, (it) => numberOfKey(it.key))) {
      const table: Table = new Map(tables.get(number));
      for (const { key, value } of changes) {
        if (value === undefined) table.delete(bytesToKey(key));
        else table.set(bytesToKey(key), { key, value });
      }
      tables.set(number, table);
    }
    return new State(tables);
  }

  /** Oldest first. The order is deterministic, because the order of a block's writes is. */
  all<K, V>(space: Keyspace<K, V>): (readonly [Plain<K>, Plain<V>])[] {
    return Array.from(this.tables.get(space.number)?.values() ?? [], (it) => {
      it.decoded ??= [
        toPlain(keyOf(space, it.key)),
        toPlain(decodeStored(space.value, it.value, space.name)),
      ];
      return it.decoded as readonly [Plain<K>, Plain<V>];
    });
  }

  find<K, V>(space: Keyspace<K, V>, id: unknown): Plain<V> | undefined {
    return this.all(space).find(([key]) => key === id)?.[1];
  }
}
