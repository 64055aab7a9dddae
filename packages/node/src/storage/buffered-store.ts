import { must } from "@touchmark/core";
import type { PinnedReader, SnapshotStore, StoredEntry, Write } from "@touchmark/engine";
import { checkKeys, STATE_KEYS_END } from "./level-keys.ts";
import type { BufferView, SharedView, WriteBuffer } from "./write-buffer.ts";

/** The part of the write buffer that a flush writes. It stays unchanged until `finishWrite` returns. */
export interface BufferedWrites {
  readonly all: SharedView;
  /** The latest writes to state entries and state metadata, which are also in `all`. */
  readonly ofState: readonly Write[];
}

/** A store whose writes are atomic, and durable when they return. */
export interface DurableStore extends SnapshotStore {
  readonly path: string;
  /** True until the write that `startWrite` began has succeeded or failed. */
  readonly isWriting: boolean;
  /**
   * In the background, syncs files and directories, and then stores the buffered writes and the batch atomically,
   * in that order. Reads do not wait for it, so the written keys must not be read before `finishWrite`.
   */
  startWrite(batch: readonly Write[], syncFirst: readonly string[], buffered?: BufferedWrites): void;
  /** Blocks until that write is durable. Throws if it has failed. */
  finishWrite(): void;
  close(): Promise<void>;
}

export interface PreparedFlush {
  /** The files and directories to sync before the writes. */
  readonly paths: readonly string[];
  /** Record how much of the files is durable. */
  readonly writes: readonly Write[];
}

/** Files that the store's entries point into. */
export interface ReferencedFiles {
  /** `batch` has at least the writes to state entries and state metadata. Their bytes must not be retained. */
  prepareFlush(batch: readonly Write[]): PreparedFlush;
  /** Called once the flush is durable, and before the next one is prepared. */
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
  private files: readonly ReferencedFiles[];
  /** A failed fsync can discard data and then succeed when repeated, so a failed flush is never retried. */
  private failure: { readonly error: unknown } | undefined;
  /** The part of the buffer that the database is writing. It stays in the buffer until it is durable. */
  private flushing: BufferView | undefined;
  /** The callbacks of `whenDurable` that wait for the running flush, and for the next one. */
  private readonly flushingCallbacks: (() => void)[] = [];
  private readonly nextCallbacks: (() => void)[] = [];

  constructor(database: DurableStore, buffer: WriteBuffer, files: readonly ReferencedFiles[]) {
    this.path = database.path;
    this.database = database;
    this.buffer = buffer;
    this.files = files;
  }

  addFiles(files: ReferencedFiles): void {
    this.files = [...this.files, files];
  }

  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  get hasUnflushedWrites(): boolean {
    return !this.hasFailed && !this.buffer.isEmpty;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const buffered = this.buffer.find(this.buffer.view(), key);
    return buffered === undefined ? this.database.get(key) : buffered.value;
  }

  entries(number: number, from?: Uint8Array): Iterable<StoredEntry> {
    this.flush();
    return this.database.entries(number, from);
  }

  /** Starts a flush, and pins the database before the next one starts. Only an earlier read waits for the disk. */
  pin(): PinnedReader {
    let pinned: PinnedReader | undefined;
    this.finishCommit();
    this.whenDurable(() => {
      pinned = this.database.pin();
    });
    this.startFlush();
    const reader = (): PinnedReader => {
      if (pinned === undefined) this.finishCommit();
      return must(pinned, "the pin of a completed flush");
    };
    return { get: (key) => reader().get(key), release: () => reader().release() };
  }

  /** Calls `run` once every earlier write is durable. It starts no flush, and `run` must not write. */
  whenDurable(run: () => void): void {
    if (this.buffer.isEmpty) run();
    else this.nextCallbacks.push(run);
  }

  /** Completes or starts a flush for the callbacks of `whenDurable`, without blocking. True while any still wait. */
  pollFlush(): boolean {
    if (!this.database.isWriting) this.finishCommit();
    if (this.nextCallbacks.length > 0) this.startFlush();
    return this.flushingCallbacks.length + this.nextCallbacks.length > 0;
  }

  /** The batch is visible to all threads when this returns, and durable after the next flush. */
  write(batch: readonly Write[]): void {
    checkKeys(batch);
    if (!this.database.isWriting) this.finishCommit();
    if (this.buffer.append(batch)) return;
    this.finishCommit();
    if (this.buffer.append(batch)) return;
    this.flush();
    if (this.buffer.append(batch)) return;
    this.startCommit(batch);
    this.finishCommit();
  }

  /** Blocks until every earlier write is durable. */
  flush(): void {
    this.finishCommit();
    this.startFlush();
    this.finishCommit();
  }

  /** Starts a flush in the background, unless one is running. A later write or flush throws if it fails. */
  startFlush(): void {
    if (this.database.isWriting) return;
    this.finishCommit();
    if (!this.buffer.isEmpty) this.startCommit([]);
  }

  /** Starts to write the buffer, followed by a batch that is too large for it. */
  private startCommit(oversized: readonly Write[]): void {
    const { buffer } = this;
    const view = buffer.view();

    this.attempt(() => {
      // This thread needs only the state's writes. The database thread reads the others from the buffer.
      const ofState = [...buffer.latestWrites(view, STATE_KEYS_END)];
      const changes = ofState.concat(oversized);
      const prepared = this.files.map((it) => it.prepareFlush(changes));

      const batch = oversized.concat(prepared.flatMap((it) => it.writes));
      const paths = prepared.flatMap((it) => it.paths);
      this.database.startWrite(batch, paths, { all: { memory: buffer.memory, view }, ofState });
    });

    this.flushing = view;
    this.flushingCallbacks.push(...this.nextCallbacks.splice(0));
  }

  private finishCommit(): void {
    const { flushing } = this;
    if (flushing === undefined) return;
    this.attempt(() => this.database.finishWrite());
    this.flushing = undefined;
    this.buffer.startGeneration(flushing);
    for (const it of this.files) it.completeFlush();
    for (const run of this.flushingCallbacks.splice(0)) run();
    if (this.buffer.isEmpty) for (const run of this.nextCallbacks.splice(0)) run();
  }

  private attempt(action: () => void): void {
    if (this.failure !== undefined) throw this.failure.error;
    try {
      action();
    } catch (error) {
      this.failure = { error };
      throw error;
    }
  }
}
