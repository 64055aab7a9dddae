/** The database that all replicas of a server share. Its statements must run on both SQLite and PostgreSQL. */
import { inputErrorFrom } from "@touchmark/client";
import { postgresSql, type Sql, sqliteSql } from "@touchmark/client/native";
import pLimit from "p-limit";
import type { Pool as PostgresPool } from "pg";
import { Database } from "./database.ts";
import { HttpError } from "./http-error.ts";
import type { ServerSettings } from "./settings.ts";

export interface SharedDatabase extends Sql, AsyncDisposable {
  /** Transactions run one at a time across all replicas. `change` must wait for nothing but its own `sql`. */
  transaction<T>(change: (sql: Sql) => Promise<T>): Promise<T>;
  /** Runs several statements, such as `CREATE TABLE IF NOT EXISTS`. */
  define(statements: string): Promise<void>;
  close(): Promise<void>;
}

/** An arbitrary key for the advisory lock that orders the transactions. */
const TRANSACTION_LOCK = 0x74_6d_6a_6c;
const CONNECTIONS_MAX = 8;
const TIMEOUT_MS = 20_000;
/** PostgreSQL then disconnects a replica that has paused while it holds the lock. */
const IDLE_TRANSACTION_MS = 5_000;

function unavailable(cause: unknown): never {
  const detail = "The server's database is unavailable. Repeat the same request later.";
  throw Object.assign(new HttpError(503, "DATABASE_UNAVAILABLE", detail), { cause });
}

function withHttpErrors({ dialect, query }: Sql): Sql {
  return { dialect, query: (...statement) => query(...statement).catch(unavailable) };
}

async function transact<T>(sql: Sql, begin: string, change: (sql: Sql) => Promise<T>): Promise<T> {
  try {
    await sql.query(begin);
    const result = await change(sql);
    await sql.query("COMMIT");
    return result;
  } catch (error) {
    // After some errors, the database has already ended the transaction.
    await sql.query("ROLLBACK").catch(() => undefined);
    throw error;
  }
}

function openSqlite(directory: string): SharedDatabase {
  const db = new Database(directory, "journal.sqlite");
  const sql = withHttpErrors(sqliteSql(db));
  // There is one connection, so a statement must not run during another caller's transaction.
  const inTurn = pLimit(1);
  return {
    dialect: sql.dialect,
    query: (...statement) => inTurn(() => sql.query(...statement)),
    transaction: (change) => inTurn(() => transact(sql, "BEGIN IMMEDIATE", change)),
    define: (statements) => inTurn(() => db.define(statements)),
    close: () => inTurn(() => db.close()),
    [Symbol.asyncDispose]: () => inTurn(() => db.close()),
  };
}

async function connectToPostgres(connectionString: string): Promise<PostgresPool> {
  const { Pool } = await import("pg");
  const pool = new Pool({
    connectionString,
    application_name: "touchmark-integrations",
    max: CONNECTIONS_MAX,
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
    idle_in_transaction_session_timeout: IDLE_TRANSACTION_MS,
    keepAlive: true,
  });
  // Without listeners, a lost connection would crash the process. The next statement reports the loss.
  pool.on("error", () => undefined).on("connect", (it) => it.on("error", () => undefined));

  await pool.query("SELECT 1").catch((cause: Error) => {
    throw inputErrorFrom(cause, `cannot connect to PostgreSQL: ${cause.message}`, "Check database-url.");
  });
  return pool;
}

async function transactOnPostgres<T>(pool: PostgresPool, change: (sql: Sql) => Promise<T>): Promise<T> {
  const connection = await pool.connect().catch(unavailable);

  // After a timeout, the connection may still be in the transaction.
  let isBroken = false;
  const query = (text: string, values: unknown[]) =>
    connection.query(text, values).catch((cause: unknown) => {
      isBroken = true;
      return unavailable(cause);
    });

  // A stricter isolation level would take its snapshot before it has the lock.
  const begin = `BEGIN ISOLATION LEVEL READ COMMITTED; SELECT pg_advisory_xact_lock(${TRANSACTION_LOCK})`;
  return await transact(postgresSql({ query }), begin, change).finally(() => connection.release(isBroken));
}

async function openPostgres(connectionString: string): Promise<SharedDatabase> {
  const pool = await connectToPostgres(connectionString);

  // Only one connection waits for the lock, so a paused replica delays the others only once.
  const inTurn = pLimit(1);
  const transaction: SharedDatabase["transaction"] = (change) =>
    inTurn(() => transactOnPostgres(pool, change));
  return {
    ...withHttpErrors(postgresSql(pool)),
    transaction,
    define: (statements) => transaction(async (sql) => void (await sql.query(statements))),
    close: () => pool.end(),
    [Symbol.asyncDispose]: () => pool.end(),
  };
}

export async function openSharedDatabase(
  settings: Pick<ServerSettings, "dataDirectory" | "databaseUrl">,
): Promise<SharedDatabase> {
  const { dataDirectory, databaseUrl } = settings;
  return databaseUrl === undefined ? openSqlite(dataDirectory) : await openPostgres(databaseUrl);
}
