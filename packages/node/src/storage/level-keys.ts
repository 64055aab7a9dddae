/** N-40: a key of the chain database starts with the number of its keyspace. */
import { assert, byteAt } from "@touchmark/core";
import type { Write } from "@touchmark/engine";

const NUMBER_BYTES = 2;
const FIRST_BLOCK_RECORD_BYTE = 0x80;

/** State entries and state metadata (L-23) have smaller keys than this. Block records have larger ones. */
export const STATE_KEYS_END: Uint8Array = Uint8Array.of(FIRST_BLOCK_RECORD_BYTE);

/** True for state entries, and false for state metadata and block records. */
export function isStateEntry(key: Uint8Array): boolean {
  const high = byteAt(key, 0);
  return high < FIRST_BLOCK_RECORD_BYTE && (high > 0 || byteAt(key, 1) > 0);
}

export function checkKeys(batch: readonly Write[]): void {
  for (const { key } of batch) {
    assert(key.length > NUMBER_BYTES, "a store key must consist of a keyspace number and a non-empty key");
  }
}
