/** The events of recalls, scratch-off codes and markets that extend a unit's digital thread. */
import { Amount, Nanos, optional, text } from "@touchmark/core";
import { acct, currencyCode, either, event, named, readersOf } from "@touchmark/engine";
import { recallId, remedyKind } from "../../records/recalls.ts";
import { unitId, units } from "../../records/units.ts";
import { passportEvent } from "./passport-event.ts";

/** The recall lists the unit. A recall of a lot, job, machine or version adds no event to each unit. */
export const unitRecalled = passportEvent("unit.recalled", 1310, { unit: unitId, recall: recallId });
export const recallAcknowledged = event(
  "unit.recallAcknowledged",
  1312,
  { unit: unitId, by: acct },
  named("by"),
);
export const remedyOffered = event(
  "unit.remedyOffered",
  1317,
  { unit: unitId, recall: recallId, issuer: acct, remedy: remedyKind, until: Nanos.schema },
  either(named("issuer"), readersOf(units, "unit")),
);
export const refundRequested = event(
  "unit.refundRequested",
  1303,
  { unit: unitId, recall: recallId, issuer: acct, owner: acct },
  named("issuer", "owner"),
);
/** The amount went back to the issuer. */
export const refundLapsed = event(
  "unit.refundLapsed",
  1304,
  { unit: unitId, recall: recallId, issuer: acct },
  either(named("issuer"), readersOf(units, "unit")),
);
export const refunded = event(
  "unit.recallRefunded",
  1318,
  {
    unit: unitId,
    recall: recallId,
    issuer: acct,
    owner: acct,
    currency: currencyCode,
    amount: Amount.schema,
  },
  named("issuer", "owner"),
);
export const remedied = passportEvent("unit.remedied", 1313, {
  unit: unitId,
  recall: recallId,
  remedy: remedyKind,
});
export const codeRegistered = passportEvent("unit.codeRegistered", 1314, { unit: unitId });
/** `by` is the relayer. `country` is where the holder of the code says it is. */
export const codeUsed = event(
  "unit.codeUsed",
  1315,
  { unit: unitId, by: acct, country: optional(text(2, 2)) },
  named("by"),
);
export const marketAssigned = event(
  "unit.marketAssigned",
  1316,
  { unit: unitId, by: acct, market: text(1, 32) },
  either(named("by"), readersOf(units, "unit")),
);

export const RECALL_THREAD_EVENTS = [
  unitRecalled,
  recallAcknowledged,
  remedyOffered,
  refundRequested,
  refundLapsed,
  refunded,
  remedied,
  codeRegistered,
  codeUsed,
  marketAssigned,
] as const;
