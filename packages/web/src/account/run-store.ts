/** Keeps signed steps and secrets, such as a sealed bid's salt, across reloads. */

import {
  equalEntries,
  hasEntries,
  type OutboxEntry,
  type RunEntries,
  type RunStore,
} from "@touchmark/client";
import { DURABLE, database, startingWith } from "./database.ts";

interface EntryTable {
  getAllKeys(range: IDBKeyRange): Promise<[owner: string, name: string, key: string][]>;
  getAll(range: IDBKeyRange): Promise<OutboxEntry[]>;
}

async function entriesIn(table: EntryTable, range: IDBKeyRange): Promise<RunEntries> {
  const [keys, entries] = await Promise.all([table.getAllKeys(range), table.getAll(range)]);
  return keys.flatMap(([, , key], at) => {
    const entry = entries[at];
    return entry === undefined ? [] : [[key, entry] as const];
  });
}

/** Each change compares and writes in one transaction, which makes it atomic across tabs. */
export function runStore(owner: string): RunStore {
  return {
    open: (name) => ({
      async get(key) {
        const db = await database();
        return await db.get("entries", [owner, name, key]);
      },
      async entries() {
        const db = await database();
        return await entriesIn(db.transaction("entries").store, startingWith(owner, name));
      },
      async replace(key, previous, entry, required = []) {
        const { store, done } = (await database()).transaction("entries", "readwrite", DURABLE);
        const stored = new Map(await entriesIn(store, startingWith(owner, name)));
        const isUnchanged = hasEntries((it) => stored.get(it), [[key, previous], ...required]);
        const write = isUnchanged ? store.put(entry, [owner, name, key]) : undefined;
        await Promise.all([write, done]);
        return isUnchanged;
      },
    }),
    async remove(name, expected) {
      const { store, done } = (await database()).transaction("entries", "readwrite");
      const range = startingWith(owner, name);
      const isUnchanged = equalEntries(await entriesIn(store, range), expected);
      const deletion = isUnchanged ? store.delete(range) : undefined;
      await Promise.all([deletion, done]);
    },
  };
}
