/**
 * The messages and errors of the database thread. They are separate from its client, whose imports would make that
 * thread load every ledger module.
 */
import type { MessagePort } from "node:worker_threads";
import { assert } from "@touchmark/core";
import type { Write } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { CHECKSUM_BYTES, entryChecksum } from "./level-checksum.ts";
import type { SharedView } from "./write-buffer.ts";

export interface LevelClientOptions {
  readonly path: string;
  /** Whether a write is flushed to disk before it returns. */
  readonly sync: boolean;
  /** N-403: whether the thread looks for damage in the background. */
  readonly scrubs?: boolean;
}

export interface LevelThreadData extends LevelClientOptions {
  readonly port: MessagePort;
  readonly signal: Int32Array<SharedArrayBuffer>;
}

/** Requests the next keys in [from, before). */
export interface PageRequest {
  readonly kind: "page";
  readonly from: Uint8Array;
  readonly before: Uint8Array | undefined;
}

/** Requests one atomic batch, which has the buffered writes and then the packed ones. */
export interface WriteRequest {
  readonly kind: "write";
  /** These writes have no checksums yet. Their generation must not end before the reply. */
  readonly buffered?: SharedView | undefined;
  readonly packed: Uint8Array;
  /** The files and directories that must be durable before the write starts. */
  readonly syncFirst?: readonly string[];
}

export type LevelRequest = WriteRequest | PageRequest | { readonly kind: "close" };

export type LevelReply =
  | { readonly kind: "done" }
  /** `next` is the start of the next page, or undefined after the last one. */
  | { readonly kind: "page"; readonly packed: Uint8Array; readonly next: Uint8Array | undefined }
  /** The page is damaged. Other pages can still be read, and the store can still be written. */
  | { readonly kind: "damaged"; readonly at: string; readonly detail: string | undefined }
  | { readonly kind: "failed"; readonly error: unknown; readonly codes: readonly string[] };

/** The LevelDB error codes of an error and its causes. */
export function levelCodes(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [];
  const own = "code" in error && typeof error.code === "string" ? [error.code] : [];
  return [...own, ...levelCodes(error.cause)];
}

export function toStoreError(path: string, error: unknown, codes = levelCodes(error)): NodeError {
  if (error instanceof NodeError) return error;
  const details = { at: path, cause: error };
  if (codes.includes("LEVEL_LOCKED")) return new NodeError("STORE_LOCKED", details);
  if (codes.includes("LEVEL_CORRUPTION")) return new NodeError("STORE_CORRUPT", details);
  return new NodeError("STORE_IO", details);
}

const HEADER_BYTES = 8;
/** The value length that marks a deletion. */
const REMOVED = 0xffff_ffff;

/**
 * Packs writes into one buffer for another thread. Each write is key length, value length, key and value. Only
 * an unfinished state import stores this format (N-47).
 *
 * N-400: `addsChecksums` appends each value's checksum. Key and value are adjacent here, so that takes one call.
 */
export function pack(writes: readonly Write[], addsChecksums: boolean): Uint8Array<ArrayBuffer> {
  const extra = addsChecksums ? CHECKSUM_BYTES : 0;
  let size = 0;
  for (const { key, value } of writes) {
    size += HEADER_BYTES + key.length + (value === undefined ? 0 : value.length + extra);
  }
  const packed = new Uint8Array(size);
  const header = new DataView(packed.buffer);
  let at = 0;
  for (const { key, value } of writes) {
    header.setUint32(at, key.length);
    header.setUint32(at + 4, value === undefined ? REMOVED : value.length + extra);
    const keyAt = at + HEADER_BYTES;
    packed.set(key, keyAt);
    at = keyAt + key.length;
    if (value === undefined) continue;
    packed.set(value, at);
    at += value.length;
    if (addsChecksums) header.setUint32(at, entryChecksum(packed.subarray(keyAt, at), key.length));
    at += extra;
  }
  return packed;
}

/**
 * The inverse of `pack`. The writes are views of the buffer, so keeping one retains all. They are created one at a
 * time, because an array for a large batch would survive into the old generation.
 */
export function* unpack(packed: Uint8Array): Iterable<Write> {
  const header = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  let at = 0;
  while (at < packed.length) {
    const keyEnd = at + HEADER_BYTES + header.getUint32(at);
    const length = header.getUint32(at + 4);
    const end = length === REMOVED ? keyEnd : keyEnd + length;
    assert(end <= packed.length, "a packed write must end within its buffer");
    const value = length === REMOVED ? undefined : packed.subarray(keyEnd, end);
    yield { key: packed.subarray(at + HEADER_BYTES, keyEnd), value };
    at = end;
  }
}

/** The end of the packed write that starts at `at`. It must not be a deletion. */
export function packedEnd(packed: DataView, at: number): number {
  return at + HEADER_BYTES + packed.getUint32(at) + packed.getUint32(at + 4);
}

/** Compares the keys of the packed writes that start at these offsets, in LevelDB's order. */
export function comparePackedKeys(a: DataView, atA: number, b: DataView, atB: number): number {
  const lengthA = a.getUint32(atA);
  const lengthB = b.getUint32(atB);
  const end = HEADER_BYTES + Math.min(lengthA, lengthB);
  for (let i = HEADER_BYTES; i < end; i++) {
    const difference = a.getUint8(atA + i) - b.getUint8(atB + i);
    if (difference !== 0) return difference;
  }
  return lengthA - lengthB;
}
