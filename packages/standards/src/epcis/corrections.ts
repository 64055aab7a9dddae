/** The error declarations and corrective events of EPCIS 2.0. */
import type { FeedEvent } from "@touchmark/api";
import { quantityElement, timestampOf } from "./event-parts.ts";
import { isJsonObject, itemsOf, type JsonObject } from "./json.ts";
import { completeEvent, eventOrigin } from "./ledger-events.ts";

/** The CBV allows no corrective events with `did_not_occur`. */
export function errorDeclaration({ time }: FeedEvent, correctiveEventIDs: readonly string[]): JsonObject {
  const declarationTime = timestampOf(time);
  return correctiveEventIDs.length === 0
    ? { declarationTime, reason: "did_not_occur" }
    : { declarationTime, reason: "incorrect_data", correctiveEventIDs };
}

/** Gives an edited event a new id and the correction's ledger position. It still describes the original time. */
export function correctiveEvent(edited: JsonObject, correction: FeedEvent, chainId: string): JsonObject {
  return completeEvent(
    { ...edited, type: String(edited["type"]), "touchmark:corrects": String(edited["eventID"]) },
    { ...eventOrigin(correction, chainId), eventTime: String(edited["eventTime"]) },
  );
}

/** Replaces the quantity in an event about one lot. */
export function withLotQuantity(event: JsonObject, quantity: number, unit: string): JsonObject {
  const exact = { "touchmark:quantity": quantity };
  const replace = (list: string, change: (element: JsonObject) => JsonObject): JsonObject =>
    list in event ? { [list]: itemsOf(event[list]).filter(isJsonObject).map(change) } : {};
  const measured = (element: JsonObject) => quantityElement(String(element["epcClass"]), quantity, unit);
  return {
    ...event,
    ...replace("quantityList", measured),
    ...replace("inputQuantityList", measured),
    ...replace("outputQuantityList", measured),
    ...replace("touchmark:consumed", (it) => ({ ...it, ...exact })),
    ...("touchmark:quantity" in event && exact),
  };
}
