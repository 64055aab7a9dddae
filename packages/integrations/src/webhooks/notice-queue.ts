/** Each webhook's notices. One poll reads only a part of a large inbox, so they wait here until they are delivered. */
import type { Database } from "../server/database.ts";
import type { Message, Notice } from "./message.ts";

/** A notice that no poll has found for this long has ended. Reading even a very large inbox takes much less time. */
const FORGET_AFTER_MS = 7 * 24 * 3_600_000;

/** A delivered notice keeps its row without a body, so that it is not queued again. */
const TABLE = `CREATE TABLE IF NOT EXISTS webhook_notices (
  webhook TEXT NOT NULL REFERENCES webhooks (id) ON DELETE CASCADE, id TEXT NOT NULL, record TEXT NOT NULL,
  body TEXT, priority INTEGER NOT NULL, deadline INTEGER, seen_at INTEGER NOT NULL, PRIMARY KEY (webhook, id));
  CREATE INDEX IF NOT EXISTS waiting_notices ON webhook_notices (webhook, priority) WHERE body IS NOT NULL`;

const ADD = `INSERT INTO webhook_notices (webhook, id, record, body, priority, deadline, seen_at)
  VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET priority = excluded.priority, seen_at = excluded.seen_at`;

const NEXT = `SELECT id, record, body FROM webhook_notices WHERE webhook = ? AND body IS NOT NULL
  ORDER BY priority LIMIT 1`;

export interface PollFacts {
  /** Whether the poll has found every running notice. */
  readonly isWholeInbox: boolean;
  readonly nowMs: number;
}

export class NoticeQueue {
  private readonly db: Database;

  /** `db` has the table `webhooks`. */
  constructor(db: Database) {
    this.db = db;
    db.define(TABLE);
  }

  /** `notices` are in order of priority. The caller provides the transaction. */
  update(webhook: string, notices: readonly Notice[], { isWholeInbox, nowMs }: PollFacts): void {
    // The poll adds the notices again that are still running.
    this.db.run(
      "DELETE FROM webhook_notices WHERE webhook = ? AND body IS NOT NULL AND (? OR deadline < ?)",
      [webhook, Number(isWholeInbox), nowMs],
    );

    for (const [priority, { id, record, body, deadlineMs }] of notices.entries()) {
      this.db.run(ADD, [webhook, id, record, body, priority, deadlineMs ?? null, nowMs]);
    }

    const forgottenMs = nowMs - FORGET_AFTER_MS;
    this.db.run("DELETE FROM webhook_notices WHERE webhook = ? AND seen_at < ?", [webhook, forgottenMs]);
  }

  next(webhook: string): (Message & Pick<Notice, "record">) | undefined {
    const row = this.db.get(NEXT, [webhook]);
    return row && { id: String(row["id"]), record: String(row["record"]), body: String(row["body"]) };
  }

  markDelivered(webhook: string, { id }: Message): void {
    this.db.run("UPDATE webhook_notices SET body = NULL WHERE webhook = ? AND id = ?", [webhook, id]);
  }
}
