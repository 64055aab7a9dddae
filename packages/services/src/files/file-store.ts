import type { ByteRange, Chunks, Content } from "./content.ts";

/** N-180: holds complete files by content. It verifies nothing. Every method throws if the storage fails. */
export interface FileStore {
  /** False also if the stored size is wrong. */
  has(content: Content): Promise<boolean>;
  /** Ends early if the copy is short or missing. */
  read(content: Content, range: ByteRange): Chunks;
  /** Moves a local file into the store, atomically and durably. It replaces an existing copy. */
  add(content: Content, path: string): Promise<void>;
  /** Does nothing if there is no copy. */
  remove(content: Content): Promise<void>;
  /** In order of digest. Skips anything that the store did not write. */
  list(): AsyncIterable<Content>;
}
