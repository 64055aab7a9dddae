import type { Writer } from "@touchmark/core";
import type { Keyspace } from "./keyspace.ts";
import { encodePooled } from "./pooled-encoding.ts";

export type RecordFormat = Pick<Keyspace<unknown, unknown>, "value" | "projections">;

/**
 * One immutable value of a state entry. The work meter (L-9), the state quota (L-56) and the block's writes share
 * its encoding. Encodings are canonical, so a stored record's length is also the size of its value.
 */
export class CachedRecord {
  readonly value: unknown;
  /**
   * Whether a block has written this record, so that the store has exactly its encoding. A record that was loaded
   * can be stored in an earlier format (W-32).
   */
  isWritten = false;
  private size: number | undefined;
  private projectedSize: number | undefined;
  private bytes: Uint8Array | undefined;
  private projected: readonly Uint8Array[] | undefined;

  constructor(value: unknown, size: number | undefined, bytes?: Uint8Array) {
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
    if (this.bytes === undefined) format.value.write(writer, this.value);
    else writer.append(this.bytes);
    this.size = writer.offset - start;
    this.isWritten = true;
  }

  /** Frees the encodings of a record that has been written or replaced. The sizes stay known. */
  release(): void {
    this.bytes = undefined;
    this.projected = undefined;
  }
}
