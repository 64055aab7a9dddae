import type { Outbox } from "@touchmark/client";
import { equalBytes } from "@touchmark/core";
import type { Database } from "./database.ts";

/** Holds signed transactions before they are sent. */
export function openOutbox(database: Database, name: string): Outbox {
  const read = (key: string) => {
    const row = database.get("SELECT fingerprint, bytes FROM outbox WHERE name = ? AND key = ?", name, key);
    return row && { fingerprint: row.text("fingerprint"), bytes: row.bytes("bytes") };
  };
  return {
    get: async (key) => read(key),
    replace: async (key, previous, { fingerprint, bytes }) =>
      database.transaction(() => {
        const current = read(key);
        const isUnchanged =
          current && previous ? equalBytes(current.bytes, previous.bytes) : current === previous;
        if (isUnchanged)
          database.run("INSERT OR REPLACE INTO outbox VALUES (?, ?, ?, ?)", name, key, fingerprint, bytes);
        return isUnchanged;
      }),
  };
}

export function removeOutbox(database: Database, name: string): void {
  database.run("DELETE FROM outbox WHERE name = ?", name);
}
