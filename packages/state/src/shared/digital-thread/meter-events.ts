/** The events of meters and servicing that belong to a unit's digital thread (U-1). */
import { digestSchema, Nanos, optional } from "@touchmark/core";
import { acct, either, event, named, publicKey, readersOf } from "@touchmark/engine";
import { inspectionReason, meterTotals, serviceFields, serviceId } from "../../records/meters.ts";
import { UNIT_MAINTAINERS, unitId, units } from "../../records/units.ts";
import { openPassportEvent, passportEvent } from "./passport-event.ts";

export const meterBound = passportEvent(
  "meter.bound",
  1201,
  { unit: unitId, certifier: acct, key: publicKey, totals: meterTotals },
  named("certifier"),
);
/** `at` is the device time. `totals` are the unit's totals, which differ from the values that the device shows. */
export const meterRead = passportEvent("meter.read", 1202, {
  unit: unitId,
  at: Nanos.schema,
  totals: meterTotals,
});
export const meterCertified = passportEvent(
  "meter.certified",
  1203,
  { unit: unitId, certifier: acct, before: meterTotals, totals: meterTotals, evidence: digestSchema },
  named("certifier"),
);
/** `until` is absent if the authorisation was revoked. */
export const serviceAuthorised = event(
  "service.authorised",
  1210,
  { unit: unitId, owner: acct, organisation: acct, until: optional(Nanos.schema) },
  either(named("owner", "organisation"), readersOf(units, "unit")),
);
export const serviceRecorded = openPassportEvent(
  "service.recorded",
  1211,
  { service: serviceId, ...serviceFields, organisation: acct, totals: meterTotals },
  either(named("organisation"), UNIT_MAINTAINERS),
);
export const damageReported = event(
  "service.damageReported",
  1212,
  { unit: unitId, by: acct, reason: inspectionReason, evidence: digestSchema },
  either(named("by"), readersOf(units, "unit")),
);
export const inspectionRequired = passportEvent("service.inspectionRequired", 1213, {
  unit: unitId,
  reason: inspectionReason,
});

export const METER_THREAD_EVENTS = [
  ...[meterBound, meterRead, meterCertified],
  ...[serviceAuthorised, serviceRecorded, damageReported, inspectionRequired],
] as const;
