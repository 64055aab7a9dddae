/** A local copy of the verified ledger events that the organisation may read. */
import { EventEmitter, once } from "node:events";
import { type FeedEvent, feedEvent } from "@touchmark/api";
import { InputError, parseCursor } from "@touchmark/client";
import { fromJson, isRejection, toJson } from "@touchmark/core";
import type { Database, Row } from "./database.ts";

export interface LoggedEvent extends FeedEvent {
  /** The position in this log. It counts from 1, and changes if the database is rebuilt. */
  readonly seq: number;
}

/** A feature that reads the log at its own speed. Both methods run inside the transaction that prunes. */
interface LogReader {
  /** The log keeps every event after this `seq`. */
  doneSeq(): number;
  /** `cursor` is that of the last pruned event. */
  onPruned?(cursor: string): void;
}

function cursorOf(row: Row): string {
  return `${row["height"]}.${row["position"]}`;
}

function positionOf(cursor: string): readonly [height: number, index: number] {
  const { height = 0, index = 0 } = parseCursor(cursor) ?? {};
  return [height, index];
}

function eventOf(row: Row): LoggedEvent {
  const event = fromJson(feedEvent, JSON.parse(String(row["json"])));
  if (isRejection(event)) throw new Error(`stored event ${row["seq"]} is invalid: ${event}`);
  return { ...event, seq: Number(row["seq"]) };
}

export class EventLog {
  private readonly db: Database;
  private readonly appends = new EventEmitter().setMaxListeners(0);
  private readonly readers: LogReader[] = [];

  constructor(db: Database) {
    this.db = db;
    db.define(`CREATE TABLE IF NOT EXISTS ledger_events (
      seq INTEGER PRIMARY KEY, height INTEGER NOT NULL, position INTEGER NOT NULL, json TEXT NOT NULL,
      received_ms INTEGER NOT NULL, UNIQUE (height, position));
      CREATE TABLE IF NOT EXISTS last_pruned_event (
      seq INTEGER PRIMARY KEY, height INTEGER NOT NULL, position INTEGER NOT NULL)`);
  }

  /** The cursor of the latest event. */
  get cursor(): string | undefined {
    const row = this.db.get("SELECT height, position FROM ledger_events ORDER BY seq DESC LIMIT 1");
    return row && cursorOf(row);
  }

  /** The `seq` of the latest event, or 0. */
  get lastSeq(): number {
    return Number(this.db.get("SELECT max(seq) AS seq FROM ledger_events")?.["seq"] ?? 0);
  }

  /** The `seq` of the last pruned event, or 0. */
  get prunedSeq(): number {
    return Number(this.db.get("SELECT seq FROM last_pruned_event")?.["seq"] ?? 0);
  }

  /** The `seq` of the last event at or before a cursor, or 0. */
  seqAt(cursor: string): number {
    const statement =
      "SELECT seq FROM ledger_events WHERE (height, position) <= (?, ?) ORDER BY height DESC, position DESC LIMIT 1";
    return Number(this.db.get(statement, positionOf(cursor))?.["seq"] ?? 0);
  }

  /** Whether events after this cursor have been pruned. */
  isPruned(cursor: string): boolean {
    return this.prunedAfter(cursor) !== undefined;
  }

  /** Throws if events after this cursor have been pruned. */
  requireRetained(cursor: string): void {
    const oldest = this.prunedAfter(cursor);
    if (oldest === undefined) return;
    throw new InputError(
      `the cursor ${cursor} is too old, because the server has pruned its events up to ${oldest}`,
      `Start from ${oldest} or a later cursor. Read the earlier events from a node with \`touchmark chain events --from ${cursor}\`.`,
      "CURSOR_PRUNED",
    );
  }

  addReader(reader: LogReader): void {
    this.readers.push(reader);
  }

  /** Deletes up to `limit` of the oldest events that arrived before a time and that no reader needs. Returns how many. */
  prune(beforeMs: number, limit: number): number {
    return this.db.transaction(() => {
      // The latest event stays, because the log continues from its cursor and its `seq`.
      const seqMax = Math.min(this.lastSeq - 1, ...this.readers.map((it) => it.doneSeq()));
      const oldest = this.db.all(
        "SELECT seq, height, position, received_ms FROM ledger_events WHERE seq <= ? ORDER BY seq LIMIT ?",
        [seqMax, limit],
      );

      const firstKept = oldest.findIndex((it) => Number(it["received_ms"]) >= beforeMs);
      const last = (firstKept < 0 ? oldest : oldest.slice(0, firstKept)).at(-1);
      if (last === undefined) return 0;

      const seq = Number(last["seq"]);
      this.db.run("DELETE FROM last_pruned_event");
      this.db.run("INSERT INTO last_pruned_event VALUES (?, ?, ?)", [seq, ...positionOf(cursorOf(last))]);
      const count = this.db.run("DELETE FROM ledger_events WHERE seq <= ?", [seq]);

      for (const reader of this.readers) reader.onPruned?.(cursorOf(last));
      return count;
    });
  }

  append(events: readonly FeedEvent[]): void {
    this.db.transaction(() => {
      for (const event of events) {
        this.db.run("INSERT INTO ledger_events (height, position, json, received_ms) VALUES (?, ?, ?, ?)", [
          event.height,
          parseCursor(event.cursor)?.index ?? 0,
          JSON.stringify(toJson(feedEvent, event)),
          Date.now(),
        ]);
      }
    });
    this.appends.emit("append");
  }

  /** Returns the events after `seq`, in ledger order. */
  read(seq: number, limit: number): readonly LoggedEvent[] {
    return this.db
      .all("SELECT * FROM ledger_events WHERE seq > ? ORDER BY seq LIMIT ?", [seq, limit])
      .map(eventOf);
  }

  /** Like `read`, after a valid cursor. The cursor may be ahead of the log. */
  readAfter(cursor: string, limit: number): readonly LoggedEvent[] {
    const statement =
      "SELECT * FROM ledger_events WHERE (height, position) > (?, ?) ORDER BY height, position LIMIT ?";
    return this.db.all(statement, [...positionOf(cursor), limit]).map(eventOf);
  }

  /** Resolves when there is an event after `seq`, and rejects when the signal is aborted. */
  async waitAfter(seq: number, signal: AbortSignal): Promise<void> {
    while (this.lastSeq <= seq) await once(this.appends, "append", { signal });
  }

  private prunedAfter(cursor: string): string | undefined {
    const row = this.db.get(
      "SELECT * FROM last_pruned_event WHERE (height, position) > (?, ?)",
      positionOf(cursor),
    );
    return row && cursorOf(row);
  }
}
