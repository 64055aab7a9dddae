/** LevelDB's manifest: a log of the table files that were added to the database and removed from it. */
import { closeSync, existsSync, openSync, readFileSync, readSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { compareBytes, must } from "@touchmark/core";
import { corruptFile, FieldReader } from "./encoding.ts";
import { readLog } from "./log.ts";
import { firstIndex } from "./search.ts";

const COMPARATOR = 1;
const LOG_NUMBER = 2;
const COMPACTION_POINTER = 5;
const REMOVED_TABLE = 6;
const ADDED_TABLE = 7;
const FILE_NUMBER_DIGITS = 6;
/** The manifest grows for as long as the database stays open, so it is read in parts. */
const READ_BYTES = 256 * 1_024;

export interface TableFile {
  readonly path: string;
  /** Changes when LevelDB moves the table. */
  level: number;
  readonly size: number;
  readonly smallest: Uint8Array;
  readonly largest: Uint8Array;
}

/** Both ends are inclusive. */
export interface TableRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array | undefined;
}

export function overlaps({ smallest, largest }: TableFile, { from, to }: TableRange): boolean {
  return compareBytes(largest, from) >= 0 && (to === undefined || compareBytes(smallest, to) <= 0);
}

/** The versions of one key can span several tables of a level. */
function compareTables(a: TableFile, b: TableFile): number {
  return compareBytes(a.smallest, b.smallest) || compareBytes(a.largest, b.largest);
}

interface TableListener {
  added?(table: TableFile): void;
  removed(table: TableFile): void;
}

export class Manifest {
  readonly path: string;
  private readonly directory: string;
  private readonly live = new Map<number, TableFile>();
  /** The tables of each level in key order. Built at the first search, and kept up to date from then on. */
  private levels: Map<number, TableFile[]> | undefined;
  private end = 0;
  /** The oldest log whose writes are in no table. */
  private logNumber = 0;

  /** LevelDB starts a new manifest each time it opens the database. This follows the current one. */
  constructor(directory: string) {
    const current = join(directory, "CURRENT");
    const name = /^(MANIFEST-\d+)\n$/.exec(readFileSync(current, "latin1"))?.[1];
    if (name === undefined || statSync(join(directory, name), { throwIfNoEntry: false }) === undefined) {
      throw corruptFile(current, "the file does not name a manifest");
    }
    this.directory = directory;
    this.path = join(directory, name);
  }

  /** The tables that are now part of the database. A table is the same object in every result. */
  tables(): readonly TableFile[] {
    this.update();
    return [...this.live.values()];
  }

  /** Reads the changes since the last call. */
  update(listener?: TableListener): void {
    const { size } = statSync(this.path);
    let upTo = this.end;
    let length = READ_BYTES;
    while (upTo < size) {
      upTo = Math.min(size, this.end + length);
      const { records, end } = readLog(this.readUpTo(upTo), this.path, this.end);
      for (const record of records) this.apply(new FieldReader(record, this.path), listener);
      if (end === this.end) length *= 2;
      this.end = end;
    }
  }

  /**
   * N-402: removes an unfinished last record, and returns whether it did. LevelDB deletes the files that a record
   * replaces only once the record is durable. If one is missing, the record was complete and is now damaged.
   */
  dropTornRecord(): boolean {
    const tables = this.tables().map((it) => it.path);
    const log = join(this.directory, `${`${this.logNumber}`.padStart(FILE_NUMBER_DIGITS, "0")}.log`);
    const isTorn = statSync(this.path).size > this.end && [log, ...tables].every((it) => existsSync(it));
    if (isTorn) truncateSync(this.path, this.end);
    return isTorn;
  }

  /** N-733: the tables that overlap a range, as of the last update. The caller may lower `range.to` meanwhile. */
  *overlapping(range: TableRange): Iterable<TableFile> {
    this.levels ??= Map.groupBy([...this.live.values()].sort(compareTables), (it) => it.level);
    for (const [level, tables] of this.levels) {
      const tableAt = (index: number) => must(tables[index], "a table of the level");
      // Only the few tables of level 0 can overlap each other.
      let at =
        level === 0
          ? 0
          : firstIndex(tables.length, (it) => compareBytes(tableAt(it).largest, range.from) >= 0);
      for (; at < tables.length; at++) {
        if (overlaps(tableAt(at), range)) yield tableAt(at);
        else if (level > 0) break;
      }
    }
  }

  private readUpTo(size: number): Uint8Array {
    const bytes = new Uint8Array(size - this.end);
    const fd = openSync(this.path, "r");
    try {
      return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, this.end));
    } finally {
      closeSync(fd);
    }
  }

  private apply(edit: FieldReader, listener: TableListener | undefined): void {
    const removed = new Set<number>();
    while (!edit.isDone) {
      const tag = edit.varint();
      // Every field starts with an integer: a length, a level or the field's whole value.
      const first = edit.varint();
      if (tag === COMPARATOR) edit.take(first);
      else if (tag === LOG_NUMBER) this.logNumber = first;
      else if (tag === COMPACTION_POINTER) edit.take(edit.varint());
      else if (tag === REMOVED_TABLE) removed.add(edit.varint());
      // A table that moves to another level is removed and then added again.
      else if (tag === ADDED_TABLE) removed.delete(this.add(first, edit, listener));
    }
    for (const number of removed) {
      const table = this.live.get(number);
      if (table === undefined) continue;
      this.live.delete(number);
      this.removeFromLevel(table);
      listener?.removed(table);
    }
  }

  private add(level: number, edit: FieldReader, listener: TableListener | undefined): number {
    const number = edit.varint();
    const table = {
      // `join` would take most of the time to read a large manifest.
      path: `${this.directory}/${String(number).padStart(FILE_NUMBER_DIGITS, "0")}.ldb`,
      level,
      size: edit.varint(),
      smallest: edit.key(edit.varint()),
      largest: edit.key(edit.varint()),
    };
    const moved = this.live.get(number);
    if (moved === undefined) {
      this.live.set(number, table);
      listener?.added?.(table);
    } else {
      this.removeFromLevel(moved);
      moved.level = level;
    }
    this.addToLevel(moved ?? table);
    return number;
  }

  private addToLevel(table: TableFile): void {
    if (this.levels === undefined) return;
    const tables = this.levels.getOrInsert(table.level, []);
    const at = firstIndex(tables.length, (it) => compareTables(must(tables[it], "a table"), table) > 0);
    tables.splice(at, 0, table);
  }

  private removeFromLevel(table: TableFile): void {
    const tables = this.levels?.get(table.level);
    tables?.splice(tables.indexOf(table), 1);
  }
}
