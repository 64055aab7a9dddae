import type { Inbox } from "@touchmark/api";
import type { Id, IdKind, Nanos } from "@touchmark/core";
import type { AppliedBlock, StateView } from "@touchmark/state";
import { Changes } from "../../src/indexer/changes.ts";
import { Strings } from "../../src/indexer/compact-rows.ts";
import { storedId } from "../../src/indexer/ids.ts";
import { collectInbox } from "../../src/indexer/inbox.ts";
import type { Reference } from "../../src/indexer/row-rule.ts";
import { createTables } from "../../src/indexer/schema.ts";
import { openSqlite } from "../../src/indexer/sqlite.ts";

export { collectInbox, type InboxQuery } from "../../src/indexer/inbox.ts";
export { INBOX_CANDIDATES_MAX } from "../../src/indexer/inbox-page.ts";

/** Indexes the blocks in memory, and returns the inbox of each named participant. */
export async function inboxesOf(
  { blocks, view }: { readonly blocks: readonly AppliedBlock[]; readonly view: StateView },
  people: ReadonlyMap<string, Id<"acct">>,
  now: Nanos,
): Promise<ReadonlyMap<string, Inbox>> {
  const database = openSqlite(":memory:");
  const sql = database.writer;
  await createTables(sql);
  const changes = new Changes();
  for (const id of people.values()) changes.mention({ kind: "acct", id });
  for (const { height, receipts } of blocks) changes.addBlock(height, receipts, view);
  await changes.write(new Strings(sql), view);
  const found = new Map<string, Inbox>();
  for (const [name, id] of people) found.set(name, await collectInbox(sql, { state: view, now }, id));
  await database.close();
  return found;
}

/** Indexes the mentioned records in memory, and returns the indexed ids of one kind. */
export async function indexedIdsOf(view: StateView, mentions: readonly Reference[], kind: IdKind) {
  const database = openSqlite(":memory:");
  await createTables(database.writer);
  const changes = new Changes();
  for (const it of mentions) changes.mention(it);
  await changes.write(new Strings(database.writer), view);
  const rows = await database.writer.query("SELECT id FROM records WHERE kind = ?", [kind]);
  await database.close();
  return rows.map((it) => storedId(kind, `${it["id"]}`));
}
