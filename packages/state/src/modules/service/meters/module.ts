/**
 * Service plans, authorisations, service records and damage reports. See
 * docs/spec/manufacturing/modules/meters.md.
 */
import { boolean, digestSchema, equalBytes, type Id, Nanos, type TupleOf } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  isSameId,
  type Module,
  operation,
  requireActing,
  requireDistinct,
  requireVerified,
  requireWithin,
} from "@touchmark/engine";
import { standards } from "../../../records/certification.ts";
import { designs, designVersions, versionId, versionParties } from "../../../records/designs.ts";
import { contentDigestOf, files } from "../../../records/files.ts";
import {
  inspectionReason,
  meterStateOf,
  serviceFields,
  servicePlanFields,
  servicePlans,
  services,
  totalsOf,
  usageChainOf,
} from "../../../records/meters.ts";
import {
  AUTHORISATIONS_MAX,
  holdersOf,
  serviceAuthorisations,
  unitId,
  units,
} from "../../../records/units.ts";
import {
  damageReported,
  inspectionRequired,
  serviceAuthorised,
  serviceRecorded,
} from "../../../shared/digital-thread/meter-events.ts";
import { showsPart } from "../../../shared/digital-thread/passports.ts";
import { emitUnitEvent } from "../../../shared/digital-thread/unit-writer.ts";
import {
  mapMeters,
  putUsage,
  requireInspection,
  updateAncestors,
} from "../../../shared/digital-thread/usage.ts";
import { requireNotOffered } from "../../designs/versions.ts";
import { install, installUnit, remove, removeUnit } from "../../units/assemblies.ts";
import {
  requireAuthorised,
  requireCertified,
  requireInService,
  requireServicer,
  SERVICER_CODES,
} from "./access.ts";
import { bind, certify, submit } from "./devices.ts";

const planned = event("service.planned", 1200, { version: versionId, by: acct }, versionParties("public"));

const plan = operation({
  name: "service.plan",
  number: 1200,
  fields: { version: versionId, ...servicePlanFields },
  who: "The design's owner",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Declare a product's meters, service intervals, life limits, condition bounds and warranty period. A version has one plan, which never changes. The units of earlier orders and jobs get only its meters and service intervals.",
  codes: ["INVALID_BOUNDS"],
  events: [planned],
  objects: (fields) => [fields.version],
  run(ctx, { version, meters, unmeteredMax, conditions, standard, warranty }) {
    // MT-1: the plan is immutable, because assemblies store limits that were derived from it.
    const { design, wrongful } = ctx.require(designVersions, version);
    requireActing(ctx, ctx.require(designs, design).owner);
    requireNotOffered(ctx, design);
    check(!wrongful, "WRONG_STATUS", { reason: "a contest of the version was upheld" });
    check(ctx.get(servicePlans, version) === undefined, "DUPLICATE");

    requireDistinct(meters.map((it) => it.meter));
    requireDistinct(conditions.map((it) => it.measured));
    const isValid =
      meters.every((it) => it.maxRate?.per !== 0n) && conditions.every((it) => it.min <= it.max);
    check(isValid, "INVALID_BOUNDS");
    if (standard !== undefined) ctx.require(standards, standard);

    ctx.put(servicePlans, version, {
      meters,
      unmeteredMax,
      conditions,
      standard,
      warranty,
      declaredAt: ctx.now,
    });
    ctx.emit(planned, { version, by: ctx.acting });
  },
});

/** Replaces the organisation's entry, and drops the entries that no longer count. */
function setAuthorisation(ctx: Context, unit: Id<"unit">, organisation: Id<"acct">, until?: Nanos): void {
  const owner = ctx.acting;
  requireActing(ctx, holdersOf(ctx, ctx.require(units, unit)).owner);
  const current = (ctx.get(serviceAuthorisations, unit) ?? []).filter(
    (it) => equalBytes(it.owner, owner) && ctx.now <= it.until,
  );
  const others = current.filter((it) => !equalBytes(it.organisation, organisation));
  if (until === undefined) check(others.length < current.length, "NOT_FOUND", { record: "authorisation" });
  const entries = until === undefined ? others : [...others, { organisation, owner, until }];
  check(entries.length <= AUTHORISATIONS_MAX, "LIST_FULL", { max: AUTHORISATIONS_MAX });
  if (entries.length === 0) ctx.remove(serviceAuthorisations, unit);
  else ctx.put(serviceAuthorisations, unit, entries);
  emitUnitEvent(ctx, serviceAuthorised, { unit, owner, organisation, until });
}

const authorise = operation({
  name: "service.authorise",
  number: 1210,
  fields: { unit: unitId, organisation: acct, until: Nanos.schema },
  who: "The unit's owner",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Let a verified organisation service a unit and its parts, or let a certifier bind and certify their meters. The authorisation ends at `until`, or when the unit's owner changes.",
  codes: ["SAME_PARTY", "LIST_FULL"],
  events: [serviceAuthorised],
  objects: (fields) => [fields.unit],
  run(ctx, { unit, organisation, until }) {
    requireInService(ctx, unit);
    requireVerified(ctx, organisation);
    check(!equalBytes(organisation, ctx.acting), "SAME_PARTY");
    check(ctx.now <= until, "DEADLINE_PASSED");
    requireWithin(ctx, until, "deadlineMax");
    setAuthorisation(ctx, unit, organisation, until);
  },
});

const revoke = operation({
  name: "service.revoke",
  number: 1211,
  fields: { unit: unitId, organisation: acct },
  who: "The unit's owner",
  rights: { staff: [], session: "scoped", essential: true },
  isRevocation: true,
  description: "End an organisation's authorisation to work on a unit.",
  events: [serviceAuthorised],
  alwaysAllowed: true,
  objects: (fields) => [fields.unit],
  run(ctx, { unit, organisation }) {
    setAuthorisation(ctx, unit, organisation);
  },
});

type ServiceFields = TupleOf<typeof serviceFields>;

/** MT-10: the ledger moves the parts itself, so a record cannot claim a replacement that did not happen. */
function exchangeParts(ctx: Context, owner: Id<"acct">, { unit, removed, installed }: ServiceFields): void {
  for (const part of removed) {
    check(isSameId(ctx.require(units, part).parent, unit), "WRONG_STATUS", {
      reason: "a part to remove is not installed in the unit",
    });
    removeUnit(ctx, owner, part);
  }
  for (const part of installed) {
    // Otherwise an organisation could use up any of the owner's spare parts.
    requireAuthorised(ctx, part.unit);
    installUnit(ctx, owner, { ...part, into: unit });
  }
}

/** MT-11, MT-12: what the kind of work does to the unit's usage record. */
function applyWork(ctx: Context, { unit, work, certificates }: ServiceFields, service: Id<"srvc">): void {
  const chain = usageChainOf(ctx, unit);
  const [before] = chain;
  const restartsInterval = work === "maintenance" || work === "overhaul";
  const record = mapMeters({ ...before, lastService: service }, (entry) =>
    restartsInterval ? { ...entry, servicedAt: meterStateOf(chain, entry.meter).total } : entry,
  );
  const clears = before.inspection !== undefined && (work === "inspection" || work === "overhaul");
  if (clears) requireCertified(ctx, before.inspection?.standard, certificates);
  putUsage(ctx, unit, clears ? { ...record, inspection: undefined } : record);
  if (clears) updateAncestors(ctx, unit);
}

const record = operation({
  name: "service.record",
  number: 1212,
  fields: serviceFields,
  who: "The unit's owner or an organisation that it authorised, certified as the service plan requires",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { counted: "The company's parts that it installs or exchanges" },
  description:
    "Record work on a unit, and remove and install the listed parts on the owner's behalf. An inspection or overhaul clears a required inspection. Maintenance or an overhaul restarts the service intervals.",
  codes: [...new Set([...SERVICER_CODES, "CONTENT_MISMATCH" as const, ...install.codes, ...remove.codes])],
  events: [...new Set([serviceRecorded, ...install.events, ...remove.events])],
  objects: ({ unit, installed }) => [unit, ...installed.map((it) => it.unit)],
  run(ctx, { unit, work, summary, removed, installed, report, file, certificates }) {
    const fields = { unit, work, summary, removed, installed, report, file, certificates };
    const { owner } = holdersOf(ctx, requireServicer(ctx, unit, certificates));
    if (file !== undefined) {
      check(equalBytes(contentDigestOf(ctx.require(files, file)), report), "CONTENT_MISMATCH");
    }

    exchangeParts(ctx, owner, fields);
    const chain = usageChainOf(ctx, unit);
    const service = ctx.newId("srvc");
    const entry = { ...fields, organisation: ctx.acting, totals: totalsOf(chain) };
    ctx.put(services, service, { ...entry, at: ctx.now, previous: chain[0].lastService });
    applyWork(ctx, fields, service);

    // U-25: a passport shows the event, so only the record lists the hidden parts.
    const isShown = (part: Id<"unit">) => showsPart(ctx, ctx.require(units, unit), ctx.require(units, part));
    const shown = { removed: removed.filter(isShown), installed: installed.filter((it) => isShown(it.unit)) };
    emitUnitEvent(ctx, serviceRecorded, { service, ...entry, ...shown });
  },
});

const reportDamage = operation({
  name: "service.reportDamage",
  number: 1213,
  fields: { unit: unitId, reason: inspectionReason, evidence: digestSchema, needsInspection: boolean },
  who: "The unit's owner or custodian, or an organisation that the owner authorised",
  rights: { staff: ["quality", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The warning" },
  description:
    "Report damage or an incident, such as a hard landing. With `needsInspection`, the unit and any part removed from it cannot be installed or certified until they are inspected.",
  codes: ["SERVICE_NOT_AUTHORISED"],
  events: [damageReported, inspectionRequired],
  objects: (fields) => [fields.unit],
  run(ctx, { unit, reason, evidence, needsInspection }) {
    const { custodian } = holdersOf(ctx, requireInService(ctx, unit));
    if (!equalBytes(custodian, ctx.acting)) requireAuthorised(ctx, unit);
    ctx.reportGoods({ kind: "effect", effect: "warning" });
    emitUnitEvent(ctx, damageReported, { unit, by: ctx.acting, reason, evidence });
    if (needsInspection) requireInspection(ctx, unit, reason);
  },
});

export const metersModule = {
  name: "meters",
  operations: {
    "service.plan": plan,
    "meter.bind": bind,
    "meter.submit": submit,
    "meter.certify": certify,
    "service.authorise": authorise,
    "service.revoke": revoke,
    "service.record": record,
    "service.reportDamage": reportDamage,
  },
  timers: [],
} as const satisfies Module;
