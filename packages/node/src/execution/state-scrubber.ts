/** T-17: compares the stored entries with the Merkle tree, in small steps between blocks. */
import { randomBytes, randomInt } from "node:crypto";
import { compareBytes, concatBytes, DIGEST_BYTES } from "@touchmark/core";
import type { Catalog, StateStore } from "@touchmark/engine";
import type { DurableStore } from "../storage/buffered-store.ts";

const STEP_ENTRIES = 128;
/** Keys are listed in larger groups, because each listing is a request to the database thread. */
const LISTED_KEYS = 4_096;

/**
 * One pass over the state. Each step throws if it finds damage, and needs a tree without a speculative block.
 * A pass starts at a random place, so that a node that often restarts still checks everything.
 */
export function* scrubState(
  catalog: Catalog,
  state: StateStore,
  database: DurableStore,
): Generator<undefined, undefined> {
  const parts = new Set([checkLeaves(state), checkEntries(catalog, state, database)]);
  while (parts.size > 0) {
    for (const part of parts) if (part.next().done === true) parts.delete(part);
    yield;
  }
}

/** Finds damaged pages, and entries that are missing or changed. */
function* checkLeaves({ commitment, store }: StateStore): Generator<undefined> {
  const start = randomBytes(DIGEST_BYTES);
  let from: Uint8Array = start;
  for (let wraps = 0; wraps === 0 || (wraps === 1 && compareBytes(from, start) < 0);) {
    const { leaves, next } = commitment.tree.subtreeAt(from, STEP_ENTRIES);
    commitment.entriesOf(leaves, store);
    if (next === undefined) wraps++;
    from = next ?? new Uint8Array(DIGEST_BYTES);
    yield;
  }
}

/** Finds entries that the tree does not have. */
function* checkEntries(
  catalog: Catalog,
  { reader }: StateStore,
  database: DurableStore,
): Generator<undefined> {
  const first = randomInt(catalog.keyspaceNumbers.length);
  for (const number of [
    ...catalog.keyspaceNumbers.slice(first),
    ...catalog.keyspaceNumbers.slice(0, first),
  ]) {
    let from: Uint8Array | undefined;
    do {
      // A listing would wait for the running flush.
      while (database.isWriting) yield;
      const keys: Uint8Array[] = [];
      for (const { key } of database.entries(number, from)) if (keys.push(key) === LISTED_KEYS) break;
      const last = keys[LISTED_KEYS - 1];
      from = last && concatBytes(last, Uint8Array.of(0));
      do {
        yield;
        for (const key of keys.splice(0, STEP_ENTRIES)) reader.get(key);
      } while (keys.length > 0);
    } while (from !== undefined);
  }
}
