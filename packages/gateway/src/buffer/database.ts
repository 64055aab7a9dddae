/** The SQLite files of a gateway's buffer. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync, type SQLInputValue, type SQLOutputValue } from "node:sqlite";
import { type InputError, inputErrorFrom } from "@touchmark/client";

export const DATABASE_FILE = "buffer.db";
const LOCK_FILE = "lock.db";
const FORMAT_VERSION = 1;
/** `production gateway retry` and `production gateway discard` write while the gateway runs. */
const BUSY_TIMEOUT_MS = 10_000;
const SQLITE_BUSY = 5;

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

/** Reads the columns of a result row by type. */
export class Row {
  private readonly columns: Readonly<Record<string, SQLOutputValue>>;

  constructor(columns: Readonly<Record<string, SQLOutputValue>>) {
    this.columns = columns;
  }

  has(name: string): boolean {
    return this.columns[name] !== null;
  }

  text(name: string): string {
    const value = this.columns[name];
    return typeof value === "string" ? value : wrongType(name);
  }

  bigint(name: string): bigint {
    const value = this.columns[name];
    return typeof value === "bigint" ? value : wrongType(name);
  }

  number(name: string): number {
    return Number(this.bigint(name));
  }

  bytes(name: string): Uint8Array {
    const value = this.columns[name];
    return value instanceof Uint8Array ? value : wrongType(name);
  }
}

function wrongType(column: string): never {
  throw new Error(`the buffer's column ${column} has an unexpected type`);
}

function unusable(directory: string, error: unknown): InputError {
  return inputErrorFrom(
    error,
    `cannot open the buffer in ${directory}: ${error instanceof Error ? error.message : error}`,
    "Check `buffer.directory`, its permissions and the free disk space.",
  );
}

function openFile(directory: string, name: string): DatabaseSync {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return new DatabaseSync(join(directory, name));
}

/** The operating system releases this lock when the process ends, even after `kill -9`. */
export function lockBuffer(directory: string): { release(): void } {
  let lock: DatabaseSync | undefined;
  try {
    lock = openFile(directory, LOCK_FILE);
    lock.exec("BEGIN EXCLUSIVE");
    return { release: () => lock?.close() };
  } catch (error) {
    lock?.close();
    if (!(error instanceof Error && "errcode" in error && error.errcode === SQLITE_BUSY))
      throw unusable(directory, error);
    throw inputErrorFrom(
      error,
      `another gateway is using the buffer in ${directory}`,
      "Stop it first. Each machine needs its own `buffer.directory`.",
    );
  }
}

export class Database {
  private readonly sqlite: DatabaseSync;
  private readonly statements = new Map<string, ReturnType<DatabaseSync["prepare"]>>();

  constructor(directory: string) {
    try {
      this.sqlite = openFile(directory, DATABASE_FILE);
      // With `synchronous = FULL`, a committed transaction also survives a power failure.
      this.sqlite.exec(
        `PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL`,
      );
      const version = this.get("PRAGMA user_version")?.number("user_version") ?? 0;
      if (version > FORMAT_VERSION) throw new Error("it was written by a newer release");
      if (version < FORMAT_VERSION) this.transaction(() => this.sqlite.exec(SCHEMA));
    } catch (error) {
      throw unusable(directory, error);
    }
  }

  /** Returns the number of rows that the statement changed. */
  run(sql: string, ...values: readonly SQLInputValue[]): number {
    return Number(this.statement(sql).run(...values).changes);
  }

  all(sql: string, ...values: readonly SQLInputValue[]): readonly Row[] {
    return this.statement(sql)
      .all(...values)
      .map((it) => new Row(it));
  }

  get(sql: string, ...values: readonly SQLInputValue[]): Row | undefined {
    return this.all(sql, ...values)[0];
  }

  /** Inside another transaction, `body` becomes part of it. */
  transaction<T>(body: () => T): T {
    if (this.sqlite.isTransaction) return body();
    this.sqlite.exec("BEGIN IMMEDIATE");
    try {
      const result = body();
      this.sqlite.exec("COMMIT");
      return result;
    } catch (error) {
      // SQLite has already rolled back after some errors, such as a full disk.
      if (this.sqlite.isTransaction) this.sqlite.exec("ROLLBACK");
      throw error;
    }
  }

  setting(name: string): string | undefined {
    return this.get("SELECT value FROM settings WHERE name = ?", name)?.text("value");
  }

  /** Undefined removes the setting. */
  setSetting(name: string, value: string | undefined): void {
    // An idle gateway must not write to the disk every second.
    if (value === this.setting(name)) return;
    if (value === undefined) this.run("DELETE FROM settings WHERE name = ?", name);
    else this.run("INSERT OR REPLACE INTO settings VALUES (?, ?)", name, value);
  }

  close(): void {
    this.sqlite.close();
  }

  private statement(sql: string) {
    const statement = this.statements.get(sql) ?? this.sqlite.prepare(sql);
    statement.setReadBigInts(true);
    this.statements.set(sql, statement);
    return statement;
  }
}
