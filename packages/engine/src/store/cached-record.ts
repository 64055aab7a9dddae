import { encodeTo, type Schema, type Writer } from "@touchmark/core";
import type { BlockValues } from "./block-values.ts";
import type { Projection } from "./keyspace.ts";
import { encodePooled } from "./pooled-encoding.ts";

export interface RecordFormat {
  readonly value: Schema<unknown>;
  readonly projections?: readonly Projection<unknown>[] | undefined;
}

/**
 * One immutable value of a state entry. The work meter (L-9), the state quota (L-56) and the block's writes share
 * its encoding. Encodings are canonical, so a stored record's length is also the size of its value.
 */
export class CachedRecord {
  readonly value: unknown;
  /** The number of the overlay's write that created this record. Negative for a record that was loaded. */
  readonly writeNumber: number;
  private size: number | undefined;
  private projectedSize: number | undefined;
  private bytes: Uint8Array | undefined;
  private projected: readonly Uint8Array[] | undefined;
  /** The block that wrote this record, and the record's index in it. Its projections follow it. */
  private block: BlockValues | undefined;
  private indexInBlock = 0;

  constructor(value: unknown, size: number | undefined, bytes?: Uint8Array, writeNumber = -1) {
    this.writeNumber = writeNumber;
    this.value = value;
    this.size = size;
    this.bytes = bytes;
  }

  sizeIn(format: RecordFormat): number {
    if (this.size === undefined) {
      this.bytes = encodePooled(format.value, this.value);
      this.size = this.bytes.length;
    }
    return this.size;
  }

  /** L-36: the total size of the projections' values. */
  projectedSizeIn(format: RecordFormat): number {
    this.projectedSize ??= this.projectionsIn(format)?.reduce((sum, it) => sum + it.length, 0) ?? 0;
    return this.projectedSize;
  }

  projectionsIn(format: RecordFormat): readonly Uint8Array[] | undefined {
    this.projected ??= format.projections?.map((it) => it.encode(this.value));
    return this.projected;
  }

  write(writer: Writer, format: RecordFormat): void {
    const start = writer.offset;
    if (this.bytes === undefined) encodeTo(writer, format.value, this.value);
    else writer.append(this.bytes);
    this.size = writer.offset - start;
  }

  markWritten(block: BlockValues, index: number): void {
    this.block = block;
    this.indexInBlock = index;
    this.release();
  }

  /** The bytes that the store has. Undefined for a loaded record, which can be stored in an earlier format (W-32). */
  writtenBytes(format: RecordFormat): Uint8Array | undefined {
    if (this.block === undefined) return undefined;
    // Encoding a record again is faster than reading it from the database.
    return this.block.at(this.indexInBlock) ?? encodePooled(format.value, this.value);
  }

  /** The bytes that the store has for a projection, if a recent block wrote this record. */
  writtenProjection(at: number): Uint8Array | undefined {
    return this.block?.at(this.indexInBlock + 1 + at);
  }

  /** Frees the encodings of a record that has been written or replaced. The sizes stay known. */
  release(): void {
    this.bytes = undefined;
    this.projected = undefined;
  }
}
