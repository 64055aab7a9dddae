import { Sqlite, sqliteSql } from "@touchmark/client/native";
import { type Database, type Sql, TOO_MANY_ROWS } from "./database.ts";
import { TABLES } from "./schema.ts";
import { columnsOf } from "./table.ts";

const WRITER_CACHE_KIB = 16_384;
/** Every commit empties the cache of the reader, so a large one would only hold memory. */
const READER_CACHE_KIB = 4_096;
/** About 64 MB. Each checkpoint syncs the disk that the consensus WAL also uses. */
const CHECKPOINT_PAGES = 16_000;
const ROWS_EXAMINED_MAX = 1_000_000;

const CACHED_PATTERNS_MAX = 64;

/** SQLite has the REGEXP operator, but leaves its implementation to the application. */
function defineRegexp(connection: Sqlite): void {
  const compiled = new Map<unknown, RegExp>();
  connection.defineFunction("regexp", (pattern, text) => {
    let expression = compiled.get(pattern);
    if (expression === undefined) {
      if (compiled.size === CACHED_PATTERNS_MAX) compiled.clear();
      expression = new RegExp(String(pattern), "u");
      compiled.set(pattern, expression);
    }
    return Number(expression.test(String(text ?? "")));
  });
}

/** Node cannot interrupt SQLite. A temporary view therefore hides each table, and counts the rows read from it. */
function limitedSqlOf(connection: Sqlite, rowsMax: number): Sql {
  let rowsLeft = Number.POSITIVE_INFINITY;
  connection.defineFunction("examine", () => {
    if (--rowsLeft < 0) throw new Error(TOO_MANY_ROWS);
    return 1;
  });
  // The argument makes a join call the function for each row of this table, and not of the outermost one.
  for (const table of TABLES) {
    const { name, withoutRowid } = table;
    const key = withoutRowid ? columnsOf(table)[0] : "rowid";
    connection.define(`CREATE TEMP VIEW ${name} AS SELECT * FROM main.${name} WHERE examine(${key})`);
  }
  return {
    dialect: "sqlite",
    query(statement, parameters) {
      rowsLeft = rowsMax;
      // The statement runs before the promise is returned.
      const rows = sqliteSql(connection).query(statement, parameters);
      rowsLeft = Number.POSITIVE_INFINITY;
      return rows;
    },
  };
}

/** Write-ahead logging lets analysts read the file while the node writes to it. */
export function openSqlite(path: string, rowsExaminedMax = ROWS_EXAMINED_MAX): Database {
  // The index needs no durability. But the kernel writes unsynced pages in bursts, which stall the consensus WAL.
  const setup = `PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
    PRAGMA cache_size = -${WRITER_CACHE_KIB}; PRAGMA wal_autocheckpoint = ${CHECKPOINT_PAGES}`;
  const writer = new Sqlite(path, { setup });
  try {
    const reader = new Sqlite(path, { readOnly: true, setup: `PRAGMA cache_size = -${READER_CACHE_KIB}` });
    defineRegexp(reader);
    const close = () => {
      reader.close();
      writer.close();
      return Promise.resolve();
    };
    return {
      writer: sqliteSql(writer),
      reader: sqliteSql(reader),
      limitedReader: limitedSqlOf(reader, rowsExaminedMax),
      close,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    writer.close();
    throw error;
  }
}
