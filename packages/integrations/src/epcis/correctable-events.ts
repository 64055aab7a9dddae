/** Finds the EPCIS events that a correction concerns, because the ledger's corrections name only records. */
import { bytesToHex, type Id, must, toId } from "@touchmark/core";
import { type JsonObject, type ReceiptPart, receiptParts, type SearchTerm } from "@touchmark/standards";
import { isEvent, type Named } from "@touchmark/state";
import type { Database } from "../server/database.ts";
import type { StoredFacts } from "./ledger-facts.ts";

/** One operation emits several ledger events, and the server can restart between them. The last two tables link them. */
const TABLES = `
  CREATE TABLE IF NOT EXISTS epcis_correctable (
    seq INTEGER PRIMARY KEY, subject TEXT NOT NULL, id TEXT NOT NULL UNIQUE, quantities TEXT NOT NULL,
    terms TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS epcis_correctable_subject ON epcis_correctable (subject);
  CREATE INDEX IF NOT EXISTS epcis_correctable_quantities ON epcis_correctable (subject, quantities);
  CREATE TABLE IF NOT EXISTS epcis_batch_jobs (batch BLOB PRIMARY KEY, job BLOB NOT NULL) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS epcis_corrected_job (job BLOB NOT NULL, is_amendment INTEGER NOT NULL);
  CREATE TABLE IF NOT EXISTS epcis_added_inputs (id TEXT NOT NULL)`;

/** An event without an error declaration. */
export interface Correctable {
  readonly id: string;
  /** In the ledger's units. A receipt has one for each item. */
  readonly quantities: readonly number[];
  /** Saved so that every query that finds the event also finds its declaration. */
  readonly terms: readonly SearchTerm[];
}

type Activity = "made" | "purchased" | "consumed" | "lost" | "despatched" | ReceiptPart["outcome"];

export function subjectOf(activity: Activity, ...records: readonly Uint8Array[]): string {
  return [activity, ...records.map((it) => bytesToHex(it))].join(" ");
}

/** One for each of the ledger event's EPCIS events, if they can be corrected. */
function subjectsOf(event: Named, facts: StoredFacts): readonly (readonly [string, readonly number[]])[] {
  if (isEvent(event, "batch.made")) return [[subjectOf("made", event.lot), [event.quantity]]];
  if (isEvent(event, "purchase.received")) return [[subjectOf("purchased", event.lot), [event.quantity]]];
  if (isEvent(event, "lot.lost")) return [[subjectOf("lost", event.owner, event.lot), [event.quantity]]];
  if (isEvent(event, "lot.consumed") && event.quantity > 0) {
    return [[subjectOf("consumed", event.job, event.lot), [event.quantity]]];
  }
  if (isEvent(event, "shipment.despatched")) return [[subjectOf("despatched", event.shipment), []]];
  if (!isEvent(event, "shipment.received")) return [];
  const parts = receiptParts(must(facts.shipment(event.shipment), "the shipment"));
  return parts.map((it) => [subjectOf(it.outcome, event.shipment), it.quantities]);
}

export class CorrectableEvents {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(TABLES);
  }

  track(event: Named, mapped: readonly JsonObject[], facts: StoredFacts): void {
    const { db } = this;
    for (const [index, [subject, quantities]] of subjectsOf(event, facts).entries()) {
      const it = mapped[index];
      if (it === undefined) continue;
      db.run("INSERT INTO epcis_correctable VALUES (NULL, ?, ?, ?, ?)", [
        subject,
        String(it["eventID"]),
        JSON.stringify(quantities),
        JSON.stringify(facts.recordTerms(it)),
      ]);
    }
    if (isEvent(event, "batch.made") && event.job !== undefined) {
      db.run("INSERT INTO epcis_batch_jobs VALUES (?, ?)", [event.lot, event.job]);
    }
    // An amended job has ended, so it consumes nothing else.
    if (isEvent(event, "lot.consumed")) {
      db.run(
        "INSERT INTO epcis_added_inputs SELECT ? FROM epcis_corrected_job WHERE job = ? AND is_amendment",
        [String(mapped[0]?.["eventID"]), event.job],
      );
    }
  }

  /** The subject's latest event with exactly this quantity, or else its latest event. */
  find(subject: string, quantity?: number): Correctable | undefined {
    const select = "SELECT * FROM epcis_correctable WHERE subject = ?";
    const row =
      this.db.get(`${select} AND quantities = ? ORDER BY seq DESC LIMIT 1`, [
        subject,
        JSON.stringify([quantity]),
      ]) ?? this.db.get(`${select} ORDER BY seq DESC LIMIT 1`, [subject]);
    if (row === undefined) return undefined;
    const parse = (column: string) => JSON.parse(String(row[column]));
    return { id: String(row["id"]), quantities: parse("quantities"), terms: parse("terms") };
  }

  replace(wrong: Correctable, { id, quantities, terms }: Correctable): void {
    this.db.run("UPDATE epcis_correctable SET id = ?, quantities = ?, terms = ? WHERE id = ?", [
      id,
      JSON.stringify(quantities),
      JSON.stringify(terms),
      wrong.id,
    ]);
  }

  remove({ id }: Correctable): void {
    this.db.run("DELETE FROM epcis_correctable WHERE id = ?", [id]);
  }

  startAmendment(job: Id<"job">): void {
    this.clearJob();
    this.db.run("INSERT INTO epcis_corrected_job VALUES (?, 1)", [job]);
  }

  startReversal(batch: Id<"lot">): void {
    this.clearJob();
    this.db.run("INSERT INTO epcis_corrected_job SELECT job, 0 FROM epcis_batch_jobs WHERE batch = ?", [
      batch,
    ]);
  }

  /** The job of the latest amendment or reversal. */
  correctedJob(): Id<"job"> | undefined {
    const job = this.db.get("SELECT job FROM epcis_corrected_job")?.["job"];
    return job instanceof Uint8Array ? toId("job", job) : undefined;
  }

  /** The ids of the consumptions that the latest amendment added. Empty after a reversal. */
  addedInputs(): readonly string[] {
    return this.db.all("SELECT id FROM epcis_added_inputs ORDER BY rowid").map((it) => String(it["id"]));
  }

  private clearJob(): void {
    this.db.run("DELETE FROM epcis_corrected_job");
    this.db.run("DELETE FROM epcis_added_inputs");
  }
}
