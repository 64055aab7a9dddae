/** N-453: the previous values of the entries that a channel's last blocks changed. */
import { defaultParams } from "@touchmark/consensus";
import { Height } from "@touchmark/core";
import type { Write } from "@touchmark/engine";
import {
  type RecordSource,
  readRecord,
  recordWrite,
  tableKey,
  tables,
  UNDO_CHUNK_ENTRIES,
} from "./tables.ts";

/** P-6: a replica accepts votes only for this many heights above its last final one. */
const UNDO_HEIGHTS = 2 * defaultParams(1).window;

/** Records the values that a block replaces, and deletes the oldest height. Call before storing the changes. */
export function undoWrites(
  source: RecordSource,
  height: Height,
  changes: readonly Write[],
): readonly Write[] {
  const records: Write[] = [];
  for (let start = 0; start < changes.length; start += UNDO_CHUNK_ENTRIES) {
    const changed = changes.slice(start, start + UNDO_CHUNK_ENTRIES);
    const previous = changed.map(({ key }) => ({ key, value: source.get(key) }));
    records.push(recordWrite(tables.undo, { height, chunk: records.length }, previous));
  }

  // Before a rollback, another program may have executed this height and changed more entries.
  const leftOver = deletions(source, height, records.length);
  const expired = height > UNDO_HEIGHTS ? deletions(source, Height.of(height - UNDO_HEIGHTS), 0) : [];
  return [...records, ...leftOver, ...expired];
}

function deletions(source: RecordSource, height: Height, firstChunk: number): readonly Write[] {
  const writes: Write[] = [];
  for (let chunk = firstChunk; ; chunk++) {
    const key = tableKey(tables.undo, { height, chunk });
    if (source.get(key) === undefined) return writes;
    writes.push({ key, value: undefined });
  }
}

/** The writes that undo a block. Undefined if they are not stored, since every block changes the ledger head. */
export function readUndoWrites(source: RecordSource, height: Height): readonly Write[] | undefined {
  const writes: Write[] = [];
  for (let chunk = 0; ; chunk++) {
    const previous = readRecord(source, tables.undo, { height, chunk });
    if (previous === undefined) return chunk === 0 ? undefined : writes;
    writes.push(...previous);
  }
}
