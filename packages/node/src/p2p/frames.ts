import { assert, concatBytes, type Rejection, reject } from "@touchmark/core";

/**
 * N-50: a frame is its length in four bytes, the highest first, and that many bytes; there is none without bytes.
 */
export const FRAME_HEADER_BYTES = 4;

export function frameHeader(length: number): Uint8Array {
  const header = new Uint8Array(FRAME_HEADER_BYTES);
  new DataView(header.buffer).setUint32(0, length);
  return header;
}

/** The frames one behind another, each with its header. */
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

/** Parts below this are small, and so many small ones in a row become one. */
const SMALL_BYTES = 1_024;
const SMALL_PARTS_MAX = 64;

/**
 * Cuts a stream of bytes into frames. It keeps what came, and nothing for what a header merely promises: whoever
 * says that 26 MB follow has to send them to have them kept.
 */
export class FrameReader {
  private readonly kept: Uint8Array[] = [];
  /** Where the first part hasn't been read yet. */
  private start = 0;
  private length = 0;
  /** How many of the last parts are small. */
  private smallParts = 0;
  /** Of the frame that is being read, once its header is whole. */
  private frameLength: number | undefined;

  /** Bytes that came and were not taken. */
  get held(): number {
    return this.length;
  }

  /** Something of a frame is here, and not all of it. */
  get isWithin(): boolean {
    return this.frameLength !== undefined || this.length > 0;
  }

  /** In how many objects they are kept. */
  get parts(): number {
    return this.kept.length;
  }

  push(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.kept.push(bytes);
    this.length += bytes.length;
    this.smallParts = bytes.length < SMALL_BYTES ? this.smallParts + 1 : 0;
    if (this.smallParts >= SMALL_PARTS_MAX) this.joinSmallParts();
  }

  /** The next frame, in a buffer of its own; undefined while it isn't whole. */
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
      const part = this.kept[used];
      assert(part !== undefined, "what is taken has come");
      const end = Math.min(part.length, this.start + length - filled);
      taken.set(part.subarray(this.start, end), filled);
      filled += end - this.start;
      this.start = end;
      if (end < part.length) break;
      this.start = 0;
      used += 1;
    }
    this.kept.splice(0, used);
    this.smallParts = Math.min(this.smallParts, this.kept.length);
    this.length -= length;
    return taken;
  }

  /** N-53: whoever sends byte by byte would have an object kept for each, a hundred times what was sent. */
  private joinSmallParts(): void {
    const count = this.smallParts;
    const isFirstAmong = count === this.kept.length;
    const small = this.kept.splice(-count);
    const joined = concatBytes(...small);
    this.kept.push(isFirstAmong ? joined.subarray(this.start) : joined);
    if (isFirstAmong) this.start = 0;
    this.smallParts = joined.length < SMALL_BYTES ? 1 : 0;
  }
}
