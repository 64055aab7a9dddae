/**
 * N-30: the write-ahead log (WAL). It stores consensus records, each at a numbered position, and the bodies
 * (signed bytes) of transactions. One durable write, called a "commit", is in progress at a time. Everything
 * appended meanwhile collects in the "open" commit, which is written next.
 *
 * Each commit states the "head", where the log starts. Truncation makes a new head durable and only then
 * deletes the files before it (N-384).
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Chain, type WalChunk, WalCodec, type WalRecord } from "@touchmark/consensus";
import { assert, concatBytes } from "@touchmark/core";
import type { WalPort } from "../../consensus/ports.ts";
import { NodeError } from "../../runtime/errors.ts";
import type { Log } from "../../telemetry/log.ts";
import { type Disk, localDisk } from "../disk.ts";
import type { ChunkFiles } from "./chunk-files.ts";
import { createSegment, SegmentWriter } from "./segment-writer.ts";
import {
  BODY_ITEM,
  CHUNK_ITEM,
  CommitBuffer,
  type Head,
  RECORD_ITEM,
  walFileNumbers,
  walFilePath,
} from "./wal-format.ts";
import {
  FIRST_SEGMENT,
  isWalMissing,
  type RecoveredWal,
  type RecoveryResult,
  WalRecovery,
} from "./wal-recovery.ts";

export interface WalOptions {
  /** A directory for this WAL alone, created if missing. The chain database's lock keeps other nodes out. */
  readonly path: string;
  readonly chain: Chain;
  /** N-32: a write failed. Nothing becomes durable afterwards, and no more callbacks run. */
  readonly onFailure: (error: NodeError) => void;
  readonly log?: Pick<Log, "warn">;
  readonly disk?: Disk;
  /** A multiple of the sector size. */
  readonly segmentBytes?: number;
  readonly inlineChunkBytesMax?: number;
}

const SEGMENT_BYTES = 4 * 1024 * 1024;
/** N-385: a new chunk file takes two more syncs than the checkpoint's commit, and every vote would wait for them. */
const INLINE_CHUNK_BYTES_MAX = 1024 * 1024;
/** Data that no callback waits for is written with the next commit, or after this delay. */
const FLUSH_DELAY_MS = 20;

/** Converts a failed system call into an error for the operator. Other errors are returned unchanged. */
export function toWalError(path: string, cause: unknown): unknown {
  if (cause instanceof NodeError || !(cause instanceof Error && "code" in cause)) return cause;
  const code = cause.code === "ENOTDIR" ? "STORE_FORMAT_UNKNOWN" : "STORE_IO";
  return new NodeError(code, { at: path, detail: `${cause.code}`, cause });
}

export class Wal implements WalPort {
  readonly path: string;
  private readonly disk: Disk;
  private readonly codec: WalCodec;
  private readonly onFailure: (error: NodeError) => void;
  private readonly segments: SegmentWriter;
  private readonly chunks: ChunkFiles;
  private readonly inlineChunkBytesMax: number;
  private recovered: RecoveredWal | undefined;
  /** The head on disk, or being written. */
  private head: Head;
  /** The position to which the next commit moves the head. */
  private truncateAt: number | undefined;
  /** The open commit: its items, its first position and the callbacks that wait for it. */
  private readonly open = new CommitBuffer();
  private openPosition: number;
  private openCallbacks: (() => void)[] = [];
  private hasOpenCheckpoint = false;
  private nextPosition: number;
  /** The callbacks of the commit that is being written. */
  private inFlight: (() => void)[] | undefined;
  private writing: Promise<void> | undefined;
  /** Creates and deletes files, one task at a time. Only a checkpoint waits for it, to have its chunks. */
  private background = Promise.resolve();
  /** Set while the open commit has data that no callback waits for. Forces a write after `FLUSH_DELAY_MS`. */
  private timer: NodeJS.Timeout | undefined;
  /** Whether the open commit must be written now. */
  private isDue = false;
  private hasFailed = false;
  private state: "open" | "closing" | "closed" = "open";
  private readonly addRecord = (bytes: Uint8Array): void => this.open.add(RECORD_ITEM, bytes);

  private constructor(segments: SegmentWriter, recovery: RecoveryResult, options: WalOptions) {
    this.path = options.path;
    this.disk = options.disk ?? localDisk;
    this.codec = new WalCodec(options.chain);
    this.onFailure = options.onFailure;
    this.segments = segments;
    this.chunks = recovery.chunks;
    this.inlineChunkBytesMax = options.inlineChunkBytesMax ?? INLINE_CHUNK_BYTES_MAX;
    this.recovered = recovery.recovered;
    this.head = recovery.head;
    this.openPosition = recovery.nextPosition;
    this.nextPosition = recovery.nextPosition;
    this.deleteObsolete();
  }

  /** Throws if the WAL is damaged, has an older format or belongs to another chain. */
  static async open(options: WalOptions): Promise<Wal> {
    const { path, chain, disk = localDisk, segmentBytes = SEGMENT_BYTES } = options;
    const files = { disk, path, chainId: chain.chainId, segmentBytes };
    try {
      if (isWalMissing(disk, path)) {
        disk.createDirectory(path);
        await createSegment(files, FIRST_SEGMENT);
      }
      const recovery = new WalRecovery(disk, path, chain).read();
      const { file, end: offset, tornBytes: bytes } = recovery.tail;
      if (bytes > 0) {
        options.log?.warn("discarding an incomplete, unacknowledged WAL write", { file, offset, bytes });
      }
      return new Wal(await SegmentWriter.open(files, recovery), recovery, options);
    } catch (error) {
      throw toWalError(path, error);
    }
  }

  /** Returns the recovered data and releases it. Can be called only once. */
  takeRecovered(): RecoveredWal {
    const { recovered } = this;
    assert(recovered !== undefined, "the recovered WAL can be taken only once");
    this.recovered = undefined;
    return recovered;
  }

  append(record: WalRecord): number {
    const position = this.nextPosition++;
    if (!this.isWritable()) return position;
    if (record.kind === "checkpoint") {
      const { records, chunks } = this.codec.encode(record);
      for (const bytes of records) this.addRecord(bytes);
      this.nextPosition = position + records.length;
      for (const chunk of this.chunks.add(chunks, position, this.inlineChunkBytesMax)) {
        this.open.add(CHUNK_ITEM, concatBytes(chunk.digest, chunk.bytes()));
      }
      this.hasOpenCheckpoint = true;
    } else {
      this.codec.withEncodedEntry(record, this.addRecord);
    }
    this.schedule();
    return position;
  }

  storeBody(bytes: Uint8Array): void {
    if (!this.isWritable()) return;
    this.open.add(BODY_ITEM, bytes);
    this.schedule();
  }

  storeChunks(newestFirst: Iterable<WalChunk>): void {
    if (this.isWritable() && this.chunks.addEarly(newestFirst, this.nextPosition)) {
      this.runInBackground(() => this.chunks.write());
    }
  }

  whenDurable(run: () => void): void {
    this.addCallback(run, true);
  }

  /** Like `whenDurable`, but starts no write. It waits for the next one, at most `FLUSH_DELAY_MS`. */
  afterNextWrite(run: () => void): void {
    this.addCallback(run, this.open.isEmpty);
  }

  private addCallback(run: () => void, isUrgent: boolean): void {
    if (!this.isWritable()) return;
    // If the open commit has no data, the callback only needs the write in progress.
    if (this.open.isEmpty && this.inFlight !== undefined) this.inFlight.push(run);
    else {
      this.openCallbacks.push(run);
      this.isDue ||= isUrgent;
    }
    this.schedule();
  }

  truncateBefore(position: number): void {
    assert(position <= this.nextPosition, "the truncation position must not be beyond the end of the WAL");
    if (!this.isWritable() || position <= (this.truncateAt ?? this.head.position)) return;
    this.truncateAt = position;
    this.schedule();
  }

  /** Waits until all data is durable and all callbacks have run. Writes nothing after a disk failure. */
  async close(): Promise<void> {
    if (this.state !== "open") return;
    this.state = "closing";
    while (this.writing !== undefined || this.needsWrite) {
      this.schedule();
      await this.writing;
    }
    this.state = "closed";
    await this.background;
    this.segments.close();
  }

  private isWritable(): boolean {
    assert(this.state !== "closed", "the WAL is closed");
    return !this.hasFailed;
  }

  private get needsWrite(): boolean {
    if (this.hasFailed) return false;
    if (this.isDue || this.truncateAt !== undefined) return true;
    return this.state === "closing" && !this.open.isEmpty;
  }

  private schedule(): void {
    if (this.needsWrite) this.writing ??= this.writeAll();
    else if (!this.open.isEmpty) {
      this.timer ??= setTimeout(() => {
        this.isDue = true;
        this.schedule();
      }, FLUSH_DELAY_MS);
    }
  }

  private async writeAll(): Promise<void> {
    do {
      // Lets the rest of this event loop iteration join the commit.
      await nextTurn();
      clearTimeout(this.timer);
      this.timer = undefined;
      this.isDue = false;
      const callbacks = this.openCallbacks;
      this.openCallbacks = [];
      this.inFlight = callbacks;
      if (!this.open.isEmpty || this.truncateAt !== undefined) await this.commit();
      this.inFlight = undefined;
      if (!this.hasFailed) this.runCallbacks(callbacks);
    } while (this.needsWrite);
    this.writing = undefined;
  }

  /** N-32: a callback whose own write fails counts as a failed write. Any other exception ends the process. */
  private runCallbacks(callbacks: readonly (() => void)[]): void {
    try {
      for (const run of callbacks) run();
    } catch (error) {
      if (!(error instanceof NodeError && error.code === "STORE_IO")) throw error;
      this.fail(error);
    }
  }

  private async commit(): Promise<void> {
    if (this.hasFailed) return;

    const { truncateAt, segments, chunks, hasOpenCheckpoint } = this;
    this.hasOpenCheckpoint = false;
    this.truncateAt = undefined;
    if (truncateAt !== undefined) this.head = segments.headAt(truncateAt);
    const commit = segments.prepare(this.open, this.openPosition, this.nextPosition, this.head);
    this.openPosition = this.nextPosition;

    try {
      // N-385: a checkpoint must never be durable without its chunks.
      if (hasOpenCheckpoint) await chunks.write();
      await segments.write(commit);
    } catch (error) {
      this.fail(error);
      return;
    }

    if (commit.nextSegmentAt !== undefined) this.runInBackground(() => segments.createSpare());
    if (truncateAt !== undefined) this.deleteObsolete();
  }

  /** The head must be durable. The deletions need not be: recovery ignores these files and deletes them again. */
  private deleteObsolete(): void {
    const { disk, path, head } = this;
    const chunkFiles = this.chunks.takeObsolete(head.position);
    this.runInBackground(async () => {
      for (const number of walFileNumbers(disk.list(path), "segment")) {
        if (number < head.segment) await disk.remove(walFilePath(path, "segment", number));
      }
      for (const file of chunkFiles) await disk.remove(file);
    });
  }

  private runInBackground(task: () => Promise<void>): void {
    this.background = this.background.then(task).catch((error: unknown) => this.fail(error));
  }

  private fail(cause: unknown): void {
    const error = toWalError(this.path, cause);
    if (!(error instanceof NodeError)) throw error;
    if (this.hasFailed) return;
    this.hasFailed = true;
    clearTimeout(this.timer);
    this.onFailure(error);
  }
}
