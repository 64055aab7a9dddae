/**
 * Byte, hex and UTF-8 helpers. They avoid Buffer and TextEncoder so that the same code runs in Node, workers
 * and browsers.
 */

import { assert } from "./errors.ts";

/** Up to this length, a loop is faster than `TypedArray.set`. */
const LOOP_BYTES_MAX = 128;

/** Reads a byte at an index that the caller has checked. The fallback only satisfies the type checker. */
export function byteAt(bytes: Uint8Array, index: number): number {
  return bytes[index] ?? 0;
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const joined = new Uint8Array(length);
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/** Copies a range into new memory, so that the source buffer can be garbage collected. */
export function copyBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const isRange = Number.isInteger(start) && Number.isInteger(end) && start >= 0 && start <= end;
  assert(isRange && end <= bytes.length, "copy range is out of bounds");
  const copy = new Uint8Array(end - start);
  if (copy.length > LOOP_BYTES_MAX) {
    copy.set(bytes.subarray(start, end));
    return copy;
  }
  for (let i = start; i < end; i++) copy[i - start] = bytes[i] ?? 0;
  return copy;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Lexicographic order, with a prefix sorting first. Ids and keys are ordered this way. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = byteAt(a, i) - byteAt(b, i);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function bytesToHex(bytes: Uint8Array): string {
  return bytes.toHex();
}

function hexDigit(code: number): number {
  if (code >= 48 && code <= 57) return code - 48;
  if (code >= 97 && code <= 102) return code - 87;
  return -1;
}

/**
 * Returns undefined unless the string is lowercase hex of even length, so each value has one spelling.
 * `Uint8Array.fromHex` also accepts uppercase.
 */
export function hexToBytes(text: string): Uint8Array | undefined {
  if (text.length % 2 !== 0) return undefined;
  const bytes = new Uint8Array(text.length / 2);
  for (let i = 0; i < bytes.length; i++) {
    const high = hexDigit(text.charCodeAt(2 * i));
    const low = hexDigit(text.charCodeAt(2 * i + 1));
    if (high < 0 || low < 0) return undefined;
    bytes[i] = high * 16 + low;
  }
  return bytes;
}

const U64_END = 1n << 64n;
/** Shared, because creating a DataView costs ten times as much as writing through it. */
const U64 = new DataView(new ArrayBuffer(8));
const U64_BYTES = new Uint8Array(U64.buffer);

/** Encodes eight big-endian bytes, the form that numbers take in digests. */
export function u64ToBytes(value: bigint): Uint8Array {
  assert(
    typeof value === "bigint" && value >= 0n && value < U64_END,
    "value must be a bigint from 0 to 2^64 - 1",
  );
  U64.setBigUint64(0, value);
  return copyBytes(U64_BYTES, 0, U64_BYTES.length);
}

export function u32ToBytes(value: number): Uint8Array {
  assert(
    Number.isInteger(value) && value >= 0 && value <= 0xffff_ffff,
    "value must be an integer from 0 to 2^32 - 1",
  );
  return Uint8Array.of(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

/** Returns the UTF-8 length in bytes, or -1 if the string contains a lone surrogate. */
export function utf8Length(text: string): number {
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) length += 1;
    else if (unit < 0x800) length += 2;
    else if (unit < 0xd800 || unit > 0xdfff) length += 3;
    else {
      const next = unit < 0xdc00 ? text.charCodeAt(i + 1) : Number.NaN;
      if (!(next >= 0xdc00 && next <= 0xdfff)) return -1;
      length += 4;
      i++;
    }
  }
  return length;
}

/** Writes a string that `utf8Length` accepted and returns the offset after it. */
export function writeUtf8(target: Uint8Array, offset: number, text: string): number {
  let at = offset;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) target[at++] = unit;
    else if (unit < 0x800) {
      target[at++] = 0xc0 | (unit >> 6);
      target[at++] = 0x80 | (unit & 63);
    } else if (unit < 0xd800 || unit > 0xdfff) {
      target[at++] = 0xe0 | (unit >> 12);
      target[at++] = 0x80 | ((unit >> 6) & 63);
      target[at++] = 0x80 | (unit & 63);
    } else {
      const point = 0x10000 + ((unit & 0x3ff) << 10) + (text.charCodeAt(++i) & 0x3ff);
      target[at++] = 0xf0 | (point >> 18);
      target[at++] = 0x80 | ((point >> 12) & 63);
      target[at++] = 0x80 | ((point >> 6) & 63);
      target[at++] = 0x80 | (point & 63);
    }
  }
  return at;
}

export function utf8ToBytes(text: string): Uint8Array {
  const length = utf8Length(text);
  assert(length >= 0, "string contains a lone surrogate");
  const bytes = new Uint8Array(length);
  writeUtf8(bytes, 0, text);
  return bytes;
}

/** The smallest code point for a sequence of 1, 2, 3 or 4 bytes. Anything smaller is overlong. */
const UTF8_MIN_CODE_POINT = [0, 0, 0x80, 0x800, 0x10000] as const;

function utf8SequenceLength(lead: number): number {
  if (lead < 0x80) return 1;
  if (lead >= 0xc2 && lead <= 0xdf) return 2;
  if (lead >= 0xe0 && lead <= 0xef) return 3;
  return lead >= 0xf0 && lead <= 0xf4 ? 4 : 0;
}

/** Decodes one multi-byte sequence. Returns -1 if it is malformed, overlong or not a Unicode scalar value. */
function utf8Point(bytes: Uint8Array, at: number, length: number): number {
  let point = byteAt(bytes, at) & (0xff >> (length + 1));
  for (let i = 1; i < length; i++) {
    const next = byteAt(bytes, at + i);
    if ((next & 0xc0) !== 0x80) return -1;
    point = (point << 6) | (next & 63);
  }
  const isScalar = point <= 0x10ffff && (point < 0xd800 || point > 0xdfff);
  return isScalar && point >= (UTF8_MIN_CODE_POINT[length] ?? 0) ? point : -1;
}

/** Characters are converted in chunks, because every string concatenation allocates. */
const DECODE_CHUNK_UNITS = 1024;

/** Strict decoding: returns undefined for overlong forms, surrogates and code points above U+10FFFF. */
export function bytesToUtf8(bytes: Uint8Array, start = 0, end = bytes.length): string | undefined {
  let text = "";
  const units: number[] = [];
  let at = start;
  while (at < end) {
    const lead = byteAt(bytes, at);
    const length = utf8SequenceLength(lead);
    if (length === 0 || at + length > end) return undefined;
    const point = length === 1 ? lead : utf8Point(bytes, at, length);
    if (point < 0) return undefined;
    if (point < 0x1_0000) units.push(point);
    else units.push(0xd7c0 + (point >> 10), 0xdc00 | (point & 0x3ff));
    at += length;
    if (units.length < DECODE_CHUNK_UNITS) continue;
    text += String.fromCharCode(...units);
    units.length = 0;
  }
  return text + String.fromCharCode(...units);
}

/** Converts bytes to a string with one character per byte, for use as a fast Map key. Not printable. */
export function bytesToKey(bytes: Uint8Array): string {
  if (bytes.length === ID_KEY_BYTES) return idToKey(bytes);
  if (bytes.length === DIGEST_KEY_BYTES) return digestToKey(bytes);
  let key = "";
  let at = 0;
  // Eight bytes per call: spreading the whole array is ten times slower.
  for (; at + 8 <= bytes.length; at += 8) {
    key += String.fromCharCode(
      byteAt(bytes, at),
      byteAt(bytes, at + 1),
      byteAt(bytes, at + 2),
      byteAt(bytes, at + 3),
      byteAt(bytes, at + 4),
      byteAt(bytes, at + 5),
      byteAt(bytes, at + 6),
      byteAt(bytes, at + 7),
    );
  }
  for (; at < bytes.length; at++) key += String.fromCharCode(byteAt(bytes, at));
  return key;
}

/** The inverse of `bytesToKey`. */
export function keyToBytes(key: string): Uint8Array {
  const bytes = new Uint8Array(key.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = key.charCodeAt(i);
  return bytes;
}

/** Ids (20 bytes) and digests (32 bytes) are the most common Map keys, so they have fast paths. */
const ID_KEY_BYTES = 20;
const DIGEST_KEY_BYTES = 32;

function idToKey(bytes: Uint8Array): string {
  return String.fromCharCode(
    byteAt(bytes, 0),
    byteAt(bytes, 1),
    byteAt(bytes, 2),
    byteAt(bytes, 3),
    byteAt(bytes, 4),
    byteAt(bytes, 5),
    byteAt(bytes, 6),
    byteAt(bytes, 7),
    byteAt(bytes, 8),
    byteAt(bytes, 9),
    byteAt(bytes, 10),
    byteAt(bytes, 11),
    byteAt(bytes, 12),
    byteAt(bytes, 13),
    byteAt(bytes, 14),
    byteAt(bytes, 15),
    byteAt(bytes, 16),
    byteAt(bytes, 17),
    byteAt(bytes, 18),
    byteAt(bytes, 19),
  );
}

function digestToKey(bytes: Uint8Array): string {
  return String.fromCharCode(
    byteAt(bytes, 0),
    byteAt(bytes, 1),
    byteAt(bytes, 2),
    byteAt(bytes, 3),
    byteAt(bytes, 4),
    byteAt(bytes, 5),
    byteAt(bytes, 6),
    byteAt(bytes, 7),
    byteAt(bytes, 8),
    byteAt(bytes, 9),
    byteAt(bytes, 10),
    byteAt(bytes, 11),
    byteAt(bytes, 12),
    byteAt(bytes, 13),
    byteAt(bytes, 14),
    byteAt(bytes, 15),
    byteAt(bytes, 16),
    byteAt(bytes, 17),
    byteAt(bytes, 18),
    byteAt(bytes, 19),
    byteAt(bytes, 20),
    byteAt(bytes, 21),
    byteAt(bytes, 22),
    byteAt(bytes, 23),
    byteAt(bytes, 24),
    byteAt(bytes, 25),
    byteAt(bytes, 26),
    byteAt(bytes, 27),
    byteAt(bytes, 28),
    byteAt(bytes, 29),
    byteAt(bytes, 30),
    byteAt(bytes, 31),
  );
}

const LENGTH_BYTES = 4;

/**
 * Packs byte strings, each after a 4-byte length, into one buffer that can be transferred between threads.
 */
export function packList(items: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const size = items.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0);
  const packed = new Uint8Array(size);
  const lengths = new DataView(packed.buffer);
  let at = 0;
  for (const item of items) {
    lengths.setUint32(at, item.length);
    packed.set(item, at + LENGTH_BYTES);
    at += LENGTH_BYTES + item.length;
  }
  return packed;
}

/**
 * The inverse of `packList`. Returns undefined for malformed input. The items are views, so retaining one
 * retains the whole buffer.
 */
export function unpackList(packed: Uint8Array): readonly Uint8Array[] | undefined {
  const lengths = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const items: Uint8Array[] = [];
  let at = 0;
  while (at < packed.length) {
    const from = at + LENGTH_BYTES;
    if (from > packed.length) return undefined;
    at = from + lengths.getUint32(at);
    if (at > packed.length) return undefined;
    items.push(packed.subarray(from, at));
  }
  return items;
}
