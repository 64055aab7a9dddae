/**
 * N-385: stores the chunks of checkpoints (Y-1). Consecutive checkpoints share most of their chunks, which can
 * total tens of megabytes. Each checkpoint therefore writes only its new chunks, to a file of its own that
 * outlives the checkpoint's segment.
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

/** A write covers this many bytes of chunks or slightly more. The event loop runs between writes. */
const WRITE_BYTES = 256 * 1024;

/** Each frame holds a digest and its chunk. */
function* encodeChunks(chunks: readonly WalChunk[], seed: number): Iterable<Uint8Array> {
  let [frames, size]: [Uint8Array[], number] = [[], 0];
  for (const chunk of chunks) {
    const bytes = chunk.bytes();
    const frame = new Uint8Array(FRAME_HEADER_BYTES + DIGEST_BYTES + bytes.length);
    frame.set(chunk.digest, FRAME_HEADER_BYTES);
    frame.set(bytes, FRAME_HEADER_BYTES + DIGEST_BYTES);
    size += sealFrame(frame, 0, DIGEST_BYTES + bytes.length, seed);
    frames.push(frame);
    if (size < WRITE_BYTES) continue;
    yield Buffer.concat(frames);
    [frames, size] = [[], 0];
  }
  if (size > 0) yield Buffer.concat(frames);
}

export class ChunkFiles {
  private readonly disk: Disk;
  private readonly directory: string;
  private readonly files = new Set<ChunkFile>();
  private readonly fileByDigest = new Map<string, ChunkFile>();
  private readonly unwritten: { readonly number: number; readonly chunks: readonly WalChunk[] }[] = [];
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
      for (let at = 0; at < bytes.length; ) {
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

  /** Keeps the chunks of the checkpoint at this position. The new ones are stored by the next `write`. */
  add(all: readonly WalChunk[], position: number): void {
    const chunks = all.filter(({ digest }) => !this.retain(digest, position));
    if (chunks.length === 0) return;
    const file = this.addFile(this.lastNumber + 1);
    file.lastUsedAt = position;
    for (const { digest } of chunks) this.fileByDigest.set(bytesToKey(digest), file);
    this.unwritten.push({ number: file.number, chunks });
  }

  get hasUnwritten(): boolean {
    return this.unwritten.length > 0;
  }

  async write(): Promise<void> {
    for (const { number, chunks } of this.unwritten.splice(0))
      await createFile(this.disk, this.pathOf(number), encodeChunks(chunks, number));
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
