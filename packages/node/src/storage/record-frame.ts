/**
 * Checksummed records for segment files. A frame is a CRC-32, the payload's length and the payload. Both
 * numbers are 32 bits, big-endian. The checksum covers the length and the payload.
 *
 * The checksum starts from a `seed` that the reader knows, such as a height or a file offset. A valid frame
 * in the wrong location therefore fails the check.
 */
import { crc32 } from "node:zlib";

const CHECKSUM_BYTES = 4;
export const FRAME_HEADER_BYTES = 8;

/** Writes the header of a frame at `at`, whose payload is already in place. Returns the frame's end. */
export function sealFrame(buffer: Uint8Array, at: number, payloadBytes: number, seed: number): number {
  const end = at + FRAME_HEADER_BYTES + payloadBytes;
  writeUint32(buffer, at + CHECKSUM_BYTES, payloadBytes);
  writeUint32(buffer, at, checksumOf(buffer, at, end, seed));
  return end;
}

/** The size that the header at `at` claims for its frame. */
export function frameBytes(buffer: Uint8Array, at: number): number {
  return FRAME_HEADER_BYTES + readUint32(buffer, at + CHECKSUM_BYTES);
}

/** Whether the frame at `at` is complete and undamaged. */
export function isFrameIntact(buffer: Uint8Array, at: number, seed: number): boolean {
  const end = at + frameBytes(buffer, at);
  // Frames are never empty, so that zeroed space cannot pass as a frame.
  if (end === at + FRAME_HEADER_BYTES || end > buffer.length) return false;
  return checksumOf(buffer, at, end, seed) === readUint32(buffer, at);
}

/** Returns a view of the payload of the frame at `at`, or undefined unless the frame is intact. */
export function readFrame(buffer: Uint8Array, at: number, seed: number): Uint8Array | undefined {
  if (!isFrameIntact(buffer, at, seed)) return undefined;
  return buffer.subarray(at + FRAME_HEADER_BYTES, at + frameBytes(buffer, at));
}

function checksumOf(buffer: Uint8Array, at: number, end: number, seed: number): number {
  return crc32(buffer.subarray(at + CHECKSUM_BYTES, end), seed >>> 0);
}

export function writeUint32(buffer: Uint8Array, at: number, value: number): void {
  buffer[at] = value >>> 24;
  buffer[at + 1] = value >>> 16;
  buffer[at + 2] = value >>> 8;
  buffer[at + 3] = value;
}

/** Bytes beyond the end of the buffer count as zero. */
export function readUint32(buffer: Uint8Array, at: number): number {
  const high = ((buffer[at] ?? 0) << 24) | ((buffer[at + 1] ?? 0) << 16);
  return (high | ((buffer[at + 2] ?? 0) << 8) | (buffer[at + 3] ?? 0)) >>> 0;
}
