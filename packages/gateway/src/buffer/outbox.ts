import { equalEntries, hasEntries, type RunEntries, type RunOutbox, type RunStore } from "@touchmark/client";
import { bytesOf } from "@touchmark/client/native";
import type { Database } from "./database.ts";

function entriesOf(database: Database, name: string): RunEntries {
  const rows = database.all("SELECT key, fingerprint, bytes FROM outbox WHERE name = ?", [name]);
  return rows.map((row) => [
    String(row["key"]),
    { fingerprint: String(row["fingerprint"]), bytes: bytesOf(row["bytes"]) },
  ]);
}

/** Holds signed transactions before they are sent. */
export function openOutbox(database: Database, name: string): RunOutbox {
  const read = (key: string) => {
    const row = database.get("SELECT fingerprint, bytes FROM outbox WHERE name = ? AND key = ?", [name, key]);
    return row && { fingerprint: String(row["fingerprint"]), bytes: bytesOf(row["bytes"]) };
  };
  return {
    get: async (key) => read(key),
    entries: () => entriesOf(database, name),
    replace: async (key, previous, { fingerprint, bytes }, required = []) =>
      database.transaction(() => {
        const isUnchanged = hasEntries(read, [[key, previous], ...required]);
        if (isUnchanged) {
          database.run("INSERT OR REPLACE INTO outbox VALUES (?, ?, ?, ?)", [name, key, fingerprint, bytes]);
        }
        return isUnchanged;
      }),
  };
}

export function removeOutbox(database: Database, name: string): void {
  database.run("DELETE FROM outbox WHERE name = ?", [name]);
}

export function runStore(database: Database): RunStore {
  return {
    open: (name) => openOutbox(database, name),
    remove: async (name, expected) =>
      database.transaction(() => {
        if (equalEntries(entriesOf(database, name), expected)) removeOutbox(database, name);
      }),
  };
}
