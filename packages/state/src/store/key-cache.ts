import { type KeyBytes, KeyTable } from "./key-table.ts";

class Half<V> {
  readonly keys = new KeyTable();
  readonly values: V[] = [];
}

/**
 * Values by key, of which those go that nobody asks for: what was asked for since the last turn is young, what wasn't
 * is old, and a turn drops the old. Places are good until then.
 */
export class KeyCache<V> {
  private young = new Half<V>();
  private old = new Half<V>();

  /** How many were asked for since the last turn. */
  get size(): number {
    return this.young.values.length;
  }

  /** By place. */
  get values(): V[] {
    return this.young.values;
  }

  get keys(): KeyTable {
    return this.young.keys;
  }

  /** The key's place, or -1. */
  find(key: KeyBytes): number {
    const place = this.young.keys.find(key);
    if (place >= 0) return place;
    const kept = this.old.keys.find(key);
    const value = kept < 0 ? undefined : this.old.values[kept];
    return value === undefined ? -1 : this.add(key, value);
  }

  /** The place of a key that isn't there. */
  add(key: KeyBytes, value: V): number {
    this.young.values.push(value);
    return this.young.keys.add(key);
  }

  turn(): void {
    this.old = this.young;
    this.young = new Half<V>();
  }
}
