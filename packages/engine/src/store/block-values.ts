import { must } from "@touchmark/core";

/** The memory for the values of recent blocks. It holds those of about 3,000 manufacturing transactions. */
export const RECENT_VALUES_BYTES_MAX: number = 4 * 1024 * 1024;
/** A high estimate of the objects around one block's buffers. */
const BLOCK_OVERHEAD_BYTES = 512;

/**
 * The values that one block wrote, in one buffer. A record refers to its bytes by index, because a view for each
 * record would slow garbage collection, and would retain the buffer for as long as the record is cached.
 */
export class BlockValues {
  readonly memoryBytes: number;
  /** Value `i` starts at `bounds[i]` and ends at `bounds[i + 1]`. */
  #content: { readonly buffer: ArrayBufferLike; readonly bounds: Uint32Array } | undefined;

  constructor(buffer: ArrayBufferLike, bounds: Uint32Array) {
    this.memoryBytes = BLOCK_OVERHEAD_BYTES + buffer.byteLength + bounds.byteLength;
    this.#content = { buffer, bounds };
  }

  /** Undefined after `release`. Earlier results stay valid. */
  at(index: number): Uint8Array | undefined {
    if (this.#content === undefined) return undefined;
    const { buffer, bounds } = this.#content;
    const start = bounds[index] ?? 0;
    return new Uint8Array(buffer, start, (bounds[index + 1] ?? 0) - start);
  }

  release(): void {
    this.#content = undefined;
  }
}

/** Bounds the memory of the blocks' values, by releasing the oldest. */
export class RecentValues {
  readonly #blocks: BlockValues[] = [];
  #memoryBytes = 0;

  add(values: BlockValues): void {
    this.#blocks.push(values);
    this.#memoryBytes += values.memoryBytes;
    while (this.#memoryBytes > RECENT_VALUES_BYTES_MAX) {
      const oldest = must(this.#blocks.shift(), "the values of a block");
      this.#memoryBytes -= oldest.memoryBytes;
      oldest.release();
    }
  }
}
