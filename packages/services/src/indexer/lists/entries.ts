/**
 * Puts each record in the lists of those who may know it. A search reads only the caller's lists, so its pages and its
 * duration say nothing about a rival's records. Filtering one shared table would reveal both. This file derives the
 * rows of `list_rows`, `search.ts` chooses the lists for a query, and `merge.ts` reads them in one order.
 *
 * A list is identified by a line of text, with one reader, kind, access, status and set of roles. This one has the open
 * invoices that a participant owes:
 *
 *   list:acct1... inv record OPEN debtor
 *
 * The reader is a participant, or an audience such as `public`. The roles say how that participant is involved in the
 * record. An entry is one record in one list, with its sort key and the words that find it. A filter by kind, status or
 * role thus selects whole lists, and a change of status moves the record to other lists.
 *
 * With the access `record`, the reader may read the record. With `label`, the reader knows the record but may not read
 * it, like the seller of a lot that is now the buyer's. Such a list has only the status and version that the record's
 * `byLabel` allows.
 *
 * What must stay true:
 * - A search checks each `record` entry against the latest state, but it trusts a `label` entry. A wrong `label` entry
 *   therefore reveals the record's id and name.
 * - Entries are written only when their record is indexed. Text that they copy from another record stays as it was
 *   until then, except that an entry without a name gets its sort key when its version gets a title. The words of a
 *   version's title are kept once, in `title_rows`, so a part can be renamed cheaply.
 */
import { must, toId } from "@touchmark/core";
import { audienceOf, participants, type StateView } from "@touchmark/state";
import type { CompactRow, Strings } from "../compact-rows.ts";
import { insert, numberIn, queryEach, type Sql, textIn } from "../database.ts";
import { accountText, indexedEntities, versionText } from "../ids.ts";
import { searchText } from "../matching.ts";
import { partiesByRole, type RecordRows, type Reference } from "../row-rule.ts";
import { nameKey } from "../terms.ts";

/** A cursor holds the name, so lists are sorted by this much of it. */
const SORTED_CHARACTERS = 48;

export interface List {
  /** A participant, or an audience such as `public`. */
  readonly reader: string;
  readonly kind: string;
  /** With `label`, the reader knows the records but may not read all of their fields. */
  readonly access: string;
  readonly status: string;
  readonly roles: readonly string[];
}

export function listPrefix(reader: string): string {
  return `list:${reader}`;
}

function listText({ reader, kind, access, status, roles }: List): string {
  return [listPrefix(reader), kind, access, status, ...roles].join(" ");
}

export function parseList(reader: string, text: string): List {
  const [, kind = "", access = "", status = "", ...roles] = text.split(" ");
  return { reader, kind, access, status, roles };
}

export function sortKey(name: string): string {
  return nameKey(name).slice(0, SORTED_CHARACTERS).toWellFormed();
}

interface ListedRecord extends Reference {
  readonly text: string;
  readonly rows: RecordRows;
}

/** A record in one list. */
export interface Entry {
  readonly list: string;
  readonly name: string;
  readonly words: string;
  readonly version: string | undefined;
}

function listsOf(
  state: StateView,
  { kind, id, rows }: ListedRecord,
  sellers: readonly string[],
): readonly List[] {
  const { record, parties, listing } = rows;
  const { status = "", readers: replaced = {}, byLabel } = listing;
  if (listing.isHidden) return [];

  const readers = [...parties.filter((it) => !(it.role in replaced)), ...partiesByRole(replaced)];
  const all = [...readers, ...partiesByRole(byLabel?.parties ?? {})];
  const listOf = (reader: string, roles: readonly string[]): List =>
    readers.some((it) => it.participant === reader)
      ? { reader, kind, access: "record", status, roles }
      : { reader, kind, access: "label", status: byLabel?.status ?? "", roles };

  const rolesByReader = new Map<string, string[]>();
  for (const { participant, role } of all) {
    const roles = rolesByReader.getOrInsert(participant, []);
    if (!roles.includes(role)) roles.push(role);
  }

  const lists: List[] = [];
  for (const [reader, roles] of rolesByReader) {
    roles.sort((a, b) => (a < b ? -1 : 1));
    lists.push(listOf(reader, roles));
  }
  // Sales come from the stored blocks. Their own lists keep all other lists a function of the state.
  for (const reader of sellers) lists.push(listOf(reader, ["seller"]));

  const { visibility } = must(indexedEntities().get(kind), "an indexed kind");
  const audience = listing.audience ?? audienceOf(visibility, state, { key: toId(kind, id), value: record });
  if (audience !== undefined && audience !== "label") {
    lists.push({ reader: audience, kind, access: "record", status, roles: [] });
  }
  return lists;
}

/** The sellers of each lot among the records, by its id. */
export async function sellersOf(
  sql: Sql,
  records: readonly ListedRecord[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const lots = records.filter((it) => it.kind === "lot").map((it) => it.text);
  const sales = await queryEach(
    sql,
    "SELECT DISTINCT record, seller FROM transfers WHERE record IN (?)",
    lots,
  );
  const byLot = Map.groupBy(sales, (it) => textIn(it, "record"));
  return new Map(Array.from(byLot, ([lot, rows]) => [lot, rows.map((it) => textIn(it, "seller"))]));
}

export function entriesOf(
  state: StateView,
  record: ListedRecord,
  sellers: readonly string[],
): readonly Entry[] {
  const { name = "", words = [], partners = [], version, byLabel } = record.rows.listing;
  const named = partners.filter((it) => it !== undefined);
  const wordsWith = (others: typeof named) =>
    searchText(name, ...words, ...others.map((it) => state.get(participants, it)?.name));
  const sortedName = sortKey(name);
  const allWords = wordsWith(named);
  return listsOf(state, record, sellers).map((list) => {
    const others = named.filter((it) => accountText(it) !== list.reader);
    const known = list.access === "label" ? byLabel?.version : version;
    return {
      list: listText(list),
      name: sortedName,
      words: others.length === named.length ? allWords : wordsWith(others),
      version: known && versionText(known),
    };
  });
}

/** An entry without a name is sorted by the title of its version. */
export async function insertEntries(strings: Strings, rows: readonly CompactRow[]): Promise<void> {
  const { sql } = strings;
  await strings.number(rows, ["list", "record", "version"]);
  const unnamed = rows.filter((it) => it["name"] === "" && it["version"] !== undefined);
  const titled = await queryEach(sql, "SELECT version, sort_key FROM title_rows WHERE version IN (?)", [
    ...new Set(unnamed.map((it) => it["version"])),
  ]);
  const titles = new Map(titled.map((it) => [numberIn(it, "version"), textIn(it, "sort_key")]));
  for (const row of unnamed) row["name"] = titles.get(numberIn(row, "version")) ?? "";
  await insert(sql, "list_rows", rows, "ON CONFLICT DO NOTHING");
}

function titleRow(version: string, title: string, sortedBy = title): CompactRow {
  return { version, title, sort_key: sortKey(sortedBy), words: searchText(title) };
}

/** A record without a name is sorted by its title. Returns the rows of the versions that already had a title. */
async function addTitles(strings: Strings, rows: CompactRow[]): Promise<readonly CompactRow[]> {
  const { sql } = strings;
  await strings.number(rows, ["version"]);
  const inserted = await insert(sql, "title_rows", rows, "ON CONFLICT DO NOTHING RETURNING version");
  const added = new Set(inserted.map((it) => numberIn(it, "version")));
  await queryEach(
    sql,
    `UPDATE list_rows SET name = (SELECT sort_key FROM title_rows t WHERE t.version = list_rows.version)
     WHERE name = '' AND version IN (?)`,
    [...added],
  );
  return rows.filter((it) => !added.has(numberIn(it, "version")));
}

/** CO-18: the sort key omits the name, so that renaming a part does not rewrite the entries of all its records. */
export async function writePartTitles(strings: Strings, versions: readonly ListedRecord[]): Promise<void> {
  const rows = versions.flatMap(
    ({
      text,
      rows: {
        listing: { part },
      },
    }) => (part === undefined ? [] : [titleRow(text, `${part.label} ${part.name}`.trim(), part.label)]),
  );
  const existing = await addTitles(strings, rows);
  const rename = "ON CONFLICT (version) DO UPDATE SET title = excluded.title, words = excluded.words";
  await insert(strings.sql, "title_rows", existing, rename);
}

/** Stores the titles in the metadata files with these digests, or of the versions with these ids. */
export async function addMetadataTitles(
  strings: Strings,
  column: "meta_digest" | "id",
  values: readonly string[],
): Promise<void> {
  const titled = `SELECT v.id, m.title FROM versions v CROSS JOIN metadata m
    WHERE v.${column} IN (?) AND m.digest = v.meta_digest AND m.status = 'ok'`;
  const found = await queryEach(strings.sql, titled, values);
  const rows = found.map((it) => titleRow(textIn(it, "id"), textIn(it, "title")));
  await addTitles(strings, rows);
}
