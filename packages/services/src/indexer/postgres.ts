import { postgresSql } from "@touchmark/client/native";
import { Client, Pool } from "pg";
import type { Database } from "./database.ts";

/** The index has its own schema, so that a rebuild cannot drop another application's table. */
const SCHEMA = "touchmark";
/** An arbitrary key that every Touchmark node uses for its advisory lock. */
const WRITER_LOCK = 0x74_6d_69_78;
const READERS_MAX = 4;
const CONNECT_TIMEOUT_MS = 5_000;
const READ_TIMEOUT_MS = 10_000;
const WRITE_TIMEOUT_MS = 120_000;

/** The writer holds an advisory lock for as long as it is connected. */
export async function openPostgres(url: string): Promise<Database> {
  const config = {
    connectionString: url,
    // Compiling a statement to machine code takes longer than any query of the index.
    options: `-c search_path=${SCHEMA} -c jit=off`,
    application_name: "touchmark-node",
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    keepAlive: true,
  };
  const writer = new Client({ ...config, query_timeout: WRITE_TIMEOUT_MS });
  const readers = new Pool({
    ...config,
    max: READERS_MAX,
    statement_timeout: READ_TIMEOUT_MS,
    query_timeout: READ_TIMEOUT_MS,
  });

  // Without a listener, a lost idle connection would crash the thread. The next statement reports the loss.
  writer.on("error", () => undefined);
  readers.on("error", () => undefined);
  const close = async () => void (await Promise.allSettled([writer.end(), readers.end()]));

  try {
    await writer.connect();
    const { rows } = await writer.query(
      "SELECT pg_try_advisory_lock($1) AS locked, to_regnamespace($2) IS NOT NULL AS exists",
      [WRITER_LOCK, SCHEMA],
    );
    if (rows[0]?.locked !== true) {
      throw new Error("another node writes to this database; give each node its own database in index.url");
    }

    // Even with IF NOT EXISTS, this needs a privilege that the owner of an existing schema may lack.
    if (rows[0]?.exists !== true) await writer.query(`CREATE SCHEMA ${SCHEMA}`);
    return {
      writer: postgresSql(writer),
      reader: postgresSql(readers),
      limitedReader: postgresSql(readers),
      close,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}
