/** Turns the server's log of ledger events into stored EPCIS events. */
import { setImmediate } from "node:timers/promises";
import { InputError } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { measuredLotsOf, type SearchTerm, searchTermsOf, toEpcisEvent } from "@touchmark/standards";
import { isEvent } from "@touchmark/state";
import type { LoggedEvent } from "../server/event-log.ts";
import type { ServerContext } from "../server/integration.ts";
import type { CaptureJobs } from "./capture-jobs.ts";
import type { EventStore } from "./event-store.ts";
import type { StoredFacts } from "./ledger-facts.ts";

/** One transaction blocks requests, so it is kept short. */
const BATCH_SIZE = 200;

export interface Repository {
  readonly store: EventStore;
  readonly facts: StoredFacts;
  readonly jobs: CaptureJobs;
}

export function indexEvent(
  { store, facts, jobs }: Repository,
  owner: { readonly organisation: Id<"acct">; readonly chainId: string },
  entry: LoggedEvent,
): void {
  const { event } = entry;
  if (isEvent(event, "file.registered") && equalBytes(event.registrant, owner.organisation))
    jobs.addAnchor(entry.seq, event.file);
  facts.apply(event);
  const mapped = toEpcisEvent(entry, owner.chainId, facts);
  if (mapped === undefined) return;
  // The record URI still finds the event after the GTIN has been removed.
  const byRecord = searchTermsOf(mapped).flatMap(([field, value]): SearchTerm[] => {
    const record =
      typeof value === "string" && value.startsWith("https:") ? facts.recordOf(value) : undefined;
    return record === undefined ? [] : [[field, record]];
  });
  store.addLedgerEvent(mapped, byRecord);
}

function indexedSeq({ db }: Pick<ServerContext, "db">): number {
  return Number(db.get("SELECT seq FROM epcis_indexer")?.["seq"]);
}

/** Keeps the log from pruning events before they are indexed. Throws if it has already done so. */
export function retainUnindexedEvents(server: Pick<ServerContext, "db" | "events">): void {
  const { db, events } = server;
  db.define(`CREATE TABLE IF NOT EXISTS epcis_indexer (seq INTEGER NOT NULL);
    INSERT INTO epcis_indexer SELECT 0 WHERE NOT EXISTS (SELECT * FROM epcis_indexer)`);
  if (events.prunedSeq > indexedSeq(server))
    throw new InputError(
      "EPCIS needs ledger events that the server pruned while EPCIS was disabled",
      "Use a new data directory, or set `epcis.enabled` to false.",
    );
  events.addReader({ doneSeq: () => indexedSeq(server) });
}

export async function indexLedger(
  server: ServerContext,
  repository: Repository,
  signal: AbortSignal,
): Promise<void> {
  const { db, events, client, organisation } = server;
  while (!signal.aborted) {
    const seq = indexedSeq(server);
    await events.waitAfter(seq, signal);
    const batch = events.read(seq, BATCH_SIZE);
    for (const lot of batch.flatMap(measuredLotsOf)) await repository.facts.loadLotUnit(client, lot);
    for (const { event } of batch) await repository.facts.loadReceivedGtin(client, event);
    db.transaction(() => {
      for (const entry of batch) indexEvent(repository, { organisation, chainId: client.chainId }, entry);
      db.run("UPDATE epcis_indexer SET seq = ?", [batch.at(-1)?.seq ?? seq]);
    });
    await setImmediate();
  }
}
