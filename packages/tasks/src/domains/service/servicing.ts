/** Service plans, authorisations, service records and damage reports. */

import { isInPeriod, type Period } from "@touchmark/api";
import { InputError, ignoreDenial, op } from "@touchmark/client";
import { parseTolerances } from "@touchmark/client/files";
import { NodePassportSource, threadEvents } from "@touchmark/client/light";
import { durationInWords, formatQuantity } from "@touchmark/client/text";
import { durationFromText, durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Certificate,
  certificates,
  designs,
  designVersions,
  isEventName,
  METER_TOTAL_MAX,
  METERS,
  machines,
  type PlannedMeter,
  SERVICE_WORK,
  type Service,
  type ServicePlan,
  type ServiceWork,
  servicePlans,
  services,
  standards,
  units,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { standardField } from "../../fields/production.ts";
import { NAMED_VALUE } from "../../fields/structures.ts";
import {
  isInService,
  selectedUnits,
  topUnitOf,
  unitField,
  unitFields,
  unitsFields,
  wherePrivate,
} from "../../fields/units.ts";
import { versionField } from "../../fields/version.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import { type Found, participantName } from "../../records/names.ts";
import { findMine, findRelated } from "../../records/related.ts";
import { confirmRemoval, readUnitUsage } from "../../records/unit-usage.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { FieldContext, Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { documentDigest, storeDocument, submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import {
  checkedReading,
  mayService,
  meterValuesField,
  parseMeter,
  type SignedReading,
  signReadingNow,
} from "./meters.ts";

/** Parses `temperature=2C..8C`. */
function parseCondition(text: string): ServicePlan["conditions"][number] {
  const [range] = text.includes("..") ? parseTolerances(text) : [];
  if (range === undefined || "micrometres" in range) {
    throw new InputError(`invalid condition ${JSON.stringify(text)}`, "Write it as temperature=2C..8C.");
  }
  return { measured: range.code, in: range.unit, min: range.lower, max: range.upper };
}

/** One line for each term of a plan. */
export async function describePlan(client: TaskClient, plan: ServicePlan): Promise<readonly SummaryLine[]> {
  const standard = plan.standard && (await client.require(standards, plan.standard));
  const lines = [
    ...plan.meters.flatMap(({ meter, maxRate, serviceInterval, lifeLimit }) => [
      [
        `Counts ${meter}`,
        maxRate ? `at most ${maxRate.amount} per ${durationToText(maxRate.per)}` : "from its assembly",
      ],
      ["Service every", serviceInterval && `${serviceInterval} ${meter}`],
      ["Life limit", lifeLimit && `${lifeLimit} ${meter}`],
    ]),
    ["Time without readings", plan.meters.length > 0 && `at most ${durationInWords(plan.unmeteredMax)}`],
    ...plan.conditions.map((it) => [
      `Allowed ${it.measured}`,
      `${formatQuantity(it.min, it.in)} to ${formatQuantity(it.max, it.in)}`,
    ]),
    ["Workshops certified under", standard?.code],
    ["Warranty", plan.warranty !== undefined && durationInWords(plan.warranty)],
  ];
  return lines.flatMap(([label, value]) => (value ? [{ label: `${label}`, value: `${value}` }] : []));
}

/** Parses `hours=1/1h`. */
function parseRate(text: string): Pick<PlannedMeter, "meter" | "maxRate"> {
  const [, name, digits, period = ""] = /^([^=]+)=(\d+)\/(.+)$/.exec(text) ?? [];
  const amount = Number(digits);
  const per = durationFromText(period);
  if (name !== undefined && amount >= 1 && amount <= METER_TOTAL_MAX && per !== undefined && per > 0n) {
    return { meter: parseMeter(name), maxRate: { amount, per } };
  }
  throw new InputError(
    `invalid maximum rate ${JSON.stringify(text)}`,
    "Write it as hours=1/1h or kilometres=250/1h.",
  );
}

const METER_FIELDS = {
  maxRate: field
    .parsed<ReturnType<typeof parseRate>>(
      "Maximum rate",
      "Lets a unit count a meter with its own device, such as hours=1/1h. A part counts the usage of its assembly",
      { argument: "meter=amount/period", parse: parseRate },
    )
    .structured(NAMED_VALUE)
    .list()
    .optional(),
  serviceEvery: meterValuesField(
    "Service every",
    "The usage between two services, such as hours=500",
  ).optional(),
  lifeLimit: meterValuesField(
    "Life limit",
    "The total at which a unit expires, such as hours=9000",
  ).optional(),
  track: field
    .choice("Meters without limits", "A meter whose total must be known, although it has no limit", METERS)
    .list()
    .optional()
    .under("More terms"),
};

function plannedMeters({
  maxRate = [],
  serviceEvery = [],
  lifeLimit = [],
  track = [],
}: Values<typeof METER_FIELDS>): readonly PlannedMeter[] {
  const named = [...[...maxRate, ...serviceEvery, ...lifeLimit].map((it) => it.meter), ...track];
  return METERS.filter((it) => named.includes(it)).map((meter) => ({
    meter,
    maxRate: maxRate.findLast((it) => it.meter === meter)?.maxRate,
    serviceInterval: serviceEvery.findLast((it) => it.meter === meter)?.value,
    lifeLimit: lifeLimit.findLast((it) => it.meter === meter)?.value,
  }));
}

export const declareServicePlan = task({
  name: "service.plan",
  operations: ["service.plan"],
  audience: ["designer"],
  title: "Declare a service plan",
  summary: "Declare a product's meters, service intervals, life limits and warranty",
  details: `The meters are ${METERS.join(", ")}. A plan cannot be changed.`,
  examples: [
    "Pump --max-rate hours=1/1h --service-every hours=500 --warranty 730d --as ada",
    "Impeller --life-limit hours=9000 --as ada",
  ],
  input: {
    version: versionField({
      label: "Part or design",
      where: async (it, { client, isMe }, id) =>
        isMe((await client.get(designs, it.design))?.owner) &&
        (await client.get(servicePlans, id)) === undefined,
    }).positional(),
    ...METER_FIELDS,
    warranty: field
      .duration("Warranty", "The warranty period of a new unit. It does not cover earlier orders or jobs")
      .optional(),
    unmeteredMax: field
      .duration("Time without readings", "After this time, the usage of a removed part is unknown")
      .default("1h")
      .under("More terms"),
    conditions: field
      .parsed<ServicePlan["conditions"][number]>(
        "Allowed conditions",
        "A sensor report outside a range, such as temperature=2C..8C, requires an inspection",
        { argument: "name=min..max", parse: parseCondition },
      )
      .structured(NAMED_VALUE)
      .list()
      .optional()
      .flag("condition")
      .under("More terms"),
    standard: standardField({ hint: "The standard under which a workshop needs a certified machine" })
      .optional()
      .under("More terms"),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { version, unmeteredMax, conditions = [], standard, warranty } = input;
      if ((await client.get(servicePlans, version)) !== undefined) {
        const isPart = (await client.require(designVersions, version)).part !== undefined;
        throw new InputError(
          "this product already has a service plan",
          "A plan cannot change. Revise the part, or publish a new version of the design.",
          "DUPLICATE",
          { fix: suggest(isPart ? "part.revise" : "design.revise", idToText("vers", version)) },
        );
      }
      const plan = { meters: plannedMeters(input), unmeteredMax, conditions, standard, warranty };
      const notes = [
        "The plan cannot be changed later. Units of earlier orders and jobs get only its meters and service intervals.",
      ];
      await client.confirm({
        title: "Declare the service plan",
        lines: await describePlan(client, plan),
        notes,
      });
      return op("service.plan", { version, ...plan });
    }),
  report: () => ({ message: "Declared the service plan.", next: [suggest("service.authorise")] }),
});

const OWN_UNITS = unitsFields({ where: wherePrivate((it, { isMe }) => isMe(it.owner) && isInService(it)) });

export const authoriseService = task({
  name: "service.authorise",
  operations: ["service.authorise"],
  title: "Authorise",
  summary: "Let a workshop service your units, or a certifier bind their meters",
  details: "It covers the parts inside the units. Also name the spare parts that a workshop may install.",
  examples: ["PUMP-1 IMPELLER-2 --to max --as mia"],
  input: {
    ...OWN_UNITS,
    organisation: field
      .participant("Workshop or certifier", "Who may work on the units and their parts")
      .flag("to"),
    validFor: field.deadline("Valid for", "How long it lasts, unless the unit is sold first").default("30d"),
  },
  inbox: ["unit.certifyUsage"],
  execute: (client, { organisation, validFor, ...named }, run) =>
    run.submitOnly(async () => {
      const until = client.after(validFor);
      return (await selectedUnits(client, named, run)).map((unit) =>
        op("service.authorise", { unit, organisation, until }),
      );
    }),
  report: ({ shown }) => ({
    message: `Authorised ${shown.organisation} for ${shown.units || "the units of the order"}.`,
    next: ["service.record", "service.meter.bind"].map((it) => ({ ...suggest(it), by: shown.organisation })),
  }),
});

export const revokeService = task({
  name: "service.revoke",
  operations: ["service.revoke"],
  title: "Revoke",
  summary: "End an authorisation to work on your units",
  examples: ["PUMP-1 --from max --as mia"],
  input: { ...OWN_UNITS, organisation: field.participant("Workshop or certifier").flag("from") },
  execute: (client, { organisation, ...named }, run) =>
    run.submitOnly(async () =>
      (await selectedUnits(client, named, run)).map((unit) => op("service.revoke", { unit, organisation })),
    ),
  report: ({ shown }) => `Revoked the authorisation of ${shown.organisation}.`,
});

/** MT-10: a certificate under the standard for one of the caller's machines. The ledger checks its standing. */
async function findWorkshopCertificate(client: TaskClient, standard: Id<"stnd">): Promise<Id<"cert">> {
  const isValid = (it: Certificate) =>
    equalBytes(it.standard, standard) &&
    it.verdict === "PASS" &&
    it.revokedBy === undefined &&
    (it.until === undefined || it.until > client.now());
  for (const { id } of await findMine(
    client,
    machines,
    (it, me) => it.status === "ACTIVE" && equalBytes(it.owner, me),
  )) {
    const found = await findRelated(client, certificates, idToText("mach", id), isValid);
    const newest = found.toSorted((a, b) => Number(b.record.issuedAt - a.record.issuedAt))[0];
    if (newest !== undefined) return newest.id;
  }
  const { code } = await client.require(standards, standard);
  throw new InputError(
    `${await participantName(client, await client.me())} has no machine that is certified under ${code}`,
    "Appoint a certifier, and have it certify one.",
    "SERVICE_NOT_CERTIFIED",
    {
      fix: {
        ...suggest("certification.certificate.create", undefined, { kind: "machine" }),
        by: "A certifier",
      },
    },
  );
}

/** Parses `rotor=IMPELLER-2`. */
async function parseInstallation(text: string, context: FieldContext): Promise<Service["installed"][number]> {
  const [, slot, part] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (slot !== undefined && part !== undefined) {
    return { unit: await unitField().kind.parse([part], context), slot };
  }
  throw new InputError(`invalid part to install ${JSON.stringify(text)}`, "Write it as SLOT=PART.");
}

/** The certificates that the plan and a pending inspection require of the caller. */
async function workshopCertificates(client: TaskClient, unit: Id<"unit">, work: ServiceWork) {
  const { plan, chain } = await readUnitUsage(client, unit);
  const isInspection = work === "inspection" || work === "overhaul";
  const required = [plan?.standard, isInspection ? chain[0].inspection?.standard : undefined];
  return await Promise.all(required.flatMap((it) => (it ? [findWorkshopCertificate(client, it)] : [])));
}

/** The reading is in the same transaction, so that the removed parts have an up-to-date total. */
export const recordService = task({
  name: "service.record",
  operations: ["service.record", "meter.submit"],
  title: "Record service",
  summary: "Record work on a unit, and exchange its parts",
  details:
    "An inspection or overhaul clears a required inspection. Maintenance or an overhaul restarts the service intervals.",
  examples: [
    "PUMP-1 --work repair --remove IMPELLER-1 --install rotor=IMPELLER-2 --reading hours=950 --as max",
  ],
  input: {
    ...unitFields({ where: mayService }),
    work: field.choice("Work", "The kind of work. A step of making the unit is a process", SERVICE_WORK),
    summary: field
      .text(
        "Summary",
        "What was done, in a sentence that the passport shows. For a step of a bill of process, its name",
      )
      .optional(),
    removed: unitField({ label: "Parts to remove", hint: "A part to take out" })
      .list()
      .optional()
      .flag("remove"),
    installed: field
      .parsed<Service["installed"][number]>(
        "Parts to install",
        "A slot and the part to put in, such as rotor=IMPELLER-2",
        { argument: "slot=part", parse: parseInstallation },
      )
      .structured(NAMED_VALUE)
      .list()
      .optional()
      .flag("install"),
    report: field.file("Report", "It is stored encrypted, and you can grant access later").optional(),
    isPublic: field.flag("Public report", "Let anyone read the report").flag("public"),
    reading: meterValuesField(
      "Reading",
      "A reading to submit first, if the device key is in your key store",
    ).optional(),
    // A repeated request has a newer reading, and must still resume the first one.
    signedReading: field.provided<SignedReading>("Signed reading", (it) => it.values).optional(),
    acknowledgeWarnings: despiteWarningsField,
  },
  inbox: ["unit.service", "unit.inspectDamage", "unit.performStep"],
  async execute(client, input, run) {
    const { unit, work, summary = "", removed = [], installed = [] } = input;
    const store = () => storeDocument(client, run, input.report, input.isPublic ? "public" : []);
    const receipt = await run.submit("service.record", async () => {
      const held = await workshopCertificates(client, unit, work);
      const reading =
        input.signedReading ?? (input.reading && (await signReadingNow(client, unit, input.reading)));
      const first = reading === undefined ? [] : [await checkedReading(client, reading)];
      await confirmRemoval(client, unit, removed, reading);
      const document = { report: await documentDigest(input.report), file: await store() };
      return [
        ...first,
        op("service.record", { unit, work, summary, removed, installed, ...document, certificates: held }),
      ];
    });
    return { service: receipt.event("service.recorded").service, file: await store() };
  },
  report: ({ input, shown }) => ({
    message: `Recorded the ${input.work} of ${shown.unit}.`,
    next: [suggest("service.history", idToText("unit", input.unit))],
  }),
  output: (out) => ({ service: out.id("Service", "srvc", (it) => it.result.service), ...fileOutput(out) }),
});

export const reportDamage = task({
  name: "service.report-damage",
  operations: ["service.reportDamage"],
  title: "Report damage",
  summary: "Report damage or an incident, which requires an inspection",
  details:
    "Until the inspection, the unit cannot be installed or certified, and its passport shows the reason.",
  examples: ['PUMP-1 --reason "Ran dry" --as mia'],
  input: {
    ...unitFields({
      where: async (it, viewer, id) =>
        (await mayService(it, viewer, id)) ||
        (isInService(it) &&
          viewer.isMe(
            (await topUnitOf(viewer.client, await getIfReadable(viewer.client, units, id)))?.custodian,
          )),
    }),
    reason: field.text("What happened", "A few words, which are public if an inspection is required"),
    recordOnly: field.flag(
      "Only record it",
      "Require no inspection. The unit can still be installed and certified",
    ),
    report: field.file("Report", "A report or photograph. It is stored encrypted").optional(),
  },
  execute: (client, { unit, reason, recordOnly, report }, run) =>
    submitWithDocument(client, run, report, async (evidence) => ({
      readers: [],
      ops: op("service.reportDamage", { unit, reason, evidence, needsInspection: !recordOnly }),
    })),
  report: ({ input: { unit, recordOnly }, shown }) => ({
    message: recordOnly
      ? `Recorded the report on ${shown.unit}.`
      : `${shown.unit} now requires an inspection.`,
    next: recordOnly ? [] : [suggest("service.record", idToText("unit", unit), { work: "inspection" })],
  }),
  output: (out) => fileOutput(out),
});

/** The newest service records, newest first. They follow the verified digital thread, so a node cannot omit any unnoticed. */
export async function readServiceHistory(
  client: TaskClient,
  unit: Id<"unit">,
  limit: number,
  period: Period = {},
) {
  const thread = await new NodePassportSource(client.api, client.light).thread(unit);
  const known = threadEvents(thread.items, "service.recorded");
  const events = known.filter((it) => isInPeriod(period, it.time)).toReversed();
  const items: Found<"srvc", Omit<Service, "previous">>[] = [];
  // U-25: only the record, which is for the parties, lists the hidden parts.
  for (const { service: id, time: at, ...event } of events.slice(0, limit)) {
    items.push({ id, record: (await client.get(services, id).catch(ignoreDenial)) ?? { ...event, at } });
  }
  const all = thread.items.filter((it) => isEventName(it.kind, "service.recorded"));
  return { items, isComplete: items.length === events.length && known.length === all.length };
}
