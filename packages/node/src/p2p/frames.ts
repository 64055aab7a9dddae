import { assert, concatBytes, type Rejection, reject } from "@touchmark/core";

/** N-50: a frame is a 4-byte big-endian length and that many bytes (see `packList`). It is never empty. */
export const FRAME_HEADER_BYTES = 4;

export type FrameCode = "FRAME_TOO_LONG" | "FRAME_EMPTY" | "FRAME_LATE";

/** Buffers below this size are small. A run of `SMALL_PARTS_MAX` small buffers is merged into one. */
const SMALL_BYTES = 1_024;
const SMALL_PARTS_MAX = 64;

/**
 * Splits a byte stream into frames. It allocates only for bytes that have arrived, so a header that announces
 * a large frame costs no memory.
 */
export class FrameReader {
  private readonly buffers: Uint8Array[] = [];
  /** The read offset in the first buffer. */
  private start = 0;
  private length = 0;
  /** The number of consecutive small buffers at the end. */
  private smallParts = 0;
  /** The length of the current frame, once its header is complete. */
  private frameLength: number | undefined;

  /** Bytes received and not yet taken. */
  get bufferedBytes(): number {
    return this.length;
  }

  get hasPartialFrame(): boolean {
    return this.frameLength !== undefined || this.length > 0;
  }

  get bufferCount(): number {
    return this.buffers.length;
  }

  push(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.buffers.push(bytes);
    this.length += bytes.length;
    this.smallParts = bytes.length < SMALL_BYTES ? this.smallParts + 1 : 0;
    if (this.smallParts >= SMALL_PARTS_MAX) this.joinSmallParts();
  }

  /** Returns the next frame in its own buffer, or undefined if it is incomplete. */
  take(lengthMax: number): Uint8Array | undefined | Rejection<FrameCode> {
    if (this.frameLength === undefined) {
      if (this.length < FRAME_HEADER_BYTES) return undefined;
      this.frameLength = new DataView(this.takeBytes(FRAME_HEADER_BYTES).buffer).getUint32(0);
    }
    const length = this.frameLength;
    if (length === 0) return reject("FRAME_EMPTY");
    if (length > lengthMax) return reject("FRAME_TOO_LONG", { length, lengthMax });
    if (this.length < length) return undefined;
    this.frameLength = undefined;
    return this.takeBytes(length);
  }

  private takeBytes(length: number): Uint8Array {
    const taken = new Uint8Array(length);
    let filled = 0;
    let used = 0;
    while (filled < length) {
      const part = this.buffers[used];
      assert(part !== undefined, "the requested bytes must be buffered");
      const end = Math.min(part.length, this.start + length - filled);
      taken.set(part.subarray(this.start, end), filled);
      filled += end - this.start;
      this.start = end;
      if (end < part.length) break;
      this.start = 0;
      used += 1;
    }
    this.buffers.splice(0, used);
    this.smallParts = Math.min(this.smallParts, this.buffers.length);
    this.length -= length;
    return taken;
  }

  /** N-53: merges small buffers, or a peer that sends single bytes would cost one object per byte. */
  private joinSmallParts(): void {
    const count = this.smallParts;
    const includesFirst = count === this.buffers.length;
    const small = this.buffers.splice(-count);
    const joined = concatBytes(...small);
    this.buffers.push(includesFirst ? joined.subarray(this.start) : joined);
    if (includesFirst) this.start = 0;
    this.smallParts = joined.length < SMALL_BYTES ? 1 : 0;
  }
}
