import { getFleetMaintenance, getUnitMaintenance, type MaintenanceItem } from "@touchmark/api";
import { formatTotals } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { designVersions, meterTotals, type Service, servicePlans, warrantyClaims } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { limitField, PERIOD_FIELDS, statusField, subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { makerField } from "../../fields/units.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import type { Found } from "../../records/names.ts";
import { resolveUnit } from "../../records/production-names.ts";
import { readUnitUsage } from "../../records/unit-usage.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { findConfidential } from "../../shared/files/confidential.ts";
import { usageFields } from "./meters.ts";
import { describePlan, readServiceHistory } from "./servicing.ts";
import { warrantyClaimState } from "./states.ts";
import { downloadHints } from "./unit-cases.ts";
import { resolveWarrantyClaim } from "./warranties.ts";

const HISTORY_DEFAULT = 50;
const HISTORY_MAX = 1_000;

/** Unlike `unitField`, it works for a reader that has no key. */
const unitSubject = field
  .parsed<Id<"unit">>("Unit", "The unit's serial number, id, GTIN/SERIAL or Digital Link", {
    argument: "unit",
    parse: async (text, context) =>
      (await resolveUnit(context.client, text, { maker: await context.valueOf(makerField) })).id,
  })
  .positional();

export const showServicePlan = read({
  name: "service.show-plan",
  summary: "Show the verified service plan of a part or design",
  examples: ["Pump"],
  input: { design: subjectField(designVersions, "The design's title or id", resolveVersion) },
  async load(client, { design }) {
    const plan = await client.get(servicePlans, design);
    return { plan, terms: plan && (await describePlan(client, plan)) };
  },
  isProven: true,
  output: (out) => ({
    plan: out.raw(servicePlans.value, (it) => it.plan),
    terms: out.table(
      "Terms",
      (it) => it.terms,
      (row) => ({ term: row.text("Term", (it) => it.label), value: row.text("Value", (it) => it.value) }),
      "There is no service plan.",
    ),
  }),
});

export const showMeters = read({
  name: "service.meter.show",
  summary: "Show a unit's verified totals, limits and device",
  examples: ["PUMP-1 --as mia"],
  input: { unit: unitSubject, maker: makerField },
  load: async (client, { unit }) => ({ id: idToText("unit", unit), ...(await readUnitUsage(client, unit)) }),
  isProven: true,
  hints: (it) => [suggest("service.history", it.id)],
  output: (out) => ({
    serial: out.text("Serial", (it) => it.unit.serial),
    id: out.text("Id", (it) => it.id),
    device: out.text("Device", ({ chain: [{ device }] }) => device && bytesToHex(device.key)),
    boundBy: out.participant("Bound by", (it) => it.chain[0].device?.certifier),
    faults: out.texts("Faults", (it) => it.faults).only("json"),
    faultText: out.text("Not serviceable", (it) => usageFields(it)["not serviceable"]).only("text"),
    inspectFor: out.text("Inspect for", (it) => it.chain[0].inspection?.reason),
    meters: out.table(
      "Meters",
      (it) => it.meters,
      (row) => ({
        meter: row.text("Meter", (it) => it.meter),
        total: row.integer("Total", (it) => it.total),
        dueTotal: row.integer("Service at", (it) => it.serviceDueAt),
        lifeLimit: row.integer("Life limit", (it) => it.lifeLimit),
        partsLimit: row.integer("First part expires at", (it) => it.partsLimit),
        readAt: row.time("Last reading", (it) => it.readAt),
      }),
      "No meter counts for this unit.",
    ),
  }),
});

const DUE_BADGES = {
  service: { ok: ["Not due", "success"], due: ["Due soon", "warning"], overdue: ["Overdue", "danger"] },
  life: {
    ok: ["Within its life", "success"],
    due: ["Expires soon", "warning"],
    overdue: ["Expired", "danger"],
  },
} as const;

/** A page adds the units to these columns and to `serviceColumns`, as links to their maintenance pages. */
export const dueColumns = tableColumns<MaintenanceItem>((out) => ({
  unit: out.reference("Unit", "unit", (it) => it.unit).only("csv", "json"),
  serial: out.text("Serial", (it) => it.serial).only("text", "csv", "json"),
  assembly: out.text("In", (it) => it.assembly?.serial).only("text", "csv", "json"),
  limitKind: out.text("Limit", (it) => it.limit),
  meter: out.text("Meter", (it) => it.meter),
  total: out.integer("Total", (it) => it.total),
  dueTotal: out.integer("Due at", (it) => it.dueAt),
  status: out.status(
    DUE_BADGES.service,
    (it) => it.status,
    (it) => DUE_BADGES[it.limit][it.status],
  ),
  forecastAt: out.time("Forecast", (it) => it.forecast).wide(),
}));

export const listDueServices = read({
  name: "service.due",
  summary: "List service intervals and life limits, with the date that recent usage forecasts",
  details: "Without a unit, it lists all units that you own. Parts are included.",
  examples: ["--as mia", "PUMP-1"],
  input: {
    unit: unitSubject.optional(),
    maker: makerField,
    status: statusField(Object.keys(DUE_BADGES.service)),
  },
  async load(client, { unit, status }) {
    const found =
      unit === undefined
        ? await client.api.call(getFleetMaintenance, { owner: await client.me() })
        : await client.api.call(getUnitMaintenance, { id: unit });
    return { ...found, items: found.items.filter((it) => status === undefined || it.status === status) };
  },
  isProven: false,
  proofNote: "Show a unit's meters to verify its totals.",
  output: (out) => ({
    items: out.table(
      "Limits",
      (it) => it.items,
      () => dueColumns,
      "No unit has a service interval or a life limit.",
    ),
    warnings: out.warnings((it) => [
      !it.isComplete && "There are more units than one request lists. Name one unit at a time.",
    ]),
  }),
});

export const serviceColumns = tableColumns<Found<"srvc", Omit<Service, "previous">>>((out) => ({
  id: out.reference("Id", "srvc", (it) => it.id).only("csv", "json"),
  at: out.time("Time", (it) => it.record.at),
  work: out.text("Work", (it) => it.record.work),
  by: out.participant("By", (it) => it.record.organisation),
  usageText: out.text("Usage", (it) => formatTotals(it.record.totals)).only("text", "csv", "web"),
  usage: out.raw(meterTotals, (it) => it.record.totals),
  removed: out
    .list(
      (it) => it.record.removed,
      (item) => item.reference("Removed", "unit", (it) => it),
    )
    .only("text", "csv", "json"),
  installed: out
    .list(
      (it) => it.record.installed,
      (item) => item.reference("Installed", "unit", (it) => it.unit),
    )
    .only("text", "csv", "json"),
  summary: out.text("Summary", (it) => it.record.summary),
}));

export const showServiceHistory = read({
  name: "service.history",
  summary: "Show a unit's verified service records, newest first",
  examples: ["PUMP-1 --as mia"],
  input: {
    unit: unitSubject,
    maker: makerField,
    ...PERIOD_FIELDS,
    limit: limitField("records", HISTORY_DEFAULT, HISTORY_MAX),
  },
  load: (client, { unit, limit, since, until }) => readServiceHistory(client, unit, limit, { since, until }),
  isProven: true,
  output: (out) => ({
    items: out.table(
      "Service records",
      (it) => it.items,
      () => serviceColumns,
      "The unit has no service records.",
    ),
    warnings: out.warnings((it) => [
      !it.isComplete && "There are older records. Raise the limit to see them.",
    ]),
  }),
});

export const warrantyClaimList = entityList(warrantyClaims, {
  title: "Warranty claims",
  roles: { any: "All", claimant: "Made by you", warrantor: "Owed by you" },
  columns: (out) => ({
    unit: out.reference("Unit", "unit", (it) => it.record.unit),
    status: out.state(warrantyClaimState, (it) => it.record),
    claimant: out.participant("Claimed by", (it) => it.record.claimant),
    openedAt: out.time("Claimed on", (it) => it.record.openedAt),
    warrantor: out.participant("Owed by", (it) => it.record.warrantor),
    remedy: out.text("Remedy", (it) => it.record.answer?.remedy),
    refund: out.price("Refund", (it) => it.record.answer?.refund),
    deadline: out.time("Deadline", (it) => it.record.until),
  }),
});

export const showWarrantyClaim = read({
  name: "service.warranty.show",
  summary: "Show a warranty claim",
  details: "`unit show` lists a unit's warranties.",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: { claim: subjectField(warrantyClaims, "Its id, or its unit's serial number", resolveWarrantyClaim) },
  async load(client, { claim: id }) {
    const record = await client.require(warrantyClaims, id);
    const defect = await findConfidential(client, record.claimant, record.digest);
    const explanation =
      record.answer && (await findConfidential(client, record.warrantor, record.answer.digest));
    return { id, record, defect, explanation };
  },
  isProven: true,
  hints: (it) => downloadHints(it.defect, it.explanation),
  output: (out) => ({
    ...out.record(warrantyClaims, (it) => it),
    ...warrantyClaimList.columns,
    defect: out.reference("Defect", "file", (it) => it.defect),
    explanation: out.reference("Explanation", "file", (it) => it.explanation),
    arbiter: out.participant("Arbiter", (it) => it.record.arbiter),
    fee: out.price("Arbiter's fee", (it) => it.record.fee),
  }),
});
