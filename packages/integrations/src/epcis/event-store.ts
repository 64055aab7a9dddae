/** The stored EPCIS events and their search index, and the rules for who may use an event id. */
import { must } from "@touchmark/core";
import { type JsonObject, type SearchTerm, searchTermsOf, timeAt } from "@touchmark/standards";
import type { Database } from "../server/database.ts";

/** `partner` and `file` are null for a ledger event. `seq` is never reused, because page tokens contain it. */
const TABLES = `
  CREATE TABLE IF NOT EXISTS epcis_events (
    seq INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT NOT NULL, hash TEXT NOT NULL, full_hash TEXT NOT NULL,
    declaration TEXT NOT NULL, partner TEXT, file TEXT, event_time INTEGER NOT NULL, record_time INTEGER NOT NULL,
    json TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS epcis_events_id ON epcis_events (id);
  CREATE INDEX IF NOT EXISTS epcis_events_hash ON epcis_events (full_hash, partner);
  CREATE INDEX IF NOT EXISTS epcis_events_event_time ON epcis_events (event_time);
  CREATE INDEX IF NOT EXISTS epcis_events_record_time ON epcis_events (record_time);
  CREATE TABLE IF NOT EXISTS epcis_terms (
    field TEXT NOT NULL, value NOT NULL, seq INTEGER NOT NULL, PRIMARY KEY (field, value, seq)) WITHOUT ROWID`;

const CONFLICTS_MAX = 10;
/** Every capture of an id reads all of its earlier uses. */
const DECLARATIONS_PER_ID_MAX = 16;
/** Unlike `partner != ?`, the two ranges skip the partner's own events in the index. */
const OTHERS_EVENT = `SELECT 1 FROM epcis_events WHERE full_hash = ? AND partner < ?
  UNION ALL SELECT 1 FROM epcis_events WHERE full_hash = ? AND partner > ? LIMIT 1`;

export interface IdentifiedEvent {
  readonly event: JsonObject;
  readonly id: string;
  /** The event hash, which leaves out the id, the error declaration and the document's `ignoreFields`. */
  readonly hash: string;
  /** The hash with the `ignoreFields`. Checks of ownership use it, because the partner chooses those fields. */
  readonly fullHash: string;
  /** Identifies the error declaration. Empty if there is none. */
  readonly declaration: string;
}

/** An earlier use of an event id. */
interface Use extends Pick<IdentifiedEvent, "hash" | "fullHash" | "declaration"> {
  readonly partner: string | undefined;
}

function isSame(a: Omit<Use, "partner">, b: Omit<Use, "partner">): boolean {
  return (a.hash === b.hash || a.fullHash === b.fullHash) && a.declaration === b.declaration;
}

export class EventStore {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(TABLES);
  }

  /** A partner can read an event from a node before this server does, and capture its id first. */
  addLedgerEvent(event: JsonObject, moreTerms: readonly SearchTerm[]): void {
    const id = String(event["eventID"]);
    for (const row of this.db.all("DELETE FROM epcis_events WHERE id = ? RETURNING seq, json", [id])) {
      for (const term of searchTermsOf(JSON.parse(String(row["json"])))) {
        this.db.run("DELETE FROM epcis_terms WHERE field = ? AND value = ? AND seq = ?", [
          ...term,
          Number(row["seq"]),
        ]);
      }
    }
    this.insert({ event, id, hash: id, fullHash: id, declaration: "" }, [null, null], moreTerms);
  }

  ledgerEvent(id: string): JsonObject {
    const row = this.db.get("SELECT json FROM epcis_events WHERE id = ? AND declaration = ''", [id]);
    return JSON.parse(String(must(row, "the ledger event")["json"]));
  }

  /** EPCIS keeps the original, and adds a copy with the same id and the declaration. */
  declareError(id: string, errorDeclaration: JsonObject, moreTerms: readonly SearchTerm[]): void {
    const event = { ...this.ledgerEvent(id), errorDeclaration };
    const declaration = JSON.stringify(errorDeclaration);
    this.insert({ event, id, hash: id, fullHash: id, declaration }, [null, null], moreTerms);
  }

  /** Returns the first few reasons why the partner may not add these events. */
  conflicts(partner: string, events: readonly IdentifiedEvent[]): readonly string[] {
    const uses = new Map<string, readonly Use[]>();
    const problems = events.flatMap((event) => {
      const earlier = uses.get(event.id) ?? this.usesOf(event.id);
      const problem = this.conflict(partner, event, earlier);
      const isAdded = problem === undefined && !earlier.some((it) => isSame(it, event));
      uses.set(event.id, isAdded ? [...earlier, { ...event, partner }] : earlier);
      return problem === undefined ? [] : [`The event ${event.id} ${problem}.`];
    });
    return problems.slice(0, CONFLICTS_MAX);
  }

  /** Skips events that are already stored. The caller must have checked `conflicts`. */
  addCaptured(partner: string, file: string, events: readonly IdentifiedEvent[]): void {
    for (const event of events) {
      if (!this.usesOf(event.id).some((it) => isSame(it, event))) this.insert(event, [partner, file], []);
    }
  }

  private conflict(partner: string, event: IdentifiedEvent, earlier: readonly Use[]): string | undefined {
    if (earlier.some((it) => it.partner === undefined)) return "is a ledger event, which cannot be changed";
    if (earlier.some((it) => isSame(it, event))) return undefined;
    if (earlier.some((it) => it.partner !== partner)) {
      return "was captured with another API key. Use an eventID of your own";
    }

    if (event.declaration === "") {
      return earlier.some((it) => it.declaration === "")
        ? "already exists with other content. Declare an error, and capture the correction with a new eventID"
        : undefined;
    }

    if (earlier.filter((it) => it.declaration !== "").length >= DECLARATIONS_PER_ID_MAX) {
      return `already has ${DECLARATIONS_PER_ID_MAX} error declarations, which is the limit`;
    }

    // An error declaration also identifies its original by content.
    const { fullHash } = event;
    const isOwn = earlier.some((it) => it.fullHash === fullHash);
    const isOthers =
      !isOwn && this.db.get(OTHERS_EVENT, [fullHash, partner, fullHash, partner]) !== undefined;
    return isOthers ? "declares an error in an event that was captured with another API key" : undefined;
  }

  private usesOf(id: string): readonly Use[] {
    return this.db
      .all("SELECT hash, full_hash, declaration, partner FROM epcis_events WHERE id = ?", [id])
      .map((row) => ({
        hash: String(row["hash"]),
        fullHash: String(row["full_hash"]),
        declaration: String(row["declaration"]),
        partner: row["partner"]?.toString(),
      }));
  }

  private insert(
    { event, id, hash, fullHash, declaration }: IdentifiedEvent,
    source: readonly [partner: string | null, file: string | null],
    moreTerms: readonly SearchTerm[],
  ): void {
    // A client that polls with GE_recordTime would miss events if the clock went back.
    const latest = this.db.get("SELECT max(record_time) AS time FROM epcis_events")?.["time"];
    const recordTime = Math.max(Date.now(), Number(latest));
    const stored = { ...event, eventID: id, recordTime: new Date(recordTime).toISOString() };
    const row = this.db.get(
      "INSERT INTO epcis_events VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?) RETURNING seq",
      [
        ...[id, hash, fullHash, declaration, ...source],
        ...[timeAt(event, "eventTime") ?? recordTime, recordTime, JSON.stringify(stored)],
      ],
    );
    for (const term of [...searchTermsOf(stored), ...moreTerms]) {
      this.db.run("INSERT OR IGNORE INTO epcis_terms VALUES (?, ?, ?)", [...term, Number(row?.["seq"])]);
    }
  }
}
