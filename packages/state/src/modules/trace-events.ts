/** Static types for the events that traceability exports, such as EPCIS, are built from. */
import type { TupleOf } from "@touchmark/core";
import type { EventDefinition } from "../engine/module.ts";
import type { Named } from "../engine/registry.ts";
import { registered as fileRegistered } from "./files/storage.ts";
import { lotGtinAssigned, lotGtinRemoved } from "./gtins/assignments.ts";
import { prefixConfirmed, prefixRevoked } from "./gtins/prefixes.ts";
import { conditionReported as machineConditionReported } from "./identity/machine-conditions.ts";
import {
  opened as jobOpened,
  produced as jobProduced,
  stepRecorded as jobStepRecorded,
} from "./job-lifecycle/transitions.ts";
import {
  lotAccepted,
  lotBlocked,
  lotLost,
  lotMovedInto,
  lotRegistered,
  lotSplit,
  lotUnblocked,
  lotWithdrawn,
} from "./materials/module.ts";
import { placed as orderPlaced, statusChanged as orderStatusChanged } from "./orders/lifecycle.ts";
import { opened as recallOpened, withdrawn as recallWithdrawn } from "./recalls/module.ts";
import {
  accepted,
  attached,
  certified,
  cleared,
  conditionReported,
  flagged,
  gtinAssigned,
  gtinRemoved,
  inspected,
  made,
  offered,
  offerLapsed,
  paid,
  partInstalled,
  partRemoved,
  proven,
  rescinded,
  retired,
  reworked,
  scrapped,
  sealRetired,
  suspected,
  tampered,
} from "./unit-lifecycle/events.ts";
import { recycled, refurbished, remanufactured } from "./unit-lifecycle/later-life-events.ts";
import {
  damageReported,
  meterBound,
  meterCertified,
  meterRead,
  serviceRecorded,
} from "./unit-lifecycle/meter-events.ts";
import { remedied, unitRecalled } from "./unit-lifecycle/recall-events.ts";

const TRACE_EVENTS = [
  ...[fileRegistered],
  ...[lotGtinAssigned, lotGtinRemoved],
  ...[prefixConfirmed, prefixRevoked],
  ...[machineConditionReported],
  ...[jobOpened, jobStepRecorded, jobProduced],
  ...[lotRegistered, lotLost, lotWithdrawn, lotSplit, lotMovedInto, lotBlocked],
  ...[lotUnblocked, lotAccepted],
  ...[orderPlaced, orderStatusChanged],
  ...[recallOpened, recallWithdrawn],
  ...[attached, proven, tampered, suspected, cleared, sealRetired],
  ...[made, inspected, offered, accepted, rescinded, offerLapsed],
  ...[paid, partInstalled, partRemoved, scrapped, retired, reworked],
  ...[flagged, conditionReported, certified, gtinAssigned, gtinRemoved],
  ...[remanufactured, refurbished, recycled],
  ...[meterBound, meterRead, meterCertified, serviceRecorded, damageReported],
  ...[unitRecalled, remedied],
];
const NAMES: ReadonlySet<string> = new Set(TRACE_EVENTS.map((it) => it.name));

type EventOf<D> =
  D extends Pick<EventDefinition, "name" | "fields">
    ? { readonly kind: D["name"] } & TupleOf<D["fields"]>
    : never;
export type TraceEvent = EventOf<(typeof TRACE_EVENTS)[number]>;

/** The registry's schema must have decoded the event, so that its name implies its fields. */
export function isTraceEvent(event: Named): event is TraceEvent {
  return NAMES.has(event.kind);
}
