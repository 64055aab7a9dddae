import { offHeapCopier } from "@touchmark/core";
import type { StoredEntry } from "@touchmark/engine";
import { checkedValue } from "./level-checksum.ts";
import { RangeChecker } from "./level-files/range-checker.ts";
import { attachLevel, type Database, FIRST_DATA_KEY, toPlainBytes } from "./level-handle.ts";
import { toStoreError } from "./level-protocol.ts";

const offHeap = offHeapCopier();

export type LevelSnapshot = ReturnType<Database["snapshot"]>;

export interface KeyRange {
  readonly gt?: Uint8Array;
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
  readonly lte?: Uint8Array;
  readonly limit: number;
  readonly reverse?: boolean;
  readonly snapshot?: LevelSnapshot | undefined;
}

export interface LevelReaderOptions {
  /**
   * N-401: also verify the table blocks behind each read, which costs about 0.1 ms per table. Without this, a
   * damaged table can make an entry look absent or older than it is. The default is true.
   */
  readonly checksTables?: boolean;
}

/** N-400, N-409: checked reads of the chain database, from any thread. Damage throws `STORE_CORRUPT`. */
export class LevelReader {
  readonly path: string;
  private readonly db: Database;
  private readonly tables: RangeChecker | undefined;

  constructor(db: Database, path: string, { checksTables = true }: LevelReaderOptions = {}) {
    this.db = db;
    this.path = path;
    this.tables = checksTables ? new RangeChecker(path) : undefined;
  }

  static async attach(path: string, options?: LevelReaderOptions): Promise<LevelReader> {
    const db = await attachLevel(path);
    try {
      return new LevelReader(db, path, options);
    } catch (error) {
      await db.close();
      throw toStoreError(path, error);
    }
  }

  get(key: Uint8Array, snapshot?: LevelSnapshot): Uint8Array | undefined {
    try {
      this.tables?.check(key, key);
      const copy = offHeap(key);
      const stored = snapshot === undefined ? this.db.getSync(copy) : this.db.getSync(copy, { snapshot });
      return stored && checkedValue(copy, stored, this.path);
    } catch (error) {
      throw toStoreError(this.path, error);
    }
  }

  async range(range: KeyRange): Promise<readonly StoredEntry[]> {
    const from = range.gte ?? range.gt ?? FIRST_DATA_KEY;
    const to = range.lte ?? range.lt;
    try {
      if (range.reverse !== true) this.tables?.checkStart(from, to, range.limit);
      const found = await this.db.iterator(range.gt === undefined ? { ...range, gte: from } : range).all();
      const entries = found.map(([key, stored]) => {
        return { key: toPlainBytes(key), value: checkedValue(key, stored, this.path) };
      });
      // A full page depends only on the keys up to its last one.
      const last = entries.length === range.limit ? entries.at(-1)?.key : undefined;
      if (range.reverse === true) this.tables?.check(last ?? from, to);
      else this.tables?.check(from, last ?? to);
      return entries;
    } catch (error) {
      throw toStoreError(this.path, error);
    }
  }

  /** A point-in-time view. The caller closes it. */
  snapshot(): LevelSnapshot {
    return this.db.snapshot();
  }

  close(): Promise<void> {
    return this.db.close();
  }
}
