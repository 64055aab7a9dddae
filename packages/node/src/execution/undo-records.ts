/** N-453, N-731: what a node needs to return to the states before its last blocks. */
import { defaultParams } from "@touchmark/consensus";
import { bytesToKey, Height } from "@touchmark/core";
import { previousValue, type Write } from "@touchmark/engine";
import {
  type RecordSource,
  readRecord,
  recordWrite,
  tableKey,
  tables,
  UNDO_CHUNK_ENTRIES,
} from "./tables.ts";

/** P-6: a replica accepts votes only for this many heights above its last final one. */
export const UNDO_HEIGHTS = 2 * defaultParams(1).window;

/** Records the values that a block replaces, and deletes the oldest height. Call before storing the changes. */
export function undoWrites(
  source: RecordSource,
  height: Height,
  changes: readonly Write[],
): readonly Write[] {
  const records: Write[] = [];
  for (let start = 0; start < changes.length; start += UNDO_CHUNK_ENTRIES) {
    const changed = changes.slice(start, start + UNDO_CHUNK_ENTRIES);
    const previous = changed.map((write) => ({ key: write.key, value: previousValue(source, write) }));
    records.push(recordWrite(tables.undo, { height, chunk: records.length }, previous));
  }

  // Before a rollback, another program may have executed this height and changed more entries.
  const leftOver = deletions(source, height, records.length);
  const expired = height > UNDO_HEIGHTS ? deletions(source, Height.of(height - UNDO_HEIGHTS), 0) : [];
  return [...records, ...leftOver, ...expired];
}

/**
 * An earlier state needs the lists of recent transactions that have expired since. Records the lists that expire
 * at this height, and returns those that no undo record needs any more.
 */
export function postponeExpiry(
  source: RecordSource,
  height: Height,
  expired: readonly Height[],
): { readonly writes: readonly Write[]; readonly deletable: readonly Height[] } {
  const removal = (at: Height): Write => ({ key: tableKey(tables.expiredLists, at), value: undefined });

  // Before a rollback, another program may have written a record for this height.
  const record = expired.length > 0 ? recordWrite(tables.expiredLists, height, expired) : removal(height);
  if (height <= UNDO_HEIGHTS) return { writes: [record], deletable: [] };

  const oldest = Height.of(height - UNDO_HEIGHTS);
  const deletable = readRecord(source, tables.expiredLists, oldest) ?? [];
  return { writes: [record, removal(oldest)], deletable };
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
function readUndoWrites(source: RecordSource, height: Height): readonly Write[] | undefined {
  const writes: Write[] = [];
  for (let chunk = 0; ; chunk++) {
    const previous = readRecord(source, tables.undo, { height, chunk });
    if (previous === undefined) return chunk === 0 ? undefined : writes;
    writes.push(...previous);
  }
}

/** The values at height `to` of the entries that changed up to the height `from`. Undefined if a record is missing. */
export function readValuesAt(
  source: RecordSource,
  to: Height,
  from: Height,
): ReadonlyMap<string, Write> | undefined {
  // The oldest record of a key has its value at `to`, so it comes last.
  const values = new Map<string, Write>();
  for (let later = from; later > to; later = Height.of(later - 1)) {
    const previous = readUndoWrites(source, later);
    if (previous === undefined) return undefined;

    for (const entry of previous) values.set(bytesToKey(entry.key), entry);
  }
  return values;
}
