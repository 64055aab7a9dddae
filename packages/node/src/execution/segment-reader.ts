/**
 * N-390: the format of the history logs, and their reader. A log is a directory of append-only segment files.
 * Each height is a run of checksummed records in one segment, and each record is a list of byte strings.
 * The chain database has one index entry per height: the segment's number, then the offset of each record
 * and of the end of the last one.
 */

import { join } from "node:path";
import { type Height, unpackList } from "@touchmark/core";
import { isBlocksPruned, NodeError } from "../runtime/errors.ts";
import type { Disk, DiskFile } from "../storage/disk.ts";
import { readFrame, readUint32 } from "../storage/record-frame.ts";
import { countRead } from "./read-budget.ts";
import { type LogName, type RecordSource, readRecord, tables } from "./tables.ts";

export type SegmentRecord = readonly Uint8Array[];

export const INDEX_WORD_BYTES = 4;
const SEGMENT_NAME_DIGITS = 8;
const SEGMENT_NAME = /^(\d{8,})\.seg$/;
/** Also limits how many deleted segments a reader can keep on disk by holding them open. */
const OPEN_FILES_MAX = 2;

export const LOG_INDEXES = { blocks: tables.blockIndex, lanes: tables.laneIndex } as const;

export function segmentPath(chainPath: string, log: LogName, segment: number): string {
  return join(chainPath, log, `${`${segment}`.padStart(SEGMENT_NAME_DIGITS, "0")}.seg`);
}

/** The numbers of a log's segment files, ascending. */
export function listSegments(disk: Disk, chainPath: string, log: LogName): readonly number[] {
  const names = disk.list(join(chainPath, log));
  return names.flatMap((it) => SEGMENT_NAME.exec(it)?.slice(1).map(Number) ?? []).sort((a, b) => a - b);
}

/** Binds a record's checksum to its location, so that an intact record of another height is rejected. */
export function checksumSeed(height: Height, record: number): number {
  return Math.imul(height, 0x9e37_79b1) + record;
}

/** Where the records of one height are. */
export class Extent {
  readonly height: Height;
  private readonly entry: Uint8Array;

  constructor(height: Height, indexEntry: Uint8Array) {
    this.height = height;
    this.entry = indexEntry;
  }

  get segment(): number {
    return readUint32(this.entry, 0);
  }

  get records(): number {
    return this.entry.length / INDEX_WORD_BYTES - 2;
  }

  offsetOf(record: number): number {
    return readUint32(this.entry, (1 + Math.min(record, this.records)) * INDEX_WORD_BYTES);
  }
}

export class SegmentReader {
  readonly log: LogName;
  private readonly source: RecordSource;
  private readonly disk: Disk;
  /** Oldest first, which is the order of insertion. */
  private readonly files = new Map<number, DiskFile>();

  constructor(log: LogName, source: RecordSource, disk: Disk) {
    this.log = log;
    this.source = source;
    this.disk = disk;
  }

  /** Looks up where the height's records are in the segment files. Returns undefined if it is not stored. */
  locate(height: Height): Extent | undefined {
    const entry = readRecord(this.source, LOG_INDEXES[this.log], height);
    countRead(entry?.length ?? 0);
    return entry && new Extent(height, entry);
  }

  /** Reads one record and verifies its checksum. An empty record takes no space in the file. */
  read(extent: Extent, record: number): SegmentRecord {
    const start = extent.offsetOf(record);
    const end = extent.offsetOf(record + 1);
    if (start === end) return [];
    countRead(end - start);
    const frame = this.readBytes(extent.segment, start, end - start);
    const payload = frame && readFrame(frame, 0, checksumSeed(extent.height, record));
    const items = payload && unpackList(payload);
    if (items !== undefined) return items;
    throw this.failure(extent, record);
  }

  readAll(extent: Extent): readonly SegmentRecord[] {
    return Array.from({ length: extent.records }, (_, record) => this.read(extent, record));
  }

  /** The error for a record that cannot be read. */
  failure({ height, segment }: Extent, record: number): NodeError {
    const { log, source } = this;
    // N-49: the height may have been pruned during the read.
    if (this.locate(height) === undefined) {
      return new NodeError("BLOCKS_PRUNED", { at: source.path, detail: `height ${height}` });
    }
    const detail = `record ${record} of height ${height} is missing or fails its checksum`;
    return new NodeError("STORE_CORRUPT", { at: segmentPath(source.path, log, segment), detail });
  }

  close(): void {
    for (const file of this.files.values()) file.close();
    this.files.clear();
  }

  /** Reads a range of a segment file, which it opens if necessary. Returns undefined if the file is missing. */
  private readBytes(segment: number, position: number, length: number): Uint8Array | undefined {
    try {
      return (this.files.get(segment) ?? this.open(segment)).read(position, length);
    } catch (cause) {
      if (cause instanceof Error && "code" in cause && cause.code === "ENOENT") return undefined;
      throw new NodeError("STORE_IO", { at: segmentPath(this.source.path, this.log, segment), cause });
    }
  }

  private open(segment: number): DiskFile {
    const file = this.disk.open(segmentPath(this.source.path, this.log, segment), "read");
    for (const [number, oldest] of this.files) {
      if (this.files.size < OPEN_FILES_MAX) break;
      this.files.delete(number);
      oldest.close();
    }
    this.files.set(segment, file);
    return file;
  }
}

/** N-49: treats a record that is pruned during the read as absent. */
export function unlessPruned<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isBlocksPruned(error)) return undefined;
    throw error;
  }
}
