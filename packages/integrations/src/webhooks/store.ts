/** Webhooks with their cursors and failure states. */
import { randomBytes } from "node:crypto";
import { InputError } from "@touchmark/client";
import type { ApiKeys } from "../server/api-keys.ts";
import type { Database, Row } from "../server/database.ts";
import { EventLog } from "../server/event-log.ts";
import { checkCursor } from "./cursor.ts";
import { checkFilter, type Filter, matchesNotice } from "./filter.ts";
import { type Message, type Notice, newSecret } from "./message.ts";
import { NoticeQueue, type PollFacts } from "./notice-queue.ts";

export interface Webhook extends Filter {
  readonly id: string;
  readonly url: string;
  /** The name of the API key that created it. Undefined if the operator did. */
  readonly owner: string | undefined;
  readonly status: "active" | "retrying" | "failed" | "expired";
  /** Every selected event up to this cursor has been delivered. */
  readonly cursor: string;
  readonly delivered: number;
  /** The failed attempts for the next message. */
  readonly attempts: number;
  readonly error: string | undefined;
  /** ISO 8601 times. */
  readonly failingSince: string | undefined;
  readonly nextAttempt: string | undefined;
}

export interface NewWebhook extends Filter, Pick<Webhook, "url" | "owner" | "cursor"> {}

export const WEBHOOKS_PER_OWNER_MAX = 32;
const ID_BYTES = 8;
const PREVIOUS_SECRET_MS = 24 * 3_600_000;
const HEALTHY = "attempts = 0, error = NULL, failing_since = NULL, next_attempt = NULL, is_expired = 0";

function webhookOf(row: Row): Webhook {
  const optional = (name: string) => (row[name] === null ? undefined : String(row[name]));
  const words = (name: string) => String(row[name]).split(" ").filter(Boolean);
  const ended = row["is_expired"] === 1 ? "expired" : "failed";
  const failure = row["next_attempt"] === null ? ended : "retrying";
  return {
    id: String(row["id"]),
    url: String(row["url"]),
    owner: optional("owner"),
    events: words("events"),
    about: words("about"),
    status: row["error"] === null ? "active" : failure,
    cursor: String(row["cursor"]),
    delivered: Number(row["delivered"]),
    attempts: Number(row["attempts"]),
    error: optional("error"),
    failingSince: optional("failing_since"),
    nextAttempt: optional("next_attempt"),
  };
}

export class WebhookStore {
  private readonly db: Database;
  private readonly log: EventLog;
  private readonly notices: NoticeQueue;

  constructor(db: Database) {
    this.db = db;
    this.log = new EventLog(db);
    db.define(`CREATE TABLE IF NOT EXISTS webhooks (
      id TEXT PRIMARY KEY, url TEXT NOT NULL, owner TEXT, events TEXT NOT NULL, about TEXT NOT NULL,
      secret TEXT NOT NULL, previous_secret TEXT, previous_until INTEGER NOT NULL DEFAULT 0,
      cursor TEXT NOT NULL, delivered INTEGER NOT NULL DEFAULT 0, attempts INTEGER NOT NULL DEFAULT 0,
      error TEXT, failing_since TEXT, next_attempt TEXT, is_expired INTEGER NOT NULL DEFAULT 0)`);
    this.notices = new NoticeQueue(db);
  }

  add({ url, owner, events, about, cursor }: NewWebhook): Webhook & { readonly secret: string } {
    checkFilter({ events, about });
    checkCursor(cursor);
    if (this.list().filter((it) => it.owner === owner).length >= WEBHOOKS_PER_OWNER_MAX) {
      throw new InputError(`you already have ${WEBHOOKS_PER_OWNER_MAX} webhooks`, "Remove one first.");
    }
    const id = `wh_${randomBytes(ID_BYTES).toHex()}`;
    const secret = newSecret();
    // The server prunes in another process, so the check and the change share a transaction.
    this.db.transaction(() => {
      this.log.requireRetained(cursor);
      this.db.run(
        "INSERT INTO webhooks (id, url, owner, events, about, secret, cursor) VALUES (?, ?, ?, ?, ?, ?, ?)",
        [id, url, owner ?? null, events.join(" "), about.join(" "), secret, cursor],
      );
    });
    return { ...this.getOrThrow(id), secret };
  }

  list(): readonly Webhook[] {
    return this.db.all("SELECT * FROM webhooks ORDER BY rowid").map(webhookOf);
  }

  get(id: string): Webhook | undefined {
    const row = this.db.get("SELECT * FROM webhooks WHERE id = ?", [id]);
    return row && webhookOf(row);
  }

  /** With `owner`, another owner's webhook gets the same error as a missing one. */
  getOrThrow(id: string, owner?: string): Webhook {
    const webhook = this.get(id);
    if (webhook !== undefined && (owner === undefined || owner === webhook.owner)) return webhook;
    throw new InputError(
      `the webhook ${id} does not exist`,
      "List the webhooks to see their ids.",
      "NOT_FOUND",
    );
  }

  remove({ id }: Webhook): void {
    this.db.run("DELETE FROM webhooks WHERE id = ?", [id]);
  }

  /** Revoking an API key, on any replica, also ends the deliveries that it asked for. */
  async removeRevoked(keys: ApiKeys, webhooks: readonly Webhook[] = this.list()): Promise<void> {
    const owners = new Set(webhooks.flatMap((it) => it.owner ?? []));
    for (const owner of owners) {
      if (await keys.isRevoked(owner)) this.db.run("DELETE FROM webhooks WHERE owner = ?", [owner]);
    }
  }

  /** Clears a failure. With a cursor, delivery continues after it, which repeats or skips events. */
  resume({ id }: Webhook, cursor: string | undefined): Webhook {
    if (cursor !== undefined) checkCursor(cursor);
    return this.db.transaction(() => {
      const next = cursor ?? this.getOrThrow(id).cursor;
      this.log.requireRetained(next);
      this.db.run(`UPDATE webhooks SET ${HEALTHY}, cursor = ? WHERE id = ?`, [next, id]);
      return this.getOrThrow(id);
    });
  }

  expire({ id }: Webhook): void {
    this.db.run("UPDATE webhooks SET is_expired = 1 WHERE id = ?", [id]);
  }

  /** Messages carry both signatures for a day, so that the receiver can switch without a gap. */
  rotateSecret({ id }: Webhook, nowMs: number): string {
    const secret = newSecret();
    this.db.run("UPDATE webhooks SET previous_secret = secret, previous_until = ?, secret = ? WHERE id = ?", [
      nowMs + PREVIOUS_SECRET_MS,
      secret,
      id,
    ]);
    return secret;
  }

  secretsOf({ id }: Webhook, nowMs: number): readonly string[] {
    const row = this.db.get(
      "SELECT secret, CASE WHEN previous_until > ? THEN previous_secret END FROM webhooks WHERE id = ?",
      [nowMs, id],
    );
    return Object.values(row ?? {}).filter((it) => typeof it === "string");
  }

  /** Does nothing if a command has moved the cursor since `webhook` was read. */
  advance(webhook: Webhook, cursor: string, delivered: 0 | 1): void {
    this.db.run(
      `UPDATE webhooks SET ${HEALTHY}, cursor = ?, delivered = delivered + ? WHERE id = ? AND cursor = ?`,
      [cursor, delivered, webhook.id, webhook.cursor],
    );
  }

  /** Gives each webhook the notices of one poll that it selects, unless it has already received them. */
  queueNotices(notices: readonly Notice[], poll: PollFacts): void {
    this.db.transaction(() => {
      for (const webhook of this.list()) {
        const selected = notices.filter((it) => matchesNotice(webhook, it.type, it.record));
        this.notices.update(webhook.id, selected, poll);
      }
    });
  }

  nextNotice({ id }: Webhook) {
    return this.notices.next(id);
  }

  /** Counts one more delivery. */
  recordNotice({ id }: Webhook, notice: Message): void {
    this.db.transaction(() => {
      this.notices.markDelivered(id, notice);
      this.db.run(`UPDATE webhooks SET ${HEALTHY}, delivered = delivered + 1 WHERE id = ?`, [id]);
    });
  }

  /** Without `nextAttemptMs`, the webhook has failed. */
  recordFailure(
    { id, cursor }: Webhook,
    error: string,
    nowMs: number,
    nextAttemptMs: number | undefined,
  ): void {
    const next = nextAttemptMs === undefined ? null : new Date(nextAttemptMs).toISOString();
    this.db.run(
      `UPDATE webhooks SET attempts = attempts + 1, error = ?, failing_since = coalesce(failing_since, ?),
       next_attempt = ? WHERE id = ? AND cursor = ?`,
      [error, new Date(nowMs).toISOString(), next, id, cursor],
    );
  }
}
