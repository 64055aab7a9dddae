/** The server's SQLite database. Commands can use it while the server runs. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync, type SQLInputValue, type SQLOutputValue, type StatementSync } from "node:sqlite";
import { inputErrorFrom } from "@touchmark/client";

export type Row = Readonly<Record<string, SQLOutputValue>>;
export type Parameters = readonly SQLInputValue[];

/** How long a write waits for another process's write. */
const BUSY_TIMEOUT_MS = 10_000;
const PREPARED_MAX = 256;
const OWNER_ONLY = 0o700;

export class Database {
  private readonly connection: DatabaseSync;
  private readonly prepared = new Map<string, StatementSync>();

  constructor(directory: string, fileName = "integrations.sqlite") {
    // The database holds private events and webhook secrets.
    mkdirSync(directory, { recursive: true, mode: OWNER_ONLY });
    this.connection = new DatabaseSync(join(directory, fileName), { timeout: BUSY_TIMEOUT_MS });
    this.connection.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA foreign_keys = ON");
    this.connection.exec("PRAGMA secure_delete = ON");
  }

  /** Runs several statements, such as `CREATE TABLE IF NOT EXISTS`. */
  define(statements: string): void {
    this.connection.exec(statements);
  }

  all(statement: string, parameters: Parameters = []): readonly Row[] {
    return this.prepare(statement).all(...parameters);
  }

  get(statement: string, parameters: Parameters = []): Row | undefined {
    return this.prepare(statement).get(...parameters);
  }

  /** Returns the number of changed rows. */
  run(statement: string, parameters: Parameters = []): number {
    return Number(this.prepare(statement).run(...parameters).changes);
  }

  /** The changes are durable when this returns. `change` must be synchronous. */
  transaction<T>(change: () => T): T {
    if (this.connection.isTransaction) return change();
    this.connection.exec("BEGIN IMMEDIATE");
    try {
      const result = change();
      this.connection.exec("COMMIT");
      return result;
    } finally {
      if (this.connection.isTransaction) this.connection.exec("ROLLBACK");
    }
  }

  /** Deleted personal data stays in the write-ahead log until this is called, outside a transaction. */
  eraseDeleted(): void {
    this.connection.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  }

  close(): void {
    this.connection.close();
  }

  private prepare(text: string): StatementSync {
    const statement = this.prepared.get(text) ?? this.connection.prepare(text);
    if (this.prepared.size === PREPARED_MAX) this.prepared.clear();
    this.prepared.set(text, statement);
    return statement;
  }
}

/** Keeps a second server out of the directory. The operating system releases the lock if the process dies. */
export function lockDirectory(directory: string): { release(): void } {
  const lock = new DatabaseSync(join(directory, "server.lock"));
  try {
    lock.exec("BEGIN EXCLUSIVE");
  } catch (cause) {
    lock.close();
    throw inputErrorFrom(
      cause,
      `another integration server is using ${directory}`,
      "Stop the other server, or set `data` to another directory.",
    );
  }
  return { release: () => lock.close() };
}
