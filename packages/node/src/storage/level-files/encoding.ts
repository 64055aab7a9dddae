/** The checksum, integer and compression encodings of LevelDB's files. */
import { byteAt } from "@touchmark/core";
import { NodeError } from "../../runtime/errors.ts";

const CRC32C_POLYNOMIAL = 0x82f6_3b78;
const CRC_MASK_DELTA = 0xa282_ead8;
/** LevelDB appends an entry type and a sequence number to every key. */
export const KEY_SUFFIX_BYTES = 8;

/** Four tables of 256 entries, to process four bytes per step. */
const CRC_TABLES = new Int32Array(4 * 256);
for (let i = 0; i < CRC_TABLES.length; i++) {
  let crc = i < 256 ? i : (CRC_TABLES[i - 256] ?? 0);
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? CRC32C_POLYNOMIAL : 0);
  CRC_TABLES[i] = crc;
}

function lookUp(table: number, byte: number): number {
  return CRC_TABLES[(table << 8) | (byte & 255)] ?? 0;
}

export function viewOfBytes({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** CRC-32C in the masked form that LevelDB stores. `zlib.crc32` uses another polynomial. */
export function maskedCrc32c(bytes: Uint8Array): number {
  const view = viewOfBytes(bytes);
  let crc = -1;
  let at = 0;
  for (; at + 4 <= bytes.length; at += 4) {
    crc ^= view.getInt32(at, true);
    crc = lookUp(3, crc) ^ lookUp(2, crc >>> 8) ^ lookUp(1, crc >>> 16) ^ lookUp(0, crc >>> 24);
  }
  for (; at < bytes.length; at++) crc = lookUp(0, crc ^ view.getUint8(at)) ^ (crc >>> 8);
  crc = ~crc;
  return (((crc >>> 15) | (crc << 17)) + CRC_MASK_DELTA) >>> 0;
}

export function corruptFile(path: string, detail: string): NodeError {
  return new NodeError("STORE_CORRUPT", { at: path, detail });
}

/** Reads fields in sequence. */
export class FieldReader {
  private readonly bytes: Uint8Array;
  private readonly path: string;
  offset = 0;

  constructor(bytes: Uint8Array, path: string) {
    this.bytes = bytes;
    this.path = path;
  }

  get isDone(): boolean {
    return this.offset >= this.bytes.length;
  }

  take(length: number): Uint8Array {
    const start = this.skip(length);
    return this.bytes.subarray(start, this.offset);
  }

  /** An unsigned little-endian integer. */
  fixed(length: number): number {
    const start = this.skip(length);
    let value = 0;
    for (let at = this.offset - 1; at >= start; at--) value = value * 256 + byteAt(this.bytes, at);
    return value;
  }

  varint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.fixed(1);
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }

  /** A stored key of `length` bytes, without LevelDB's suffix. */
  key(length: number): Uint8Array {
    return this.bytes.subarray(this.skip(length), this.offset - KEY_SUFFIX_BYTES);
  }

  private skip(length: number): number {
    const start = this.offset;
    if (!(start + length <= this.bytes.length)) throw corruptFile(this.path, "a field is truncated");
    this.offset += length;
    return start;
  }
}

/** Decompresses Snappy data whose checksum has been verified. */
export function uncompress(compressed: Uint8Array, path: string): Uint8Array {
  const input = new FieldReader(compressed, path);
  const output = new Uint8Array(input.varint());
  for (let at = 0; !input.isDone;) {
    const tag = input.fixed(1);
    const kind = tag & 3;
    const size = tag >> 2;
    if (kind === 0) {
      const literal = input.take(1 + (size < 60 ? size : input.fixed(size - 59)));
      output.set(literal, at);
      at += literal.length;
      continue;
    }
    const distance = kind === 1 ? ((size >> 3) << 8) | input.fixed(1) : input.fixed(2 * (kind - 1));
    const end = at + (kind === 1 ? 4 + (size & 7) : size + 1);
    // Byte by byte, because a copy may overlap its own output.
    for (; at < end; at++) output[at] = byteAt(output, at - distance);
  }
  return output;
}
