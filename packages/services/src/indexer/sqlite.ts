import { Sqlite } from "@touchmark/client/native";
import { type Database, type Sql, toParameter } from "./database.ts";

const WRITER_CACHE_KIB = 16_384;
/** Every commit empties the cache of the reader, so a large one would only hold memory. */
const READER_CACHE_KIB = 4_096;
/** About 64 MB. Each checkpoint syncs the disk that the consensus WAL also uses. */
const CHECKPOINT_PAGES = 16_000;

function sqlOf(connection: Sqlite): Sql {
  return {
    dialect: "sqlite",
    query: (statement, parameters = []) =>
      new Promise((resolve) => resolve(connection.all(statement, parameters.map(toParameter)))),
  };
}

/** Write-ahead logging lets analysts read the file while the node writes to it. */
export function openSqlite(path: string): Database {
  // The index needs no durability. But the kernel writes unsynced pages in bursts, which stall the consensus WAL.
  const setup = `PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
    PRAGMA cache_size = -${WRITER_CACHE_KIB}; PRAGMA wal_autocheckpoint = ${CHECKPOINT_PAGES}`;
  const writer = new Sqlite(path, { setup });
  try {
    const reader = new Sqlite(path, { readOnly: true, setup: `PRAGMA cache_size = -${READER_CACHE_KIB}` });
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
