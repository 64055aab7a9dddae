/**
 * The SQL database behind the index. Statements run on SQLite and PostgreSQL. A short statement uses `?` for its
 * parameters. A longer one uses `:name`, with `queryNamed` or `bindNamed`.
 */

import {
  marks,
  type Row,
  type Sql,
  type SqlFragment,
  type SqlValue,
  storable,
} from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";

export {
  bindNamed,
  type Dialect,
  marks,
  type NamedValues,
  numberIn,
  queryNamed,
  type Row,
  type Sql,
  type SqlValue,
  textIn,
  toParameter,
} from "@touchmark/client/native";

export type Condition = SqlFragment;

export interface Database extends AsyncDisposable {
  /** The connection for transactions. The caller must not run two at once. */
  readonly writer: Sql;
  /** Sees committed data only. */
  readonly reader: Sql;
  /** Like `reader`, but ends a statement that does too much work. */
  readonly limitedReader: Sql;
  close(): Promise<void>;
}

/** The message of the error with which `limitedReader` ends a statement. Only its text crosses threads. */
export const TOO_MANY_ROWS = "the statement examines too many rows";

/** Both databases accept at least 32,766 parameters in a statement. */
const ROWS_PER_STATEMENT = 500;
/** A statement with this many rows is short enough to stay prepared. */
const SQLITE_ROWS_PER_INSERT = 16;

export function allOf(conditions: readonly Condition[]): Condition {
  return [["1 = 1", ...conditions.map(([it]) => it)].join(" AND "), ...conditions.flatMap(([, ...it]) => it)];
}

/** The named parameter for `IN (:name)`. The list must not be empty. */
export function listOf(values: readonly SqlValue[]): SqlFragment {
  return [marks(values), ...values];
}

/** Each statement keeps its own order and limit, so it can read the start of one range of an index. */
export function unionOf(selects: readonly Condition[]): Condition {
  const union = selects.map(([it]) => `SELECT * FROM (${it}) part`).join(" UNION ");
  return [union, ...selects.flatMap(([, ...it]) => it)];
}

function* chunksOf<T>(items: readonly T[], size = ROWS_PER_STATEMENT): Iterable<readonly T[]> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size);
}

type Statement = readonly [text: string, parameters: readonly SqlValue[]];
type NewRows = readonly Readonly<Record<string, SqlValue>>[];

function valuesOf(rows: NewRows, columns: readonly string[]): readonly SqlValue[] {
  const values: SqlValue[] = [];
  for (const row of rows) for (const it of columns) values.push(row[it]);
  return values;
}

/** A failure discards the whole transaction. With OR FAIL, SQLite keeps no journal to undo one statement. */
function* sqliteInserts(table: string, columns: readonly string[], rows: NewRows): Iterable<Statement> {
  const start = `INSERT OR FAIL INTO ${table} (${columns.join(", ")})`;
  const values = `(${marks(columns)})`;
  const many = `${start} VALUES ${new Array(SQLITE_ROWS_PER_INSERT).fill(values).join(", ")}`;
  // A statement for each size of the last chunk would overflow the cache of prepared statements.
  for (const chunk of chunksOf(rows, SQLITE_ROWS_PER_INSERT)) {
    if (chunk.length === SQLITE_ROWS_PER_INSERT) yield [many, valuesOf(chunk, columns)];
    else for (const row of chunk) yield [`${start} VALUES ${values}`, valuesOf([row], columns)];
  }
}

/** It takes the value from `this`, because `JSON.stringify` has already converted a `Buffer`. */
function toJsonValue(this: Row, key: string): unknown {
  const value = this[key];
  if (value instanceof Uint8Array) return `\\x${bytesToHex(value)}`;
  return typeof value === "string" ? storable(value) : value;
}

/** One JSON parameter costs the driver and the server less than a parameter for each value. */
function* postgresInserts(table: string, columns: readonly string[], rows: NewRows): Iterable<Statement> {
  const names = columns.join(", ");
  const statement = `INSERT INTO ${table} (${names}) SELECT ${names} FROM json_populate_recordset(NULL::${table}, ?)`;
  for (const chunk of chunksOf(rows)) yield [statement, [JSON.stringify(chunk, toJsonValue)]];
}

/** Inserts rows that all have the same columns. Returns the rows of a RETURNING clause in `suffix`. */
export async function insert(sql: Sql, table: string, rows: NewRows, suffix = ""): Promise<readonly Row[]> {
  if (rows.length === 0) return [];
  const returned: Row[] = [];
  const insertsOf = sql.dialect === "sqlite" ? sqliteInserts : postgresInserts;
  for (const [statement, parameters] of insertsOf(table, Object.keys(rows[0] ?? {}), rows)) {
    returned.push(...(await sql.query(`${statement} ${suffix}`, parameters)));
  }
  return returned;
}

/** Sets the other columns of the stored rows that have the same `id`. The rows must all have the same columns. */
export async function update(sql: Sql, table: string, rows: NewRows): Promise<void> {
  const columns = Object.keys(rows[0] ?? {}).filter((it) => it !== "id");
  if (sql.dialect === "sqlite") {
    const statement = `UPDATE OR FAIL ${table} SET (${columns.join(", ")}) = (${marks(columns)}) WHERE id = ?`;
    for (const row of rows) await sql.query(statement, valuesOf([row], [...columns, "id"]));
    return;
  }
  const statement = `UPDATE ${table} SET ${columns.map((it) => `${it} = given.${it}`).join(", ")}
    FROM json_populate_recordset(NULL::${table}, ?) given WHERE ${table}.id = given.id`;
  for (const chunk of chunksOf(rows)) await sql.query(statement, [JSON.stringify(chunk, toJsonValue)]);
}

/** Runs a statement whose only parameter is the list in `IN (?)`, for a list of any length. */
export async function queryEach(
  sql: Sql,
  statement: string,
  values: readonly SqlValue[],
): Promise<readonly Row[]> {
  const results: (readonly Row[])[] = [];
  for (const chunk of chunksOf(values)) {
    results.push(await sql.query(statement.replace("?", marks(chunk)), chunk));
  }
  return results.flat();
}
