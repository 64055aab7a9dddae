/** Inspects units against the tolerances of their design. */

import { ApiError, InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { NodePassportSource } from "@touchmark/client/light";
import { formatMeasurement, measurementIn, type NamedMeasurement, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, isRejection, type Nanos, tuple, validate } from "@touchmark/core";
import {
  type Characteristic,
  designVersions,
  inspectedEvent,
  type Machine,
  machines,
  OPS_MAX,
  orders,
  type PublicUnit,
  publicUnits,
  TRANSACTION_BYTES_MAX,
  units,
} from "@touchmark/state";
import { accreditedStandard } from "../certification/standards.ts";
import { type DocumentResult, documentDigest, storeDocument } from "../files/documents.ts";
import { requireActingAs } from "../records/checks.ts";
import { findMine, onlyChoice } from "../records/related.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { SummaryLine, WorkflowClient } from "../runtime/client.ts";
import { storageName } from "../runtime/run.ts";

export interface InspectionInput {
  /** Units of one design version. The same measurements are recorded for each. */
  readonly units: readonly Id<"unit">[];
  /** One for each characteristic of the design. */
  readonly measurements: readonly NamedMeasurement[];
  /** A public description of a defect, which fails the units whatever the measurements are. */
  readonly defect?: string | undefined;
  /** The default is the caller's only calibrated instrument. */
  readonly instrument?: Id<"mach"> | undefined;
  /** For a laboratory that the order does not name. The default is the only one that it is accredited for. */
  readonly standard?: Id<"stnd"> | undefined;
  /** The inspection report. The maker, the buyer and the arbiters can read it. */
  readonly document?: FileInput | undefined;
}

export interface MeasuredCharacteristic extends Characteristic {
  readonly value: number;
  readonly isWithin: boolean;
}

export interface InspectionResult extends DocumentResult {
  readonly verdict: "PASS" | "FAIL";
  readonly results: readonly MeasuredCharacteristic[];
}

const FAIL_NOTE = "A failed unit cannot be inspected again until it is reworked.";
/** Upper bounds on the encoded size of a `job.inspect` without its values, and of one value. */
const [INSPECTION_BYTES_MAX, VALUE_BYTES_MAX] = [256, 48];
/** The part of a transaction that is left for its header and signature. */
const ENVELOPE_BYTES_MAX = 4_096;

export function formatTolerance({ lower, upper, unit }: Characteristic): string {
  return `${formatMeasurement(lower, unit)} to ${formatMeasurement(upper, unit)}`;
}

/** Compares measurements with tolerances as the ledger does (J-5). Each characteristic needs exactly one. */
export function compareWithTolerances(
  characteristics: readonly Characteristic[],
  measurements: readonly NamedMeasurement[],
): readonly MeasuredCharacteristic[] {
  const flags = characteristics.map((it) => `--measure ${it.code}=${formatMeasurement(it.nominal, it.unit)}`);
  const advice =
    flags.length === 0
      ? "The design has no tolerances, so leave out --measure. To fail the unit, use --defect."
      : `Give your measured value for each characteristic, as in ${flags.join(" ")}`;
  const mismatch = (message: string) => new InputError(message, advice, "MEASUREMENTS_MISMATCH");
  for (const { name } of measurements)
    if (!characteristics.some((it) => it.code === name))
      throw mismatch(`the design has no characteristic ${JSON.stringify(name)}`);
  return characteristics.map((characteristic) => {
    const { code, unit, lower, upper } = characteristic;
    const [given, repeated] = measurements.filter((it) => it.name === code);
    if (given === undefined) throw mismatch(`${code} was not measured`);
    if (repeated !== undefined) throw mismatch(`${code} was measured twice`);
    const value = measurementIn(given.measurement, unit);
    return { ...characteristic, value, isWithin: lower <= value && value <= upper };
  });
}

export function isCalibrated({ status, calibratedUntil }: Machine, now: Nanos): boolean {
  return status === "ACTIVE" && (calibratedUntil ?? 0n) > now;
}

export async function chooseInstrument(
  client: WorkflowClient,
  id: Id<"mach"> | undefined,
): Promise<Id<"mach">> {
  const owned =
    id === undefined
      ? await findMine(client, machines, (it, me) => equalBytes(it.owner, me) && it.kind === "instrument")
      : [{ id, record: await client.require(machines, id) }];
  const usable = owned.filter(({ record }) => isCalibrated(record, client.now()));
  const chosen = onlyChoice(
    usable,
    { plural: "instruments", flag: "--instrument" },
    (it) => it.record.serial,
  );
  if (chosen !== undefined) return chosen.id;
  const [first] = owned;
  throw new InputError(
    id === undefined
      ? "you have no active, calibrated instrument"
      : "the instrument is not active and calibrated",
    first === undefined
      ? "Register one with `touchmark machine register SERIAL --type instrument`, and have an auditor calibrate it."
      : `An accredited auditor can run \`touchmark machine calibrate ${shortId("mach", first.id)}\`.`,
    "NOT_CALIBRATED",
  );
}

/** The terms of the unit's order. Undefined also for a laboratory that may not read the unit's record. */
async function termsOf(client: WorkflowClient, unit: Id<"unit">) {
  try {
    const { order } = await client.require(units, unit);
    return order && (await client.require(orders, order)).terms;
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return undefined;
    throw error;
  }
}

type InspectedUnit = PublicUnit & { readonly id: Id<"unit"> };

async function readUnit(client: WorkflowClient, id: Id<"unit">): Promise<InspectedUnit> {
  return { id, ...((await client.get(publicUnits, id)) ?? (await client.require(units, id))) };
}

async function readUnits(client: WorkflowClient, ids: readonly Id<"unit">[]) {
  const found: InspectedUnit[] = [];
  for (const id of ids) found.push(await readUnit(client, id));
  const [first] = found;
  if (first === undefined)
    throw new InputError("there are no units to inspect", "Give a serial number, or --order.");
  if (found.some((it) => !equalBytes(it.version, first.version)))
    throw new InputError("the units have different designs", "Inspect the units of each design separately.");
  return { found, version: first.version };
}

/** Checks that the caller may inspect the units. Returns the report's readers, and the standard for a laboratory. */
async function checkInspector(
  client: WorkflowClient,
  found: readonly InspectedUnit[],
  input: Pick<InspectionInput, "standard">,
) {
  const me = await client.me();
  const readers: (Id<"acct"> | undefined)[] = [];
  let standard: Id<"stnd"> | undefined;
  for (const { id, serial, maker, quality } of found) {
    if (quality === "FAIL" || quality === "CONCESSION")
      throw new InputError(
        `${serial} has already failed an inspection`,
        `Its maker can run \`touchmark unit rework ${shortId("unit", id)}\` first, or scrap it.`,
        "WRONG_STATUS",
      );
    const terms = await termsOf(client, id);
    if (terms?.inspector !== undefined) await requireActingAs(client, [terms.inspector], `inspect ${serial}`);
    else if (!equalBytes(maker, me)) standard ??= await accreditedStandard(client, ["lab"], input.standard);
    readers.push(maker, terms?.buyer, terms?.arbiter, terms?.backupArbiter);
  }
  return { readers, standard };
}

/** Asks for confirmation before it records a FAIL, which a typing mistake could cause. */
export async function inspectUnits(
  client: WorkflowClient,
  input: InspectionInput,
): Promise<InspectionResult> {
  const { found, version } = await readUnits(client, input.units);
  const { characteristics } = await client.require(designVersions, version);
  const results = compareWithTolerances(characteristics, input.measurements);
  const failed = results.filter((it) => !it.isWithin);
  const { defect } = input;
  const verdict = failed.length === 0 && defect === undefined ? "PASS" : "FAIL";
  const values = results.map(({ code, value }) => ({ code, value }));
  const digest = await documentDigest(input.document);
  return await client.run("unit.inspect", { ...input, document: digest }, async (run) => {
    const prepare = async (remaining: readonly InspectedUnit[]) => {
      const { readers, standard } = await checkInspector(client, remaining, input);
      const instrument = await chooseInstrument(client, input.instrument);
      const lines = failed.map((it) => ({
        label: `${it.code} (${formatTolerance(it)})`,
        value: formatMeasurement(it.value, it.unit),
      }));
      const title = `Record a FAIL for ${remaining.map((it) => it.serial).join(", ")}`;
      const notes = [...(defect === undefined ? [] : [`Anyone can read the defect: ${defect}`]), FAIL_NOTE];
      if (verdict === "FAIL") await client.confirm({ title, lines, notes });
      await storeDocument(client, run, input.document, readers);
      return { instrument, values, digest, standard, defect };
    };
    const batches = batchesOf(found);
    let prepared: ReturnType<typeof prepare> | undefined;
    for (const [at, batch] of batches.entries())
      await run.submit(`inspect ${at}`, async () => {
        prepared ??= prepare(batches.slice(at).flat());
        const fields = await prepared;
        return batch.map(({ id }) => op("job.inspect", { unit: id, ...fields }));
      });
    const file = await storeDocument(client, run, input.document, []);
    return { verdict, results, file };
  });
}

export interface UnitInspection {
  readonly unit: Id<"unit">;
  /** One for each characteristic of the unit's design. */
  readonly results: readonly MeasuredCharacteristic[];
  /** Whether the report states another verdict than the design's tolerances give. */
  readonly isDisputed: boolean;
}

export interface InspectionReportInput extends Pick<InspectionInput, "instrument" | "standard"> {
  readonly inspections: readonly UnitInspection[];
  readonly document: FileInput;
}

export function verdictOf(results: readonly MeasuredCharacteristic[]): "PASS" | "FAIL" {
  return results.every((it) => it.isWithin) ? "PASS" : "FAIL";
}

/** For example "bore 8.2mm (7.9mm to 8.1mm)". Empty if all results are within tolerance. */
export function formatFailures(results: readonly MeasuredCharacteristic[]): string {
  return results
    .filter((it) => !it.isWithin)
    .map((it) => `${it.code} ${formatMeasurement(it.value, it.unit)} (${formatTolerance(it)})`)
    .join(", ");
}

/** A unit's inspections from its verified digital thread, oldest first. */
export async function readInspections(client: WorkflowClient, unit: Id<"unit">) {
  const { items } = await new NodePassportSource(client.api, client.light).thread(unit);
  return items.flatMap(({ kind, disclosed }) => {
    if (kind !== inspectedEvent.name || disclosed === undefined) return [];
    const { kind: _, ...fields } = disclosed.event;
    const inspection = validate(tuple(inspectedEvent.fields), fields);
    return isRejection(inspection) ? [] : [inspection];
  });
}

/** The measurements and the defect that made a unit fail its latest inspection. Undefined unless it failed. */
export async function describeFailure(
  client: WorkflowClient,
  id: Id<"unit">,
  { quality, version }: PublicUnit,
): Promise<string | undefined> {
  if (quality !== "FAIL" && quality !== "CONCESSION") return undefined;
  const { values = [], defect } = (await readInspections(client, id)).at(-1) ?? {};
  const results = (await client.require(designVersions, version)).characteristics.flatMap((it, at) => {
    const value = values[at];
    return value === undefined ? [] : [{ ...it, value, isWithin: it.lower <= value && value <= it.upper }];
  });
  return [formatFailures(results), defect].filter(Boolean).join(", ") || undefined;
}

async function confirmReport(client: WorkflowClient, inspections: readonly UnitInspection[]): Promise<void> {
  const lines: SummaryLine[] = [];
  for (const { unit, results, isDisputed } of inspections) {
    const failed = results.filter((it) => !it.isWithin).map((it) => it.code);
    if (failed.length === 0 && !isDisputed) continue;
    const value = failed.length === 0 ? "PASS, but the report says FAIL" : `FAIL: ${failed.join(", ")}`;
    lines.push({ label: (await readUnit(client, unit)).serial, value });
  }
  const title = `Record ${inspections.length} ${inspections.length === 1 ? "inspection" : "inspections"}`;
  if (lines.length > 0) await client.confirm({ title, lines, notes: [FAIL_NOTE] });
}

function inspectionBatches(inspections: readonly UnitInspection[]): readonly (readonly UnitInspection[])[] {
  const bytes =
    INSPECTION_BYTES_MAX + VALUE_BYTES_MAX * Math.max(...inspections.map((it) => it.results.length));
  return batchesOf(
    inspections,
    Math.min(OPS_MAX, Math.floor((TRANSACTION_BYTES_MAX - ENVELOPE_BYTES_MAX) / bytes)),
  );
}

/**
 * Records different measurements for each unit, with one report. It asks for confirmation before it
 * records a FAIL or a disputed verdict.
 */
export async function recordInspectionReport(
  client: WorkflowClient,
  input: InspectionReportInput,
): Promise<DocumentResult> {
  const { document, inspections } = input;
  const digest = await documentDigest(document);
  // The units are not part of the request, because a repeated call leaves out those that are already recorded.
  return await client.run("unit.inspectReport", { digest }, async (run) => {
    const prepare = async (remaining: readonly UnitInspection[]) => {
      const found: InspectedUnit[] = [];
      for (const { unit } of remaining) found.push(await readUnit(client, unit));
      const { readers, standard } = await checkInspector(client, found, input);
      const instrument = await chooseInstrument(client, input.instrument);
      await confirmReport(client, remaining);
      await storeDocument(client, run, document, readers);
      return { instrument, digest, standard, defect: undefined };
    };
    const batches = inspectionBatches(inspections);
    let prepared: ReturnType<typeof prepare> | undefined;
    for (const [at, batch] of batches.entries())
      await run.submit(`inspect ${storageName(batch.map((it) => it.unit))}`, async () => {
        prepared ??= prepare(batches.slice(at).flat());
        const fields = await prepared;
        return batch.map(({ unit, results }) =>
          op("job.inspect", { unit, values: results.map(({ code, value }) => ({ code, value })), ...fields }),
        );
      });
    return { file: await storeDocument(client, run, document, []) };
  });
}
