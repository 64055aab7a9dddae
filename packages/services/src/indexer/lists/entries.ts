/**
 * Puts each record in the lists of those who may know it. A list has one reader, kind, status and set of roles.
 * A search reads only the caller's lists, so its pages and its duration say nothing about a rival's records.
 */
import { must, toId } from "@touchmark/core";
import { audienceOf, participants, type StateView } from "@touchmark/state";
import type { CompactRow, Strings } from "../compact-rows.ts";
import { insert, numberIn, queryEach, type Row, textIn } from "../database.ts";
import { accountText, indexedEntities, versionText } from "../ids.ts";
import { searchText } from "../matching.ts";
import { type Listing, type Party, partiesByRole, type Reference } from "../row-rule.ts";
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

export interface ListedRecord extends Reference {
  readonly text: string;
  readonly record: unknown;
  readonly parties: readonly Party[];
  readonly listing: Listing;
}

function listsOf(state: StateView, listed: ListedRecord, sellers: readonly string[]): readonly List[] {
  const { kind, id, record, parties, listing } = listed;
  const { status = "", readers: replaced = {}, byLabel } = listing;
  if (listing.isHidden) return [];
  const readers = [...parties.filter((it) => !(it.role in replaced)), ...partiesByRole(replaced)];
  const all = [...readers, ...partiesByRole(byLabel?.parties ?? {})];
  const mayRead = (reader: string) => readers.some((it) => it.participant === reader);
  const listOf = (reader: string, roles: readonly string[]): List =>
    mayRead(reader)
      ? { reader, kind, access: "record", status, roles }
      : { reader, kind, access: "label", status: byLabel?.status ?? "", roles };
  const lists: List[] = [];
  for (const [reader, named] of Map.groupBy(all, (it) => it.participant))
    lists.push(
      listOf(
        reader,
        [...new Set(named.map((it) => it.role))].sort((a, b) => (a < b ? -1 : 1)),
      ),
    );
  // Sales come from the stored blocks. Their own lists keep all other lists a function of the state.
  for (const reader of sellers) lists.push(listOf(reader, ["seller"]));
  const { visibility } = must(indexedEntities().get(kind), "an indexed kind");
  const audience = listing.audience ?? audienceOf(visibility, state, { key: toId(kind, id), value: record });
  if (audience !== undefined && audience !== "label")
    lists.push({ reader: audience, kind, access: "record", status, roles: [] });
  return lists;
}

/** Replaces the entries of the `changed` records. `ages` has the rows of `records`, by id. */
export async function replaceEntries(
  strings: Strings,
  state: StateView,
  changed: readonly string[],
  found: readonly ListedRecord[],
  ages: ReadonlyMap<string, Row>,
): Promise<void> {
  const { sql } = strings;
  await strings.deleteRecords("list_rows", changed);
  const lots = found.filter((it) => it.kind === "lot").map((it) => it.text);
  const sales = Map.groupBy(
    await queryEach(sql, "SELECT DISTINCT record, seller FROM transfers WHERE record IN (?)", lots),
    (it) => textIn(it, "record"),
  );
  const rows = found.flatMap((record) => {
    const { name = "", words = [], partners = [], version, byLabel } = record.listing;
    const age = must(ages.get(record.text), "a written record");
    const sellers = (sales.get(record.text) ?? []).map((it) => textIn(it, "seller"));
    return listsOf(state, record, sellers).map((list): CompactRow => {
      const others = partners
        .filter((it) => it !== undefined)
        .filter((it) => accountText(it) !== list.reader);
      const known = list.access === "label" ? byLabel?.version : version;
      return {
        list: listText(list),
        height: numberIn(age, "first_height"),
        position: numberIn(age, "first_position"),
        record: record.text,
        name: sortKey(name),
        words: searchText(name, ...words, ...others.map((it) => state.get(participants, it)?.name)),
        version: known && versionText(known),
      };
    });
  });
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
  const rows = versions.flatMap(({ text, listing: { part } }) =>
    part === undefined ? [] : [titleRow(text, `${part.label} ${part.name}`.trim(), part.label)],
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
