/**
 * N-381: appends commits to segment files. A segment is filled with zeros before use and opened with O_DSYNC.
 * A commit is then one system call on the thread pool, and flushes no file system metadata.
 */
import { dirname } from "node:path";
import { countWork } from "../../runtime/work-counters.ts";
import { type DiskFile, SECTOR_BYTES } from "../disk.ts";
import type { WalLocation } from "./segment-reader.ts";
import { changeFile, createFile } from "./wal-files.ts";
import { type CommitBuffer, encodeSegmentHeader, type Head, walFilePath } from "./wal-format.ts";
import type { RecoveryResult } from "./wal-recovery.ts";

export interface SegmentOptions extends WalLocation {
  readonly segmentBytes: number;
}

const ZEROS = new Uint8Array(256 * 1024);

function* blankSegment({ chainId, segmentBytes: size }: SegmentOptions, number: number) {
  yield encodeSegmentHeader(number, { chainId, size });
  for (let at = SECTOR_BYTES; at < size; at += ZEROS.length) yield ZEROS.subarray(0, size - at);
}

export function createSegment(options: SegmentOptions, number: number): Promise<void> {
  return createFile(
    options.disk,
    walFilePath(options.path, "segment", number),
    blankSegment(options, number),
  );
}

/** A commit that is ready to be written. */
export interface PreparedCommit {
  readonly sectors: Uint8Array;
  /** The position of the record after this commit, if the commit is the last in its segment. */
  readonly nextSegmentAt: number | undefined;
}

export class SegmentWriter {
  private readonly options: SegmentOptions;
  /** The first record position of each segment, from the head's on. */
  private starts: readonly Head[];
  private number: number;
  private file: DiskFile;
  private offset: number;
  /** Whether the next segment exists. Until it does, the current one grows beyond its size. */
  private hasSpare = true;

  private constructor(options: SegmentOptions, { starts, tail }: RecoveryResult) {
    this.options = options;
    this.starts = starts;
    this.number = tail.number;
    this.offset = tail.end;
    this.file = options.disk.open(tail.file, "write-through");
  }

  /**
   * N-382: erases a torn commit, and makes everything that recovery has read durable. After `kill -9`, some
   * of it may exist only in the operating system's cache.
   */
  static async open(options: SegmentOptions, recovery: RecoveryResult): Promise<SegmentWriter> {
    const { disk, path } = options;
    const { head, tail } = recovery;
    if (tail.number > head.segment) {
      await changeFile(disk, walFilePath(path, "segment", tail.number - 1), () => undefined);
    }
    await changeFile(disk, tail.file, (file) => file.write(new Uint8Array(tail.tornBytes), tail.end));
    // Otherwise a power loss could keep the next segment and lose the first one.
    await disk.syncDirectory(path);
    await createSegment(options, tail.number + 1);
    await disk.syncDirectory(dirname(path));
    return new SegmentWriter(options, recovery);
  }

  /** The head for a WAL that starts at this position. */
  headAt(position: number): Head {
    const at = this.starts.findLastIndex((it) => it.position <= position);
    this.starts = this.starts.slice(Math.max(0, at));
    return { segment: this.starts[0]?.segment ?? this.number, position };
  }

  /** Takes the buffer's items, which are the records in [position, end) and any bodies. */
  prepare(buffer: CommitBuffer, position: number, end: number, head: Head): PreparedCommit {
    const isFull = this.offset + buffer.sectorCount * SECTOR_BYTES >= this.options.segmentBytes;
    const endsSegment = isFull && this.hasSpare;
    const sectors = buffer.take({ position, head, endsSegment }, this.number, this.offset / SECTOR_BYTES);
    return { sectors, nextSegmentAt: endsSegment ? end : undefined };
  }

  /** If the commit ends its segment, the caller must call `createSpare` afterwards. */
  async write({ sectors, nextSegmentAt }: PreparedCommit): Promise<void> {
    countWork("synced_write");
    await this.file.writeAsync(sectors, this.offset);
    this.offset += sectors.length;
    if (nextSegmentAt === undefined) return;
    const { disk, path } = this.options;
    const finished = this.file;
    this.file = disk.open(walFilePath(path, "segment", ++this.number), "write-through");
    this.offset = SECTOR_BYTES;
    this.hasSpare = false;
    this.starts = [...this.starts, { segment: this.number, position: nextSegmentAt }];
    finished.close();
  }

  async createSpare(): Promise<void> {
    await createSegment(this.options, this.number + 1);
    this.hasSpare = true;
  }

  close(): void {
    this.file.close();
  }
}
