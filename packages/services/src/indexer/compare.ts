/** Finds changed values in an index by comparing it with a new index of the same chain. */
import { METADATA_BYTES_MAX } from "@touchmark/client/files";
import { DIGEST_BYTES, hexToBytes, toDigest } from "@touchmark/core";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { metadataColumns, parseCatalogueFile } from "./catalogue/catalogue.ts";
import type { ReadFile } from "./catalogue/metadata-reader.ts";
import {
  allOf,
  type Condition,
  insert,
  type Row,
  type Sql,
  type SqlValue,
  textIn,
  toParameter,
} from "./database.ts";
import { type IndexedChain, IndexWriter } from "./index-writer.ts";
import { TABLES } from "./schema.ts";
import { lastHeightOfSet } from "./statements/block-sets.ts";
import { columnsOf } from "./table.ts";

export interface IndexComparison {
  readonly chain: IndexedChain;
  readonly chainId: string;
  /** The index to check. It is not changed. */
  readonly stored: Sql;
  /** An empty SQLite database for the new index. */
  readonly expected: Sql;
  readonly readFile: ReadFile;
}

/** The result for an index that a node discards. A crash, a rollback or a restore can leave one behind. */
export const UNUSABLE = "it is incomplete, or its position does not match the ledger";

const PAGE_ROWS = 5_000;
/** These columns only order lists. They depend on when a node indexed a record, so two correct indexes can differ. */
const ORDER_COLUMNS = ["records.first_height", "records.first_position", "designs.number"];
/** No query reads these columns. A wrong value only makes the indexer write the record's rows again. */
const DIGEST_COLUMNS = ["records.listing_digest", "records.details_digest"];
const IGNORED_COLUMNS = [...ORDER_COLUMNS, ...DIGEST_COLUMNS];

/** Part of an index. Its first column must be cheap to search by range. */
interface Selection {
  readonly table: string;
  readonly columns: readonly string[];
  /** Where the ends of the ranges come from, if the table would have to be sorted to find them. */
  readonly keys?: string;
  /** Lower bounds on the first column. */
  readonly conditions: readonly Condition[];
}

/** Describes the first difference, or returns undefined if there is none. */
export async function compareIndex(comparison: IndexComparison): Promise<string | undefined> {
  const { chain, chainId, stored, expected, readFile } = comparison;
  const damage = await structuralDamage(stored);
  if (damage !== undefined) return damage;
  // The stored index may lag behind the chain. It catches up in a transaction that is never committed.
  await stored.query("BEGIN");
  try {
    const resumed = await IndexWriter.open(withoutCommits(stored), chain, chainId);
    if (resumed.committed === undefined) return UNUSABLE;
    await resumed.catchUp();
    const writer = await IndexWriter.open(expected, chain, chainId);
    const wrongMetadata = await copyMetadata(stored, expected, readFile);
    if (wrongMetadata !== undefined) return wrongMetadata;
    await writer.catchUp();
    for (const sql of [stored, expected]) await listTerms(sql);
    for (const selection of selections(chain)) {
      const difference = await compareRows(comparison, selection);
      if (difference !== undefined) return difference;
    }
    return undefined;
  } finally {
    await stored.query("ROLLBACK");
  }
}

/** Queries also use SQLite's own indexes, which can be damaged while the rows are intact. */
async function structuralDamage(sql: Sql): Promise<string | undefined> {
  if (sql.dialect !== "sqlite") return undefined;
  const [row = {}] = await sql.query("PRAGMA integrity_check(1)");
  const result = textIn(row, "integrity_check");
  return result === "ok" ? undefined : `SQLite reports damage: ${result}`;
}

function withoutCommits(sql: Sql): Sql {
  return {
    dialect: sql.dialect,
    query: (statement, parameters) =>
      /^(?:BEGIN|COMMIT)\b/.test(statement) ? Promise.resolve([]) : sql.query(statement, parameters),
  };
}

function toValue(value: unknown): SqlValue {
  return value === null || value === undefined ? undefined : String(value);
}

/** The drivers return integers in different types, so rows are compared as text. */
function textOf(row: Row): string {
  return JSON.stringify(Object.values(row).map(toValue));
}

/**
 * The ledger has only the digest of a design's metadata, and this node may not hold the file. The new index therefore
 * starts with the stored metadata, which is checked against each file that the node does hold.
 */
async function copyMetadata(from: Sql, to: Sql, readFile: ReadFile): Promise<string | undefined> {
  const statement = `SELECT * FROM metadata WHERE digest > ? ORDER BY digest LIMIT ${PAGE_ROWS}`;
  for (let after = ""; ;) {
    const rows = await from.query(statement, [after]);
    for (const row of rows) {
      if (!(await matchesFile(row, readFile))) {
        return `table metadata has the row ${textOf(row)}, which does not match the file with that digest`;
      }
    }
    const copies = rows.map((row) =>
      Object.fromEntries(Object.entries(row).map(([k, v]) => [k, toValue(v)])),
    );
    await to.query("BEGIN");
    await insert(to, "metadata", copies);
    await to.query("COMMIT");
    const last = rows.at(-1);
    if (last === undefined) return undefined;
    after = textIn(last, "digest");
  }
}

async function matchesFile(row: Row, readFile: ReadFile): Promise<boolean> {
  const digest = hexToBytes(textIn(row, "digest"));
  if (digest?.length !== DIGEST_BYTES) return false;
  if (row["status"] === "missing") return row["title"] === null && row["process"] === null;
  const bytes = await readFile(toDigest(digest), METADATA_BYTES_MAX);
  if (bytes === undefined) return true;
  const parsed = parseCatalogueFile(bytes);
  const columns = parsed.status === "ok" ? metadataColumns(parsed.metadata) : parsed;
  return Object.entries(columns).every(([name, value]) => row[name] === toParameter(value));
}

/** Creates the temporary table `search_terms`, with one row for each term of each design. */
async function listTerms(sql: Sql): Promise<void> {
  if (sql.dialect === "sqlite") {
    await sql.query("CREATE VIRTUAL TABLE temp.vocabulary USING fts5vocab(main, design_terms, instance)");
  }
  const terms =
    sql.dialect === "sqlite"
      ? "vocabulary"
      : "(SELECT rowid AS doc, unnest(terms) AS term FROM design_terms)";
  await sql.query(
    `CREATE TEMP TABLE search_terms AS SELECT d.id AS design, t.term FROM ${terms} t JOIN designs d ON d.number = t.doc`,
  );
  await sql.query("CREATE INDEX terms_by_design ON search_terms (design)");
}

/** A pruned chain cannot confirm the totals of events, or rows that cover blocks it no longer has. */
function selections({ first }: IndexedChain): readonly Selection[] {
  const isPruned = first > 1;
  const tables = TABLES.filter((it) => it.name !== "index_state" && it.name !== "metadata")
    // It keeps the words of replaced versions, and only suggests spellings.
    .filter((it) => it.name !== "design_words")
    // The numbers of strings differ between two correct indexes, so the views are compared instead.
    .filter((it) => it.name !== "strings" && !it.isCompact)
    .filter((it) => !(isPruned && it.name === "event_counts"))
    .map((declared): Selection => {
      const { name: table, isHistory } = declared;
      const columns = columnsOf(declared).filter((it) => !IGNORED_COLUMNS.includes(`${table}.${it}`));
      if (!isHistory) return { table, columns, conditions: [] };
      const from = isPruned && table === "movement_blocks" ? lastHeightOfSet(first) + 1 : first;
      const others = columns.filter((it) => it !== "height");
      return { table, columns: ["height", ...others], conditions: isPruned ? [["height >= ?", from]] : [] };
    });
  return [
    {
      table: "events",
      columns: ["height", "position", "time", "txid", "kind", "data"],
      conditions: isPruned ? [["height >= ?", first]] : [],
    },
    ...tables,
    {
      table: "parties",
      columns: ["record", "participant", "role", "category"],
      keys: "(SELECT id AS record FROM records)",
      conditions: [],
    },
    {
      table: isPruned ? "(SELECT * FROM lists WHERE list NOT LIKE '% lot % seller') lists" : "lists",
      columns: ["record", "list", "name", "words", "title", "title_words"],
      keys: "(SELECT id AS record FROM records)",
      conditions: [],
    },
    {
      table: "histories",
      columns: ["height", "position", "record", "is_shared"],
      conditions: isPruned ? [["height >= ?", first]] : [],
    },
    { table: "search_terms", columns: ["design", "term"], conditions: [] },
  ];
}

/** Compares one range of keys at a time, so that a table need not fit in memory. */
async function compareRows(
  { stored, expected }: IndexComparison,
  selection: Selection,
): Promise<string | undefined> {
  const { table, columns, keys = table, conditions } = selection;
  const key = columns[0];
  let compared = 0;
  // Each bound replaces the previous one. With two lower bounds, SQLite may start every page at the first.
  for (let lower = conditions; ;) {
    const [rest, ...restParameters] = allOf(lower);
    const [boundary] = await expected.query(
      `SELECT ${key} AS last FROM ${keys} WHERE ${rest} ORDER BY ${key} LIMIT 1 OFFSET ${PAGE_ROWS}`,
      restParameters,
    );
    const last = toValue(boundary?.["last"]);
    const upper: readonly Condition[] = last === undefined ? [] : [[`${key} <= ?`, last]];
    const [where, ...parameters] = allOf([...lower, ...upper]);
    const statement = `SELECT ${columns.join(", ")} FROM ${table} WHERE ${where}`;
    const rows = await expected.query(statement, parameters);
    const difference = firstDifference(await stored.query(statement, parameters), rows);
    compared += rows.length;
    reportProgress(`Comparing rows of ${table}`, compared);
    if (difference !== undefined) return `table ${table} (${columns.join(", ")}) ${difference}`;
    if (last === undefined) return undefined;
    lower = [[`${key} > ?`, last]];
  }
}

function firstDifference(stored: readonly Row[], expected: readonly Row[]): string | undefined {
  const surplus = new Map<string, number>();
  for (const [rows, step] of [
    [stored, 1],
    [expected, -1],
  ] as const) {
    for (const text of rows.map(textOf)) surplus.set(text, (surplus.get(text) ?? 0) + step);
  }

  const extra = [...surplus].find(([, count]) => count > 0)?.[0];
  const missing = [...surplus].find(([, count]) => count < 0)?.[0];
  const findings = [extra && `has the unexpected row ${extra}`, missing && `lacks the row ${missing}`];
  return findings.filter((it) => it !== undefined).join(", and ") || undefined;
}
