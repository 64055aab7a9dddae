/** A MessagePack reader that accepts only the shortest (*canonical*) encoding of each value. */
import { byteAt, copyBytes } from "../util/bytes.ts";
import { fail } from "./failure.ts";
import * as mark from "./markers.ts";
import { decodeText } from "./text-cache.ts";

const U32 = 0x1_0000_0000;
/** The upper 32 bits of the largest safe integer. */
const SAFE_HIGH = Math.floor(Number.MAX_SAFE_INTEGER / U32);

/** Joins the halves of a u64 without allocating intermediate bigints. */
const HALVES = new DataView(new ArrayBuffer(8));

/** Reinterprets an unsigned number as two's complement. `half` is the value of the sign bit. */
function signed(value: number, half: number): number {
  return value < half ? value : value - 2 * half;
}

/**
 * Each method consumes one value or throws a `Failure`. Results are copies, so they neither alias the input
 * buffer nor keep it alive.
 */
export class Reader {
  readonly bytes: Uint8Array;
  offset = 0;
  /** W-6: counts one step per value and one per byte copied, to show that work is linear in the input. */
  steps = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  private marker(): number {
    if (this.offset >= this.bytes.length) fail("CODEC_TRUNCATED");
    this.steps++;
    return byteAt(this.bytes, this.offset++);
  }

  private requireBytes(count: number): void {
    if (this.bytes.length - this.offset < count) fail("CODEC_TRUNCATED");
  }

  private u8(): number {
    this.requireBytes(1);
    return byteAt(this.bytes, this.offset++);
  }

  private u16(): number {
    this.requireBytes(2);
    const at = this.offset;
    this.offset = at + 2;
    return byteAt(this.bytes, at) * 256 + byteAt(this.bytes, at + 1);
  }

  private u32(): number {
    this.requireBytes(4);
    const at = this.offset;
    this.offset = at + 4;
    const { bytes } = this;
    return (
      byteAt(bytes, at) * 0x100_0000 +
      ((byteAt(bytes, at + 1) << 16) | (byteAt(bytes, at + 2) << 8) | byteAt(bytes, at + 3))
    );
  }

  /** Fails if the value is below `min`, which means that a shorter encoding exists. */
  private atLeast(value: number, min: number): number {
    if (value < min) fail("CODEC_NON_CANONICAL");
    return value;
  }

  /** W-2: reads a safe integer in its shortest form. */
  integer(): number {
    const marker = this.marker();
    if (marker < 0x80) return marker;
    if (marker >= 0xe0) return marker - 256;
    switch (marker) {
      case mark.U8:
        return this.atLeast(this.u8(), 0x80);
      case mark.U16:
        return this.atLeast(this.u16(), 0x100);
      case mark.U32:
        return this.atLeast(this.u32(), 0x1_0000);
      case mark.U64: {
        const high = this.atLeast(this.u32(), 1);
        if (high > SAFE_HIGH) fail("CODEC_RANGE");
        return high * U32 + this.u32();
      }
      default:
        return this.negative(marker);
    }
  }

  /** Signed forms are canonical only for negative numbers that do not fit a shorter form. */
  private negative(marker: number): number {
    switch (marker) {
      case mark.I8:
        return this.below(-0x20, signed(this.u8(), 0x80));
      case mark.I16:
        return this.below(-0x80, signed(this.u16(), 0x8000));
      case mark.I32:
        return this.below(-0x8000, signed(this.u32(), 0x8000_0000));
      case mark.I64: {
        const high = signed(this.u32(), 0x8000_0000);
        const low = this.u32();
        if (high < -SAFE_HIGH - 1 || (high < -SAFE_HIGH && low === 0)) fail("CODEC_RANGE");
        return this.below(-0x8000_0000, high * U32 + low);
      }
      default:
        return fail("CODEC_TYPE");
    }
  }

  private below(min: number, value: number): number {
    if (value >= min) fail("CODEC_NON_CANONICAL");
    return value;
  }

  /** W-2: reads an integer from 0 to 2^64 - 1. */
  u64(): bigint {
    if (this.bytes[this.offset] !== mark.U64) {
      const value = this.integer();
      if (value < 0) fail("CODEC_RANGE");
      return BigInt(value);
    }
    this.steps++;
    this.offset++;
    HALVES.setUint32(0, this.atLeast(this.u32(), 1));
    HALVES.setUint32(4, this.u32());
    return HALVES.getBigUint64(0);
  }

  boolean(): boolean {
    const marker = this.marker();
    if (marker !== mark.TRUE && marker !== mark.FALSE) fail("CODEC_TYPE");
    return marker === mark.TRUE;
  }

  nil(): boolean {
    if (this.bytes[this.offset] !== mark.NIL) return false;
    this.steps++;
    this.offset++;
    return true;
  }

  /** W-32: consumes the prefix of this format, if the next value has it. */
  formatPrefix(format: number): boolean {
    if (this.bytes[this.offset] !== mark.FORMAT || this.bytes[this.offset + 1] !== format) return false;
    this.marker();
    this.u8();
    return true;
  }

  /** W-3: reads a list header in its shortest form. */
  listLength(): number {
    const marker = this.marker();
    if (marker >= mark.SHORT_LIST && marker < mark.SHORT_LIST + 16) return marker - mark.SHORT_LIST;
    if (marker === mark.LIST16) return this.atLeast(this.u16(), 16);
    if (marker === mark.LIST32) return this.atLeast(this.u32(), 0x1_0000);
    return fail("CODEC_TYPE");
  }

  private take(length: number, min: number, max: number): number {
    if (length < min || length > max) fail("CODEC_LENGTH");
    this.requireBytes(length);
    this.steps += length;
    const start = this.offset;
    this.offset = start + length;
    return start;
  }

  /** W-4: reads a byte string. The length is checked before anything is copied. */
  binary(min: number, max: number): Uint8Array {
    const marker = this.marker();
    let length: number;
    if (marker === mark.BIN8) length = this.u8();
    else if (marker === mark.BIN16) length = this.atLeast(this.u16(), 0x100);
    else if (marker === mark.BIN32) length = this.atLeast(this.u32(), 0x1_0000);
    else return fail("CODEC_TYPE");
    const start = this.take(length, min, max);
    return copyBytes(this.bytes, start, this.offset);
  }

  /** W-5: reads well-formed UTF-8. The bounds are in bytes. */
  text(min: number, max: number): string {
    const marker = this.marker();
    let length: number;
    if (marker >= mark.SHORT_TEXT && marker < mark.SHORT_TEXT + 32) length = marker - mark.SHORT_TEXT;
    else if (marker === mark.TEXT8) length = this.atLeast(this.u8(), 32);
    else if (marker === mark.TEXT16) length = this.atLeast(this.u16(), 0x100);
    else if (marker === mark.TEXT32) length = this.atLeast(this.u32(), 0x1_0000);
    else return fail("CODEC_TYPE");
    const start = this.take(length, min, max);
    return decodeText(this.bytes, start, this.offset) ?? fail("CODEC_TEXT");
  }
}
