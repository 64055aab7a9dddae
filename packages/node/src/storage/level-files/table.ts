/**
 * LevelDB's table format: data blocks, then a Bloom filter block, a meta-index block, an index block and a
 * footer. Each block ends with its compression type and a checksum.
 */
import { openSync, readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { byteAt, bytesToHex, compareBytes, concatBytes } from "@touchmark/core";
import type { StoredEntry, Write } from "@touchmark/engine";
import {
  corruptFile,
  FieldReader,
  KEY_SUFFIX_BYTES,
  maskedCrc32c,
  uncompress,
  viewOfBytes,
} from "./encoding.ts";
import type { TableFile } from "./manifest.ts";
import { firstIndex } from "./search.ts";

const FOOTER_BYTES = 48;
const MAGIC = "57fb808b247547db";
const MAGIC_BYTES = 8;
const TRAILER_BYTES = 5;
const OFFSET_BYTES = 4;
const SNAPPY = 1;
/** The type of an entry that is not a deletion. */
export const VALUE_TYPE = 1;

/** One version of a key. The highest sequence number is the newest. */
export interface EntryVersion extends Write {
  readonly sequence: number;
}

export type FileOnDisk = Pick<TableFile, "path" | "size">;

interface BlockHandle {
  readonly offset: number;
  readonly size: number;
}

interface IndexEntry extends BlockHandle {
  /** At least the block's last key, and at most the next block's first key. */
  readonly key: Uint8Array;
}

/** Returns undefined if the file does not exist, as happens when a compaction has just replaced it. */
export function openTable({ path }: FileOnDisk): number | undefined {
  try {
    return openSync(path, "r");
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw error;
  }
}

/** Reused by all reads, because most blocks are only checksummed and then dropped. */
let scratch = new Uint8Array();

/** The verified index of a table file. Every method reads the file again. */
export class TableIndex {
  private readonly table: FileOnDisk;
  readonly blockCount: number;
  /** Decoded on demand, because a read in a large database seldom finds the index cached. */
  private readonly index: Uint8Array;
  /** Where the filter, the indexes and the footer start. */
  private readonly metadataAt: number;
  private readonly metadataChecksum: number;

  /** Throws if the footer, an index or the filter is damaged. */
  constructor(table: FileOnDisk, fd: number) {
    this.table = table;
    const footer = this.read(fd, table.size - FOOTER_BYTES, FOOTER_BYTES);
    if (bytesToHex(footer.subarray(-MAGIC_BYTES)) !== MAGIC) throw corruptFile(table.path, "invalid footer");
    const handles = new FieldReader(footer, table.path);
    const metaIndex = readHandle(handles);
    const index = readHandle(handles);
    const filters = this.readEntries(fd, metaIndex).map((it) =>
      readHandle(new FieldReader(it.value, table.path)),
    );
    for (const filter of filters) this.readBlock(fd, filter);
    this.index = this.readContents(fd, index);
    this.blockCount = wordFromEnd(this.index, 1);
    this.metadataAt = (filters[0] ?? metaIndex).offset;
    this.metadataChecksum = this.checksumMetadata(fd);
  }

  /** Much faster than the constructor's check, because `zlib.crc32` is native code. */
  checkMetadata(fd: number): void {
    if (this.checksumMetadata(fd) !== this.metadataChecksum) {
      throw corruptFile(this.table.path, "checksum mismatch in the index or the filter");
    }
  }

  checkBlock(fd: number, block: number): void {
    this.readBlock(fd, this.entryOf(block));
  }

  versions(fd: number, block: number): readonly EntryVersion[] {
    return this.readEntries(fd, this.entryOf(block)).map((stored) => {
      const fields = new FieldReader(stored.key, this.table.path);
      const key = fields.take(stored.key.length - KEY_SUFFIX_BYTES);
      const value = fields.fixed(1) === VALUE_TYPE ? stored.value : undefined;
      return { key, value, sequence: fields.fixed(KEY_SUFFIX_BYTES - 1) };
    });
  }

  /** An upper bound for the keys of a block. Undefined if the table has no such block. */
  lastKeyOf(block: number): Uint8Array | undefined {
    return block < this.blockCount ? this.entryOf(block).key : undefined;
  }

  /** The first and last block that can hold keys from `from` to `to`, inclusive. */
  blocksBetween(from: Uint8Array, to: Uint8Array | undefined): readonly [number, number] {
    const first = this.search((key) => compareBytes(key, from) >= 0);
    const isAfter = (key: Uint8Array) => to !== undefined && compareBytes(key, to) > 0;
    const bound = this.lastKeyOf(first);
    // Most ranges are one key, and end in their first block.
    const last = bound !== undefined && isAfter(bound) ? first : this.search(isAfter);
    return [first, Math.min(last, this.blockCount - 1)];
  }

  private search(isAfter: (key: Uint8Array) => boolean): number {
    return firstIndex(this.blockCount, (block) => isAfter(this.entryOf(block).key));
  }

  private checksumMetadata(fd: number): number {
    return crc32(this.read(fd, this.metadataAt, this.table.size - this.metadataAt));
  }

  /** An index block ends with the offset of every entry, and its keys share no prefixes. */
  private entryOf(block: number): IndexEntry {
    const fields = new FieldReader(this.index, this.table.path);
    fields.offset = wordFromEnd(this.index, 1 + this.blockCount - block);
    const [, keyLength] = [fields.varint(), fields.varint(), fields.varint()];
    return { key: fields.key(keyLength), offset: fields.varint(), size: fields.varint() };
  }

  private readContents(fd: number, handle: BlockHandle): Uint8Array {
    const stored = this.readBlock(fd, handle);
    const contents = stored.slice(0, handle.size);
    return byteAt(stored, handle.size) === SNAPPY ? uncompress(contents, this.table.path) : contents;
  }

  private readEntries(fd: number, handle: BlockHandle): readonly StoredEntry[] {
    const block = this.readContents(fd, handle);
    const restarts = wordFromEnd(block, 1);
    const fields = new FieldReader(block.subarray(0, -OFFSET_BYTES * (restarts + 1)), this.table.path);
    const entries: StoredEntry[] = [];
    for (let key: Uint8Array = new Uint8Array(); !fields.isDone;) {
      // Each key omits the prefix that it shares with the previous one.
      const shared = fields.varint();
      const unshared = fields.varint();
      const valueLength = fields.varint();
      key =
        shared === 0 ? fields.take(unshared) : concatBytes(key.subarray(0, shared), fields.take(unshared));
      entries.push({ key, value: fields.take(valueLength) });
    }
    return entries;
  }

  private readBlock(fd: number, { offset, size }: BlockHandle): Uint8Array {
    const stored = this.read(fd, offset, size + TRAILER_BYTES);
    if (maskedCrc32c(stored.subarray(0, size + 1)) !== viewOfBytes(stored).getUint32(size + 1, true)) {
      throw corruptFile(this.table.path, `checksum mismatch in the block at byte ${offset}`);
    }
    return stored;
  }

  /** The result is valid until the next read. */
  private read(fd: number, offset: number, length: number): Uint8Array {
    const { path, size } = this.table;
    if (offset < 0 || !(offset + length <= size)) throw corruptFile(path, "a block lies outside the file");
    if (scratch.length < length) scratch = new Uint8Array(length);
    if (readSync(fd, scratch, 0, length, offset) < length) throw corruptFile(path, "the file is truncated");
    return scratch.subarray(0, length);
  }
}

/** A block ends with a list of offsets and then their number, which is word 1. */
function wordFromEnd(block: Uint8Array, word: number): number {
  const at = block.length - OFFSET_BYTES * word;
  let value = 0;
  for (let byte = OFFSET_BYTES - 1; byte >= 0; byte--) value = value * 256 + byteAt(block, at + byte);
  return value;
}

function readHandle(fields: FieldReader): BlockHandle {
  return { offset: fields.varint(), size: fields.varint() };
}
