/** Turns the entries that a block changed into the block's writes. */
import { byteAt, compareBytes, encodeEach, equalBytes, must, Writer } from "@touchmark/core";
import { BlockValues, type RecentValues } from "./block-values.ts";
import { BlockWrite } from "./block-write.ts";
import type { CachedRecord, RecordFormat } from "./cached-record.ts";
import type { KeyTable } from "./key-table.ts";
import { numberOfKey, projectedKey } from "./keyspace.ts";
import type { Reader, Write } from "./store.ts";

export interface Change {
  readonly space: RecordFormat;
  /** The entry's store key is at `index` in `keys`. */
  readonly keys: KeyTable;
  readonly index: number;
  /** Undefined if the entry was removed. */
  readonly record: CachedRecord | undefined;
  /** The record before the block. Undefined for a new entry, which has no projections in the store. */
  readonly original: CachedRecord | undefined;
}

/** Reused for every block. */
const VALUES = new Writer();

/**
 * The writes in ascending key order, including those to projections (L-36). `reader` is the old state, and `recent`
 * receives the new values.
 */
export function encodeChanges(
  changes: readonly Change[],
  reader: Pick<Reader, "get">,
  recent: RecentValues,
): readonly Write[] {
  const keys = encodeEach(changes, (writer, it) => it.keys.write(writer, it.index));
  const values = encodeValues(changes);

  const byKeyspace = new Map<number, Write[]>();
  const add = (write: Write): void => {
    const number = numberOfKey(write.key);
    const writes = byKeyspace.get(number);
    if (writes === undefined) byKeyspace.set(number, [write]);
    else writes.push(write);
  };

  changes.forEach(({ space, record, original }, i) => {
    const key = must(keys[i], "an encoded key");
    add(new BlockWrite(key, record?.writtenBytes(space), original, space));

    space.projections?.forEach((projection, at) => {
      const target = projectedKey(projection, key);
      const value = record?.writtenProjection(at);
      const stored = original && (original.writtenProjection(at) ?? reader.get(target));
      if (!isSameValue(stored, value)) add(new BlockWrite(target, value, stored, space));
    });
  });

  // This comes last, because it releases the values of a very large block at once.
  recent.add(values);
  return inKeyOrder(byKeyspace);
}

/** Encodes each record followed by its projections, and gives the record its index. */
function encodeValues(changes: readonly Change[]): BlockValues {
  const bounds = [0];
  VALUES.reset();
  for (const { space, record } of changes) {
    if (record === undefined) continue;
    record.write(VALUES, space);
    bounds.push(VALUES.offset);
    for (const projection of record.projectionsIn(space) ?? []) {
      VALUES.append(projection);
      bounds.push(VALUES.offset);
    }
  }

  const values = new BlockValues(VALUES.finish().buffer, new Uint32Array(bounds));
  let index = 0;
  for (const { space, record } of changes) {
    if (record === undefined) continue;
    record.markWritten(values, index);
    index += 1 + (space.projections?.length ?? 0);
  }
  return values;
}

function inKeyOrder(byKeyspace: ReadonlyMap<number, Write[]>): readonly Write[] {
  const sorted: Write[] = [];
  // The keyspace number is also the key prefix.
  for (const [, writes] of [...byKeyspace].sort(([a], [b]) => a - b)) {
    for (const write of presort(writes).sort((a, b) => compareBytes(a.key, b.key))) sorted.push(write);
  }
  return sorted;
}

function isSameValue(stored: Uint8Array | undefined, value: Uint8Array | undefined): boolean {
  return stored === undefined || value === undefined ? stored === value : equalBytes(stored, value);
}

/** Fewer writes are faster to sort with the comparator alone. */
const PRESORT_MIN = 16;
/** The most keys for which a four-byte key prefix and the key's index fit exactly in one double. */
const PRESORT_MAX = 0x10_0000;

/**
 * Sorts numerically by the four bytes after the keys' common prefix. That is ten times faster than comparing
 * keys, and leaves the final sort almost nothing to do.
 */
function presort(writes: Write[]): Write[] {
  if (writes.length < PRESORT_MIN || writes.length > PRESORT_MAX) return writes;
  const first = must(writes[0], "a write").key;
  const shared = writes.reduce((max, { key }) => sharedLength(first, key, max), first.length);
  const ranks = new Float64Array(writes.length);
  writes.forEach(({ key }, i) => {
    ranks[i] = rankOf(key, shared) * PRESORT_MAX + i;
  });
  ranks.sort();
  return writes.map((_, i) => must(writes[(ranks[i] ?? 0) % PRESORT_MAX], "a write"));
}

function sharedLength(a: Uint8Array, b: Uint8Array, max: number): number {
  let length = 0;
  while (length < max && a[length] === b[length]) length++;
  return length;
}

/** Four bytes as a big-endian number, zero-padded if the key is shorter. */
function rankOf(key: Uint8Array, from: number): number {
  let rank = 0;
  for (let i = from; i < from + 4; i++) rank = rank * 256 + byteAt(key, i);
  return rank;
}
