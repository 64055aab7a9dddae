/** LevelDB's manifest: a log of the table files that were added to the database and removed from it. */
import { closeSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { corruptFile, FieldReader } from "./encoding.ts";
import { readLog } from "./log.ts";

const [COMPARATOR, COMPACTION_POINTER, REMOVED_TABLE, ADDED_TABLE] = [1, 5, 6, 7];
const FILE_NUMBER_DIGITS = 6;

export interface TableFile {
  readonly path: string;
  /** The level at which the table was created. It can move to a higher one. */
  readonly level: number;
  readonly size: number;
  readonly smallest: Uint8Array;
  readonly largest: Uint8Array;
}

export class Manifest {
  readonly path: string;
  private readonly directory: string;
  private readonly live = new Map<number, TableFile>();
  private readonly onRemoved: ((table: TableFile) => void) | undefined;
  private end = 0;

  /** LevelDB starts a new manifest each time it opens the database. This follows the current one. */
  constructor(directory: string, onRemoved?: (table: TableFile) => void) {
    const current = join(directory, "CURRENT");
    const name = /^(MANIFEST-\d+)\n$/.exec(readFileSync(current, "latin1"))?.[1];
    if (name === undefined || statSync(join(directory, name), { throwIfNoEntry: false }) === undefined)
      throw corruptFile(current, "the file does not name a manifest");
    this.directory = directory;
    this.onRemoved = onRemoved;
    this.path = join(directory, name);
  }

  /** The tables that are now part of the database. A table is the same object in every result. */
  tables(): readonly TableFile[] {
    const { size } = statSync(this.path);
    if (size > this.end) {
      const { records, end } = readLog(this.readUpTo(size), this.path, this.end);
      for (const record of records) this.apply(new FieldReader(record, this.path));
      this.end = end;
    }
    return [...this.live.values()];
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

  private apply(edit: FieldReader): void {
    const removed = new Set<number>();
    while (!edit.isDone) {
      const tag = edit.varint();
      // Every field starts with an integer: a length, a level or the field's whole value.
      const first = edit.varint();
      if (tag === COMPARATOR) edit.take(first);
      else if (tag === COMPACTION_POINTER) edit.take(edit.varint());
      else if (tag === REMOVED_TABLE) removed.add(edit.varint());
      // A table that moves to another level is removed and then added again.
      else if (tag === ADDED_TABLE) removed.delete(this.add(first, edit));
    }
    for (const number of removed) {
      const table = this.live.get(number);
      this.live.delete(number);
      if (table !== undefined) this.onRemoved?.(table);
    }
  }

  private add(level: number, edit: FieldReader): number {
    const number = edit.varint();
    const table = {
      path: join(this.directory, `${String(number).padStart(FILE_NUMBER_DIGITS, "0")}.ldb`),
      level,
      size: edit.varint(),
      smallest: edit.key(edit.varint()),
      largest: edit.key(edit.varint()),
    };
    if (!this.live.has(number)) this.live.set(number, table);
    return number;
  }
}
