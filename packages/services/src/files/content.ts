import { createHash } from "node:crypto";
import { bytesToHex, type Digest, equalBytes, hexToBytes, toDigest } from "@touchmark/core";

/**
 * N-180: the address of stored bytes. It includes the size, so a record with another file's digest and a false
 * size cannot make the real copy look corrupt.
 */
export interface Content {
  readonly digest: Digest;
  readonly size: number;
}

/** `end` is exclusive. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export type Chunks = AsyncIterable<Uint8Array>;

/** The unit of disk reads and peer requests. Hashing or encrypting one takes under a millisecond. */
export const CHUNK_BYTES = 256 * 1_024;
/** A file up to this size is verified in memory before any of it is served. */
export const SMALL_FILE_BYTES = 1_048_576;

const NAME = /^([0-9a-f]{64})-(0|[1-9]\d{0,14})$/;

export function nameOf({ digest, size }: Content): string {
  return `${bytesToHex(digest)}-${size}`;
}

export function parseName(name: string): Content | undefined {
  const [, hex, size] = NAME.exec(name) ?? [];
  const digest = hex === undefined ? undefined : hexToBytes(hex);
  return digest && { digest: toDigest(digest), size: Number(size) };
}

export function wholeOf({ size }: Content): ByteRange {
  return { start: 0, end: size };
}

/** Bytes differ from their digest or size. */
export class ContentMismatch extends Error {
  override readonly name = "ContentMismatch";
}

/** N-183: passes chunks on, but throws `ContentMismatch` in place of the last one if the bytes are wrong. */
export async function* verified(content: Content, chunks: Chunks): Chunks {
  const hash = createHash("sha256");
  let size = 0;
  let last: Uint8Array | undefined;
  for await (const chunk of chunks) {
    hash.update(chunk);
    size += chunk.length;
    if (size > content.size) break;
    if (size < content.size) yield chunk;
    else last ??= chunk;
  }
  if (size !== content.size || !equalBytes(hash.digest(), content.digest)) {
    throw new ContentMismatch(nameOf(content));
  }
  if (last !== undefined) yield last;
}
