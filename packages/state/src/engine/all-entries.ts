import { KEYSPACE_NUMBERS } from "../records/all.ts";
import type { Reader, StoredEntry } from "../store/store.ts";

/** Every state entry, in ascending key order. */
export function* allEntries(reader: Reader): Iterable<StoredEntry> {
  for (const number of KEYSPACE_NUMBERS) yield* reader.entries(number);
}
