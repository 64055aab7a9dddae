/** The steps and secrets of tasks, in the shared database. */
import { equalEntries, hasEntries, type OutboxEntry, type RunStore } from "@touchmark/client";
import { bytesOf, type Row, type Sql, textIn } from "@touchmark/client/native";
import { SECRETS_OUTBOX } from "@touchmark/tasks/internal";
import type { SharedDatabase } from "./shared-database.ts";

export const RUN_ENTRIES_TABLE = `CREATE TABLE IF NOT EXISTS run_entries (
  name TEXT NOT NULL, key TEXT NOT NULL, fingerprint TEXT NOT NULL, bytes BYTEA NOT NULL, request TEXT,
  PRIMARY KEY (name, key));
  CREATE INDEX IF NOT EXISTS run_entries_request ON run_entries (request)`;

/** The request that the runs belong to. Both methods run inside the transaction of a change, and throw to prevent it. */
export interface RunOwner {
  readonly id: string;
  beforeChange(sql: Sql): Promise<void>;
  beforeStore(sql: Sql, key: string, entry: OutboxEntry): Promise<void>;
}

function entryOf(row: Row): OutboxEntry {
  return { fingerprint: textIn(row, "fingerprint"), bytes: new Uint8Array(bytesOf(row["bytes"])) };
}

async function readEntry(sql: Sql, name: string, key: string): Promise<OutboxEntry | undefined> {
  const [row] = await sql.query("SELECT * FROM run_entries WHERE name = ? AND key = ?", [name, key]);
  return row && entryOf(row);
}

async function readEntries(sql: Sql, name: string) {
  const rows = await sql.query("SELECT * FROM run_entries WHERE name = ?", [name]);
  return rows.map((it) => [textIn(it, "key"), entryOf(it)] as const);
}

export function sharedRunStore(shared: SharedDatabase, owner?: RunOwner): RunStore {
  return {
    open: (name) => ({
      get: (key) => readEntry(shared, name, key),
      entries: () => readEntries(shared, name),
      replace: (key, previous, entry, required = []) =>
        shared.transaction(async (sql) => {
          await owner?.beforeChange(sql);
          const stored = new Map<string, OutboxEntry | undefined>(
            required.length > 0 ? await readEntries(sql, name) : [[key, await readEntry(sql, name, key)]],
          );
          if (!hasEntries((it) => stored.get(it), [[key, previous], ...required])) return false;
          await owner?.beforeStore(sql, key, entry);
          await sql.query(
            `INSERT INTO run_entries VALUES (?, ?, ?, ?, ?)
             ON CONFLICT (name, key) DO UPDATE SET fingerprint = excluded.fingerprint, bytes = excluded.bytes`,
            // A secret, such as a bid's salt, outlives the request that made it.
            [name, key, entry.fingerprint, entry.bytes, name === SECRETS_OUTBOX ? undefined : owner?.id],
          );
          return true;
        }),
    }),
    remove: (name, expected) =>
      shared.transaction(async (sql) => {
        await owner?.beforeChange(sql);
        if (equalEntries(await readEntries(sql, name), expected)) {
          await sql.query("DELETE FROM run_entries WHERE name = ?", [name]);
        }
      }),
  };
}
