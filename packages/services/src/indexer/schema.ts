/** The tables of the index. docs/guide/index-database.md describes them. */
import type { Dialect, Sql } from "./database.ts";

/** Increase this with any change to the tables or to their contents. Nodes then rebuild their index. */
export const SCHEMA_VERSION = 19;

/** The columns of `event_rows` that hold ids. Any further ids of an event stay in its JSON. */
export const EVENT_ID_COLUMNS = ["id1", "id2", "id3", "id4", "id5", "id6"];

const TABLES = {
  index_state: `chain_id TEXT NOT NULL, schema_version INTEGER NOT NULL, height INTEGER NOT NULL,
    state_root TEXT, state_height INTEGER NOT NULL, scan_height INTEGER NOT NULL, scan_key TEXT`,
  strings: "number INTEGER PRIMARY KEY, value TEXT NOT NULL UNIQUE",
  event_rows: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, txid BLOB,
    kind INTEGER NOT NULL, template INTEGER NOT NULL, ${EVENT_ID_COLUMNS.map((it) => `${it} INTEGER`).join(", ")},
    rest TEXT NOT NULL, PRIMARY KEY (height, position)`,
  event_counts: "kind TEXT PRIMARY KEY, total INTEGER NOT NULL",
  records: `id TEXT PRIMARY KEY, kind TEXT NOT NULL, status TEXT, name TEXT, name_key TEXT, version TEXT,
    first_height INTEGER NOT NULL, first_position INTEGER NOT NULL`,
  party_rows: `record INTEGER NOT NULL, participant INTEGER NOT NULL, role INTEGER NOT NULL,
    category INTEGER NOT NULL, first_height INTEGER NOT NULL, PRIMARY KEY (record, participant, role)`,
  list_rows: `list INTEGER NOT NULL, height INTEGER NOT NULL, position INTEGER NOT NULL, record INTEGER NOT NULL,
    name TEXT NOT NULL, words TEXT NOT NULL, version INTEGER, PRIMARY KEY (list, height, position, record)`,
  title_rows: "version INTEGER PRIMARY KEY, title TEXT NOT NULL, sort_key TEXT NOT NULL, words TEXT NOT NULL",
  history_rows: `height INTEGER NOT NULL, position INTEGER NOT NULL, record INTEGER NOT NULL,
    is_shared INTEGER NOT NULL, PRIMARY KEY (height, position, record)`,
  versions: `id TEXT PRIMARY KEY, design TEXT NOT NULL, seq INTEGER NOT NULL, meta_digest TEXT NOT NULL,
    is_available INTEGER NOT NULL, is_listed INTEGER NOT NULL`,
  bill_lines: "assembly TEXT NOT NULL, part TEXT NOT NULL, PRIMARY KEY (assembly, part)",
  parts: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, number_key TEXT NOT NULL, label_key TEXT NOT NULL,
    sort_key TEXT NOT NULL, words TEXT NOT NULL`,
  metadata: `digest TEXT PRIMARY KEY, status TEXT NOT NULL, attempts INTEGER NOT NULL, retry_at INTEGER NOT NULL,
    title TEXT, title_key TEXT, tags TEXT, format TEXT, description TEXT`,
  designs: `number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, version TEXT NOT NULL, owner TEXT NOT NULL,
    is_available INTEGER NOT NULL, title_key TEXT, policy TEXT NOT NULL, licence TEXT NOT NULL,
    currency TEXT NOT NULL, price INTEGER NOT NULL`,
  design_words: "word TEXT PRIMARY KEY",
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
    disputed INTEGER NOT NULL, ruled_against INTEGER NOT NULL, words TEXT NOT NULL`,
  machines: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, kind TEXT NOT NULL, model TEXT NOT NULL,
    region TEXT NOT NULL, country TEXT NOT NULL, status TEXT NOT NULL`,
  machine_tags: "machine TEXT NOT NULL, tag TEXT NOT NULL, PRIMARY KEY (machine, tag)",
  qualifications: "id TEXT PRIMARY KEY, holder TEXT NOT NULL, standard TEXT NOT NULL",
  audits: "id TEXT PRIMARY KEY, programme TEXT NOT NULL, time INTEGER NOT NULL",
  lot_parents: "lot TEXT NOT NULL, parent TEXT NOT NULL, PRIMARY KEY (lot, parent)",
  stock:
    "id TEXT PRIMARY KEY, owner TEXT NOT NULL, version TEXT, name_key TEXT NOT NULL, status TEXT NOT NULL",
  job_lots: "job TEXT NOT NULL, lot TEXT NOT NULL, PRIMARY KEY (job, lot)",
  units: `id TEXT PRIMARY KEY, job TEXT NOT NULL, maker TEXT NOT NULL, serial TEXT NOT NULL,
    version TEXT NOT NULL, parent TEXT, market TEXT`,
  transfers: `height INTEGER NOT NULL, position INTEGER NOT NULL, record TEXT NOT NULL, seller TEXT NOT NULL,
    buyer TEXT NOT NULL, PRIMARY KEY (height, position)`,
  flows: `height INTEGER NOT NULL, position INTEGER NOT NULL, company TEXT NOT NULL, kind TEXT NOT NULL,
    source TEXT NOT NULL, target TEXT NOT NULL, partner TEXT NOT NULL, quantity INTEGER NOT NULL, first_piece INTEGER`,
  file_custody: "file TEXT PRIMARY KEY, threshold INTEGER NOT NULL, custodians TEXT NOT NULL",
  custody_counts:
    "digest TEXT PRIMARY KEY, threshold INTEGER NOT NULL, custodians TEXT NOT NULL, files INTEGER NOT NULL",
  recall_marks: `subject TEXT NOT NULL, recall TEXT NOT NULL, party TEXT NOT NULL, outcome TEXT NOT NULL,
    is_waiting INTEGER NOT NULL, PRIMARY KEY (subject, recall, party)`,
  unit_locations: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, unit TEXT NOT NULL,
    source TEXT NOT NULL, country TEXT NOT NULL, PRIMARY KEY (height, position)`,
  invitations: "member TEXT NOT NULL, company TEXT NOT NULL, height INTEGER NOT NULL",
  meter_readings: `unit TEXT NOT NULL, meter TEXT NOT NULL, height INTEGER NOT NULL, position INTEGER NOT NULL,
    time INTEGER NOT NULL, source TEXT NOT NULL, total INTEGER NOT NULL, PRIMARY KEY (unit, meter, height, position)`,
  holds:
    "record TEXT NOT NULL, purpose TEXT NOT NULL, hold TEXT NOT NULL, payer TEXT NOT NULL, PRIMARY KEY (record, purpose)",
  unit_conditions:
    "unit TEXT PRIMARY KEY, label TEXT NOT NULL, worked_by TEXT NOT NULL, worked_at INTEGER NOT NULL",
  warranties: `unit TEXT NOT NULL, number INTEGER NOT NULL, basis TEXT NOT NULL, warrantor TEXT NOT NULL,
    ends_at INTEGER NOT NULL, is_unhonoured INTEGER NOT NULL, PRIMARY KEY (unit, number)`,
  activity: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, company TEXT NOT NULL,
    metric TEXT NOT NULL, amount INTEGER NOT NULL, unit TEXT NOT NULL, record TEXT, partner TEXT, note TEXT,
    PRIMARY KEY (height, position, metric)`,
  inspections: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, maker TEXT NOT NULL,
    version TEXT NOT NULL, record TEXT NOT NULL, results TEXT NOT NULL, PRIMARY KEY (height, position)`,
  expiries: "id TEXT PRIMARY KEY, issuer TEXT NOT NULL, time INTEGER NOT NULL",
  movement_blocks:
    "height INTEGER NOT NULL, participant TEXT NOT NULL, blocks INTEGER NOT NULL, PRIMARY KEY (height, participant)",
  earnings: `payee TEXT NOT NULL, height INTEGER NOT NULL, time INTEGER NOT NULL, source TEXT NOT NULL,
    version TEXT, currency TEXT NOT NULL, amount INTEGER NOT NULL`,
} as const;

export type TableName = keyof typeof TABLES;

export const TABLE_NAMES = Object.keys(TABLES).filter((it): it is TableName => it in TABLES);

export function columnsOf(table: TableName): readonly string[] {
  return TABLES[table].match(/\w+(?= (?:TEXT|INTEGER|BLOB)\b)/g) ?? [];
}

/** The largest tables. They hold numbers from `strings` instead of text. */
export const COMPACT_TABLES: readonly TableName[] = [
  "event_rows",
  "party_rows",
  "list_rows",
  "title_rows",
  "history_rows",
];
/** SQLite stores these tables in their primary key, which saves one B-tree. */
export const TABLES_WITHOUT_ROWID: readonly TableName[] = [...COMPACT_TABLES, "movement_blocks"];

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

const INDEXES = {
  records_by_status: "records (kind, status, first_height)",
  records_by_name: "records (name_key, kind, first_height) WHERE name_key IS NOT NULL",
  records_by_version: "records (version, kind, first_height DESC) WHERE version IS NOT NULL",
  parties_by_participant: "party_rows (participant, category, first_height)",
  lists_by_record: "list_rows (record)",
  lists_by_name: "list_rows (list, name, height, position, record)",
  lists_without_title: "list_rows (version) WHERE name = ''",
  history_by_record: "history_rows (record, is_shared, height, position)",
  versions_by_design: "versions (design, is_listed, is_available, seq)",
  versions_by_metadata: "versions (meta_digest)",
  bills_by_part: "bill_lines (part, assembly)",
  parts_by_owner: "parts (owner, sort_key)",
  parts_by_number: "parts (number_key)",
  parts_by_label: "parts (label_key)",
  metadata_by_title: "metadata (title_key)",
  metadata_to_retry: "metadata (retry_at) WHERE status = 'missing'",
  designs_by_title: "designs (title_key, number)",
  designs_by_price: "designs (currency, price, number)",
  makers_by_record: "makers (completed DESC, disputed, late, id)",
  machines_by_owner: "machines (owner, id)",
  qualifications_by_holder: "qualifications (holder, standard)",
  audits_by_programme: "audits (programme, time, id)",
  lots_by_parent: "lot_parents (parent, lot)",
  stock_by_owner: "stock (owner, id)",
  stock_by_part: "stock (owner, version, id)",
  stock_by_name: "stock (owner, name_key, id)",
  stock_by_status: "stock (owner, status, id)",
  jobs_by_lot: "job_lots (lot, job)",
  units_by_job: "units (job, id)",
  transfers_by_record: "transfers (record, seller)",
  transfers_by_seller: "transfers (seller, record)",
  flows_by_source: "flows (source, company)",
  flows_by_target: "flows (target, company)",
  flows_by_height: "flows (height)",
  marks_by_party: "recall_marks (party, recall, subject)",
  waiting_marks: "recall_marks (party, is_waiting, recall)",
  invitations_by_member: "invitations (member, height)",
  invitations_by_height: "invitations (height)",
  readings_by_height: "meter_readings (height)",
  activity_by_company: "activity (company, metric, time)",
  inspections_by_maker: "inspections (maker, height)",
  inspections_by_version: "inspections (maker, version, height, position)",
  expiries_by_issuer: "expiries (issuer, time)",
  holds_by_payer: "holds (payer, record, purpose)",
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
function definitionIn(dialect: Dialect, table: TableName): string {
  const columns = `(${TABLES[table]})`;
  if (dialect === "sqlite")
    return TABLES_WITHOUT_ROWID.includes(table) ? `${columns} WITHOUT ROWID` : columns;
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
  for (const name of [...TABLE_NAMES, "design_terms"])
    await sql.query(`${sql.dialect === "sqlite" ? "DELETE FROM" : "TRUNCATE"} ${name}`);
}

export async function dropTables(sql: Sql): Promise<void> {
  for (const name of [...Object.keys(viewsIn(sql.dialect)), ...TABLE_NAMES, "design_terms"])
    await sql.query(`DROP ${(await hasTable(sql, name)) ? "TABLE" : "VIEW IF EXISTS"} ${name}`);
}

export async function createTables(sql: Sql): Promise<void> {
  for (const name of TABLE_NAMES) await sql.query(`CREATE TABLE ${name} ${definitionIn(sql.dialect, name)}`);
  for (const [name, select] of Object.entries(viewsIn(sql.dialect)))
    await sql.query(`CREATE VIEW ${name} AS ${select}`);
  for (const [name, definition] of Object.entries(INDEXES))
    await sql.query(`CREATE INDEX ${name} ON ${definition}`);
  for (const statement of TERMS_TABLE[sql.dialect]) await sql.query(statement);
}
