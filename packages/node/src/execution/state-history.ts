/**
 * N-115: records the previous value of each entry that a block changes. The value at an older height is the
 * one recorded at the first change above that height, or the current value if there is none. Only nodes with
 * `storage.history` pay for this, with one read and one write per changed entry.
 */
import type { Height } from "@touchmark/core";
import { SINGLETON_KEY, type Write } from "@touchmark/state";
import type { LevelStore } from "../storage/level-store.ts";
import { type RecordSource, readRecord, recordWrite, tableKey, tables } from "./tables.ts";

export function historyWrites(
  source: RecordSource,
  height: Height,
  changes: readonly Write[],
): readonly Write[] {
  return changes.map(({ key }) => recordWrite(tables.history, { key, height }, source.get(key)));
}

function hasHistory(source: RecordSource): boolean {
  return readRecord(source, tables.earliestState, SINGLETON_KEY) !== undefined;
}

/** Starts the history at this height, unless it has already started. */
export function beginHistory(source: RecordSource, height: Height): readonly Write[] {
  return hasHistory(source) ? [] : [recordWrite(tables.earliestState, SINGLETON_KEY, height)];
}

/** Ends the history. A single block without history would leave a gap. */
export function endHistory(source: RecordSource): readonly Write[] {
  return hasHistory(source) ? [{ key: tableKey(tables.earliestState, SINGLETON_KEY), value: undefined }] : [];
}

/** Deletions per write. */
const DELETE_BATCH_SIZE = 10_000;

/** Deletes a history that has ended, and reclaims its disk space. */
export async function deleteEndedHistory(store: LevelStore): Promise<void> {
  const { number } = tables.history;
  if (hasHistory(store)) return;
  let hasAny = false;
  for (;;) {
    const batch: Write[] = [];
    for (const { key } of store.entries(number)) {
      batch.push({ key, value: undefined });
      if (batch.length === DELETE_BATCH_SIZE) break;
    }
    if (batch.length === 0) break;
    hasAny = true;
    store.write(batch);
  }
  const [from, before] = [number, number + 1].map((it) => Uint8Array.of(it >> 8, it & 255));
  if (hasAny && from !== undefined && before !== undefined) await store.compact(from, before);
}
