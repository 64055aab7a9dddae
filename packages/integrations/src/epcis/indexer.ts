/** Turns the server's log of ledger events into stored EPCIS events. */
import { setImmediate } from "node:timers/promises";
import { InputError } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  eventOrigin,
  itemIdentifier,
  type JsonObject,
  retractionBy,
  type SearchTerm,
  searchTermsOf,
  toEpcisEvents,
} from "@touchmark/standards";
import { isEvent } from "@touchmark/state";
import type { LoggedEvent } from "../server/event-log.ts";
import type { ServerContext } from "../server/integration.ts";
import type { CaptureJobs } from "./capture-jobs.ts";
import type { EventStore } from "./event-store.ts";
import type { StoredFacts } from "./ledger-facts.ts";
import type { PackingQueue } from "./packing-queue.ts";

/** One transaction blocks requests, so it is kept short. */
const BATCH_SIZE = 200;

export interface Repository {
  readonly store: EventStore;
  readonly facts: StoredFacts;
  readonly jobs: CaptureJobs;
  readonly packing: PackingQueue;
}

/** Without a job, the goods were written off. */
function consumptionKey(job: Id<"job"> | undefined, lot: Id<"lot">, quantity: number): Uint8Array {
  return new TextEncoder().encode(
    `${job ? idToText("job", job) : "lost"} ${idToText("lot", lot)} ${quantity}`,
  );
}

/**
 * Declares an error if a whole consumption or write-off returns, and returns the entry to map. The declaration puts
 * the goods back in their source lot, so the new lot is then a split instead of an addition.
 */
function retractConsumption(store: EventStore, entry: LoggedEvent): LoggedEvent {
  const { event } = entry;
  if (!isEvent(event, "lot.restored") || (event.job === undefined && !event.wasLost)) return entry;
  const { job, lot, owner, into: part, quantity } = event;
  if (!store.retractCreation(consumptionKey(job, lot, quantity), retractionBy(entry))) return entry;
  return { ...entry, event: { kind: "lot.split", lot, owner, part, quantity } };
}

function receiptKey(shipment: Id<"ship">): Uint8Array {
  return new TextEncoder().encode(`receipt ${idToText("ship", shipment)}`);
}

export function indexEvent(
  repository: Repository,
  owner: { readonly organisation: Id<"acct">; readonly chainId: string },
  entry: LoggedEvent,
): void {
  const { store, facts, jobs, packing } = repository;
  const { event } = entry;
  if (isEvent(event, "file.registered") && equalBytes(event.registrant, owner.organisation))
    jobs.addAnchor(entry.seq, event.file);
  facts.apply(event);
  if (isEvent(event, "shipment.adjusted") && event.purpose === "lower")
    store.retractCreation(receiptKey(event.shipment), { ...retractionBy(entry), reason: "incorrect_data" });
  for (const mapped of toEpcisEvents(retractConsumption(store, entry), owner.chainId, facts)) {
    addMappedEvent(repository, mapped);
    if (isEvent(event, "shipment.received", "shipment.adjusted") && mapped["bizStep"] === "receiving")
      store.setCreation(receiptKey(event.shipment), mapped);
    if (isEvent(event, "batch.made")) store.setCreation(event.lot, mapped);
    if (isEvent(event, "lot.lost"))
      store.setCreation(consumptionKey(undefined, event.lot, event.quantity), mapped);
    if (isEvent(event, "shipment.despatched")) store.setCreation(event.shipment, mapped);
    if (isEvent(event, "lot.consumed"))
      store.setCreation(consumptionKey(event.job, event.lot, event.quantity), mapped);
  }
  if (isEvent(event, "batch.reversed") && event.isWhole)
    store.retractCreation(event.batch, retractionBy(entry));
  if (isEvent(event, "shipment.takenBack") && event.reason !== undefined)
    store.retractCreation(event.shipment, retractionBy(entry));
  // In public mode, the log also has the shipments of all other companies.
  if (
    isEvent(event, "shipment.despatched") &&
    [event.sender, event.receiver].some((it) => equalBytes(it, owner.organisation))
  ) {
    const identifiers = facts.shipment(event.shipment)?.items.map((it) => itemIdentifier(facts, it)) ?? [];
    packing.add(event.shipment, { origin: eventOrigin(entry, owner.chainId), identifiers });
  }
}

export function addMappedEvent({ store, facts }: Repository, mapped: JsonObject): void {
  // The record URI still finds the event after the GTIN has been removed. A batch finds the events of its lots.
  const byRecord = searchTermsOf(mapped).flatMap(([field, value]): SearchTerm[] => {
    if (typeof value !== "string") return [];
    const record = value.startsWith("https:") ? facts.recordOf(value) : facts.batchOf(value);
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
    await repository.facts.load(client, batch);
    db.transaction(() => {
      for (const entry of batch) indexEvent(repository, { organisation, chainId: client.chainId }, entry);
      db.run("UPDATE epcis_indexer SET seq = ?", [batch.at(-1)?.seq ?? seq]);
    });
    await setImmediate();
  }
}
