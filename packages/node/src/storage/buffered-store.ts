import type { PinnedReader, SnapshotStore, StoredEntry, Write } from "@touchmark/state";
import type { WriteBuffer } from "./write-buffer.ts";

/** A store whose writes are atomic, and durable when they return. */
export interface DurableStore extends SnapshotStore {
  readonly path: string;
  close(): Promise<void>;
}

/** Files that the store's entries point into. */
export interface ReferencedFiles {
  /** Makes the files durable. Returns the writes that record how much of them is durable. */
  prepareFlush(): readonly Write[];
  /** Called once those writes are durable. */
  completeFlush(): void;
}

/**
 * N-392: collects writes in a write buffer, and flushes them to the database in one durable batch. The
 * database never receives an unsynced write, so a power failure leaves it exactly as it was at some flush.
 */
export class BufferedStore implements SnapshotStore {
  readonly path: string;
  private readonly database: DurableStore;
  private readonly buffer: WriteBuffer;
  private readonly files: readonly ReferencedFiles[];
  /** A failed fsync can discard data and then succeed when repeated, so a failed flush is never retried. */
  private failure: { readonly error: unknown } | undefined;

  constructor(database: DurableStore, buffer: WriteBuffer, files: readonly ReferencedFiles[]) {
    this.path = database.path;
    this.database = database;
    this.buffer = buffer;
    this.files = files;
  }

  get hasUnflushedWrites(): boolean {
    return this.failure === undefined && !this.buffer.isEmpty;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const buffered = this.buffer.find(this.buffer.view(), key);
    return buffered === undefined ? this.database.get(key) : buffered.value;
  }

  entries(number: number, from?: Uint8Array): Iterable<StoredEntry> {
    this.flush();
    return this.database.entries(number, from);
  }

  pin(): PinnedReader {
    this.flush();
    return this.database.pin();
  }

  /** The batch is visible to all threads when this returns, and durable after the next flush. */
  write(batch: readonly Write[]): void {
    if (this.buffer.append(batch)) return;
    this.flush();
    if (!this.buffer.append(batch)) this.commit(batch);
  }

  flush(): void {
    if (!this.buffer.isEmpty) this.commit(this.buffer.latestWrites());
  }

  private commit(batch: readonly Write[]): void {
    if (this.failure !== undefined) throw this.failure.error;
    try {
      this.database.write(batch.concat(this.files.flatMap((it) => it.prepareFlush())));
    } catch (error) {
      this.failure = { error };
      throw error;
    }
    this.buffer.startGeneration();
    for (const it of this.files) it.completeFlush();
  }
}
