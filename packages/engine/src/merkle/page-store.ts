/**
 * T-15: where a tree keeps its pages. Pages are only appended, so addresses increase, by about the bytes written.
 * No address is zero.
 */
export interface PageStore {
  /** A lower bound for the address of the next page. */
  readonly end: number;
  /** Copies the page, and returns its address. */
  append(page: Uint32Array): number;
  /**
   * Returns the page at this address, or undefined if it is missing or fails its checksum. The next read may
   * overwrite the result.
   */
  read(address: number): Uint32Array | undefined;
  /** Allows the deletion of earlier pages, unless they are retained. */
  releaseBefore(address: number): void;
  /** Keeps the pages from this address up to the current end, until the returned function is called. */
  retainFrom(address: number): () => void;
  /** Records that a page is unusable or contradicts an entry. Returns the error to throw. */
  damaged(part: "page" | "entry", detail: string): Error;
}

export interface Paging {
  readonly pages: PageStore;
  /** The memory for the loaded pages of one tree. A single operation can exceed it by the pages that it needs. */
  readonly cacheBytes: number;
}
