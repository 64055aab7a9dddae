/**
 * N-380: the format of WAL segment files. Sector 0 is the segment's header. Each commit then takes a whole
 * number of sectors, and the rest of the file is zeros.
 *
 * Every sector has its own checksum. A disk writes a sector completely or not at all, so a crash can leave a
 * sector blank but never invalid. This is how recovery tells a torn write from corruption (N-382).
 */
import { join } from "node:path";
import { bytesToUtf8, utf8ToBytes } from "@touchmark/core";
import { NodeError } from "../../runtime/errors.ts";
import { SECTOR_BYTES } from "../disk.ts";
import { FRAME_HEADER_BYTES, readFrame, readUint32, sealFrame, writeUint32 } from "../record-frame.ts";

export type WalFileKind = "segment" | "chunks";

const NAME_DIGITS = 10;

export function walFilePath(directory: string, kind: WalFileKind, number: number): string {
  return join(directory, `${`${number}`.padStart(NAME_DIGITS, "0")}.${kind}`);
}

/** The numbers of the files of one kind, in ascending order. */
export function walFileNumbers(names: readonly string[], kind: WalFileKind): readonly number[] {
  const pattern = new RegExp(`^\\d{${NAME_DIGITS}}\\.${kind}$`);
  const numbers = names.filter((it) => pattern.test(it)).map((it) => Number.parseInt(it, 10));
  return numbers.toSorted((a, b) => a - b);
}

export function corruptionAt(file: string, offset: number, detail: string): NodeError {
  return new NodeError("WAL_CORRUPT", { at: `${file}, offset ${offset}`, detail });
}

/** Binds a checksum to its location, so that a misplaced sector or a renamed segment is invalid. */
export function seedOf(segment: number, sector: number): number {
  return Math.imul(segment, 0x9e37_79b1) + sector;
}

const FORMAT = "touchmark wal 2 ";
const SECTOR_PAYLOAD_BYTES = SECTOR_BYTES - FRAME_HEADER_BYTES;

export interface SegmentHeader {
  readonly chainId: string;
  /** The size at creation. The file may grow, but never shrinks. */
  readonly size: number;
}

export function encodeSegmentHeader(segment: number, { chainId, size }: SegmentHeader): Uint8Array {
  const sector = new Uint8Array(SECTOR_BYTES);
  writeUint32(sector, FRAME_HEADER_BYTES, size);
  sector.set(utf8ToBytes(FORMAT + chainId), FRAME_HEADER_BYTES + 4);
  sealFrame(sector, 0, SECTOR_PAYLOAD_BYTES, seedOf(segment, 0));
  return sector;
}

/** Reads the chain id and the size from the start of a segment file. Returns undefined if the header is damaged. */
export function decodeSegmentHeader(
  segment: number,
  file: Uint8Array,
): SegmentHeader | "OTHER_FORMAT" | undefined {
  const payload = readFrame(file, 0, seedOf(segment, 0));
  const text = payload && bytesToUtf8(payload.subarray(4, payload.indexOf(0, 4)));
  if (payload === undefined || text === undefined) return undefined;
  if (!text.startsWith(FORMAT)) return "OTHER_FORMAT";
  return { chainId: text.slice(FORMAT.length), size: readUint32(payload, 0) };
}

/** A sector's payload starts with the index of its commit's first sector and the commit's sector count. */
const SECTOR_FIELDS_BYTES = 8;
const SECTOR_DATA_BYTES = SECTOR_PAYLOAD_BYTES - SECTOR_FIELDS_BYTES;

export interface Sector {
  readonly first: number;
  readonly count: number;
  readonly data: Uint8Array;
}

const BLANK_SECTOR = new Uint8Array(SECTOR_BYTES);

export function readSector(segment: number, file: Uint8Array, index: number): Sector | "blank" | "invalid" {
  const bytes = file.subarray(index * SECTOR_BYTES, (index + 1) * SECTOR_BYTES);
  const payload = readFrame(bytes, 0, seedOf(segment, index));
  if (payload === undefined) return Buffer.compare(bytes, BLANK_SECTOR) === 0 ? "blank" : "invalid";
  const data = payload.subarray(SECTOR_FIELDS_BYTES);
  return { first: readUint32(payload, 0), count: readUint32(payload, 4), data };
}

/** Where the WAL starts. Older segments are obsolete, and so are earlier records in this segment. */
export interface Head {
  readonly segment: number;
  readonly position: number;
}

export interface CommitHeader {
  /** The position of the commit's first record. */
  readonly position: number;
  readonly head: Head;
  /** N-383: the WAL continues in the next segment, which already exists. */
  readonly endsSegment: boolean;
}

/** The offsets of the header's fields. Items follow the header: a kind byte, a length and the bytes. */
const POSITION_AT = 0;
const HEAD_POSITION_AT = 8;
const HEAD_SEGMENT_AT = 16;
const LENGTH_AT = 20;
const ENDS_AT = 24;
const ITEMS_AT = 25;
const ITEM_HEADER_BYTES = 5;
export const RECORD_ITEM = 1;
export const BODY_ITEM = 2;
export const CHUNK_ITEM = 3;

export interface Commit extends CommitHeader {
  readonly records: readonly Uint8Array[];
  readonly bodies: readonly Uint8Array[];
  /** N-385: each is a digest and its chunk. */
  readonly chunks: readonly Uint8Array[];
}

/** `data` comes from sectors with valid checksums. The results are views of it. */
export function decodeCommit(data: Uint8Array): Commit {
  const view = new DataView(data.buffer, data.byteOffset, data.length);

  const records: Uint8Array[] = [];
  const bodies: Uint8Array[] = [];
  const chunks: Uint8Array[] = [];
  for (let at = ITEMS_AT, length = view.getUint32(LENGTH_AT); at < length;) {
    const end = at + ITEM_HEADER_BYTES + readUint32(data, at + 1);
    const item = data.subarray(at + ITEM_HEADER_BYTES, end);
    if (data[at] === RECORD_ITEM) records.push(item);
    else if (data[at] === BODY_ITEM) bodies.push(item);
    else chunks.push(item);
    at = end;
  }

  return {
    position: Number(view.getBigUint64(POSITION_AT)),
    head: { segment: view.getUint32(HEAD_SEGMENT_AT), position: Number(view.getBigUint64(HEAD_POSITION_AT)) },
    endsSegment: data[ENDS_AT] === 1,
    records,
    bodies,
    chunks,
  };
}

/** Commits up to this size reuse the same two buffers. A larger commit gets its own. */
const REUSED_BYTES = 256 * 1024;

/** Collects the items of the next commit in one buffer. */
export class CommitBuffer {
  private readonly reusedData = new Uint8Array(REUSED_BYTES);
  private readonly reusedSectors = new Uint8Array(REUSED_BYTES);
  private data = this.reusedData;
  private length = ITEMS_AT;

  get isEmpty(): boolean {
    return this.length === ITEMS_AT;
  }

  get sectorCount(): number {
    return Math.ceil(this.length / SECTOR_DATA_BYTES);
  }

  /** Copies the bytes. */
  add(kind: number, bytes: Uint8Array): void {
    const at = this.length;
    this.length += ITEM_HEADER_BYTES + bytes.length;
    if (this.length > this.data.length) {
      const grown = new Uint8Array(2 * this.length);
      grown.set(this.data);
      this.data = grown;
    }
    this.data[at] = kind;
    writeUint32(this.data, at + 1, bytes.length);
    this.data.set(bytes, at + ITEM_HEADER_BYTES);
  }

  /** Empties the buffer and returns the commit's sectors, which stay valid until the next call. */
  take(header: CommitHeader, segment: number, first: number): Uint8Array {
    const { data, length, sectorCount } = this;
    const view = new DataView(data.buffer);
    view.setBigUint64(POSITION_AT, BigInt(header.position));
    view.setBigUint64(HEAD_POSITION_AT, BigInt(header.head.position));
    view.setUint32(HEAD_SEGMENT_AT, header.head.segment);
    view.setUint32(LENGTH_AT, length);
    view.setUint8(ENDS_AT, header.endsSegment ? 1 : 0);

    const size = sectorCount * SECTOR_BYTES;
    const sectors = size > REUSED_BYTES ? new Uint8Array(size) : this.reusedSectors.subarray(0, size);
    sectors.fill(0, size - SECTOR_BYTES);
    for (let i = 0; i < sectorCount; i++) {
      const from = i * SECTOR_DATA_BYTES;
      const payloadAt = i * SECTOR_BYTES + FRAME_HEADER_BYTES;
      writeUint32(sectors, payloadAt, first);
      writeUint32(sectors, payloadAt + 4, sectorCount);
      const part = data.subarray(from, Math.min(length, from + SECTOR_DATA_BYTES));
      sectors.set(part, payloadAt + SECTOR_FIELDS_BYTES);
      sealFrame(sectors, i * SECTOR_BYTES, SECTOR_PAYLOAD_BYTES, seedOf(segment, first + i));
    }

    this.data = this.reusedData;
    this.length = ITEMS_AT;
    return sectors;
  }
}
