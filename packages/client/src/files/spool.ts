/** N-197: temporary storage for the stored bytes of files in transit. */
import { blobSource, type FileSource } from "./file-source.ts";

/** Names are safe to use as file names. An encrypted file is spooled only as ciphertext. */
export interface Spool {
  read(name: string): Promise<FileSource | undefined>;
  /** Resolves once the bytes are durable. If the stream fails, the bytes before the failure stay. */
  append(name: string, bytes: AsyncIterable<Uint8Array>): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
}

/** A spool for callers that handle small files and do not resume after a restart. */
export function memorySpool(): Spool {
  const entries = new Map<string, Uint8Array<ArrayBuffer>[]>();
  return {
    read(name) {
      const chunks = entries.get(name);
      return Promise.resolve(chunks && blobSource(new Blob(chunks)));
    },
    async append(name, bytes) {
      const chunks = entries.get(name) ?? [];
      entries.set(name, chunks);
      for await (const chunk of bytes) chunks.push(new Uint8Array(chunk));
    },
    rename(from, to) {
      entries.set(to, entries.get(from) ?? []);
      entries.delete(from);
      return Promise.resolve();
    },
    remove(name) {
      entries.delete(name);
      return Promise.resolve();
    },
  };
}
