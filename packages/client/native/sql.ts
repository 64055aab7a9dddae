/** One asynchronous interface to SQLite and PostgreSQL. Statements use `?` for parameters. */
import type { Sqlite } from "./sqlite.ts";

export type Dialect = "sqlite" | "postgres";
/** Numbers must be integers. Undefined stands for NULL. */
export type SqlValue = string | number | Uint8Array | undefined;
export type Row = Readonly<Record<string, unknown>>;

export interface Sql {
  readonly dialect: Dialect;
  query(statement: string, parameters?: readonly SqlValue[]): Promise<readonly Row[]>;
}

/** PostgreSQL rejects U+0000, which ledger strings may contain, and lone surrogates. One would stop the index. */
export function storable(text: string): string {
  const wellFormed = text.toWellFormed();
  // The index passes every string through here, and `replaceAll` is slow even without a match.
  return wellFormed.includes("\0") ? wellFormed.replaceAll("\0", "\ufffd") : wellFormed;
}

export function toParameter(value: SqlValue): string | bigint | Uint8Array | null {
  if (value instanceof Uint8Array) return value;
  if (typeof value === "string") return storable(value);
  // SQLite would receive a number as a floating-point value.
  return value === undefined ? null : BigInt(value);
}

/** The parameter list for `IN (...)` or `VALUES (...)`. The list must not be empty. */
export function marks(values: readonly unknown[]): string {
  return values.map(() => "?").join(", ");
}

/** A string column. NULL reads as an empty string. */
export function textIn(row: Row, column: string): string {
  return String(row[column] ?? "");
}

/** An integer column. The PostgreSQL driver returns 64-bit integers as strings. */
export function numberIn(row: Row, column: string): number {
  return Number(row[column]);
}

export function sqliteSql(connection: Sqlite): Sql {
  return {
    dialect: "sqlite",
    query: (statement, parameters = []) =>
      new Promise((resolve) => resolve(connection.all(statement, parameters.map(toParameter)))),
  };
}

/** A client or a pool of the `pg` package. */
interface PostgresConnection {
  query(text: string, values: unknown[]): Promise<{ readonly rows: readonly Row[] }>;
}

export function postgresSql(connection: PostgresConnection): Sql {
  return {
    dialect: "postgres",
    async query(statement, parameters = []) {
      let count = 0;
      const text = statement.replaceAll("?", () => `$${++count}`);
      return (await connection.query(text, parameters.map(toParameter))).rows;
    },
  };
}
