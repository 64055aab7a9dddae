/** N-391: reads a database from any thread, including the writes that are not flushed yet. */
import { compareBytes, equalBytes } from "@touchmark/core";
import type { Reader, StoredEntry, Write } from "@touchmark/engine";
import { LevelReader, type LevelReaderOptions, type LevelSnapshot } from "./level-reader.ts";
import { type BufferView, type KeyRange, WriteBuffer } from "./write-buffer.ts";

/** The database and the write buffer at one moment. */
interface Moment {
  readonly snapshot: LevelSnapshot;
  readonly view: BufferView;
}

export interface ScanOptions {
  readonly limit: number;
  readonly reverse?: boolean;
}

export class LiveDatabase {
  readonly path: string;
  private readonly db: LevelReader;
  private readonly buffer: WriteBuffer;

  private constructor(path: string, db: LevelReader) {
    this.path = path;
    this.db = db;
    // Without a writer in this process, the buffer stays empty.
    this.buffer = WriteBuffer.sharedFor(path) ?? WriteBuffer.create();
  }

  static async open(path: string, options?: LevelReaderOptions): Promise<LiveDatabase> {
    return new LiveDatabase(path, await LevelReader.attach(path, options));
  }

  get(key: Uint8Array): Uint8Array | undefined {
    for (;;) {
      const view = this.buffer.view();
      const buffered = this.buffer.find(view, key);
      if (this.buffer.isValid(view)) return buffered === undefined ? this.db.get(key) : buffered.value;
    }
  }

  /** Runs `use` on the entries of one moment. Runs it again if it was so slow that this moment is gone. */
  withSnapshot<T>(use: (get: Reader["get"]) => T): T {
    for (;;) {
      const { snapshot, view } = this.now();
      try {
        const result = use((key) => {
          const buffered = this.buffer.find(view, key);
          return buffered === undefined ? this.db.get(key, snapshot) : buffered.value;
        });
        if (this.buffer.isValid(view)) return result;
      } catch (error) {
        if (this.buffer.isValid(view)) throw error;
      } finally {
        void snapshot.close();
      }
    }
  }

  /** The entries of a range at one moment, in key order. */
  async scan(range: KeyRange, { limit, reverse = false }: ScanOptions): Promise<readonly StoredEntry[]> {
    for (;;) {
      const { snapshot, view } = this.now();
      try {
        const buffered = this.buffer.inRange(view, range);
        if (!this.buffer.isValid(view)) continue;
        const deletions = buffered.filter((it) => it.value === undefined).length;
        const stored = await this.db.range({
          gte: range.first,
          lte: range.last,
          limit: limit + deletions,
          reverse,
          snapshot,
        });
        return merge(buffered, stored, reverse).slice(0, limit);
      } finally {
        void snapshot.close();
      }
    }
  }

  close(): Promise<void> {
    return this.db.close();
  }

  /**
   * The snapshot has every write that precedes the view's generation. If it already has a part of that
   * generation, the view includes that part, because its end is read after the snapshot is taken.
   */
  private now(): Moment {
    for (;;) {
      const { generation } = this.buffer;
      const snapshot = this.db.snapshot();
      const view = this.buffer.view(generation);
      if (this.buffer.generation === generation) return { snapshot, view };
      void snapshot.close();
    }
  }
}

function merge(buffered: readonly Write[], stored: readonly StoredEntry[], reverse: boolean) {
  if (buffered.length === 0) return stored;
  // The sort is stable, so a buffered write precedes the stored entry that it replaces.
  const all = [...buffered, ...stored].sort((a, b) => (reverse ? -1 : 1) * compareBytes(a.key, b.key));
  return all.flatMap(({ key, value }, i): readonly StoredEntry[] => {
    const previous = all[i - 1];
    const isReplaced = previous !== undefined && equalBytes(previous.key, key);
    return value === undefined || isReplaced ? [] : [{ key, value }];
  });
}
