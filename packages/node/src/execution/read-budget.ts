/**
 * N-73: ends a page once it has decoded enough bytes. The chain readers count their own work, so a page also
 * pays for the records that its filters and access rules read.
 */

export const PAGE_BYTES = 1024 * 1024;
/** For a result that has no cursor, and is marked as incomplete instead. */
export const REPORT_BYTES = 4 * PAGE_BYTES;
/** Each read counts as this many bytes, even if it finds nothing. */
const LOOKUP_BYTES = 256;
/** Reading a byte and verifying its checksum is about this many times faster than decoding it. */
const READ_SPEEDUP = 16;

/** The total of this thread. */
let decodedBytes = 0;

export function countDecoded(bytes: number): void {
  decodedBytes += bytes;
}

export function countRead(bytes: number): void {
  countDecoded(LOOKUP_BYTES + Math.floor(bytes / READ_SPEEDUP));
}

/** The measured code must be synchronous, because the budget would otherwise pay for other requests. */
export class ReadBudget {
  /** Whether `take` has left out an item. */
  hasTruncated = false;
  private left: number;

  constructor(bytes = PAGE_BYTES) {
    this.left = bytes;
  }

  get isSpent(): boolean {
    return this.left <= 0;
  }

  spend<T>(read: () => T): T {
    const before = decodedBytes;
    const result = read();
    this.left -= decodedBytes - before;
    return result;
  }

  /** Yields items until reading and using them has spent the budget. A new budget yields at least one. */
  *take<T>(items: Iterable<T>): Iterable<T> {
    let before = decodedBytes;
    for (const item of items) {
      this.hasTruncated = this.isSpent;
      if (this.hasTruncated) return;
      yield item;
      this.left -= decodedBytes - before;
      before = decodedBytes;
    }
  }
}
