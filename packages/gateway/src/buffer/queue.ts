/** The queue of events, and the memory of finished ones that detects repeated input. */

import { bytesOf, type SqliteRow } from "@touchmark/client/native";
import { type Id, type Nanos, toId } from "@touchmark/core";
import { type Database, nanosOf } from "./database.ts";
import { type EventBody, eventBody } from "./event.ts";
import { removeOutbox } from "./outbox.ts";
import { fromStored, toStored } from "./stored-json.ts";

/** How many finished events are remembered, besides the latest one of each series. */
const FINISHED_EVENTS_MAX = 100_000;
/** A machine can report any number of condition codes, and each one is a series. */
const CONDITION_SERIES_MAX = 10_000;
export const CONDITION_SERIES_PREFIX = "condition ";
const PRUNE_EVERY = 1_000;
/** Covers the row, its indexes and its signed transactions. */
const EVENT_OVERHEAD_BYTES = 1_024;
const COLUMNS = "id, starts, ends, body, status, reason, job, retries";

export type FinalStatus = "recorded" | "skipped" | "discarded";
type Status = "pending" | "refused" | FinalStatus;

export interface Period {
  readonly from: Nanos;
  readonly to: Nanos;
}

/** `series`, `from` and `tag` identify an event. */
export interface NewEvent extends Period {
  readonly series: string;
  readonly tag?: string;
  readonly body: EventBody;
  readonly telemetry?: Uint8Array | undefined;
}

export interface QueuedEvent extends Period {
  readonly id: number;
  readonly body: EventBody;
  /** Why the event was refused. */
  readonly reason: string | undefined;
  /** The job that the operator chose. */
  readonly job: Id<"job"> | undefined;
  readonly isRetried: boolean;
}

function eventOf(row: SqliteRow): QueuedEvent {
  return {
    id: Number(row["id"]),
    from: nanosOf(row["starts"]),
    to: nanosOf(row["ends"]),
    body: fromStored(eventBody, String(row["body"])),
    reason: row["reason"]?.toString(),
    job: row["job"] ? toId("job", bytesOf(row["job"])) : undefined,
    isRetried: Number(row["retries"]) > 0,
  };
}

export function outboxNameOf(event: number): string {
  return `event ${event}`;
}

export class Queue {
  private readonly database: Database;

  constructor(database: Database) {
    this.database = database;
  }

  /** Does nothing if the event was added before. A skipped event is only remembered. */
  add({ series, from, to, tag = "", body, telemetry }: NewEvent, status: "pending" | "skipped" = "pending") {
    const known = "SELECT 1 FROM events WHERE series = ? AND starts = ? AND tag = ?";
    if (this.database.get(known, [series, from, tag]) !== undefined) return;
    const size = EVENT_OVERHEAD_BYTES + (telemetry?.length ?? 0);
    this.database.run(
      "INSERT INTO events (series, starts, ends, tag, status, size, body, telemetry) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
      [series, from, to, tag, status, size, toStored(eventBody, body), telemetry ?? null],
    );
    if (this.database.get("SELECT 1 WHERE last_insert_rowid() % ? = 0", [PRUNE_EVERY]) !== undefined) {
      this.prune();
    }
  }

  /** The event of a series that started last, at or before `time`. */
  latest(series: string, time?: Nanos): QueuedEvent | undefined {
    const row = this.database.get(
      `SELECT ${COLUMNS} FROM events WHERE series = ? AND starts <= ? ORDER BY starts DESC, id DESC LIMIT 1`,
      [series, time ?? 2n ** 63n - 1n],
    );
    return row && eventOf(row);
  }

  /** Oldest first. */
  list(status: Status, limit: number): readonly QueuedEvent[] {
    const sql = `SELECT ${COLUMNS} FROM events WHERE status = ? ORDER BY id LIMIT ?`;
    return this.database.all(sql, [status, limit]).map(eventOf);
  }

  next(): QueuedEvent | undefined {
    return this.list("pending", 1)[0];
  }

  count(status: Status): number {
    return Number(
      this.database.get("SELECT count(*) AS n FROM events WHERE status = ?", [status])?.["n"] ?? 0,
    );
  }

  /** The bytes of all events that are pending or refused. Triggers keep the total, because every batch needs it. */
  size(): number {
    return Number(this.database.get("SELECT bytes FROM queue_size")?.["bytes"] ?? 0);
  }

  telemetry(id: number): Uint8Array | undefined {
    const row = this.database.get("SELECT telemetry FROM events WHERE id = ?", [id]);
    return row?.["telemetry"] ? bytesOf(row["telemetry"]) : undefined;
  }

  /** The signed transactions are deleted together with the change of status. False if already finished. */
  finish(id: number, status: FinalStatus): boolean {
    return this.database.transaction(() => {
      removeOutbox(this.database, outboxNameOf(id));
      const sql =
        "UPDATE events SET status = ?, telemetry = NULL WHERE id = ? AND status IN ('pending', 'refused')";
      return this.database.run(sql, [status, id]) > 0;
    });
  }

  /** The event keeps its telemetry and its signed transactions, so that a retry repeats nothing. */
  refuse(id: number, reason: string): void {
    const sql = "UPDATE events SET status = 'refused', reason = ? WHERE id = ? AND status = 'pending'";
    this.database.run(sql, [reason, id]);
  }

  /**
   * Queues a refused event again, for another job if one is given. Returns false if the event is not refused.
   */
  retry(id: number, job: Id<"job"> | undefined): boolean {
    const sql = `UPDATE events SET status = 'pending', reason = NULL, job = coalesce(?, job), retries = retries + 1
      WHERE id = ? AND status = 'refused'`;
    return this.database.run(sql, [job ?? null, id]) > 0;
  }

  /** A series with an unfinished event keeps its latest one, or the unfinished one would pass for the latest. */
  private prune(): void {
    const conditions = `${CONDITION_SERIES_PREFIX}%`;
    this.database.run(
      `DELETE FROM events WHERE status NOT IN ('pending', 'refused') AND id <= last_insert_rowid() - ?
        AND id NOT IN (SELECT max(id) FROM events GROUP BY series
          HAVING series NOT LIKE ? OR max(status IN ('pending', 'refused')))
        AND id NOT IN (SELECT max(id) FROM events WHERE series LIKE ? GROUP BY series ORDER BY 1 DESC LIMIT ?)`,
      [FINISHED_EVENTS_MAX, conditions, conditions, CONDITION_SERIES_MAX],
    );
  }
}
