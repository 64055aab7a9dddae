import { utf8Length, writeUtf8 } from "../util/bytes.ts";
import { fail } from "./failure.ts";
import * as mark from "./markers.ts";

const INITIAL_BYTES = 1024;
/** The largest buffer that a writer retains after a reset. */
const RETAINED_BYTES_MAX = 1024 * 1024;
/** `view` reuses its results up to this length. */
const CACHED_VIEW_BYTES_MAX = 512;
const U32 = 0x1_0000_0000;
/** Splits a u64 into halves without allocating intermediate bigints. */
const HALVES = new DataView(new ArrayBuffer(8));

/** Writes canonical MessagePack, in which each value takes its shortest form. */
export class Writer {
  /** The output is `bytes[0..offset)`. The array is replaced when it grows. */
  bytes: Uint8Array<ArrayBuffer> = new Uint8Array(INITIAL_BYTES);
  offset = 0;
  /** Set by `validate`: the value is untrusted, so schemas apply the stricter checks in `untrusted.ts`. */
  isUntrusted = false;
  /** Views of the start of `bytes`, by length. Creating one costs as much as encoding a small record. */
  private views: (Uint8Array | undefined)[] | undefined;

  /** The output, without a copy. It is valid until the next write or reset. */
  view(): Uint8Array {
    const { offset } = this;
    if (offset > CACHED_VIEW_BYTES_MAX) return this.bytes.subarray(0, offset);
    this.views ??= new Array(CACHED_VIEW_BYTES_MAX + 1);
    this.views[offset] ??= this.bytes.subarray(0, offset);
    return this.views[offset];
  }

  /** Returns a copy of the output and resets the writer. */
  finish(): Uint8Array {
    const written = this.bytes.slice(0, this.offset);
    this.reset();
    return written;
  }

  /** Prepares for the next value and releases an oversized buffer. */
  reset(): void {
    this.offset = 0;
    this.isUntrusted = false;
    if (this.bytes.length > RETAINED_BYTES_MAX) this.useBuffer(new Uint8Array(INITIAL_BYTES));
  }

  private useBuffer(bytes: Uint8Array<ArrayBuffer>): void {
    this.bytes = bytes;
    this.views = undefined;
  }

  private reserve(count: number): void {
    if (this.offset + count > this.bytes.length) this.grow(count);
  }

  private grow(count: number): void {
    const grown = new Uint8Array(Math.max(this.bytes.length * 2, this.offset + count));
    grown.set(this.bytes);
    this.useBuffer(grown);
  }

  private u8(marker: number, value: number): void {
    this.reserve(2);
    this.bytes[this.offset++] = marker;
    this.bytes[this.offset++] = value;
  }

  private u16(marker: number, value: number): void {
    this.u8(marker, value >>> 8);
    this.reserve(1);
    this.bytes[this.offset++] = value & 255;
  }

  private u32(marker: number, value: number): void {
    this.reserve(5);
    this.bytes[this.offset++] = marker;
    this.low32(value);
  }

  private low32(value: number): void {
    this.bytes[this.offset++] = value >>> 24;
    this.bytes[this.offset++] = (value >>> 16) & 255;
    this.bytes[this.offset++] = (value >>> 8) & 255;
    this.bytes[this.offset++] = value & 255;
  }

  private high64(marker: number, high: number, low: number): void {
    this.reserve(9);
    this.bytes[this.offset++] = marker;
    this.low32(high);
    this.low32(low);
  }

  single(byte: number): void {
    this.reserve(1);
    this.bytes[this.offset++] = byte;
  }

  integer(value: number): void {
    if (!Number.isSafeInteger(value)) fail("CODEC_TYPE");
    if (value >= 0) this.unsigned(value);
    else if (value >= -0x20) this.single(value + 256);
    else if (value >= -0x80) this.u8(mark.I8, value + 0x100);
    else if (value >= -0x8000) this.u16(mark.I16, value + 0x1_0000);
    else if (value >= -0x8000_0000) this.u32(mark.I32, value);
    else this.high64(mark.I64, Math.floor(value / U32), value | 0);
  }

  private unsigned(value: number): void {
    if (value < 0x80) this.single(value);
    else if (value < 0x100) this.u8(mark.U8, value);
    else if (value < 0x1_0000) this.u16(mark.U16, value);
    else if (value < U32) this.u32(mark.U32, value);
    else this.high64(mark.U64, Math.floor(value / U32), value | 0);
  }

  u64(value: bigint): void {
    if (value < 0n || value > 0xffff_ffff_ffff_ffffn) fail("CODEC_RANGE");
    HALVES.setBigUint64(0, value);
    const high = HALVES.getUint32(0);
    if (high === 0) this.unsigned(HALVES.getUint32(4));
    else this.high64(mark.U64, high, HALVES.getUint32(4));
  }

  listLength(length: number): void {
    if (length < 16) this.single(mark.SHORT_LIST + length);
    else if (length < 0x1_0000) this.u16(mark.LIST16, length);
    else this.u32(mark.LIST32, length);
  }

  /** Appends already encoded bytes without a header. */
  append(bytes: Uint8Array): void {
    const { length } = bytes;
    this.reserve(length);
    this.bytes.set(bytes, this.offset);
    this.offset += length;
  }

  /** Like `append`, for a short range of a larger array. */
  raw(from: Uint8Array, start: number, end: number): void {
    const length = end - start;
    this.reserve(length);
    const { bytes, offset } = this;
    for (let i = 0; i < length; i++) bytes[offset + i] = from[start + i] ?? 0;
    this.offset = offset + length;
  }

  binary(value: Uint8Array): void {
    const { length } = value;
    if (length < 0x100) this.u8(mark.BIN8, length);
    else if (length < 0x1_0000) this.u16(mark.BIN16, length);
    else this.u32(mark.BIN32, length);
    this.append(value);
  }

  text(value: string, min: number, max: number): void {
    const length = utf8Length(value);
    if (length < 0) fail("CODEC_TEXT");
    if (length < min || length > max) fail("CODEC_LENGTH");
    if (length < 32) this.single(mark.SHORT_TEXT + length);
    else if (length < 0x100) this.u8(mark.TEXT8, length);
    else if (length < 0x1_0000) this.u16(mark.TEXT16, length);
    else this.u32(mark.TEXT32, length);
    this.reserve(length);
    this.offset = writeUtf8(this.bytes, this.offset, value);
  }
}
