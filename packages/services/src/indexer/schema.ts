/** The tables of the index. docs/guide/index-database.md describes them. */
import type { Dialect, Sql } from "./database.ts";

/** Increase this with any change to the tables or to their contents. Nodes then rebuild their index. */
export const SCHEMA_VERSION = 7;

const TABLES = {
  index_state: `chain_id TEXT NOT NULL, schema_version INTEGER NOT NULL, height INTEGER NOT NULL,
    state_root TEXT, state_height INTEGER NOT NULL, scan_height INTEGER`,
  events: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, txid TEXT,
    kind TEXT NOT NULL, data TEXT NOT NULL, PRIMARY KEY (height, position)`,
  event_counts: "kind TEXT PRIMARY KEY, total INTEGER NOT NULL",
  records: `id TEXT PRIMARY KEY, kind TEXT NOT NULL, status TEXT, name TEXT, name_key TEXT, version TEXT,
    first_height INTEGER NOT NULL, first_position INTEGER NOT NULL`,
  parties:
    "record TEXT NOT NULL, participant TEXT NOT NULL, role TEXT NOT NULL, PRIMARY KEY (record, participant, role)",
  versions: `id TEXT PRIMARY KEY, design TEXT NOT NULL, seq INTEGER NOT NULL, meta_digest TEXT NOT NULL,
    is_available INTEGER NOT NULL`,
  bill_lines:
    "assembly TEXT NOT NULL, part TEXT NOT NULL, qty INTEGER NOT NULL, PRIMARY KEY (assembly, part)",
  metadata: `digest TEXT PRIMARY KEY, status TEXT NOT NULL, attempts INTEGER NOT NULL, retry_at INTEGER NOT NULL,
    title TEXT, title_key TEXT, tags TEXT, format TEXT, description TEXT`,
  designs: `number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, version TEXT NOT NULL, owner TEXT NOT NULL,
    is_available INTEGER NOT NULL, title_key TEXT, policy TEXT NOT NULL, licence TEXT NOT NULL,
    currency TEXT NOT NULL, price INTEGER NOT NULL`,
  orders: `id TEXT PRIMARY KEY, buyer TEXT NOT NULL, maker TEXT NOT NULL, version TEXT NOT NULL,
    qty INTEGER NOT NULL, currency TEXT NOT NULL, unit_price INTEGER NOT NULL, placed_at INTEGER NOT NULL,
    due_at INTEGER NOT NULL, status TEXT NOT NULL, parent TEXT, rate_card TEXT, shipping INTEGER NOT NULL,
    tax INTEGER NOT NULL`,
  contracts: `id TEXT PRIMARY KEY, unit TEXT NOT NULL, provider TEXT NOT NULL, customer TEXT NOT NULL, meter TEXT,
    started_at INTEGER, periods INTEGER NOT NULL, settled INTEGER NOT NULL, currency TEXT NOT NULL,
    paid INTEGER NOT NULL, arrears INTEGER NOT NULL, status TEXT NOT NULL`,
  reward_claims: `id TEXT PRIMARY KEY, reward TEXT NOT NULL, claimant TEXT NOT NULL, activity TEXT NOT NULL,
    subject TEXT NOT NULL, currency TEXT NOT NULL, amount INTEGER NOT NULL, claimed_at INTEGER NOT NULL,
    status TEXT NOT NULL`,
  invoices: `id TEXT PRIMARY KEY, order_id TEXT NOT NULL, origin TEXT NOT NULL, debtor TEXT NOT NULL,
    creditor TEXT NOT NULL, currency TEXT NOT NULL, amount INTEGER NOT NULL, unpaid INTEGER NOT NULL,
    due_at INTEGER NOT NULL, status TEXT NOT NULL`,
  receivables: `id TEXT PRIMARY KEY, invoice TEXT NOT NULL, holder TEXT NOT NULL, amount INTEGER NOT NULL,
    unpaid INTEGER NOT NULL, pledged_to TEXT, status TEXT NOT NULL`,
  makers: `id TEXT PRIMARY KEY, country TEXT NOT NULL, completed INTEGER NOT NULL, late INTEGER NOT NULL,
    disputed INTEGER NOT NULL, ruled_against INTEGER NOT NULL`,
  machines: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, kind TEXT NOT NULL, model TEXT NOT NULL,
    region TEXT NOT NULL, country TEXT NOT NULL, status TEXT NOT NULL`,
  machine_tags: "machine TEXT NOT NULL, tag TEXT NOT NULL, PRIMARY KEY (machine, tag)",
  qualifications: "id TEXT PRIMARY KEY, holder TEXT NOT NULL, standard TEXT NOT NULL",
  lot_parents: "lot TEXT NOT NULL, parent TEXT NOT NULL, PRIMARY KEY (lot, parent)",
  job_lots: "job TEXT NOT NULL, lot TEXT NOT NULL, PRIMARY KEY (job, lot)",
  units: `id TEXT PRIMARY KEY, job TEXT NOT NULL, maker TEXT NOT NULL, serial TEXT NOT NULL,
    version TEXT NOT NULL, parent TEXT, market TEXT, recalled_parts INTEGER NOT NULL`,
  job_machines:
    "job TEXT PRIMARY KEY, machine TEXT NOT NULL, maker TEXT NOT NULL, worked_from INTEGER, worked_until INTEGER",
  recycled_lots: "lot TEXT PRIMARY KEY, unit TEXT NOT NULL",
  file_custody: "file TEXT PRIMARY KEY, threshold INTEGER NOT NULL, custodians TEXT NOT NULL",
  recall_marks: "subject TEXT NOT NULL, recall TEXT NOT NULL, PRIMARY KEY (subject, recall)",
  remedies: "unit TEXT NOT NULL, recall TEXT NOT NULL, kind TEXT NOT NULL, PRIMARY KEY (unit, recall)",
  unit_locations: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, unit TEXT NOT NULL,
    source TEXT NOT NULL, country TEXT NOT NULL, PRIMARY KEY (height, position)`,
  meter_readings: `unit TEXT NOT NULL, meter TEXT NOT NULL, height INTEGER NOT NULL, position INTEGER NOT NULL,
    time INTEGER NOT NULL, source TEXT NOT NULL, total INTEGER NOT NULL, PRIMARY KEY (unit, meter, height, position)`,
  holds:
    "record TEXT NOT NULL, purpose TEXT NOT NULL, hold TEXT NOT NULL, payer TEXT NOT NULL, PRIMARY KEY (record, purpose)",
  unit_conditions:
    "unit TEXT PRIMARY KEY, label TEXT NOT NULL, worked_by TEXT NOT NULL, worked_at INTEGER NOT NULL",
  warranties: `unit TEXT NOT NULL, number INTEGER NOT NULL, basis TEXT NOT NULL, warrantor TEXT NOT NULL,
    ends_at INTEGER NOT NULL, is_unhonoured INTEGER NOT NULL, PRIMARY KEY (unit, number)`,
  movement_blocks:
    "height INTEGER NOT NULL, participant TEXT NOT NULL, blocks INTEGER NOT NULL, PRIMARY KEY (height, participant)",
  earnings: `payee TEXT NOT NULL, height INTEGER NOT NULL, time INTEGER NOT NULL, source TEXT NOT NULL,
    version TEXT, currency TEXT NOT NULL, amount INTEGER NOT NULL`,
} as const;

export type TableName = keyof typeof TABLES;

export const TABLE_NAMES = Object.keys(TABLES).filter((it): it is TableName => it in TABLES);

export function columnsOf(table: TableName): readonly string[] {
  return TABLES[table].match(/\w+(?= (?:TEXT|INTEGER)\b)/g) ?? [];
}

const INDEXES = {
  records_by_status: "records (kind, status, first_height)",
  records_by_name: "records (name_key) WHERE name_key IS NOT NULL",
  records_by_version: "records (version, kind) WHERE version IS NOT NULL",
  parties_by_participant: "parties (participant, record)",
  parties_by_role: "parties (participant, role, record)",
  versions_by_design: "versions (design, is_available, seq)",
  versions_by_metadata: "versions (meta_digest)",
  bills_by_part: "bill_lines (part, assembly)",
  metadata_by_title: "metadata (title_key)",
  metadata_to_retry: "metadata (retry_at) WHERE status = 'missing'",
  designs_by_title: "designs (title_key, number)",
  designs_by_owner: "designs (owner)",
  designs_by_price: "designs (currency, price, number)",
  machines_by_owner: "machines (owner, id)",
  qualifications_by_holder: "qualifications (holder, standard)",
  lots_by_parent: "lot_parents (parent)",
  jobs_by_lot: "job_lots (lot)",
  units_by_job: "units (job)",
  units_by_version: "units (version)",
  jobs_by_machine: "job_machines (machine, worked_until)",
  marks_by_recall: "recall_marks (recall, subject)",
  readings_by_height: "meter_readings (height)",
  holds_by_payer: "holds (payer)",
  movements_by_participant: "movement_blocks (participant, height)",
  earnings_by_payee: "earnings (payee, time)",
  earnings_by_height: "earnings (height)",
} as const;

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
function columnsIn(dialect: Dialect, columns: string): string {
  if (dialect === "sqlite") return columns;
  return columns.replaceAll("INTEGER", "BIGINT").replaceAll("TEXT", 'TEXT COLLATE "C"');
}

export async function hasSchema(sql: Sql): Promise<boolean> {
  const statement =
    sql.dialect === "sqlite"
      ? "SELECT 1 FROM sqlite_master WHERE name = 'index_state'"
      : "SELECT 1 FROM pg_tables WHERE schemaname = current_schema() AND tablename = 'index_state'";
  return (await sql.query(statement)).length > 0;
}

/** Empties the tables and keeps them, so that the grants and views of analysts survive a rebuild. */
export async function clearTables(sql: Sql): Promise<void> {
  for (const name of [...TABLE_NAMES, "design_terms"])
    await sql.query(`${sql.dialect === "sqlite" ? "DELETE FROM" : "TRUNCATE"} ${name}`);
}

export async function dropTables(sql: Sql): Promise<void> {
  for (const name of [...TABLE_NAMES, "design_terms"]) await sql.query(`DROP TABLE IF EXISTS ${name}`);
}

export async function createTables(sql: Sql): Promise<void> {
  for (const [name, columns] of Object.entries(TABLES))
    await sql.query(`CREATE TABLE ${name} (${columnsIn(sql.dialect, columns)})`);
  for (const [name, definition] of Object.entries(INDEXES))
    await sql.query(`CREATE INDEX ${name} ON ${definition}`);
  for (const statement of TERMS_TABLE[sql.dialect]) await sql.query(statement);
}
