/** Describes a ledger event as an EPCIS event. */

import type { FeedEvent } from "@touchmark/api";
import { parseCursor } from "@touchmark/client";
import { bytesToHex, type Id } from "@touchmark/core";
import { handleEvent } from "@touchmark/state";
import { epcisEventHash } from "./event-hash.ts";
import { type LedgerFacts, type Mappings, timestampOf } from "./event-parts.ts";
import type { JsonObject } from "./json.ts";
import { TOUCHMARK_EPCIS_CONTEXT } from "./namespaces.ts";
import { JOB_MAPPINGS, LOT_MAPPINGS, ORDER_MAPPINGS } from "./production-events.ts";
import { DEVICE_MAPPINGS, RECALL_MAPPINGS, UNIT_MAPPINGS } from "./unit-events.ts";

const MAPPINGS: Mappings = {
  ...LOT_MAPPINGS,
  ...JOB_MAPPINGS,
  ...ORDER_MAPPINGS,
  ...UNIT_MAPPINGS,
  ...DEVICE_MAPPINGS,
  ...RECALL_MAPPINGS,
};

/** The lots for which `toEpcisEvent` calls `lotUnit`, so that a caller can read their units first. */
export function measuredLotsOf({ event }: FeedEvent): readonly Id<"lot">[] {
  const lots: Id<"lot">[] = [];
  const lotUnit = (lot: Id<"lot">) => void lots.push(lot);
  handleEvent(MAPPINGS, event, { gs1Identifier: () => undefined, orderUnits: () => [], lotUnit });
  return lots;
}

/** Undefined for events that say nothing about physical objects, such as payments. */
export function toEpcisEvent(entry: FeedEvent, chainId: string, facts: LedgerFacts): JsonObject | undefined {
  const body = handleEvent(MAPPINGS, entry.event, facts);
  if (body === undefined) return undefined;
  const { type, ...fields } = body;
  const head = { "@context": [TOUCHMARK_EPCIS_CONTEXT], type };
  const content = {
    eventTime: timestampOf(entry.time),
    eventTimeZoneOffset: "+00:00",
    ...fields,
    "touchmark:event": entry.event.kind,
    // The position makes ids distinct. It is two numbers, because "7.1" and "7.10" have the same hash.
    "touchmark:chain": chainId,
    "touchmark:height": entry.height,
    "touchmark:index": parseCursor(entry.cursor)?.index ?? 0,
    ...(entry.txid && { "touchmark:transaction": bytesToHex(entry.txid) }),
  };
  return { ...head, eventID: epcisEventHash({ ...head, ...content }), ...content };
}
