/**
 * The tables of the index: the shared ones here, and those that each domain declares. docs/guide/index-database.md
 * describes their columns. Apart from `design_terms`, one declaration serves SQLite and PostgreSQL.
 *
 * Most tables are of one of two kinds:
 * - Rows of records describe the present. They are replaced when their record changes, and come from the state, apart
 *   from a record's age and a lot's sellers. `records`, `party_rows`, `list_rows` and each table with a `recordColumn`
 *   are of this kind.
 * - History (`isHistory`) describes what happened. Its rows are derived from the receipts of a block, and deleted once
 *   the node has pruned that block. A query on history must expect the oldest part to be missing.
 *
 * A `height` with a `position` identifies an event by its block and its place among that block's events. Times are in
 * milliseconds. Ids are text, except in the compact tables, which are the largest. Those hold numbers from `strings`,
 * and views show them as text to analysts.
 *
 * What must stay true:
 * - There are no migrations. An index with another `SCHEMA_VERSION` is discarded and built again, so no table may hold
 *   the only copy of anything. Without a new version, existing nodes would keep their old tables and rows.
 * - The tables hold every company's private data. Each query must restrict its results to what the viewer may read.
 * - Both databases must sort alike, because cursors and ranges of ids rely on the bytewise order of text.
 */
import { DOMAINS } from "../domains.ts";
import { EVENT_ID_COLUMNS } from "./compact-rows.ts";
import { activityRows } from "./dashboards/rows.ts";
import type { Dialect, Sql } from "./database.ts";
import type { Table } from "./table.ts";

/** Increase this with any change to a table or its contents, also in a domain. Nodes then rebuild their index. */
export const SCHEMA_VERSION = 29;

const SHARED_TABLES: readonly Table[] = [
  {
    name: "index_state",
    columns: `chain_id TEXT NOT NULL, schema_version INTEGER NOT NULL, height INTEGER NOT NULL,
      state_root TEXT, state_height INTEGER NOT NULL, scan_height INTEGER NOT NULL, scan_key TEXT`,
  },
  { name: "strings", columns: "number INTEGER PRIMARY KEY, value TEXT NOT NULL UNIQUE" },
  {
    name: "event_rows",
    columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, txid BLOB,
      kind INTEGER NOT NULL, template INTEGER NOT NULL, ${EVENT_ID_COLUMNS.map((it) => `${it} INTEGER`).join(", ")},
      rest TEXT NOT NULL, PRIMARY KEY (height, position)`,
    isHistory: true,
    isCompact: true,
    withoutRowid: true,
  },
  { name: "event_counts", columns: "kind TEXT PRIMARY KEY, total INTEGER NOT NULL" },
  {
    name: "records",
    columns: `id TEXT PRIMARY KEY, kind TEXT NOT NULL, status TEXT, name TEXT, name_key TEXT, version TEXT,
      first_height INTEGER NOT NULL, first_position INTEGER NOT NULL, listing_digest TEXT, details_digest TEXT`,
    indexes: {
      records_by_status: "(kind, status, first_height) WHERE status IS NOT NULL",
      records_by_name: "(name_key, kind, first_height) WHERE name_key IS NOT NULL",
      records_by_version: "(version, kind, first_height DESC) WHERE version IS NOT NULL",
    },
  },
  {
    name: "party_rows",
    columns: `record INTEGER NOT NULL, participant INTEGER NOT NULL, role INTEGER NOT NULL,
      category INTEGER NOT NULL, first_height INTEGER NOT NULL, PRIMARY KEY (record, participant, role)`,
    indexes: { parties_by_participant: "(participant, category, first_height)" },
    isCompact: true,
    withoutRowid: true,
  },
  {
    name: "list_rows",
    columns: `list INTEGER NOT NULL, height INTEGER NOT NULL, position INTEGER NOT NULL, record INTEGER NOT NULL,
      name TEXT NOT NULL, words TEXT NOT NULL, version INTEGER, PRIMARY KEY (list, height, position, record)`,
    indexes: {
      lists_by_record: "(record)",
      lists_by_name: "(list, name, height, position, record)",
      lists_without_title: "(version) WHERE name = ''",
    },
    isCompact: true,
    withoutRowid: true,
  },
  {
    name: "title_rows",
    columns: "version INTEGER PRIMARY KEY, title TEXT NOT NULL, sort_key TEXT NOT NULL, words TEXT NOT NULL",
    isCompact: true,
    withoutRowid: true,
  },
  {
    name: "history_rows",
    columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, record INTEGER NOT NULL,
      is_shared INTEGER NOT NULL, PRIMARY KEY (height, position, record)`,
    indexes: { history_by_record: "(record, is_shared, height, position)" },
    isHistory: true,
    isCompact: true,
    withoutRowid: true,
  },
  {
    name: "holds",
    columns:
      "record TEXT NOT NULL, purpose TEXT NOT NULL, hold TEXT NOT NULL, payer TEXT NOT NULL, PRIMARY KEY (record, purpose)",
    indexes: { holds_by_payer: "(payer, record, purpose)" },
    recordColumn: "record",
    withoutRowid: true,
  },
  {
    name: "inbox_rows",
    columns: `record TEXT NOT NULL, queue TEXT NOT NULL, participant TEXT NOT NULL, due INTEGER NOT NULL,
      PRIMARY KEY (record, queue, participant)`,
    indexes: { inbox_by_participant: "(participant, queue, due, record)" },
    recordColumn: "record",
    withoutRowid: true,
  },
  {
    name: "activity",
    columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, company TEXT NOT NULL,
      metric TEXT NOT NULL, amount INTEGER NOT NULL, unit TEXT NOT NULL, record TEXT, partner TEXT, note TEXT,
      PRIMARY KEY (height, position, metric)`,
    indexes: { activity_by_company: "(company, metric, time)" },
    isHistory: true,
    rowsOf: activityRows,
    withoutRowid: true,
  },
  {
    name: "movement_blocks",
    columns:
      "height INTEGER NOT NULL, participant TEXT NOT NULL, blocks INTEGER NOT NULL, PRIMARY KEY (height, participant)",
    indexes: { movements_by_participant: "(participant, height)" },
    isHistory: true,
    withoutRowid: true,
  },
  {
    name: "earnings",
    columns: `payee TEXT NOT NULL, height INTEGER NOT NULL, time INTEGER NOT NULL, source TEXT NOT NULL,
      version TEXT, currency TEXT NOT NULL, amount INTEGER NOT NULL`,
    indexes: { earnings_by_payee: "(payee, time)", earnings_by_height: "(height)" },
    isHistory: true,
  },
];

export const TABLES: readonly Table[] = [...SHARED_TABLES, ...DOMAINS.flatMap((it) => it.tables ?? [])];
const TABLE_NAMES = TABLES.map((it) => it.name);

/** The compact tables as text, for analysts and for the comparison of two indexes. */
function viewsIn(dialect: Dialect) {
  const text = (column: string) => `(SELECT value FROM strings WHERE number = ${column})`;
  const [format, txid] =
    dialect === "sqlite" ? ["printf", "NULLIF(lower(hex(txid)), '')"] : ["format", "encode(txid, 'hex')"];
  return {
    events: `SELECT height, position, time, ${txid} AS txid, ${text("kind")} AS kind,
      ${format}(${["template", ...EVENT_ID_COLUMNS].map(text).join(", ")}) || rest AS data FROM event_rows`,
    parties: `SELECT r.value AS record, a.value AS participant, ${text("role")} AS role, ${text("category")} AS category
      FROM strings r JOIN party_rows p ON p.record = r.number JOIN strings a ON a.number = p.participant`,
    lists: `SELECT r.value AS record, ${text("list")} AS list, e.name, e.words, t.title, t.words AS title_words
      FROM strings r JOIN list_rows e ON e.record = r.number LEFT JOIN title_rows t ON t.version = e.version`,
    histories: `SELECT height, position, ${text("record")} AS record, is_shared FROM history_rows`,
  };
}

/** The only table that differs: an inverted index of each design's terms (see terms.ts). */
const TERMS_TABLE: Readonly<Record<Dialect, readonly string[]>> = {
  sqlite: [
    `CREATE VIRTUAL TABLE design_terms USING fts5(terms, content = '', contentless_delete = 1, detail = none,
      tokenize = "ascii tokenchars ':'")`,
  ],
  postgres: [
    "CREATE TABLE design_terms (rowid BIGINT PRIMARY KEY, terms TEXT[] NOT NULL)",
    "CREATE INDEX designs_by_term ON design_terms USING gin (terms) WITH (fastupdate = off)",
  ],
};

/** Gives PostgreSQL the 64-bit integers and the bytewise text order of SQLite. */
function definitionIn(dialect: Dialect, table: Table): string {
  const columns = `(${table.columns})`;
  if (dialect === "sqlite") return table.withoutRowid ? `${columns} WITHOUT ROWID` : columns;
  return columns
    .replaceAll("INTEGER", "BIGINT")
    .replaceAll("TEXT", 'TEXT COLLATE "C"')
    .replaceAll("BLOB", "BYTEA");
}

export async function hasTable(sql: Sql, name: string): Promise<boolean> {
  const statement =
    sql.dialect === "sqlite"
      ? "SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = ?"
      : "SELECT 1 FROM pg_tables WHERE schemaname = current_schema() AND tablename = ?";
  return (await sql.query(statement, [name])).length > 0;
}

/** Empties the tables and keeps them, so that the grants and views of analysts survive a rebuild. */
export async function clearTables(sql: Sql): Promise<void> {
  for (const name of [...TABLE_NAMES, "design_terms"]) {
    await sql.query(`${sql.dialect === "sqlite" ? "DELETE FROM" : "TRUNCATE"} ${name}`);
  }
}

export async function dropTables(sql: Sql): Promise<void> {
  // PostgreSQL would otherwise refuse to drop a table that an analyst's view uses, and the node would have no inbox.
  const cascade = sql.dialect === "postgres" ? "CASCADE" : "";

  for (const name of [...Object.keys(viewsIn(sql.dialect)), ...TABLE_NAMES, "design_terms"]) {
    const kind = (await hasTable(sql, name)) ? "TABLE" : "VIEW IF EXISTS";
    await sql.query(`DROP ${kind} ${name} ${cascade}`);
  }
}

export async function createTables(sql: Sql): Promise<void> {
  for (const table of TABLES) {
    await sql.query(`CREATE TABLE ${table.name} ${definitionIn(sql.dialect, table)}`);
    for (const [name, definition] of Object.entries(table.indexes ?? {})) {
      await sql.query(`CREATE INDEX ${name} ON ${table.name} ${definition}`);
    }
  }
  for (const [name, select] of Object.entries(viewsIn(sql.dialect))) {
    await sql.query(`CREATE VIEW ${name} AS ${select}`);
  }
  for (const statement of TERMS_TABLE[sql.dialect]) await sql.query(statement);
}
