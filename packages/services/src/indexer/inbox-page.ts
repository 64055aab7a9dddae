/** N-1071: reads one page of one group of an inbox, by merging the queues of each of its sections. */
import { INBOX_PAGE_MAX, type InboxGroup, Problem } from "@touchmark/api";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import { DOMAINS } from "../domains.ts";
import type { InboxEntry } from "./inbox-rule.ts";
import {
  type Candidate,
  INBOX_SECTIONS,
  type InboxQueue,
  type InboxRead,
  type QueuePlace,
} from "./inbox-source.ts";

/** The records that one page examines. */
export const INBOX_CANDIDATES_MAX = 1_000;

interface NumberedQueue extends InboxQueue {
  /** Its place among all queues. */
  readonly number: number;
  /** The place of its section among all sections. */
  readonly rank: number;
  readonly group: InboxGroup;
}

const DECLARED_QUEUES = DOMAINS.flatMap((it) => it.inbox ?? []).flatMap((it) => it.queues);

const QUEUES: readonly NumberedQueue[] = INBOX_SECTIONS.flatMap(({ name, group }, rank) =>
  DECLARED_QUEUES.filter((it) => it.section === name).map((it) => ({ ...it, rank, group })),
).map((queue, number) => ({ ...queue, number }));

/** A place in a group, which is sorted by section, deadline, queue and record. */
interface Place extends QueuePlace {
  readonly queue: NumberedQueue;
}

/** Where a page starts. It names no offset, so closing other items does not move it. */
interface Cursor extends Place {
  /** The key of the record's first unread entry, because one record can have more entries than a page. */
  readonly entry: string;
}

export interface PageEntry extends InboxEntry {
  readonly record: string;
  /** The candidate that gave the entry. */
  readonly origin: Place;
}

export interface PageQuery {
  readonly group: InboxGroup;
  readonly cursor: string | undefined;
  /** Whether the reader gets the items that name this kind of record. */
  readonly readsKind: (kind: string) => boolean;
}

export interface InboxPage {
  readonly entries: readonly PageEntry[];
  /** It names records that the reader may not know, so it must be encrypted before it leaves the node. */
  readonly cursor: string | undefined;
}

const CURSOR_FORMAT = /^(\d+) (\d{1,15}) (\w+) (\S*)$/;

function formatCursor({ queue, due, record, entry }: Cursor): string {
  return `${queue.number} ${due} ${record} ${entry}`;
}

function parseCursor(text: string, group: InboxGroup): Cursor {
  const [, number, due, record = "", entry = ""] = CURSOR_FORMAT.exec(text) ?? [];
  const queue = QUEUES[Number(number)];
  if (queue?.group !== group) {
    throw new Problem("PARAMETER_INVALID", `\`cursor\` must be the previous page's cursor for "${group}".`);
  }

  return { queue, due: Number(due), record, entry };
}

function byCodeUnits(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

function byPlace(a: Place, b: Place): number {
  return a.due - b.due || a.queue.number - b.queue.number || byCodeUnits(a.record, b.record);
}

/** The first place of a queue that is not before the cursor. The queue must not be in an earlier section. */
function startOf(queue: NumberedQueue, cursor: Cursor | undefined): QueuePlace {
  if (cursor === undefined || queue.rank > cursor.queue.rank) return { due: 0, record: "" };
  if (queue === cursor.queue) return cursor;

  const hasPassedDue = queue.number < cursor.queue.number;
  return { due: hasPassedDue ? cursor.due + 1 : cursor.due, record: "" };
}

/** A query that is too large must not hide the other queues. */
async function findIn(queue: NumberedQueue, read: InboxRead, start: QueuePlace, limit: number) {
  try {
    const found = await queue.find(read, start, limit);
    return found.map((it) => ({ ...it, queue }));
  } catch (error) {
    if (!(error instanceof Problem) || error.code !== "QUERY_TOO_LARGE") throw error;
    read.isComplete = false;
    return [];
  }
}

function keyOf({ action, record }: PageEntry): string {
  return `${action}:${record}`;
}

function entriesOf({ ctx }: InboxRead, origin: Candidate & Place, { readsKind }: PageQuery): PageEntry[] {
  const entries = Array.from(origin.entries(), (it) => ({ record: origin.record, ...it, origin }));

  return entries.filter(({ deadline, record }) => {
    // L-11: a deadline can have passed before its timer runs.
    const isOpen = deadline === undefined || ctx.now <= deadline;
    return isOpen && readsKind(record.slice(0, record.indexOf("1")));
  });
}

export async function readPage(read: InboxRead, query: PageQuery): Promise<InboxPage> {
  const start = query.cursor === undefined ? undefined : parseCursor(query.cursor, query.group);
  const queues = QUEUES.filter(({ group, rank, kinds }) => {
    const isAhead = start === undefined || rank >= start.queue.rank;
    return group === query.group && isAhead && kinds.some(query.readsKind);
  });

  const entries: PageEntry[] = [];
  const endAt = (place: Place, entry: string) => ({ entries, cursor: formatCursor({ ...place, entry }) });
  const budget = new ReadBudget(REPORT_BYTES);
  let candidatesLeft = INBOX_CANDIDATES_MAX;

  for (const section of Map.groupBy(queues, (it) => it.rank).values()) {
    // One more candidate than the page examines shows where the next page starts.
    const candidates: (Candidate & Place)[] = [];
    for (const queue of section) {
      candidates.push(...(await findIn(queue, read, startOf(queue, start), candidatesLeft + 1)));
    }

    for (const candidate of candidates.sort(byPlace)) {
      const isFull = candidatesLeft === 0 || budget.isSpent || entries.length === INBOX_PAGE_MAX;
      if (isFull) return endAt(candidate, "");
      candidatesLeft--;

      const firstKey = start !== undefined && byPlace(candidate, start) === 0 ? start.entry : "";
      const all = budget.spend(() => entriesOf(read, candidate, query));
      const unread = all.filter((it) => keyOf(it) >= firstKey);

      const nextKey = unread.map(keyOf).sort(byCodeUnits)[INBOX_PAGE_MAX - entries.length];
      entries.push(...unread.filter((it) => nextKey === undefined || keyOf(it) < nextKey));
      if (nextKey !== undefined) return endAt(candidate, nextKey);
    }
  }

  return { entries, cursor: undefined };
}
