/** Applies inbox rules. The index suggests records, and the rules read the current state. */
import { type InboxItem, Problem } from "@touchmark/api";
import { type Id, type IdKind, idToText } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import type { Keyspace, Participant } from "@touchmark/state";
import type { Sql } from "./database.ts";
import type { InboxContext, InboxEntry } from "./inbox-rule.ts";
import { findRecords, type RecordQuery } from "./records.ts";

/** The newest records that one query examines. */
export const INBOX_CANDIDATES_MAX = 1_000;

type Query = Omit<RecordQuery, "limit">;
export type Item = Omit<InboxItem, "name">;

export class Collector {
  readonly items: Item[] = [];
  readonly sql: Sql;
  readonly ctx: InboxContext;
  /** By kind, so that many records of one kind do not hide the others. */
  readonly budgets = new Map<IdKind, ReadBudget>();
  isComplete = true;

  constructor(sql: Sql, ctx: InboxContext) {
    this.sql = sql;
    this.ctx = ctx;
  }

  /** Anyone can name a participant in records, so a query that grows too large must not hide the other entries. */
  async unlessTooLarge<T>(query: Promise<T>): Promise<T | undefined> {
    try {
      return await query;
    } catch (error) {
      if (!(error instanceof Problem) || error.code !== "QUERY_TOO_LARGE") throw error;
      this.isComplete = false;
      return undefined;
    }
  }

  async find<Kind extends IdKind, V>(kind: Kind, space: Keyspace<Id<Kind>, V>, query: Query) {
    const found: { readonly id: Id<Kind>; readonly record: V }[] = [];
    await this.apply(kind, space, query, (_, record, id) => {
      found.push({ id, record });
      return [];
    });
    return found;
  }

  add<Kind extends IdKind>(kind: Kind, id: Id<Kind>, entries: Iterable<InboxEntry>): void {
    // L-11: a deadline can have passed before its timer runs.
    for (const it of entries)
      if (it.deadline === undefined || this.ctx.now <= it.deadline)
        this.items.push({ record: idToText(kind, id), ...it });
  }

  async apply<Kind extends IdKind, V>(
    kind: Kind,
    space: Keyspace<Id<Kind>, V>,
    query: Query,
    rule: (ctx: InboxContext, record: V, id: Id<Kind>) => Iterable<InboxEntry>,
  ): Promise<void> {
    const budget = this.budgets.get(kind) ?? new ReadBudget(REPORT_BYTES);
    this.budgets.set(kind, budget);
    const limit = INBOX_CANDIDATES_MAX + 1;
    const ids = (await this.unlessTooLarge(findRecords(this.sql, kind, { ...query, limit }))) ?? [];
    for (const id of budget.take(ids.slice(0, INBOX_CANDIDATES_MAX))) {
      const record = this.ctx.get(space, id);
      if (record !== undefined) this.add(kind, id, rule(this.ctx, record, id));
    }
    if (ids.length === limit || budget.hasTruncated) this.isComplete = false;
  }
}

type Collect = (inbox: Collector, me: Participant) => Promise<void>;

/** A full inbox drops the entries of the later stages first, because other participants can cause many of them. */
export interface InboxStages {
  /** The participant's own records, and the offers made to it. */
  readonly own?: Collect;
  /** The kinds of record that any business can send to the participant in bulk. */
  readonly incoming?: Collect;
  /** The records that wait for the participant in a role, such as voter or maker. */
  readonly open?: Collect;
}
