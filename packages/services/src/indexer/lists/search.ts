/** N-174: lists and searches the records that a viewer may know. */

import { type FoundRecord, hasPeriod, type Period, Problem, type RecordSort } from "@touchmark/api";
import { DAY, encode, type Id, MILLISECOND, must, Nanos, tuple, type ValueOf } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { choice, hasRole, participants, ROLES, rfqs } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { type Condition, numberIn, type Row, type Sql, textIn, unionOf } from "../database.ts";
import type { EventRange } from "../event-range.ts";
import { accountText, type IndexedEntity, indexedEntities, kindPrefixOf, storedId } from "../ids.ts";
import { findSupplierParts } from "../mapped-parts.ts";
import { allowsTypos, patternsOf } from "../matching.ts";
import type { Present } from "../records.ts";
import { rowsOf } from "../rows.ts";
import { listPrefix, parseList, sortKey } from "./entries.ts";
import { entryKey, keyOfEntry, type Merge, mergeLists, type StoredList } from "./merge.ts";

/** SQLite allows 500 statements in a union. */
const LISTS_MAX = 480;

/** Later pages match the text in the same way as the first. */
export const searchCursor = tuple({ matching: choice(["prefixes", "name", "typos"]), key: entryKey });
type SearchCursor = ValueOf<typeof searchCursor>;

export interface SearchQuery extends Period {
  readonly range: EventRange;
  /** These three are separated by commas. */
  readonly kinds: string | undefined;
  readonly roles: string | undefined;
  readonly statuses: string | undefined;
  readonly party: Id<"acct"> | undefined;
  readonly scope: "party" | "all";
  readonly include: "summary" | "record";
  readonly q: string | undefined;
  readonly sort: RecordSort;
  readonly after: SearchCursor | undefined;
  readonly limit: number;
}

interface Context extends Present {
  readonly sql: Sql;
  readonly viewer: Viewer;
}

interface SearchPage {
  readonly items: readonly FoundRecord[];
  readonly next: SearchCursor | undefined;
}

function entitiesOf(kinds: string | undefined): readonly IndexedEntity[] {
  const known = [...indexedEntities().keys()];
  return (kinds?.split(",") ?? known).map((kind) => {
    const entity = indexedEntities().get(kind);
    if (entity === undefined) {
      throw new Problem("PARAMETER_INVALID", `Unknown kind ${kind}. Use ${known.join(", ")}.`);
    }
    return entity;
  });
}

function readsFor(viewer: Viewer, party: Id<"acct">, keyspace: string): boolean {
  return (
    viewer.seesEverything || viewer.is(party) || viewer.rightsIn(party)?.reads.includes(keyspace) === true
  );
}

function audiencesOf({ viewer, state, now }: Context): readonly string[] {
  const makers = [viewer.participant, ...viewer.companies()]
    .flatMap((id) => (id && readsFor(viewer, id, rfqs.name) ? (state.get(participants, id) ?? []) : []))
    .filter((it) => it.status !== "SUSPENDED" && hasRole(it, "maker", now));
  const roles = ROLES.filter((role) => viewer.seesEverything || makers.some((it) => hasRole(it, role, now)));
  return ["public", ...(viewer.canSeeAll("members") ? ["members"] : []), ...roles];
}

/** By reader: the kinds of record whose lists the query covers. */
function readersOf(context: Context, query: SearchQuery): ReadonlyMap<string, readonly IndexedEntity[]> {
  const { viewer } = context;
  const entities = entitiesOf(query.kinds);
  const hasShared = query.party === undefined || query.scope === "all";
  const readers = new Map((hasShared ? audiencesOf(context) : []).map((it) => [it, entities]));
  const party = query.party ?? viewer.participant;
  if (party === undefined) return readers;
  const allowed = entities.filter(
    (it) => viewer.canSeeAll(it.visibility) || readsFor(viewer, party, it.name),
  );
  if (allowed.length === 0 && !hasShared && viewer.rightsIn(party) === undefined) throw viewer.denial();
  return readers.set(accountText(party), allowed);
}

const LISTS_OF_READER = `SELECT CAST(? AS TEXT) AS reader, s.number, s.value FROM strings s WHERE s.value > ? AND s.value < ?
  AND (SELECT 1 FROM list_rows WHERE list = s.number ORDER BY height LIMIT 1) = 1`;

/** Selects the reader's lists that have entries. */
function selectListsOf(reader: string): Condition {
  // A list's text is the prefix, a space and more. "!" is the next character after the space, so it ends the range.
  const prefix = listPrefix(reader);
  return [LISTS_OF_READER, reader, `${prefix} `, `${prefix}!`];
}

async function readLists(sql: Sql, readers: Iterable<string>): Promise<readonly StoredList[]> {
  const [statement, ...parameters] = unionOf(Array.from(readers, selectListsOf));
  const rows = await sql.query(statement, parameters);
  return rows.map((row) => ({
    ...parseList(textIn(row, "reader"), textIn(row, "value")),
    number: numberIn(row, "number"),
  }));
}

/** Keeps the lists that have a role, a status and the access that the query asks for. */
function filterLists(lists: readonly StoredList[], query: SearchQuery): readonly StoredList[] {
  const roles = query.roles?.split(",");
  const statuses = query.statuses?.split(",");
  // A label shows only the day of production, and a filter by period would reveal the time.
  const allowsLabels = query.include === "summary" && !hasPeriod(query);

  return lists
    .filter((list) => roles === undefined || roles.some((it) => list.roles.includes(it)))
    .filter((list) => statuses === undefined || statuses.includes(list.status))
    .filter((list) => allowsLabels || list.access === "record");
}

function listsGoods({ kind }: StoredList): boolean {
  return kind === "lot" || kind === "unit";
}

/**
 * Finds the lists that a query must merge. All entries of a list share a reader, kind, status and set of roles, so
 * these filters choose whole lists, and no entry is examined for them.
 */
async function findLists(context: Context, query: SearchQuery): Promise<readonly StoredList[]> {
  const readers = readersOf(context, query);
  const stored = await readLists(context.sql, readers.keys());
  const readable = stored.filter((list) => readers.get(list.reader)?.some((it) => it.idKind === list.kind));
  const lists = filterLists(readable, query);
  if (lists.length > LISTS_MAX) throw new Problem("QUERY_TOO_LARGE", "Search fewer kinds of record.");

  const party = query.party ?? context.viewer.participant;
  if (party === undefined || query.q === undefined || !lists.some(listsGoods)) return lists;

  // Goods of a supplier's part also match through the party's own part, to which it is mapped.
  const matchingVersions = await findSupplierParts(context, party, query.q);
  return lists.map((list) => (listsGoods(list) ? { ...list, matchingVersions } : list));
}

/** Access can end without a change to the record, so it is checked against the latest state. */
function toItem({ state, viewer }: Context, { include }: SearchQuery, row: Row): FoundRecord | undefined {
  const text = textIn(row, "id");
  const entity = must(indexedEntities().get(kindPrefixOf(text)), "an indexed kind");
  const id = storedId(entity.idKind, text);
  const current = rowsOf(state, { kind: entity.idKind, id }, text);
  const isLabel = row["access"] === "label";
  if (current === undefined || !(isLabel || viewer.canList(entity, id, current.record))) return undefined;
  const time = row["time"] === null ? undefined : BigInt(numberIn(row, "time")) * MILLISECOND;
  return {
    id: text,
    name: current.listing.name || undefined,
    title: textIn(row, "title") || undefined,
    status: textIn(row, "status") || undefined,
    // A label shows only the day of production.
    createdAt: time === undefined ? undefined : Nanos.of(isLabel ? time - (time % DAY) : time),
    record: include === "record" ? encode(entity.value, current.record) : undefined,
  };
}

/**
 * Reads one page with one way of matching. The page can be short or empty and still have a cursor, because the read
 * budget or the limit of a text search can end it early, and because the viewer may have lost access to a record.
 */
async function readPage(
  context: Context,
  query: SearchQuery,
  lists: readonly StoredList[],
  matching: SearchCursor["matching"],
): Promise<SearchPage> {
  const { q = "", sort, after, limit } = query;
  const merge: Merge =
    matching === "name"
      ? { lists, after: after?.key, sort: "name", patterns: [], namePrefix: sortKey(q) }
      : { lists, after: after?.key, sort, range: query.range, patterns: patternsOf(q, matching) };
  const { rows, end } = await mergeLists(context.sql, merge, limit + 1);

  const items = Array.from(new ReadBudget().take(rows.slice(0, limit)), (it) => toItem(context, query, it));
  const last = items.length < rows.length ? rows[items.length - 1] : undefined;
  const key = last === undefined ? end : keyOfEntry(last);
  return { items: items.filter((it) => it !== undefined), next: key && { matching, key } };
}

/**
 * Reads the first page of a text search. It tries the prefixes of words, then the start of the name, and then words
 * with typos, and returns the first page that has items.
 */
async function readFirstMatches(
  q: string,
  read: (matching: SearchCursor["matching"]) => Promise<SearchPage>,
): Promise<SearchPage> {
  // Text without letters or digits would otherwise match everything.
  if (patternsOf(q, "prefixes").length === 0) return await read("name");

  const byPrefixes = await read("prefixes");
  if (byPrefixes.items.length > 0) return byPrefixes;

  // The index of names finds an old serial number among millions, which one page cannot examine.
  if (byPrefixes.next !== undefined) {
    const byName = await read("name");
    if (byName.items.length > 0) return byName;
  }

  return allowsTypos(q) ? await read("typos") : byPrefixes;
}

/**
 * Returns one page of the records that match a query and that the viewer may know. The first page chooses how the
 * text is matched, and its cursor keeps that choice for the later pages.
 */
export async function searchLists(context: Context, query: SearchQuery): Promise<SearchPage> {
  const { q, after, sort } = query;
  const isByAge = sort === "newest" || sort === "oldest";
  if (hasPeriod(query) && (q !== undefined || !isByAge)) {
    throw new Problem(
      "PARAMETER_INVALID",
      "With `since` or `until`, omit `q`, and sort by newest or oldest.",
    );
  }

  const lists = await findLists(context, query);
  if (lists.length === 0) return { items: [], next: undefined };

  const read = (matching: SearchCursor["matching"]) => readPage(context, query, lists, matching);
  if (after !== undefined) return await read(after.matching);
  return q === undefined ? await read("prefixes") : await readFirstMatches(q, read);
}
