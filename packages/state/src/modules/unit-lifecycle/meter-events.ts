/** The events of meters and servicing that belong to a unit's digital thread (U-1). */
import { digestSchema, Nanos, optional } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { acct, publicKey } from "../../records/identity.ts";
import { inspectionReason, meterTotals, serviceFields, serviceId } from "../../records/meters.ts";
import { unitId, units } from "../../records/units.ts";
import { either, named, readersOf } from "../../store/visibility.ts";

export const meterBound = event(
  "meter.bound",
  1201,
  { unit: unitId, certifier: acct, key: publicKey, totals: meterTotals },
  "public",
);
/** `at` is the device time. `totals` are the unit's totals, which differ from the values that the device shows. */
export const meterRead = event(
  "meter.read",
  1202,
  { unit: unitId, at: Nanos.schema, totals: meterTotals },
  "public",
);
export const meterCertified = event(
  "meter.certified",
  1203,
  { unit: unitId, certifier: acct, before: meterTotals, totals: meterTotals, evidence: digestSchema },
  "public",
);
/** `until` is absent if the authorisation was revoked. */
export const serviceAuthorised = event(
  "service.authorised",
  1210,
  { unit: unitId, owner: acct, organisation: acct, until: optional(Nanos.schema) },
  either(named("owner", "organisation"), readersOf(units, "unit")),
);
export const serviceRecorded = event(
  "service.recorded",
  1211,
  { service: serviceId, ...serviceFields, organisation: acct, totals: meterTotals },
  "public",
);
export const damageReported = event(
  "service.damageReported",
  1212,
  { unit: unitId, by: acct, reason: inspectionReason, evidence: digestSchema },
  either(named("by"), readersOf(units, "unit")),
);
export const inspectionRequired = event(
  "service.inspectionRequired",
  1213,
  { unit: unitId, reason: inspectionReason },
  "public",
);

export const METER_THREAD_EVENTS = [
  ...[meterBound, meterRead, meterCertified],
  ...[serviceAuthorised, serviceRecorded, damageReported, inspectionRequired],
] as const;
