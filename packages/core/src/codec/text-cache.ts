/**
 * Decodes strings, and reuses recent short ones. The same few strings, such as the chain id and currency
 * codes, are in most transactions, and comparing one is five times faster than building it.
 */
import { byteAt, bytesToUtf8 } from "../util/bytes.ts";

const CACHED_BYTES_MAX = 64;
/** A power of two. A string replaces the one in its slot, so colliding input only disables the cache. */
const SLOTS = 256;
const ASCII_END = 0x80;

const cache: string[] = new Array(SLOTS).fill("");

/** Returns the same result as `bytesToUtf8`. */
export function decodeText(bytes: Uint8Array, start: number, end: number): string | undefined {
  const length = end - start;
  if (length === 0 || length > CACHED_BYTES_MAX) return bytesToUtf8(bytes, start, end);
  const slot = (length * 61 + byteAt(bytes, start) * 31 + byteAt(bytes, end - 1)) & (SLOTS - 1);
  const cached = cache[slot] ?? "";
  if (cached.length === length && isAsciiAt(bytes, start, cached)) return cached;
  const text = bytesToUtf8(bytes, start, end);
  if (text !== undefined) cache[slot] = text;
  return text;
}

function isAsciiAt(bytes: Uint8Array, start: number, text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    const byte = byteAt(bytes, start + i);
    if (byte >= ASCII_END || byte !== text.charCodeAt(i)) return false;
  }
  return true;
}
