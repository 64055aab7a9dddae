/** Collects a participant's inbox from the rules of every domain. */

import {
  INBOX_GROUPS,
  INBOX_PAGE_MAX,
  type Inbox,
  type InboxCursor,
  type InboxGroup,
  isUrgentAction,
} from "@touchmark/api";
import { type Id, Nanos } from "@touchmark/core";
import { bidderOf, type Participant, participants } from "@touchmark/state";
import { DOMAINS } from "../domains.ts";
import { queryEach, type Sql, textIn } from "./database.ts";
import { Collector, type InboxStages, type Item } from "./inbox-collector.ts";
import type { Present } from "./records.ts";

const NAMES = `SELECT r.id, r.name, m.title FROM records r LEFT JOIN versions v ON v.id = r.version
  LEFT JOIN metadata m ON m.digest = v.meta_digest WHERE r.id IN (?)`;

async function collectStage(stage: keyof InboxStages, inbox: Collector, me: Participant): Promise<void> {
  for (const domain of DOMAINS) {
    // Two domains can read the same kind of record, and one must not use up the budget of the other.
    inbox.budgets.clear();
    await domain.inbox?.[stage]?.(inbox, me);
  }
}

function byDeadline({ deadline: a = Nanos.max }: Item, { deadline: b = Nanos.max }: Item): number {
  return Number(a > b) - Number(a < b);
}

function byPriority(a: Item, b: Item): number {
  return Number(isUrgentAction(b.action)) - Number(isUrgentAction(a.action)) || byDeadline(a, b);
}

function isKeptFirst({ action, notice }: Item): boolean {
  return notice !== undefined || isUrgentAction(action);
}

function groupOf({ action }: Item): InboxGroup {
  if (isUrgentAction(action)) return "warnings";
  return action === "participant.object" ? "recovery" : "own";
}

/** An unknown participant or a closed account has an empty inbox. */
export async function collectInbox(
  sql: Sql,
  { state, now }: Present,
  participant: Id<"acct">,
  query: { readonly group?: InboxGroup | undefined; readonly cursor?: string | undefined } = {},
): Promise<Inbox> {
  const me = state.get(participants, participant);
  if (me === undefined || me.status === "CLOSED") return { items: [], isComplete: true };
  const inbox = new Collector(sql, bidderOf(state, participant, now));
  await collectStage("own", inbox, me);
  // Anyone can publish RFQs and proposals, so they must not push the participant's own entries past the limit.
  // Notices are kept first, because webhooks and emails depend on them.
  inbox.items.sort((a, b) => Number(isKeptFirst(b)) - Number(isKeptFirst(a)) || byPriority(a, b));
  await collectStage("incoming", inbox, me);
  await collectStage("open", inbox, me);

  const start = Number(query.cursor) || 0;
  const end = start + INBOX_PAGE_MAX;
  const items: Item[] = [];
  const next: InboxCursor[] = [];
  for (const group of query.group === undefined ? INBOX_GROUPS : [query.group]) {
    const all = inbox.items.filter((it) => groupOf(it) === group);
    items.push(...all.slice(start, end).map((it) => ({ ...it, group })));
    if (all.length > end) next.push({ group, cursor: `${end}` });
  }

  const rows = await queryEach(sql, NAMES, [...new Set(items.map((it) => it.record))]);
  const names = new Map(rows.map((it) => [textIn(it, "id"), textIn(it, "name") || textIn(it, "title")]));
  return {
    items: items.map((it) => ({ ...it, name: names.get(it.record) || undefined })),
    isComplete: inbox.isComplete && next.length === 0,
    next,
  };
}
