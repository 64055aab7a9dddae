/** The events that recalls, scratch-off codes and markets add to a unit's digital thread. */
import { Amount, boolean, Nanos, optional, text } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { recallId, remedyKind } from "../../records/recalls.ts";
import { unitId, units } from "../../records/units.ts";
import { either, named, readersOf } from "../../store/visibility.ts";

/** The recall lists the unit. A recall of a lot, job, machine or version adds no event to each unit. */
export const unitRecalled = event("unit.recalled", 1310, { unit: unitId, recall: recallId }, "public");
/** The assembly `unit` started or stopped counting a direct part as affected. */
export const partRecalled = event(
  "unit.partRecalled",
  1311,
  { unit: unitId, part: unitId, isAffected: boolean },
  "public",
);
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
export const remedied = event(
  "unit.remedied",
  1313,
  { unit: unitId, recall: recallId, remedy: remedyKind },
  "public",
);
export const codeRegistered = event("unit.codeRegistered", 1314, { unit: unitId }, "public");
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
  partRecalled,
  recallAcknowledged,
  remedyOffered,
  refunded,
  remedied,
  codeRegistered,
  codeUsed,
  marketAssigned,
] as const;
