import { readAllBytes } from "@touchmark/client/files";
import { currentCharge, inTurn } from "@touchmark/client/native/scheduler";
import { assert } from "@touchmark/core";
import { type ByteRange, type Chunks, type Content, SMALL_FILE_BYTES, verified, wholeOf } from "./content.ts";
import type { FilePeers } from "./file-peers.ts";
import type { LocalCopies } from "./local-copies.ts";

export interface DownloadsOptions {
  readonly local: LocalCopies;
  readonly peers: FilePeers;
  /** Called when this node has no usable copy. */
  onMissing(file: Content): void;
}

export type ReadWholeFile = (file: Content) => Promise<Uint8Array | undefined>;

/** N-183: reads files for clients, from this node's copy or else through it from a peer. */
export class Downloads {
  private readonly options: DownloadsOptions;
  /** The end of the last turn of a local caller. Such callers bypass the scheduler, but use the same memory. */
  private lastLocalTurn: Promise<unknown> = Promise.resolve();

  constructor(options: DownloadsOptions) {
    this.options = options;
  }

  /**
   * Streams a range of a file from this node's copy or from a peer. Returns undefined if no node has the file. A
   * part of a large file is not verified.
   */
  async open(file: Content, range: ByteRange): Promise<Chunks | readonly Uint8Array[] | undefined> {
    const { local, peers, onMissing } = this.options;
    if (file.size <= SMALL_FILE_BYTES) {
      const bytes = await this.readSmall(file);
      return bytes && [bytes.subarray(range.start, range.end)];
    }
    if (await local.has(file)) return this.readLocal(file, range);
    onMissing(file);
    const [peer] = await peers.holders(file);
    if (peer === undefined) return undefined;
    const chunks = peers.read(peer, file, range);
    return range.end - range.start === file.size ? verified(file, chunks) : chunks;
  }

  readSmall(file: Content): Promise<Uint8Array | undefined> {
    assert(file.size <= SMALL_FILE_BYTES, "a larger file must be read with withWholeFile");
    return this.readAll(file);
  }

  /**
   * N-100: the only way to hold a large file in memory. `use` runs in the caller's turn, and receives the function
   * that reads a file. Its result outlives the turn, so it must be small, or be kept in a bounded cache.
   */
  withWholeFile<T>(use: (read: ReadWholeFile) => Promise<T>): Promise<T> {
    const work = () => use((file) => this.readAll(file));
    if (currentCharge() !== undefined) return inTurn("file", work);
    const result = this.lastLocalTurn.then(work);
    this.lastLocalTurn = result.catch(() => undefined);
    return result;
  }

  /** The verified bytes of the first intact copy. */
  private async readAll(file: Content): Promise<Uint8Array | undefined> {
    const { local, peers, onMissing } = this.options;
    const own = (await local.has(file)) ? await readOrSkip(local.read(file)) : undefined;
    if (own !== undefined) return own;
    onMissing(file);
    for (const peer of await peers.holders(file)) {
      const bytes = await readOrSkip(verified(file, peers.read(peer, file, wholeOf(file))));
      if (bytes !== undefined) return bytes;
    }
    return undefined;
  }

  private async *readLocal(file: Content, range: ByteRange): Chunks {
    try {
      yield* this.options.local.read(file, range);
    } catch (error) {
      this.options.onMissing(file);
      throw error;
    }
  }
}

function readOrSkip(chunks: Chunks): Promise<Uint8Array | undefined> {
  return readAllBytes(chunks).catch(() => undefined);
}
