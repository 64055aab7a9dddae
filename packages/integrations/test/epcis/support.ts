/** An EPCIS repository on a temporary database, fed with made-up ledger events. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { FeedEvent } from "@touchmark/api";
import { Height, type Id, type IdKind, type Json, Nanos, toId } from "@touchmark/core";
import { EPCIS_CONTEXT, type JsonObject, parseEpcisQuery } from "@touchmark/standards";
import { onTestFinished } from "vitest";
import { captureContent, parseCapture } from "../../src/epcis/capture-file.ts";
import { CaptureJobs } from "../../src/epcis/capture-jobs.ts";
import { CorrectableEvents } from "../../src/epcis/correctable-events.ts";
import { EventStore } from "../../src/epcis/event-store.ts";
import { indexEvent } from "../../src/epcis/indexer.ts";
import { StoredFacts } from "../../src/epcis/ledger-facts.ts";
import { PackingQueue } from "../../src/epcis/packing-queue.ts";
import { searchEvents } from "../../src/epcis/search.ts";
import { Database } from "../../src/server/database.ts";

export function id<Kind extends IdKind>(kind: Kind, fill: number): Id<Kind> {
  return toId(kind, new Uint8Array(20).fill(fill));
}

export function queryOf(text: string) {
  return parseEpcisQuery([...new URLSearchParams(text)].map(([name, value]) => [name, value.split("|")]));
}

export function observation(fields: JsonObject): JsonObject {
  const time = { eventTime: "2027-01-31T12:00:00Z", eventTimeZoneOffset: "+00:00" };
  return { type: "ObjectEvent", ...time, action: "OBSERVE", epcList: [], ...fields };
}

export function documentOf(eventList: readonly Json[]): string {
  const head = { "@context": EPCIS_CONTEXT, type: "EPCISDocument", schemaVersion: "2.0" };
  return JSON.stringify({ ...head, creationDate: "2027-01-31T12:00:00Z", epcisBody: { eventList } });
}

export class TestRepository {
  readonly db: Database;
  readonly store: EventStore;
  readonly facts: StoredFacts;
  readonly correctable: CorrectableEvents;
  readonly jobs: CaptureJobs;
  readonly packing: PackingQueue;
  private seq = 0;

  constructor() {
    const directory = mkdtempSync(join(tmpdir(), "touchmark-epcis-"));
    this.db = new Database(directory);
    this.db.define("PRAGMA synchronous = OFF");
    this.store = new EventStore(this.db);
    this.facts = new StoredFacts(this.db);
    this.correctable = new CorrectableEvents(this.db);
    this.jobs = new CaptureJobs(this.db);
    this.packing = new PackingQueue(this.db);
    onTestFinished(() => {
      this.db.close();
      rmSync(directory, { recursive: true });
    });
  }

  /** All events are in one block, and within one millisecond. */
  emit(...events: readonly FeedEvent["event"][]): void {
    for (const event of events) {
      const seq = ++this.seq;
      const origin = { height: Height.of(7), cursor: `7.${seq}`, time: Nanos.of(1_800_000_000_000_000_000n) };
      const entry = { ...origin, txid: undefined, timer: undefined, event, seq };
      indexEvent(this, { organisation: id("acct", 1), chainId: "test" }, entry);
    }
  }

  /** Returns the conflicts. The events are added only if there are none. */
  capture(partner: string, document: string): readonly string[] {
    const { events } = parseCapture(captureContent(partner, document));
    const conflicts = this.store.conflicts(partner, events);
    if (conflicts.length === 0) this.store.addCaptured(partner, "file1", events);
    return conflicts;
  }

  find(query = ""): readonly JsonObject[] {
    return searchEvents(this.db, queryOf(query), 1_000).events.map((it) => it.event);
  }

  values(field: string, query = ""): readonly unknown[] {
    return this.find(query).map((it) => it[field]);
  }
}
