/** Service plans, authorisations, service records and damage reports. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { parseTolerances } from "@touchmark/client/files";
import { durationInWords, formatMeasurement } from "@touchmark/client/text";
import { type Duration, durationToText, equalBytes, HOUR, type Id, idToText } from "@touchmark/core";
import {
  type Certificate,
  certificates,
  designs,
  designVersions,
  machines,
  type Service,
  type ServicePlan,
  type ServiceWork,
  servicePlans,
  services,
  standards,
  unitUsage,
} from "@touchmark/state";
import {
  type DocumentResult,
  documentDigest,
  storeDocument,
  submitWithDocument,
} from "../files/documents.ts";
import { requireActingAs } from "../records/checks.ts";
import { type Found, participantName } from "../records/names.ts";
import { findMine, findRelated } from "../records/related.ts";
import { confirmRemoval, readUnitUsage } from "../records/unit-usage.ts";
import type { SummaryLine, WorkflowClient } from "../runtime/client.ts";
import { checkReading, type SignedReading } from "./meters.ts";

type Optional<T> = { readonly [Field in keyof T]?: T[Field] | undefined };

/** Parses `temperature=2C..8C`. */
export function parseCondition(text: string): ServicePlan["conditions"][number] {
  const [range] = text.includes("..") ? parseTolerances(text) : [];
  if (range === undefined || "micrometres" in range)
    throw new InputError(`invalid condition ${JSON.stringify(text)}`, "Write it as temperature=2C..8C.");
  return { measured: range.code, in: range.unit, min: range.lower, max: range.upper };
}

/** One line for each term of a plan. */
export async function describePlan(
  client: WorkflowClient,
  plan: ServicePlan,
): Promise<readonly SummaryLine[]> {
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
      `${formatMeasurement(it.min, it.in)} to ${formatMeasurement(it.max, it.in)}`,
    ]),
    ["Workshops certified under", standard?.code],
    ["Warranty", plan.warranty !== undefined && durationInWords(plan.warranty)],
  ];
  return lines.flatMap(([label, value]) => (value ? [{ label: `${label}`, value: `${value}` }] : []));
}

/** Declares a version's service plan, which can never change. `unmeteredMax` defaults to one hour. */
export async function declareServicePlan(
  client: WorkflowClient,
  input: Optional<ServicePlan> & { readonly version: Id<"vers"> },
): Promise<void> {
  const { version, meters = [], unmeteredMax = HOUR, conditions = [], standard, warranty } = input;
  await client.submit("service.plan", input, async () => {
    const { owner } = await client.require(designs, (await client.require(designVersions, version)).design);
    await requireActingAs(client, [owner], "declare the service plan");
    if ((await client.get(servicePlans, version)) !== undefined)
      throw new InputError(
        "this version already has a service plan",
        "A plan cannot change. Publish a new version with `touchmark design revise`.",
        "DUPLICATE",
      );
    const plan = { meters, unmeteredMax, conditions, standard, warranty };
    const notes = ["The plan cannot be changed later. It also applies to the units that already exist."];
    await client.confirm({
      title: "Declare the service plan",
      lines: await describePlan(client, plan),
      notes,
    });
    return op("service.plan", { version, ...plan });
  });
}

interface AuthorisationInput {
  readonly units: readonly Id<"unit">[];
  readonly organisation: Id<"acct">;
}

/** Lets a workshop service the units and their parts, or lets a certifier bind and certify their meters. */
export async function authoriseService(
  client: WorkflowClient,
  input: AuthorisationInput & { readonly validFor: Duration },
): Promise<void> {
  const { units, organisation, validFor } = input;
  await client.submit("service.authorise", input, () => {
    const until = client.after(validFor);
    return units.map((unit) => op("service.authorise", { unit, organisation, until }));
  });
}

export async function revokeService(client: WorkflowClient, input: AuthorisationInput): Promise<void> {
  const { units, organisation } = input;
  await client.submit("service.revoke", input, () =>
    units.map((unit) => op("service.revoke", { unit, organisation })),
  );
}

/** MT-10: a certificate under the standard for one of the caller's machines. The ledger checks its standing. */
async function findWorkshopCertificate(client: WorkflowClient, standard: Id<"stnd">): Promise<Id<"cert">> {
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
    "A certifier can certify one with `touchmark certificate issue machine SERIAL --verdict pass`.",
    "SERVICE_NOT_CERTIFIED",
  );
}

export interface ServiceInput
  extends Optional<Pick<FieldsOf<"service.record">, "summary" | "removed" | "installed">> {
  readonly unit: Id<"unit">;
  readonly work: ServiceWork;
  /** Submitted in the same transaction, so that the removed parts carry an up-to-date total. */
  readonly reading?: SignedReading | undefined;
  readonly document?: FileInput | undefined;
  /** By default the report is encrypted, and its author can share it with `file grant`. */
  readonly isPublic?: boolean | undefined;
}

/** Records work on a unit, and removes and installs parts, in one transaction. */
export async function recordService(
  client: WorkflowClient,
  input: ServiceInput,
): Promise<DocumentResult & { readonly service: Id<"srvc"> }> {
  const { unit, work, summary = "", removed = [], installed = [], reading, document } = input;
  const report = await documentDigest(document);
  // A repeated request has a newer reading, and must still resume the first one.
  const request = { ...input, reading: reading?.values, document: report };
  return await client.run("service.record", request, async (run) => {
    const store = () => storeDocument(client, run, document, input.isPublic === true ? "public" : []);
    const receipt = await run.submit("service.record", async () => {
      const { plan, chain } = await readUnitUsage(client, unit);
      const isInspection = work === "inspection" || work === "overhaul";
      const required = [plan?.standard, isInspection ? chain[0].inspection?.standard : undefined];
      const held = await Promise.all(
        required.flatMap((it) => (it ? [findWorkshopCertificate(client, it)] : [])),
      );
      if (reading !== undefined) await checkReading(client, reading);
      await confirmRemoval(client, unit, removed, reading);
      const fields = {
        unit,
        work,
        summary,
        removed,
        installed,
        report,
        file: await store(),
        certificates: held,
      };
      return [...(reading === undefined ? [] : [op("meter.submit", reading)]), op("service.record", fields)];
    });
    return { service: receipt.id("srvc", "service.recorded", "service"), file: await store() };
  });
}

/** Reports damage or an incident. The evidence is stored encrypted. */
export async function reportDamage(
  client: WorkflowClient,
  input: Omit<FieldsOf<"service.reportDamage">, "evidence"> & { readonly document?: FileInput | undefined },
): Promise<DocumentResult> {
  const { unit, reason, needsInspection } = input;
  const { file } = await submitWithDocument(client, "service.reportDamage", input, async (evidence) => ({
    readers: [],
    ops: op("service.reportDamage", { unit, reason, evidence, needsInspection }),
  }));
  return { file };
}

/** The newest service records, newest first. Each names the previous one, so a node cannot omit any. */
export async function readServiceHistory(
  client: WorkflowClient,
  unit: Id<"unit">,
  limit: number,
): Promise<{ readonly items: readonly Found<"srvc", Service>[]; readonly isComplete: boolean }> {
  const items: Found<"srvc", Service>[] = [];
  let id = (await client.get(unitUsage, unit))?.lastService;
  while (id !== undefined && items.length < limit) {
    const record: Service = await client.require(services, id);
    items.push({ id, record });
    id = record.previous;
  }
  return { items, isComplete: id === undefined };
}
