/** The EPCIS events for the life of a unit after it is made. */
import { bytesToHex, type Id } from "@touchmark/core";
import { type EventOf, isQualityCause, type Meter, type MeterValues } from "@touchmark/state";
import { recordUri } from "../record-uri.ts";
import {
  digestUri,
  type EventBody,
  epc,
  heldBy,
  type LedgerFacts,
  lotEvent,
  type Mappings,
  onMachine,
  step,
  timestampOf,
  transfer,
  unitEvent,
  wholeLot,
} from "./event-parts.ts";
import { gtinIdentifier } from "./identifiers.ts";
import type { JsonObject } from "./json.ts";
import { measurementType, rangeReport, toCodedMeasure } from "./measures.ts";

type AboutUnit = { readonly unit: Id<"unit"> };

function observed(bizStep: string, disposition?: string) {
  return ({ unit }: AboutUnit, facts: LedgerFacts) => unitEvent(facts, unit, step(bizStep, disposition));
}

function assembly(facts: LedgerFacts, event: EventOf<"unit.partInstalled" | "unit.partRemoved">) {
  const parentID = epc(facts, "unit", event.unit);
  const part = epc(facts, "unit", event.part);
  return { type: "AggregationEvent", parentID, childEPCs: [part], "touchmark:slot": event.slot };
}

function association(facts: LedgerFacts, { unit }: AboutUnit, device: string, action: "ADD" | "DELETE") {
  const fields = { parentID: epc(facts, "unit", unit), childEPCs: [device], action };
  return { type: "AssociationEvent", ...fields, ...step(action === "ADD" ? "installing" : "removing") };
}

function endOfLife({ unit, how }: EventOf<"unit.scrapped" | "unit.retired">, facts: LedgerFacts) {
  const fields = how === "destroyed" ? step("destroying", "destroyed") : step("decommissioning", "inactive");
  return unitEvent(facts, unit, { action: "DELETE", ...fields, ...(how && { "touchmark:disposal": how }) });
}

function encoding(event: EventOf<"unit.gtinAssigned" | "unit.gtinRemoved">): JsonObject {
  const identifier = gtinIdentifier(event.gtin, "21", event.serial);
  return { "touchmark:record": recordUri("unit", event.unit), "touchmark:gs1Identifier": identifier };
}

const FLAG_DISPOSITIONS = { none: "active", stolen: "stolen", lost: "unknown" };

export const UNIT_MAPPINGS: Mappings = {
  "unit.partInstalled": (it, facts) => ({ ...assembly(facts, it), action: "ADD", ...step("assembling") }),
  "unit.partRemoved": (it, facts) => ({ ...assembly(facts, it), action: "DELETE", ...step("disassembling") }),
  "unit.offered": (it, facts) =>
    unitEvent(facts, it.unit, {
      ...(it.what === "ownership" ? step("reserving", "reserved") : step("shipping", "in_transit")),
      ...transfer(it.what, it.by, it.to),
    }),
  "unit.accepted": (it, facts) =>
    unitEvent(facts, it.unit, {
      ...step(it.what === "ownership" ? "accepting" : "receiving", "active"),
      ...(it.what !== "ownership" && heldBy(it.to)),
      ...transfer(it.what, it.from, it.to),
    }),
  "unit.rescinded": observed("other", "active"),
  "unit.offerLapsed": observed("other", "active"),
  "unit.paid": ({ unit, owner, custodyFrom }, facts) => {
    const owning = { type: "owning_party", destination: recordUri("acct", owner) };
    if (custodyFrom === undefined) {
      return unitEvent(facts, unit, { ...step("accepting"), destinationList: [owning] });
    }
    return unitEvent(facts, unit, {
      ...step("accepting", "active"),
      ...heldBy(owner),
      ...transfer("custody", custodyFrom, owner),
      destinationList: [owning, { ...owning, type: "possessing_party" }],
    });
  },
  "unit.flagged": (it, facts) => unitEvent(facts, it.unit, step("other", FLAG_DISPOSITIONS[it.flag])),
  "unit.certified": (it, facts) =>
    unitEvent(facts, it.unit, {
      ...step("inspecting", it.verdict === "PASS" ? "conformant" : "non_conformant"),
      certificationInfo: recordUri("cert", it.certificate),
    }),
  "unit.reworked": observed("repairing"),
  "unit.refurbished": observed("repairing"),
  "unit.remanufactured": observed("repairing", "conformant"),
  "service.recorded": (it, facts) =>
    unitEvent(facts, it.unit, {
      ...step(it.work === "inspection" ? "inspecting" : it.work === "process" ? "other" : "repairing"),
      "touchmark:work": it.work,
    }),
  "service.damageReported": observed("inspecting", "damaged"),
  "unit.scrapped": endOfLife,
  "unit.retired": endOfLife,
  "unit.recycled": (it, facts) =>
    it.lots.length === 0
      ? undefined
      : {
          type: "TransformationEvent",
          inputEPCList: [epc(facts, "unit", it.unit)],
          outputQuantityList: it.lots.map((lot) => wholeLot(facts, lot)),
          ...step("commissioning"),
          ...heldBy(it.by),
        },
  "unit.gtinAssigned": (it, facts) => unitEvent(facts, it.unit, { ...step("encoding"), ...encoding(it) }),
  "unit.gtinRemoved": (it, facts) => unitEvent(facts, it.unit, { ...step("other"), ...encoding(it) }),
};

const METER_TYPES: Record<Meter, string> = {
  hours: "Time",
  days: "Time",
  kilometres: "Length",
  cycles: "Count",
};

function meterReading(facts: LedgerFacts, unit: Id<"unit">, totals: MeterValues, metadata: JsonObject) {
  const sensorReport = totals.map(({ meter, value }) => ({
    type: METER_TYPES[meter],
    ...(toCodedMeasure(value, meter) ?? { value }),
  }));
  if (sensorReport.length === 0) return undefined;
  const sensorElementList = [{ sensorMetadata: metadata, sensorReport }];
  return unitEvent(facts, unit, { ...step("sensor_reporting"), sensorElementList });
}

const ALERTS = {
  normal: {},
  warning: { exception: "ALARM_CONDITION" },
  fault: { exception: "ERROR_CONDITION" },
};

export const DEVICE_MAPPINGS: Mappings = {
  "seal.bound": (it, facts) => association(facts, it, recordUri("seal", it.seal), "ADD"),
  "seal.retired": (it, facts) => association(facts, it, recordUri("seal", it.seal), "DELETE"),
  "seal.proven": observed("inspecting"),
  "seal.tampered": observed("inspecting", "damaged"),
  "seal.suspected": observed("holding", "no_pedigree_match"),
  "seal.cleared": observed("inspecting", "active"),
  "meter.bound": (it, facts) => association(facts, it, `urn:touchmark:meter:${bytesToHex(it.key)}`, "ADD"),
  "meter.read": (it, facts) => meterReading(facts, it.unit, it.totals, { time: timestampOf(it.at) }),
  "meter.certified": (it, facts) =>
    meterReading(facts, it.unit, it.totals, { rawData: digestUri(it.evidence) }),
  "unit.conditionReported": (it, facts) => {
    const period = { startTime: timestampOf(it.from), endTime: timestampOf(it.to) };
    const source = { deviceID: recordUri("mach", it.machine), rawData: digestUri(it.digest) };
    const sensorReport = [rangeReport(it.measured, it.in, it.min, it.max)];
    return unitEvent(facts, it.unit, {
      ...step("sensor_reporting"),
      ...onMachine(it.machine),
      sensorElementList: [{ sensorMetadata: { ...period, ...source }, sensorReport }],
    });
  },
  "machine.conditionReported": (it) => {
    const report = { type: measurementType("condition"), ...ALERTS[it.level], stringValue: it.text };
    const sensorMetadata = { time: timestampOf(it.observedAt), deviceID: recordUri("mach", it.machine) };
    return {
      type: "ObjectEvent",
      action: "OBSERVE",
      ...step("sensor_reporting"),
      ...onMachine(it.machine),
      sensorElementList: [{ sensorMetadata, sensorReport: [{ ...report, "touchmark:code": it.code }] }],
    };
  },
};

function recallFields(recall: Id<"rcll">): JsonObject {
  return { "touchmark:recall": recordUri("rcll", recall) };
}

function noticeEvent(fields: JsonObject): EventBody {
  return { type: "ObjectEvent", action: "OBSERVE", epcList: [], ...fields };
}

/** Only a record's holders get these events. A job is not a physical object. */
function markEvent(
  facts: LedgerFacts,
  { recall, subject }: EventOf<"recall.marked" | "recall.cleared">,
  fields: JsonObject,
) {
  const all = { ...fields, ...recallFields(recall) };
  if (subject.kind === "unit") return unitEvent(facts, subject.id, all);
  return subject.kind === "lot" ? lotEvent(wholeLot(facts, subject.id), all) : undefined;
}

export const RECALL_MAPPINGS: Mappings = {
  "recall.opened": ({ recall, reason, version }) =>
    noticeEvent({
      ...step("holding", "recalled"),
      ...recallFields(recall),
      "touchmark:reason": reason,
      ...(version && { "touchmark:version": recordUri("vers", version) }),
    }),
  "recall.withdrawn": (it) => noticeEvent({ ...step("other"), ...recallFields(it.recall) }),
  "recall.marked": (it, facts) =>
    markEvent(facts, it, step("holding", isQualityCause(it.cause) ? "non_conformant" : "recalled")),
  // The record can have other marks, so this sets no disposition.
  "recall.cleared": (it, facts) => markEvent(facts, it, step("other")),
  "unit.recalled": (it, facts) =>
    unitEvent(facts, it.unit, { ...step("holding", "recalled"), ...recallFields(it.recall) }),
  "unit.remedied": (it, facts) =>
    unitEvent(facts, it.unit, {
      ...(it.remedy === "repair" ? step("repairing", "active") : step("other", "returned")),
      ...recallFields(it.recall),
    }),
};
