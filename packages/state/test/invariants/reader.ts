/** State access for the invariants. Tests check them after every block, so their store caches decoded entries. */
import type { Keyspace, StateView } from "../../src/store/keyspace.ts";
import * as store from "../../src/store/store.ts";

export interface Reader extends store.Reader {
  readonly view?: StateView;
  all?<K, V>(space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]>;
}

export function readAll<K, V>(reader: Reader, space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]> {
  return reader.all?.(space) ?? store.readAll(reader, space);
}

export function viewOf(reader: Reader): StateView {
  return reader.view ?? store.viewOf(reader);
}
