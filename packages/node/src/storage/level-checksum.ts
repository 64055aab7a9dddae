/** N-400: every value in the chain database ends with a CRC-32 over its key and the rest of the value. */
import { crc32 } from "node:zlib";
import { byteAt, bytesToHex } from "@touchmark/core";
import type { Write } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";

export const CHECKSUM_BYTES = 4;

/** The checksum of a key followed by its value. It starts from the key's length, to cover the boundary. */
export function entryChecksum(keyAndValue: Uint8Array, keyLength: number): number {
  return crc32(keyAndValue, keyLength);
}

/** Appends each value's checksum. All values share one buffer, so each is valid only until the next is read. */
export function* withChecksums(writes: Iterable<Write>): Iterable<Write> {
  let entry = new Uint8Array();
  let fields = new DataView(entry.buffer);

  for (const write of writes) {
    const { key, value } = write;
    if (value === undefined) {
      yield write;
      continue;
    }

    const valueEnd = key.length + value.length;
    const end = valueEnd + CHECKSUM_BYTES;
    if (end > entry.length) {
      entry = new Uint8Array(2 * end);
      fields = new DataView(entry.buffer);
    }

    entry.set(key);
    entry.set(value, key.length);
    fields.setUint32(valueEnd, entryChecksum(entry.subarray(0, valueEnd), key.length));
    yield { key, value: entry.subarray(key.length, end) };
  }
}

/** Verifies a stored value, and returns it without the checksum. */
export function checkedValue(key: Uint8Array, stored: Uint8Array, path: string): Uint8Array {
  const length = stored.length - CHECKSUM_BYTES;
  if (length >= 0) {
    // LevelDB returns a Buffer, whose `slice` shares memory. The `slice` of a plain Uint8Array copies.
    const value = new Uint8Array(stored.buffer, stored.byteOffset, length);
    const ofKey = entryChecksum(key, key.length);
    let expected = 0;
    for (let at = length; at < stored.length; at++) expected = expected * 256 + byteAt(stored, at);
    if ((length === 0 ? ofKey : crc32(value, ofKey)) === expected) return value;
  }
  throw new NodeError("STORE_CORRUPT", { at: path, detail: `checksum mismatch at key ${bytesToHex(key)}` });
}
