/** Turns the server's log of ledger events into stored EPCIS events. */
import { setImmediate } from "node:timers/promises";
import { InputError } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { eventOrigin, itemIdentifier, type JsonObject, toEpcisEvents } from "@touchmark/standards";
import { isEvent } from "@touchmark/state";
import type { LoggedEvent } from "../server/event-log.ts";
import type { ServerContext } from "../server/integration.ts";
import type { CaptureJobs } from "./capture-jobs.ts";
import { Correction, type LedgerStores } from "./correction.ts";
import type { PackingQueue } from "./packing-queue.ts";

/** One transaction blocks requests, so it is kept short. */
const BATCH_SIZE = 200;

export interface Repository extends LedgerStores {
  readonly jobs: CaptureJobs;
  readonly packing: PackingQueue;
}

export function indexEvent(
  repository: Repository,
  owner: { readonly organisation: Id<"acct">; readonly chainId: string },
  entry: LoggedEvent,
): void {
  const { correctable, facts, jobs, packing } = repository;
  const { event } = entry;
  if (isEvent(event, "file.registered") && equalBytes(event.registrant, owner.organisation)) {
    jobs.addAnchor(entry.seq, event.file);
  }
  facts.apply(event);
  for (const remaining of new Correction(repository, entry, owner.chainId).apply()) {
    const mapped = toEpcisEvents({ ...entry, event: remaining }, owner.chainId, facts);
    for (const it of mapped) addMappedEvent(repository, it);
    correctable.track(remaining, mapped, facts);
  }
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
  store.addLedgerEvent(mapped, facts.recordTerms(mapped));
}

function indexedSeq({ db }: Pick<ServerContext, "db">): number {
  return Number(db.get("SELECT seq FROM epcis_indexer")?.["seq"]);
}

/** Keeps the log from pruning events before they are indexed. Throws if it has already done so. */
export function retainUnindexedEvents(server: Pick<ServerContext, "db" | "events">): void {
  const { db, events } = server;
  db.define(`CREATE TABLE IF NOT EXISTS epcis_indexer (seq INTEGER NOT NULL);
    INSERT INTO epcis_indexer SELECT 0 WHERE NOT EXISTS (SELECT * FROM epcis_indexer)`);
  if (events.prunedSeq > indexedSeq(server)) {
    throw new InputError(
      "EPCIS needs ledger events that the server pruned while EPCIS was disabled",
      "Use a new data directory, or set `epcis.enabled` to false.",
    );
  }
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
