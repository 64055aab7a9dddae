import { DatabaseSync, type StatementSync } from "node:sqlite";
import { type Database, type Sql, toParameter } from "./database.ts";

const WRITER_CACHE_KIB = 16_384;
/** Every commit empties the cache of the reader, so a large one would only hold memory. */
const READER_CACHE_KIB = 4_096;
/** About 64 MB. Each checkpoint syncs the disk that the consensus WAL also uses. */
const CHECKPOINT_PAGES = 16_000;

const PREPARED_MAX = 256;
/** Longer statements are inserts of many rows, which take much memory and rarely repeat. */
const PREPARED_LENGTH_MAX = 1_024;

function sqlOf(connection: DatabaseSync): Sql {
  const prepared = new Map<string, StatementSync>();
  const prepare = (text: string): StatementSync => {
    const statement = prepared.get(text) ?? connection.prepare(text);
    if (prepared.size === PREPARED_MAX) prepared.clear();
    if (text.length <= PREPARED_LENGTH_MAX) prepared.set(text, statement);
    return statement;
  };
  return {
    dialect: "sqlite",
    query: (statement, parameters = []) =>
      new Promise((resolve) => resolve(prepare(statement).all(...parameters.map(toParameter)))),
  };
}

/** Write-ahead logging lets analysts read the file while the node writes to it. */
export function openSqlite(path: string): Database {
  const writer = new DatabaseSync(path);
  try {
    // The index needs no durability. But the kernel writes unsynced pages in bursts, which stall the consensus WAL.
    writer.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL");
    writer.exec(`PRAGMA cache_size = -${WRITER_CACHE_KIB}; PRAGMA wal_autocheckpoint = ${CHECKPOINT_PAGES}`);
    const reader = new DatabaseSync(path, { readOnly: true });
    reader.exec(`PRAGMA cache_size = -${READER_CACHE_KIB}`);
    return {
      writer: sqlOf(writer),
      reader: sqlOf(reader),
      close() {
        reader.close();
        writer.close();
        return Promise.resolve();
      },
    };
  } catch (error) {
    writer.close();
    throw error;
  }
}
