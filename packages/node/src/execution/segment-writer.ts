import { join } from "node:path";
import { Height } from "@touchmark/core";
import type { Write } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import type { DurableStore, PreparedFlush, ReferencedFiles } from "../storage/buffered-store.ts";
import type { Disk, DiskFile } from "../storage/disk.ts";
import { FRAME_HEADER_BYTES, sealFrame, writeUint32 } from "../storage/record-frame.ts";
import {
  checksumSeed,
  INDEX_WORD_BYTES,
  LOG_INDEXES,
  listSegments,
  type SegmentRecord,
  segmentPath,
} from "./segment-reader.ts";
import { type LogName, readRecord, recordWrite, tableKey, tables } from "./tables.ts";

/** A segment is closed once it has reached this size. */
const SEGMENT_BYTES = 32 * 1024 * 1024;
/** Heights up to this size are assembled without an allocation. */
const SCRATCH_BYTES = 512 * 1024;
const ITEM_LENGTH_BYTES = 4;

export interface SegmentOptions {
  readonly disk: Disk;
  /** If false, files are not synced: they survive a process crash but not a power failure. */
  readonly sync: boolean;
  readonly segmentBytes?: number | undefined;
}

function sizeOf(record: SegmentRecord): number {
  let size = record.length === 0 ? 0 : FRAME_HEADER_BYTES;
  for (const item of record) size += ITEM_LENGTH_BYTES + item.length;
  return size;
}

/** Returns the end of the record. */
function writeRecord(buffer: Uint8Array, start: number, record: SegmentRecord, seed: number): number {
  if (record.length === 0) return start;
  let at = start + FRAME_HEADER_BYTES;
  for (const item of record) {
    writeUint32(buffer, at, item.length);
    buffer.set(item, at + ITEM_LENGTH_BYTES);
    at += ITEM_LENGTH_BYTES + item.length;
  }
  return sealFrame(buffer, start, at - start - FRAME_HEADER_BYTES, seed);
}

/**
 * N-390, N-392: appends heights to a history log. Each flush syncs the files first, and then stores the log's
 * bounds in the same batch as the index entries. An index entry therefore never points at data that a power
 * failure can lose, and everything outside the bounds is discarded at startup.
 */
export class SegmentWriter implements ReferencedFiles {
  /** N-49: the next flush deletes the segments that have only lower heights. */
  firstHeight: Height = Height.min;
  private readonly log: LogName;
  private readonly database: DurableStore;
  private readonly options: SegmentOptions;
  private readonly scratch = new Uint8Array(SCRATCH_BYTES);
  private readonly bounds: { oldest: number; newest: number; end: number; highest: Height };
  private file: DiskFile | undefined;
  /** The files and directories that the next flush must sync. */
  private readonly unsynced = new Set<string>();
  /** The records of the segments that were closed since the last flush. */
  private closedSegments: Write[] = [];
  /** Segments from this one up to `bounds.oldest` are obsolete, but their files still exist. */
  private oldestFile: number;
  private removals: Promise<unknown> = Promise.resolve();

  private constructor(log: LogName, database: DurableStore, options: SegmentOptions) {
    this.log = log;
    this.database = database;
    this.options = options;
    const stored = readRecord(database, tables.logBounds, log);
    const [indexed] = stored === undefined ? database.entries(LOG_INDEXES[log].number) : [];
    // Starting an empty log would delete the files that the index points into.
    if (indexed !== undefined) {
      throw new NodeError("STORE_CORRUPT", { at: database.path, detail: `the bounds of ${log} are missing` });
    }
    this.bounds = { oldest: 0, newest: 0, end: 0, highest: Height.min, ...stored };
    this.oldestFile = this.bounds.oldest;
  }

  static async open(log: LogName, database: DurableStore, options: SegmentOptions): Promise<SegmentWriter> {
    const writer = new SegmentWriter(log, database, options);
    const { path } = database;
    const { disk, sync } = options;
    const { oldest, newest } = writer.bounds;
    try {
      disk.createDirectory(join(path, log));
      if (sync) await disk.syncDirectory(path);
      for (const segment of listSegments(disk, path, log)) {
        if (segment < oldest || segment > newest) await disk.remove(segmentPath(path, log, segment));
      }
    } catch (cause) {
      throw new NodeError("STORE_IO", { at: join(path, log), cause });
    }
    return writer;
  }

  /** Writes a height's records. Returns its index entry, which replaces any earlier one. */
  append(height: Height, records: readonly SegmentRecord[]): Write {
    const { bounds } = this;
    if (bounds.end >= (this.options.segmentBytes ?? SEGMENT_BYTES)) this.closeSegment();

    const size = records.reduce((sum, it) => sum + sizeOf(it), 0);
    const buffer = size <= SCRATCH_BYTES ? this.scratch.subarray(0, size) : new Uint8Array(size);
    const entry = new Uint8Array((records.length + 2) * INDEX_WORD_BYTES);
    writeUint32(entry, 0, bounds.newest);
    writeUint32(entry, INDEX_WORD_BYTES, bounds.end);

    let at = 0;
    for (const [i, record] of records.entries()) {
      at = writeRecord(buffer, at, record, checksumSeed(height, i));
      writeUint32(entry, (i + 2) * INDEX_WORD_BYTES, bounds.end + at);
    }

    this.attempt(() => this.openNewest().write(buffer, bounds.end));
    this.unsynced.add(this.pathOf(bounds.newest));
    bounds.end += size;
    if (height > bounds.highest) bounds.highest = height;
    return recordWrite(LOG_INDEXES[this.log], height, entry);
  }

  prepareFlush(): PreparedFlush {
    const { log, bounds, database } = this;
    const paths = this.options.sync ? [...this.unsynced] : [];
    this.unsynced.clear();
    const writes = this.closedSegments;
    this.closedSegments = [];
    for (; bounds.oldest < bounds.newest; bounds.oldest++) {
      const key = { log, segment: bounds.oldest };
      const highest = readRecord(database, tables.closedSegments, key);
      if (highest === undefined || highest >= this.firstHeight) break;
      writes.push({ key: tableKey(tables.closedSegments, key), value: undefined });
    }
    return { paths, writes: [...writes, recordWrite(tables.logBounds, log, bounds)] };
  }

  completeFlush(): void {
    for (; this.oldestFile < this.bounds.oldest; this.oldestFile++) {
      const path = this.pathOf(this.oldestFile);
      // The next start removes a file that is left over, or reports why it cannot.
      this.removals = this.removals.then(() => this.options.disk.remove(path)).catch(() => undefined);
    }
  }

  async close(): Promise<void> {
    this.file?.close();
    this.file = undefined;
    await this.removals;
  }

  private get directory(): string {
    return join(this.database.path, this.log);
  }

  private pathOf(segment: number): string {
    return segmentPath(this.database.path, this.log, segment);
  }

  private openNewest(): DiskFile {
    if (this.file !== undefined) return this.file;
    const { newest, end } = this.bounds;
    this.file = this.options.disk.open(this.pathOf(newest), "write");
    this.unsynced.add(this.directory);
    if (this.file.size() > end) this.file.truncate(end);
    return this.file;
  }

  private closeSegment(): void {
    const { log, bounds } = this;
    // The kernel can forget the write error of a file that is no longer open, so this does not wait for a flush.
    if (this.options.sync) this.attempt(() => this.file?.syncBlocking());
    this.unsynced.delete(this.pathOf(bounds.newest));
    this.file?.close();
    this.file = undefined;
    this.closedSegments.push(
      recordWrite(tables.closedSegments, { log, segment: bounds.newest }, bounds.highest),
    );
    Object.assign(bounds, { newest: bounds.newest + 1, end: 0, highest: Height.min });
  }

  private attempt(action: () => void): void {
    try {
      action();
    } catch (cause) {
      throw new NodeError("STORE_IO", { at: this.directory, cause });
    }
  }
}
