/**
 * N-115: what each leaf was before a height changed it. Behind an older height a leaf was what stands at its first change
 * above that height, or what it is now where none came since. So the newest state is written and read as ever, and only a
 * node that keeps this (`storage.history`) pays for it: with one read and one more write for each leaf that changes.
 */
import type { Height } from "@touchmark/core";
import { ONLY_KEY, type Write } from "@touchmark/state";
import type { LevelStore } from "../storage/level-store.ts";
import { keyIn, type RecordSource, recordIn, tables, writeIn } from "./tables.ts";

export function earlierWrites(
  source: RecordSource,
  height: Height,
  changes: readonly Write[],
): readonly Write[] {
  return changes.map(({ key: leaf }) => writeIn(tables.earlier, { leaf, height }, source.get(leaf)));
}

function isBegun(source: RecordSource): boolean {
  return recordIn(source, tables.earliestState, ONLY_KEY) !== undefined;
}

/** From this height on it is kept, if it wasn't before. */
export function beginEarlier(source: RecordSource, height: Height): readonly Write[] {
  return isBegun(source) ? [] : [writeIn(tables.earliestState, ONLY_KEY, height)];
}

/** With a block that isn't kept it has a gap, and is of no use any more. */
export function endEarlier(source: RecordSource): readonly Write[] {
  return isBegun(source) ? [{ key: keyIn(tables.earliestState, ONLY_KEY), value: undefined }] : [];
}

/** So many go in one write. */
const CHUNK = 10_000;

/** Deletes what came to an end, and gives its room back. */
export async function dropEnded(store: LevelStore): Promise<void> {
  const { number } = tables.earlier;
  if (isBegun(store)) return;
  let hasAny = false;
  for (;;) {
    const chunk: Write[] = [];
    for (const { key } of store.entries(number)) {
      chunk.push({ key, value: undefined });
      if (chunk.length === CHUNK) break;
    }
    if (chunk.length === 0) break;
    hasAny = true;
    store.write(chunk);
  }
  const [from, before] = [number, number + 1].map((it) => Uint8Array.of(it >> 8, it & 255));
  if (hasAny && from !== undefined && before !== undefined) await store.compact(from, before);
}
