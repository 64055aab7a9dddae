/** The SQLite connection that the gateway, the integration server and the node's services use. */
import { DatabaseSync, type SQLInputValue, type SQLOutputValue, type StatementSync } from "node:sqlite";
import { assert } from "@touchmark/core";

export type SqliteRow = Readonly<Record<string, SQLOutputValue>>;
export type SqliteParameters = readonly SQLInputValue[];

interface SqliteOptions {
  /** Statements that run first, such as pragmas. If one fails, the connection is closed. */
  readonly setup?: string;
  readonly readOnly?: boolean;
  /** Reads integers as `bigint`, which times in nanoseconds need. */
  readonly readBigInts?: boolean;
}

const PREPARED_MAX = 256;
/** Longer statements have long lists of parameters. They take much memory and rarely repeat. */
const PREPARED_LENGTH_MAX = 1_024;

export function bytesOf(column: unknown): Uint8Array {
  assert(column instanceof Uint8Array, "the database is damaged: a column does not hold a BLOB");
  return column;
}

export class Sqlite {
  private readonly connection: DatabaseSync;
  private readonly readBigInts: boolean;
  private readonly prepared = new Map<string, StatementSync>();

  constructor(path: string, { setup = "", readOnly = false, readBigInts = false }: SqliteOptions) {
    this.connection = new DatabaseSync(path, { readOnly });
    this.readBigInts = readBigInts;
    try {
      // Without this, a commit on macOS can stay in the drive's cache. Other systems ignore it.
      this.define("PRAGMA fullfsync = ON");
      this.define(setup);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Runs several statements, such as `CREATE TABLE IF NOT EXISTS`. */
  define(statements: string): void {
    this.connection.exec(statements);
  }

  /** Defines an SQL function. An error that it throws ends the statement. */
  defineFunction(name: string, run: (...values: unknown[]) => number): void {
    this.connection.function(name, { varargs: true }, run);
  }

  all(statement: string, parameters: SqliteParameters = []): readonly SqliteRow[] {
    return this.prepare(statement).all(...parameters);
  }

  get(statement: string, parameters: SqliteParameters = []): SqliteRow | undefined {
    return this.prepare(statement).get(...parameters);
  }

  /** Returns the number of changed rows. */
  run(statement: string, parameters: SqliteParameters = []): number {
    return Number(this.prepare(statement).run(...parameters).changes);
  }

  /** `change` must be synchronous. Inside another transaction, it becomes part of that one. */
  transaction<T>(change: () => T): T {
    if (this.connection.isTransaction) return change();
    this.connection.exec("BEGIN IMMEDIATE");
    try {
      const result = change();
      this.connection.exec("COMMIT");
      return result;
    } finally {
      // SQLite has already rolled back after some errors, such as a full disk.
      if (this.connection.isTransaction) this.connection.exec("ROLLBACK");
    }
  }

  close(): void {
    this.connection.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  private prepare(text: string): StatementSync {
    const cached = this.prepared.get(text);
    if (cached !== undefined) return cached;
    const statement = this.connection.prepare(text);
    statement.setReadBigInts(this.readBigInts);
    if (this.prepared.size === PREPARED_MAX) this.prepared.clear();
    if (text.length <= PREPARED_LENGTH_MAX) this.prepared.set(text, statement);
    return statement;
  }
}
