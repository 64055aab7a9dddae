import { assert, concatBytes, type Rejection, reject } from "@touchmark/core";

/** N-50: a frame is a 4-byte big-endian length followed by that many bytes. Empty frames are invalid. */
export const FRAME_HEADER_BYTES = 4;

export function frameHeader(length: number): Uint8Array {
  const header = new Uint8Array(FRAME_HEADER_BYTES);
  new DataView(header.buffer).setUint32(0, length);
  return header;
}

/** Concatenates frames, each with its header. */
export function joinFrames(frames: readonly Uint8Array[]): Uint8Array {
  const length = frames.reduce((sum, frame) => sum + FRAME_HEADER_BYTES + frame.length, 0);
  const joined = new Uint8Array(length);
  const view = new DataView(joined.buffer);
  let at = 0;
  for (const frame of frames) {
    view.setUint32(at, frame.length);
    joined.set(frame, at + FRAME_HEADER_BYTES);
    at += FRAME_HEADER_BYTES + frame.length;
  }
  return joined;
}

export type FrameCode = "FRAME_TOO_LONG" | "FRAME_EMPTY" | "FRAME_LATE";

/** A run of `SMALL_PARTS_MAX` parts below this size is merged into one. */
const SMALL_BYTES = 1_024;
const SMALL_PARTS_MAX = 64;

/**
 * Splits a byte stream into frames. It allocates only for bytes that have arrived, so a header that announces
 * a large frame costs no memory.
 */
export class FrameReader {
  private readonly buffers: Uint8Array[] = [];
  /** The read offset in the first part. */
  private start = 0;
  private length = 0;
  /** The number of consecutive small parts at the end. */
  private smallParts = 0;
  /** The length of the current frame, once its header is complete. */
  private frameLength: number | undefined;

  /** Bytes received and not yet taken. */
  get bufferedBytes(): number {
    return this.length;
  }

  /** Whether part of a frame has arrived. */
  get hasPartialFrame(): boolean {
    return this.frameLength !== undefined || this.length > 0;
  }

  /** The number of buffers in use. */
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
      this.frameLength = this.takeLength();
    }
    const length = this.frameLength;
    if (length === 0) return reject("FRAME_EMPTY");
    if (length > lengthMax) return reject("FRAME_TOO_LONG", { length, lengthMax });
    if (this.length < length) return undefined;
    this.frameLength = undefined;
    return this.takeBytes(length);
  }

  private takeLength(): number {
    const header = this.takeBytes(FRAME_HEADER_BYTES);
    return new DataView(header.buffer).getUint32(0);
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

  /** N-53: otherwise a peer that sends single bytes would cost one object per byte. */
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
