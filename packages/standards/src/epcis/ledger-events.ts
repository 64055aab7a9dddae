/** Describes a ledger event as EPCIS events. */

import type { FeedEvent } from "@touchmark/api";
import { parseCursor } from "@touchmark/client";
import { bytesToHex, type Id } from "@touchmark/core";
import { handleEvent, isEvent } from "@touchmark/state";
import { epcisEventHash } from "./event-hash.ts";
import { type EventBody, type LedgerFacts, type Mappings, timestampOf } from "./event-parts.ts";
import type { JsonObject } from "./json.ts";
import { TOUCHMARK_EPCIS_CONTEXT } from "./namespaces.ts";
import { BATCH_MAPPINGS, JOB_MAPPINGS, LOT_MAPPINGS, ORDER_MAPPINGS } from "./production-events.ts";
import { SHIPMENT_MAPPINGS } from "./shipment-events.ts";
import { DEVICE_MAPPINGS, RECALL_MAPPINGS, UNIT_MAPPINGS } from "./unit-events.ts";

const MAPPINGS: Mappings = {
  ...LOT_MAPPINGS,
  ...JOB_MAPPINGS,
  ...BATCH_MAPPINGS,
  ...SHIPMENT_MAPPINGS,
  ...ORDER_MAPPINGS,
  ...UNIT_MAPPINGS,
  ...DEVICE_MAPPINGS,
  ...RECALL_MAPPINGS,
};

/** The records that an event's mapping or correction needs from `LedgerFacts`, so that a caller can read them first. */
export function recordsNeededBy({ event }: FeedEvent) {
  const lots: Id<"lot">[] = [];
  const shipments: Id<"ship">[] = [];
  handleEvent(MAPPINGS, event, {
    gs1Identifier: () => undefined,
    batchOf: () => undefined,
    orderUnits: () => [],
    lotUnit: (id) => void lots.push(id),
    shipment: (id) => void shipments.push(id),
  });
  if (isEvent(event, "shipment.adjusted")) shipments.push(event.shipment, event.adjustment);
  return { lots, shipments };
}

/** The fields that give an event's time and its position on the ledger. */
export function eventOrigin(entry: FeedEvent, chainId: string): JsonObject {
  return {
    eventTime: timestampOf(entry.time),
    eventTimeZoneOffset: "+00:00",
    "touchmark:event": entry.event.kind,
    // The position makes ids distinct. It is two numbers, because "7.1" and "7.10" have the same hash.
    "touchmark:chain": chainId,
    "touchmark:height": entry.height,
    "touchmark:index": parseCursor(entry.cursor)?.index ?? 0,
    ...(entry.txid && { "touchmark:transaction": bytesToHex(entry.txid) }),
  };
}

export function completeEvent(body: EventBody, origin: JsonObject): JsonObject {
  const event = { "@context": [TOUCHMARK_EPCIS_CONTEXT], ...body, ...origin };
  return { ...event, eventID: epcisEventHash(event) };
}

/** Converts a ledger event to EPCIS events. One that says nothing about objects, such as a payment, gives none. */
export function toEpcisEvents(entry: FeedEvent, chainId: string, facts: LedgerFacts): readonly JsonObject[] {
  const bodies = [handleEvent(MAPPINGS, entry.event, facts) ?? []].flat();
  return bodies.map((it) => completeEvent(it, eventOrigin(entry, chainId)));
}
