/** Collects pages of a participant's inbox from the sources of every domain. */

import { INBOX_GROUPS, type Inbox, type InboxCursor, type InboxGroup, type InboxItem } from "@touchmark/api";
import { type Id, Nanos } from "@touchmark/core";
import { bidderOf, participants } from "@touchmark/state";
import { numberIn, queryEach, type Sql, textIn } from "./database.ts";
import { type PageEntry, type PageQuery, readPage } from "./inbox-page.ts";
import type { InboxRead } from "./inbox-source.ts";
import type { Present } from "./records.ts";

const RECORDS = `SELECT r.id, r.name, r.first_height, r.first_position, m.title FROM records r
  LEFT JOIN versions v ON v.id = r.version LEFT JOIN metadata m ON m.digest = v.meta_digest WHERE r.id IN (?)`;

export interface InboxQuery extends Partial<Omit<PageQuery, "group">> {
  /** Without a group, the result has the first page of each. */
  readonly group?: InboxGroup | undefined;
}

function compareDeadlines({ deadline: a = Nanos.max }: PageEntry, { deadline: b = Nanos.max }: PageEntry) {
  return Number(a > b) - Number(a < b);
}

/** Names a page's entries, and sorts them by section and deadline. Notices and newer records win a tie. */
async function describeEntries(
  sql: Sql,
  group: InboxGroup,
  entries: readonly PageEntry[],
): Promise<InboxItem[]> {
  const ids = new Set(entries.flatMap((it) => [it.record, it.origin.record]));
  const rows = await queryEach(sql, RECORDS, [...ids]);
  const records = new Map(rows.map((it) => [textIn(it, "id"), it]));

  const numberOf = ({ origin }: PageEntry, column: string) => {
    const row = records.get(origin.record);
    return row === undefined ? 0 : numberIn(row, column);
  };
  const sorted = entries.toSorted(
    (a, b) =>
      a.origin.queue.rank - b.origin.queue.rank ||
      compareDeadlines(a, b) ||
      Number(b.notice !== undefined) - Number(a.notice !== undefined) ||
      a.origin.queue.number - b.origin.queue.number ||
      numberOf(b, "first_height") - numberOf(a, "first_height") ||
      numberOf(b, "first_position") - numberOf(a, "first_position"),
  );

  return sorted.map(({ origin: _, ...entry }) => {
    const row = records.get(entry.record);
    const name = row && (textIn(row, "name") || textIn(row, "title"));
    return { ...entry, name: name || undefined, group };
  });
}

/** An unknown participant or a closed account has an empty inbox. The cursors are not encrypted yet. */
export async function collectInbox(
  sql: Sql,
  { state, now }: Present,
  participant: Id<"acct">,
  query: InboxQuery = {},
): Promise<Inbox & { readonly next: readonly InboxCursor[] }> {
  const me = state.get(participants, participant);
  if (me === undefined || me.status === "CLOSED") return { items: [], isComplete: true, next: [] };

  const { readsKind = () => true } = query;
  const read: InboxRead = { sql, ctx: bidderOf(state, participant, now), me, isComplete: true };
  const items: InboxItem[] = [];
  const next: InboxCursor[] = [];

  for (const group of query.group === undefined ? INBOX_GROUPS : [query.group]) {
    const { entries, cursor } = await readPage(read, { group, cursor: query.cursor, readsKind });
    items.push(...(await describeEntries(sql, group, entries)));
    if (cursor !== undefined) next.push({ group, cursor });
  }

  return { items, isComplete: read.isComplete && next.length === 0, next };
}
