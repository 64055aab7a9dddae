/**
 * N-385: stores the chunks of checkpoints (Y-1). Consecutive checkpoints share most of their chunks, which can
 * total tens of megabytes. They are therefore written to files that outlive the checkpoint's segment.
 * Most are written early, because the WAL stalls while a checkpoint waits for its chunks.
 */
import type { WalChunk } from "@touchmark/consensus";
import { bytesToKey, DIGEST_BYTES, type Digest } from "@touchmark/core";
import type { Disk } from "../disk.ts";
import { FRAME_HEADER_BYTES, readFrame, sealFrame } from "../record-frame.ts";
import { createFile, readWholeFile } from "./wal-files.ts";
import { corruptionAt, walFileNumbers, walFilePath } from "./wal-format.ts";

interface ChunkFile {
  readonly number: number;
  /** The position of the latest checkpoint that refers to a chunk in this file. */
  lastUsedAt: number;
}

/** The size of a write. It exceeds the frame of the largest chunk. The event loop runs between writes. */
const WRITE_BYTES = 512 * 1024;
/** About 6,000 txids. Fewer are left to the checkpoint. */
const EARLY_FILE_BYTES_MIN = 256 * 1024;

/** Each frame holds a digest and its chunk. The parts share the buffer, so each is valid only until the next. */
function* encodeChunks(buffer: Uint8Array, chunks: readonly WalChunk[], seed: number): Iterable<Uint8Array> {
  let end = 0;
  for (const chunk of chunks) {
    const bytes = chunk.bytes();
    if (end + FRAME_HEADER_BYTES + DIGEST_BYTES + bytes.length > buffer.length) {
      yield buffer.subarray(0, end);
      end = 0;
    }
    buffer.set(chunk.digest, end + FRAME_HEADER_BYTES);
    buffer.set(bytes, end + FRAME_HEADER_BYTES + DIGEST_BYTES);
    end = sealFrame(buffer, end, DIGEST_BYTES + bytes.length, seed);
  }
  yield buffer.subarray(0, end);
}

function sizeOf(chunks: readonly WalChunk[]): number {
  return chunks.reduce((sum, it) => sum + it.bytes().length, 0);
}

export class ChunkFiles {
  private readonly disk: Disk;
  private readonly directory: string;
  private readonly files = new Set<ChunkFile>();
  private readonly fileByDigest = new Map<string, ChunkFile>();
  private readonly unwritten: { readonly number: number; readonly chunks: readonly WalChunk[] }[] = [];
  private readonly buffer = new Uint8Array(WRITE_BYTES);
  private writing = Promise.resolve();
  private lastNumber = 0;

  constructor(disk: Disk, directory: string) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Reads and checks all files. Returns the chunks, keyed by `bytesToKey(digest)`. */
  load(): ReadonlyMap<string, Uint8Array> {
    const chunks = new Map<string, Uint8Array>();
    for (const number of walFileNumbers(this.disk.list(this.directory), "chunks")) {
      const file = this.addFile(number);
      const bytes = readWholeFile(this.disk, this.pathOf(number));
      for (let at = 0; at < bytes.length;) {
        const payload = readFrame(bytes, at, number);
        if (payload === undefined) throw corruptionAt(this.pathOf(number), at, "checksum mismatch");
        const key = bytesToKey(payload.subarray(0, DIGEST_BYTES));
        chunks.set(key, payload.subarray(DIGEST_BYTES));
        this.fileByDigest.set(key, file);
        at += FRAME_HEADER_BYTES + payload.length;
      }
    }
    return chunks;
  }

  /** Keeps a chunk for the checkpoint at this position. Returns false if the chunk is not stored. */
  retain(digest: Digest, position: number): boolean {
    const file = this.fileByDigest.get(bytesToKey(digest));
    if (file !== undefined) file.lastUsedAt = position;
    return file !== undefined;
  }

  /**
   * Keeps the chunks of the checkpoint at this position. If the new ones are within `inlineBytesMax`, returns them
   * for the checkpoint's own commit. Otherwise the next `write` stores them.
   */
  add(all: readonly WalChunk[], position: number, inlineBytesMax: number): readonly WalChunk[] {
    const chunks = all.filter(({ digest }) => !this.retain(digest, position));
    if (sizeOf(chunks) <= inlineBytesMax) return chunks;
    this.queueFile(chunks, position);
    return [];
  }

  private queueFile(chunks: readonly WalChunk[], position: number): void {
    const file = this.addFile(this.lastNumber + 1);
    file.lastUsedAt = position;
    for (const { digest } of chunks) this.fileByDigest.set(bytesToKey(digest), file);
    this.unwritten.push({ number: file.number, chunks });
  }

  /** Adds the chunks that are newer than all known ones, if they are worth a file. Returns whether it did. */
  addEarly(newestFirst: Iterable<WalChunk>, position: number): boolean {
    const chunks: WalChunk[] = [];
    for (const chunk of newestFirst) {
      if (this.fileByDigest.has(bytesToKey(chunk.digest))) break;
      chunks.push(chunk);
    }
    if (sizeOf(chunks) < EARLY_FILE_BYTES_MIN) return false;
    this.queueFile(chunks, position);
    return true;
  }

  /** Resolves once every added chunk is durable, including those that an earlier call is still writing. */
  write(): Promise<void> {
    const files = this.unwritten.splice(0);
    this.writing = this.writing.then(async () => {
      for (const { number, chunks } of files) {
        await createFile(this.disk, this.pathOf(number), encodeChunks(this.buffer, chunks, number));
      }
    });
    return this.writing;
  }

  /** Forgets the files that only checkpoints before this position use, and returns their paths. */
  takeObsolete(position: number): readonly string[] {
    const obsolete = [...this.files].filter((it) => it.lastUsedAt < position);
    for (const file of obsolete) this.files.delete(file);
    for (const [key, file] of this.fileByDigest) if (!this.files.has(file)) this.fileByDigest.delete(key);
    return obsolete.map(({ number }) => this.pathOf(number));
  }

  private addFile(number: number): ChunkFile {
    const file = { number, lastUsedAt: -1 };
    this.files.add(file);
    this.lastNumber = number;
    return file;
  }

  private pathOf(number: number): string {
    return walFilePath(this.directory, "chunks", number);
  }
}
