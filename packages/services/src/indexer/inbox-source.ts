/**
 * N-1070: the form in which a domain adds items to inboxes. An inbox lists what waits for a participant, such as an
 * invoice to pay. Its items are not stored. The index finds the records that may need the participant's attention, and
 * a rule computes their items from the latest state and time. An item therefore disappears once its cause has gone, and
 * nothing has to close it.
 *
 * The terms are:
 * - candidate: a record that may have items for the participant. A rule gives it any number of entries, which become
 *   the items.
 * - queue: the candidates of one rule in one section, sorted by deadline and then by id.
 * - section: a class of queues with the same priority. Offers, which anyone can send, are not in a section with the
 *   participant's own commitments, so a flood of them cannot hide a payment that is due.
 * - group: the sections that are paged together. `inbox-page.ts` merges their queues.
 * - source: the queues that one declaration adds. Most domains use `recordSource`, which keeps them in `inbox_rows`.
 *
 * For example, an open invoice is in its debtor's queue "invoice ownSigned", at the time when it is due. Paying it
 * removes the row. If the index is behind, the row is still a candidate, but the rule gives it no entry.
 *
 * What must stay true:
 * - A queue has every record for which its rule would give the participant an entry. An extra candidate only costs a
 *   read, but a missing one hides an item without any error.
 * - Rows are written when a record changes, and not when time passes. A condition on the time belongs in `entries`.
 * - In a `recordSource`, the rule's `entries` must itself check that an entry is for this participant. The row can be
 *   out of date, and this file does not check it.
 */
import type { InboxGroup } from "@touchmark/api";
import { type Id, type IdKind, Nanos, toId } from "@touchmark/core";
import type { Keyspace, Participant, StateView } from "@touchmark/state";
import { bindNamed, type Condition, numberIn, queryNamed, type Row, type Sql, textIn } from "./database.ts";
import { accountText, storedId } from "./ids.ts";
import type { InboxContext, InboxEntry } from "./inbox-rule.ts";
import { type NewRow, toMilliseconds } from "./row-rule.ts";

/** A group's pages list its sections in this order, so the records of a later section cannot displace earlier ones. */
export const INBOX_SECTIONS = [
  { name: "warnings", group: "warnings" },
  { name: "recovery", group: "recovery" },
  // The participant has signed the record, or owns it. Nobody else can add to this section at will.
  { name: "ownSigned", group: "own" },
  // Another party has filed the record, and ignoring it can cost the participant.
  { name: "ownUnsigned", group: "own" },
  { name: "disputes", group: "disputes" },
  { name: "otherSigned", group: "other" },
  // Only validators can open these proposals.
  { name: "proposals", group: "other" },
  // Offers, and roles in which anyone can name the participant.
  { name: "addressed", group: "other" },
  // The records that wait for everyone who has a role, such as open RFQs.
  { name: "public", group: "other" },
] as const satisfies readonly { name: string; group: InboxGroup }[];
export type InboxSection = (typeof INBOX_SECTIONS)[number]["name"];

/** In place of a participant, for a record that many participants read. */
export const EVERYONE = "";

/** The `due` time of a record without a deadline. It follows every deadline. */
const UNDATED = toMilliseconds(Nanos.max) + 1;

/** One read of one participant's inbox. */
export interface InboxRead {
  readonly sql: Sql;
  readonly ctx: InboxContext;
  readonly me: Participant;
  /** False once a limit has left out items that no later page has. */
  isComplete: boolean;
}

/** A place in a queue, which is sorted by `due` in milliseconds and then by `record`. */
export interface QueuePlace {
  readonly due: number;
  readonly record: string;
}

export interface Candidate extends QueuePlace {
  /** Reads the state. The index can be behind it, so there may be no entries. */
  entries(): Iterable<InboxEntry>;
}

export interface InboxQueue {
  readonly section: InboxSection;
  /** The kinds of record that its items name. A staff member's inbox skips a queue if it reads none of them. */
  readonly kinds: readonly IdKind[];
  /** Returns at least the first `limit` candidates from `start` on, if there are as many, and reads few other rows. */
  find(read: InboxRead, start: QueuePlace, limit: number): Promise<readonly Candidate[]>;
}

export interface InboxSource {
  readonly queues: readonly InboxQueue[];
  /** The rows of `inbox_rows` for a record of one kind. */
  readonly rows?: readonly [IdKind, (state: StateView, id: Uint8Array, text: string) => readonly NewRow[]];
}

type Party = Id<"acct"> | typeof EVERYONE | undefined | false;
type EntryRule<Kind extends IdKind, V> = (ctx: InboxContext, record: V, id: Id<Kind>) => Iterable<InboxEntry>;
type Describe<Kind extends IdKind, V, T> = (record: V, context: { state: StateView; id: Id<Kind> }) => T;

/**
 * `parties` and `deadline` run when the record is indexed. If they read another record, each change of that record
 * must also name this one, in an event or as `related`.
 */
type RecordRule<Kind extends IdKind, V> = {
  /** Unique among all domains. */
  readonly name: string;
  /** By section, the participants that may have entries. Only a participant's first section lists the record. */
  readonly parties: { readonly [Section in InboxSection]?: Describe<Kind, V, readonly Party[]> };
  /**
   * Orders the queue. Paging would miss a record that moves to an earlier time, so entries whose deadlines change
   * independently need separate rules.
   */
  readonly deadline?: Describe<Kind, V, Nanos | undefined>;
  /** Set if a record has no entries after its deadline, although no event ends it. Reads then skip the record. */
  readonly endsAtDeadline?: boolean;
  /** The other kinds of record that its entries name. */
  readonly about?: readonly IdKind[];
  /** The parties whose queues the participant reads. By default it reads its own. */
  readonly readsFor?: (read: InboxRead) => readonly Party[] | Promise<readonly Party[]>;
} & (
  | { readonly entries: EntryRule<Kind, V> }
  /** For a rule that needs more from the index. It gets the ids of the candidates. */
  | { readonly loadEntries: (read: InboxRead, records: readonly string[]) => Promise<EntryRule<Kind, V>> }
);

const QUEUE_RANGE = `SELECT due, record FROM inbox_rows
  WHERE participant = :party AND queue = :queue AND (due, record) >= (:due, :record) ORDER BY due, record LIMIT :limit`;

function partyTexts(parties: readonly Party[]): readonly string[] {
  const named = parties.filter((it) => it !== undefined && it !== false);
  return named.map((it) => (it === EVERYONE ? it : accountText(it)));
}

/** A source whose queues the index maintains, from the records of one kind. */
export function recordSource<Kind extends IdKind, V>(
  kind: Kind,
  space: Keyspace<Id<Kind>, V>,
  rule: RecordRule<Kind, V>,
): InboxSource {
  const sections = INBOX_SECTIONS.flatMap(({ name: section }) => {
    const partiesOf = rule.parties[section];
    return partiesOf === undefined ? [] : [{ section, queue: `${rule.name} ${section}`, partiesOf }];
  });

  function rowsOf(state: StateView, bytes: Uint8Array, text: string): readonly NewRow[] {
    const context = { state, id: toId(kind, bytes) };
    const record = state.get(space, context.id);
    if (record === undefined) return [];

    const queuesByParty = new Map<string, string>();
    for (const { queue, partiesOf } of sections) {
      for (const party of partyTexts(partiesOf(record, context))) {
        queuesByParty.getOrInsert(party, queue);
      }
    }
    if (queuesByParty.size === 0) return [];

    const deadline = rule.deadline?.(record, context);
    const due = deadline === undefined ? UNDATED : toMilliseconds(deadline);
    return [...queuesByParty].map(([participant, queue]) => ({ record: text, queue, participant, due }));
  }

  async function find(queue: string, read: InboxRead, start: QueuePlace, limit: number) {
    const { sql, ctx } = read;
    const nowMs = toMilliseconds(ctx.now);
    const hasEndedRecords = rule.endsAtDeadline === true && start.due < nowMs;
    const first = hasEndedRecords ? { due: nowMs, record: "" } : start;

    const places: QueuePlace[] = [];
    for (const party of partyTexts((await rule.readsFor?.(read)) ?? [ctx.acting])) {
      const rows = await queryNamed(sql, QUEUE_RANGE, {
        party,
        queue,
        due: first.due,
        record: first.record,
        limit,
      });
      places.push(...rows.map((it) => ({ due: numberIn(it, "due"), record: textIn(it, "record") })));
    }
    if (places.length === 0) return [];

    const records = places.map((it) => it.record);
    const entriesOf = "entries" in rule ? rule.entries : await rule.loadEntries(read, records);
    return places.map((place) => ({
      ...place,
      entries() {
        const id = storedId(kind, place.record);
        const record = ctx.get(space, id);
        return record === undefined ? [] : entriesOf(ctx, record, id);
      },
    }));
  }

  const kinds = [kind, ...(rule.about ?? [])];
  return {
    rows: [kind, rowsOf],
    queues: sections.map(({ section, queue }) => ({
      section,
      kinds,
      find: (read, start, limit) => find(queue, read, start, limit),
    })),
  };
}

interface UndatedRule extends Omit<InboxQueue, "find"> {
  /** Like `InboxQueue.find`, in the order of the ids. `from` is the lowest id. */
  find(read: InboxRead, from: string, limit: number): Promise<readonly Omit<Candidate, "due">[]>;
}

/** A source that finds its own candidates. They follow the records of its section that have a deadline. */
function undatedSource({ section, kinds, find }: UndatedRule): InboxSource {
  const queue: InboxQueue = {
    section,
    kinds,
    async find(read, start, limit) {
      if (start.due > UNDATED) return [];

      const found = await find(read, start.due === UNDATED ? start.record : "", limit);
      return found.map((it) => ({ ...it, due: UNDATED }));
    },
  };
  return { queues: [queue] };
}

/** A source with one candidate, which is the participant's own account. It needs no index. */
export function accountSource(
  section: InboxSection,
  kind: IdKind,
  entries: (read: InboxRead) => Iterable<InboxEntry>,
): InboxSource {
  return undatedSource({
    section,
    kinds: [kind],
    find(read, from) {
      const record = accountText(read.ctx.acting);
      return Promise.resolve(record < from ? [] : [{ record, entries: () => entries(read) }]);
    },
  });
}

interface TableRule<Kind extends IdKind> {
  readonly section: InboxSection;
  readonly table: string;
  /** Has the ids. An index of the table must start with the columns of `where`, and continue with this one. */
  readonly column: string;
  readonly where: (ctx: InboxContext) => Condition;
  /** Further columns of each candidate's row. They can refer to its id as `found.id`. */
  readonly select?: (ctx: InboxContext) => Condition;
  readonly entries: (ctx: InboxContext, id: Id<Kind>, row: Row) => Iterable<InboxEntry>;
}

/** A source with a candidate for each distinct id in a domain's table. An id costs one row, however many repeat it. */
export function tableSource<Kind extends IdKind>(kind: Kind, rule: TableRule<Kind>): InboxSource {
  const { section, table, column } = rule;
  const firstId = (bound: string) =>
    `(SELECT ${column} FROM ${table} WHERE :where AND ${column} ${bound} ORDER BY ${column} LIMIT 1)`;
  const statement = `WITH RECURSIVE found (id, number) AS (
      SELECT ${firstId(">= :from")}, 1
      UNION ALL SELECT ${firstId("> found.id")}, found.number + 1 FROM found
      WHERE found.id IS NOT NULL AND found.number < :limit)
    SELECT :columns FROM found WHERE found.id IS NOT NULL`;

  return undatedSource({
    section,
    kinds: [kind],
    async find({ sql, ctx }, from, limit) {
      const columns = rule.select?.(ctx);
      const rows = await queryNamed(sql, statement, {
        where: rule.where(ctx),
        from,
        limit,
        columns: columns === undefined ? ["found.id"] : bindNamed("found.id, :columns", { columns }),
      });

      return rows.map((row) => {
        const record = textIn(row, "id");
        return { record, entries: () => rule.entries(ctx, storedId(kind, record), row) };
      });
    },
  });
}
