/** Writes PNG images with 8-bit red, green, blue and alpha channels. */
import { concatBytes, utf8ToBytes } from "@touchmark/core";
import { readAllBytes } from "../file-source.ts";

export const CHANNELS = 4;
const SIGNATURE = [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a];
/** Bit depth 8, colour type 6 (with alpha), and the only compression and filter methods, without interlacing. */
const FORMAT = [8, 6, 0, 0, 0];
const CRC_POLYNOMIAL = 0xedb8_8320;

function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    // `-(crc & 1)` is a mask of all ones if the lowest bit is set, and zero otherwise.
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (CRC_POLYNOMIAL & -(crc & 1));
  }
  return ~crc;
}

function bigEndian(value: number): Uint8Array {
  return Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);
}

function chunk(type: string, data: Uint8Array): Uint8Array {
  const body = concatBytes(utf8ToBytes(type), data);
  return concatBytes(bigEndian(data.length), body, bigEndian(crc32(body)));
}

export async function encodePng(
  width: number,
  height: number,
  pixels: Uint8ClampedArray,
): Promise<Uint8Array> {
  const rowBytes = width * CHANNELS;
  // Each row begins with its filter type. Zero means none.
  const rows = new Uint8Array(height * (rowBytes + 1));
  for (let y = 0; y < height; y++) {
    rows.set(pixels.subarray(y * rowBytes, (y + 1) * rowBytes), y * (rowBytes + 1) + 1);
  }
  const compressed = await readAllBytes(
    new Blob([rows]).stream().pipeThrough(new CompressionStream("deflate")),
  );
  return concatBytes(
    Uint8Array.from(SIGNATURE),
    chunk("IHDR", concatBytes(bigEndian(width), bigEndian(height), Uint8Array.from(FORMAT))),
    chunk("IDAT", compressed),
    chunk("IEND", new Uint8Array()),
  );
}
