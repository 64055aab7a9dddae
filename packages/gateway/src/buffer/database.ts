/** The SQLite files of a gateway's buffer. */

import { join } from "node:path";
import { InputError, inputErrorFrom } from "@touchmark/client";
import { createDirectory, Sqlite, tryLock } from "@touchmark/client/native";
import { assert, Nanos } from "@touchmark/core";

export const DATABASE_FILE = "buffer.db";
const LOCK_FILE = "lock.db";
const FORMAT_VERSION = 1;
/** `production gateway retry` and `production gateway discard` write while the gateway runs. */
const BUSY_TIMEOUT_MS = 10_000;
/** With `synchronous = FULL`, a committed transaction also survives a power failure. */
const SETUP = `PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL`;

const SCHEMA = `
  CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;
  CREATE TABLE problems (source TEXT PRIMARY KEY, text TEXT NOT NULL) STRICT;
  CREATE TABLE samples (
    id INTEGER PRIMARY KEY, series TEXT NOT NULL, line TEXT NOT NULL, UNIQUE (series, line)
  ) STRICT;
  CREATE TABLE events (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    series TEXT NOT NULL, starts INTEGER NOT NULL, ends INTEGER NOT NULL, tag TEXT NOT NULL,
    status TEXT NOT NULL, size INTEGER NOT NULL, reason TEXT, job BLOB, retries INTEGER NOT NULL DEFAULT 0,
    body TEXT NOT NULL, telemetry BLOB,
    UNIQUE (series, starts, tag)
  ) STRICT;
  CREATE INDEX events_by_status ON events (status, id, size);
  CREATE TABLE queue_size (id INTEGER PRIMARY KEY, bytes INTEGER NOT NULL) STRICT;
  INSERT OR REPLACE INTO queue_size
    SELECT 1, coalesce(sum(size), 0) FROM events WHERE status IN ('pending', 'refused');
  CREATE TRIGGER event_added AFTER INSERT ON events WHEN NEW.status = 'pending'
    BEGIN UPDATE queue_size SET bytes = bytes + NEW.size; END;
  CREATE TRIGGER event_finished AFTER UPDATE OF status ON events
    WHEN OLD.status IN ('pending', 'refused') AND NEW.status NOT IN ('pending', 'refused')
    BEGIN UPDATE queue_size SET bytes = bytes - OLD.size; END;
  CREATE TABLE outbox (
    name TEXT NOT NULL, key TEXT NOT NULL, fingerprint TEXT NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (name, key)
  ) STRICT;
  CREATE TABLE malformed (
    id INTEGER PRIMARY KEY AUTOINCREMENT, input TEXT NOT NULL, time INTEGER NOT NULL,
    reason TEXT NOT NULL, data BLOB NOT NULL
  ) STRICT;
  PRAGMA user_version = ${FORMAT_VERSION};`;

export function nanosOf(column: unknown): Nanos {
  assert(typeof column === "bigint", "the buffer is damaged: a column does not hold a time");
  return Nanos.of(column);
}

export function lockBuffer(directory: string): Disposable {
  const lock = tryLock(join(directory, LOCK_FILE));
  if (lock !== undefined) return lock;
  throw new InputError(
    `another gateway is using the buffer in ${directory}`,
    "Stop it first. Each machine needs its own `buffer.directory`.",
  );
}

export class Database extends Sqlite {
  static open(directory: string): Database {
    try {
      createDirectory(directory);
      const database = new Database(join(directory, DATABASE_FILE), { setup: SETUP, readBigInts: true });
      const version = Number(database.get("PRAGMA user_version")?.["user_version"]);
      if (version > FORMAT_VERSION) throw new Error("it was written by a newer release");
      if (version < FORMAT_VERSION) database.transaction(() => database.define(SCHEMA));
      return database;
    } catch (error) {
      throw inputErrorFrom(
        error,
        `cannot open the buffer in ${directory}: ${error instanceof Error ? error.message : error}`,
        "Check `buffer.directory`, its permissions and the free disk space.",
      );
    }
  }

  setting(name: string): string | undefined {
    return this.get("SELECT value FROM settings WHERE name = ?", [name])?.["value"]?.toString();
  }

  /** Undefined removes the setting. */
  setSetting(name: string, value: string | undefined): void {
    // An idle gateway must not write to the disk every second.
    if (value === this.setting(name)) return;
    if (value === undefined) this.run("DELETE FROM settings WHERE name = ?", [name]);
    else this.run("INSERT OR REPLACE INTO settings VALUES (?, ?)", [name, value]);
  }
}
