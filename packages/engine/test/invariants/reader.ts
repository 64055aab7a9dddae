/** State access for the invariants. Tests check them after every block, so their store caches decoded entries. */
import type { Keyspace, StateView } from "@touchmark/engine";
import * as engine from "@touchmark/engine";

export interface Reader extends engine.Reader {
  readonly view?: StateView;
  all?<K, V>(space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]>;
}

export function readAll<K, V>(reader: Reader, space: Keyspace<K, V>): Iterable<readonly [key: K, value: V]> {
  return reader.all?.(space) ?? engine.readAll(reader, space);
}

export function viewOf(reader: Reader): StateView {
  return reader.view ?? engine.viewOf(reader);
}
