/** Inspects units against the tolerances of their design. */

import { InputError, ignoreDenial, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { NodePassportSource, threadEvents, unlessRestricted } from "@touchmark/client/light";
import {
  formatMeasurement,
  formatQuantity,
  measurementIn,
  type NamedMeasurement,
} from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, idToText, type Nanos } from "@touchmark/core";
import {
  type Characteristic,
  designVersions,
  type Machine,
  machines,
  orders,
  type PublicUnit,
  TRANSACTION_BYTES_MAX,
  units,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { machineField, measurementsField } from "../../fields/production.ts";
import { isAtRest, selectedUnits, unitsFields } from "../../fields/units.ts";
import { requireActingAs } from "../../records/checks.ts";
import { namedUnits, partChangesOf } from "../../records/production-names.ts";
import { findMine, onlyChoice } from "../../records/related.ts";
import { batchesOf, STEP_OPS_MAX } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values, Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { type Run, storageName } from "../../runtime/run.ts";
import { counted, type SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { findConfidential, storeConfidential } from "../../shared/files/confidential.ts";
import { type DocumentResult, documentDigest, storeDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { accreditedStandard, accreditedStandardField } from "../certification/accreditations.ts";

export const INSPECTOR_FIELDS = {
  instrument: machineField({
    label: "Instrument",
    hint: "Leave it out for your only calibrated one",
    where: (it, { isMe, now }) => isMe(it.owner) && it.kind === "instrument" && isCalibrated(it, now),
  })
    .optional()
    .under("Instrument"),
  standard: accreditedStandardField,
  isConfidential: field
    .flag(
      "Keep the results from the validators",
      "Encrypt the measurements, any defect and the report to the maker, buyer and arbiter. The ledger cannot check the tolerances, so the verdict is shown as your statement",
    )
    .flag("confidential"),
};

type InspectorOptions = Values<typeof INSPECTOR_FIELDS>;

export interface MeasuredCharacteristic extends Characteristic {
  readonly value: number;
  readonly isWithin: boolean;
}

const FAIL_NOTE = "A failed unit cannot be inspected again until it is reworked.";
/** Upper bounds on the encoded size of a `job.inspect` without its values, and of one value. */
const INSPECTION_BYTES_MAX = 256;
const VALUE_BYTES_MAX = 48;
/** The part of a transaction that is left for its header and signature. */
const ENVELOPE_BYTES_MAX = 4_096;

export function formatTolerance({ lower, upper, unit }: Characteristic): string {
  return `${formatQuantity(lower, unit)} to ${formatQuantity(upper, unit)}`;
}

/** Compares measurements with tolerances as the ledger does (J-5). Each characteristic needs exactly one. */
export function compareWithTolerances(
  characteristics: readonly Characteristic[],
  measurements: readonly NamedMeasurement[],
): readonly MeasuredCharacteristic[] {
  const examples = characteristics.map((it) => `${it.code}=${formatMeasurement(it.nominal, it.unit)}`);
  const advice =
    examples.length === 0
      ? "The design has no tolerances, so give no measurements. To fail the unit, report a defect."
      : `Give your measured value for each characteristic, as in ${examples.join(" ")}`;
  const mismatch = (message: string) => new InputError(message, advice, "MEASUREMENTS_MISMATCH");
  for (const { name } of measurements) {
    if (!characteristics.some((it) => it.code === name)) {
      throw mismatch(`the design has no characteristic ${JSON.stringify(name)}`);
    }
  }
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

export async function chooseInstrument(client: TaskClient, id: Id<"mach"> | undefined): Promise<Id<"mach">> {
  const owned =
    id === undefined
      ? await findMine(client, machines, (it, me) => equalBytes(it.owner, me) && it.kind === "instrument")
      : [{ id, record: await client.require(machines, id) }];
  const usable = owned.filter(({ record }) => isCalibrated(record, client.now()));
  const chosen = onlyChoice(
    usable,
    { plural: "instruments", by: "its serial number" },
    (it) => it.record.serial,
  );
  if (chosen !== undefined) return chosen.id;

  throw uncalibratedError(id, owned[0]?.id);
}

/** `named` is the instrument that the caller chose, and `first` is the first candidate, if there is one. */
function uncalibratedError(named: Id<"mach"> | undefined, first: Id<"mach"> | undefined): InputError {
  const problem =
    named === undefined
      ? "you have no active, calibrated instrument"
      : "the instrument is not active and calibrated";
  if (first === undefined) {
    const advice = "Register an instrument, and have an auditor calibrate it.";
    const fix = suggest("production.machine.create", undefined, { type: "instrument" });
    return new InputError(problem, advice, "NOT_CALIBRATED", { fix });
  }
  return new InputError(problem, "Ask an accredited auditor to calibrate it.", "NOT_CALIBRATED", {
    fix: { ...suggest("production.machine.calibrate", idToText("mach", first)), by: "an auditor" },
  });
}

/** The terms of the unit's order. Undefined also for a laboratory that may not read the unit's record. */
async function termsOf(client: TaskClient, unit: Id<"unit">) {
  const order = (await getIfReadable(client, units, unit))?.order;
  return order && (await getIfReadable(client, orders, order))?.terms;
}

/** Whether the viewer is the unit's inspector or, if it has none, its maker. A laboratory names the unit itself. */
async function mayInspect(
  { quality, maker, status }: PublicUnit,
  { client, isMe }: Viewer,
  id: Id<"unit">,
): Promise<boolean> {
  const unit = status === "MADE" || status === "LIVE" ? await getIfReadable(client, units, id) : undefined;
  if (!unit?.owner || !equalBytes(unit.owner, maker) || !(await isAtRest(client, unit))) return false;
  return (
    quality !== "FAIL" && quality !== "CONCESSION" && isMe((await termsOf(client, id))?.inspector ?? maker)
  );
}

type InspectedUnit = PublicUnit & { readonly id: Id<"unit"> };

async function readUnit(client: TaskClient, id: Id<"unit">): Promise<InspectedUnit> {
  return { id, ...(await client.require(namedUnits, id)) };
}

async function readUnits(client: TaskClient, ids: readonly Id<"unit">[]) {
  const found: InspectedUnit[] = [];
  for (const id of ids) found.push(await readUnit(client, id));
  const [first] = found;
  if (first === undefined) {
    throw new InputError("there are no units to inspect", "Give a serial number, or an order.");
  }
  if (found.some((it) => !equalBytes(it.version, first.version))) {
    throw new InputError("the units have different designs", "Inspect the units of each design separately.");
  }
  return { found, version: first.version };
}

/** Checks that the caller may inspect the units. Returns the report's readers, and the standard for a laboratory. */
async function checkInspector(client: TaskClient, found: readonly InspectedUnit[], input: InspectorOptions) {
  const me = await client.me();
  const readers: (Id<"acct"> | undefined)[] = [];
  let standard: Id<"stnd"> | undefined;
  for (const { id, serial, maker, quality } of found) {
    if (quality === "CONCESSION") {
      throw new InputError(
        `${serial} has already failed an inspection`,
        "Its deviation was accepted, so it needs no further inspection.",
        "WRONG_STATUS",
      );
    }
    if (quality === "FAIL") {
      throw new InputError(
        `${serial} has already failed an inspection`,
        "Its maker must rework it first, or scrap it.",
        "WRONG_STATUS",
        { fix: { ...suggest("unit.rework", idToText("unit", id)), by: "its maker" } },
      );
    }
    // Otherwise the maker would have to cancel the offer, and the passport would show a cancelled handover.
    const offer = (await getIfReadable(client, units, id))?.offer;
    if (offer?.what === "custody" && equalBytes(offer.to, me)) {
      throw new InputError(`you have not accepted ${serial} yet`, "Accept it first.", "WRONG_STATUS", {
        fix: suggest("unit.accept", idToText("unit", id)),
      });
    }
    const terms = await termsOf(client, id);
    if (terms?.inspector !== undefined) await requireActingAs(client, [terms.inspector], `inspect ${serial}`);
    else if (!equalBytes(maker, me)) standard ??= await accreditedStandard(client, ["lab"], input.standard);
    readers.push(maker, terms?.buyer, terms?.arbiter);
  }
  return { readers, standard };
}

export interface UnitInspection {
  readonly unit: Id<"unit">;
  /** One for each characteristic of the unit's design. */
  readonly results: readonly MeasuredCharacteristic[];
  /** Whether the report states another verdict than the design's tolerances give. */
  readonly isDisputed: boolean;
}

export function verdictOf(results: readonly MeasuredCharacteristic[], defect?: string): "PASS" | "FAIL" {
  return defect === undefined && results.every((it) => it.isWithin) ? "PASS" : "FAIL";
}

/** For example "bore 8.2mm (7.9mm to 8.1mm)". Empty if all results are within tolerance. */
export function formatFailures(results: readonly MeasuredCharacteristic[]): string {
  return results
    .filter((it) => !it.isWithin)
    .map((it) => `${it.code} ${formatQuantity(it.value, it.unit)} (${formatTolerance(it)})`)
    .join(", ");
}

/** A unit's inspections from its verified digital thread, oldest first. */
export async function readInspections(client: TaskClient, unit: Id<"unit">) {
  const { items } = await new NodePassportSource(client.api, client.light).thread(unit);
  return threadEvents(items, "job.inspected");
}

/** The measurements and the defect that made a unit fail its latest inspection. Undefined unless it failed. */
export async function describeFailure(
  client: TaskClient,
  id: Id<"unit">,
  unit: PublicUnit,
): Promise<string | undefined> {
  const { quality, version } = unit;
  if (quality !== "FAIL" && quality !== "CONCESSION") return undefined;
  const { values = [], defect } = (await unlessRestricted(unit, readInspections(client, id)))?.at(-1) ?? {};
  const results = (await client.require(designVersions, version)).characteristics.flatMap((it, at) => {
    const value = values[at];
    return value === undefined ? [] : [{ ...it, value, isWithin: it.lower <= value && value <= it.upper }];
  });
  return [formatFailures(results), defect].filter(Boolean).join(", ") || undefined;
}

/** F-15: the file with the results of the unit's latest inspection, if they are confidential and the caller is a party. */
export async function findConfidentialResults(client: TaskClient, unit: Id<"unit">) {
  const latest = (await readInspections(client, unit).catch(ignoreDenial))?.at(-1);
  return latest?.confidential && (await findConfidential(client, latest.inspector, latest.confidential));
}

function describeResults(results: readonly MeasuredCharacteristic[], defect: string | undefined): string {
  const values = results.map(
    (it) => `${it.code} ${formatQuantity(it.value, it.unit)}${it.isWithin ? "" : " (out of tolerance)"}`,
  );
  return [...values, defect === undefined ? "no defect" : `defect: ${defect}`].join(", ");
}

async function confirmReport(client: TaskClient, inspections: readonly UnitInspection[]): Promise<void> {
  const lines: SummaryLine[] = [];
  for (const { unit, results, isDisputed } of inspections) {
    const failed = results.filter((it) => !it.isWithin).map((it) => it.code);
    if (failed.length === 0 && !isDisputed) continue;
    const value = failed.length === 0 ? "PASS, but the report says FAIL" : `FAIL: ${failed.join(", ")}`;
    lines.push({ label: (await readUnit(client, unit)).serial, value });
  }
  const title = `Record ${counted(inspections.length, "inspection")}`;
  if (lines.length > 0) await client.confirm({ title, lines, notes: [FAIL_NOTE] });
}

function inspectionBatches(inspections: readonly UnitInspection[]): readonly (readonly UnitInspection[])[] {
  const bytes =
    INSPECTION_BYTES_MAX + VALUE_BYTES_MAX * Math.max(...inspections.map((it) => it.results.length));
  return batchesOf(
    inspections,
    Math.min(STEP_OPS_MAX, Math.floor((TRANSACTION_BYTES_MAX - ENVELOPE_BYTES_MAX) / bytes)),
  );
}

/**
 * Records different measurements for each unit, with one report. It asks for confirmation before it
 * records a FAIL or a disputed verdict.
 */
export async function recordInspectionReport(
  client: TaskClient,
  run: Run,
  {
    document,
    inspections,
    ...input
  }: InspectorOptions & { readonly inspections: readonly UnitInspection[]; readonly document: FileInput },
): Promise<DocumentResult> {
  const confirm = (remaining: readonly UnitInspection[]) => confirmReport(client, remaining);
  return await recordInspections(
    client,
    run,
    { ...input, document, defect: undefined },
    inspections,
    confirm,
  );
}

/** The checks and the confirmation cover all units that an earlier attempt has not recorded. */
async function recordInspections(
  client: TaskClient,
  run: Run,
  input: InspectorOptions & { readonly document: FileInput | undefined; readonly defect: string | undefined },
  inspections: readonly UnitInspection[],
  confirm: (remaining: readonly UnitInspection[], units: readonly InspectedUnit[]) => Promise<void>,
): Promise<DocumentResult> {
  const { defect, isConfidential } = input;
  const document = input.document && { ...input.document, isDirect: isConfidential };

  const prepare = async (remaining: readonly UnitInspection[]) => {
    const found: InspectedUnit[] = [];
    const described = new Map<string, string>();
    const changes = new Map<string, number | undefined>();
    for (const { unit, results } of remaining) {
      const record = await readUnit(client, unit);
      found.push(record);
      changes.set(bytesToKey(unit), await partChangesOf(client, unit));
      described.set(record.serial, describeResults(results, defect));
    }

    const { readers, standard } = await checkInspector(client, found, input);
    const instrument = await chooseInstrument(client, input.instrument);
    await confirm(remaining, found);
    await storeDocument(client, run, document, readers);

    const parties = readers.filter((it) => it !== undefined);
    const hidden =
      isConfidential && (await storeConfidential(client, run, Object.fromEntries(described), parties));
    return { instrument, digest: await documentDigest(document), standard, hidden, changes };
  };

  const batches = inspectionBatches(inspections);
  let prepared: ReturnType<typeof prepare> | undefined;
  for (const [at, batch] of batches.entries()) {
    await run.submit(`inspect ${storageName(batch.map((it) => it.unit))}`, async () => {
      prepared ??= prepare(batches.slice(at).flat());
      const { hidden, changes, ...fields } = await prepared;
      return batch.map(({ unit, results }) => {
        const findings = hidden
          ? { values: [], stated: { verdict: verdictOf(results, defect), digest: hidden.digest } }
          : { values: results.map(({ code, value }) => ({ code, value })), defect };
        return op("job.inspect", {
          unit,
          ...fields,
          ...findings,
          partChanges: changes.get(bytesToKey(unit)),
        });
      });
    });
  }

  return { file: await storeDocument(client, run, document, []) };
}

export const inspectUnits = task({
  name: "unit.inspect",
  operations: ["job.inspect"],
  audience: ["verified"],
  title: "Record an inspection",
  summary: "Record measurements, and compare them with the design's tolerances",
  details:
    "With several units, the same measurements are recorded for each. A FAIL is recorded only after confirmation.",
  examples: [
    "WHEEL-HUB-1 --measure width=40.02mm --as ivo",
    '--order "Wheel hub" --measure width=40.02mm --as ivo',
    'WHEEL-HUB-1 --measure width=40.02mm --defect "Cracked rim" --as ivo',
  ],
  input: {
    ...unitsFields({ where: mayInspect }),
    measurements: measurementsField(
      "Measurements",
      "A measured value for each characteristic, such as width=40.02mm",
    ),
    defect: field
      .text("Defect", "A defect that you observed, which fails the unit. An open passport shows it")
      .optional(),
    report: field.file("Report", "It is stored encrypted, for the maker, buyer and arbiter").optional(),
    ...INSPECTOR_FIELDS,
  },
  inbox: ["order.inspect", "unit.inspect"],
  async execute(client, input, run) {
    const { defect, report: document } = input;
    const { found, version } = await readUnits(client, await selectedUnits(client, input, run));
    const { characteristics } = await client.require(designVersions, version);
    const results = compareWithTolerances(characteristics, input.measurements ?? []);
    const verdict = verdictOf(results, defect);

    // A typing mistake could cause a FAIL.
    const confirm = async (_: unknown, remaining: readonly InspectedUnit[]) => {
      if (verdict === "PASS") return;
      await client.confirm({
        title: `Record a FAIL for ${remaining.map((it) => it.serial).join(", ")}`,
        lines: results
          .filter((it) => !it.isWithin)
          .map((it) => ({
            label: `${it.code} (${formatTolerance(it)})`,
            value: formatQuantity(it.value, it.unit),
          })),
        notes: [...(defect === undefined ? [] : [`Defect: ${defect}`]), FAIL_NOTE],
      });
    };
    const inspections = found.map(({ id }) => ({ unit: id, results, isDisputed: false }));
    const { file } = await recordInspections(client, run, { ...input, document }, inspections, confirm);
    return { verdict, results, file, units: found.map(({ id, serial }) => ({ id, serial })) };
  },
  report({ result: { verdict, units: inspected } }) {
    const ids = inspected.map((it) => idToText("unit", it.id));
    return {
      message: `${verdict}: ${inspected.map((it) => it.serial).join(", ")}`,
      next: [verdict === "FAIL" ? { ...suggest("unit.rework", ids[0]), by: "its maker" } : suggest("inbox")],
    };
  },
  output: (out) => ({
    ...fileOutput(out),
    verdict: out.text("Verdict", (it) => it.result.verdict).only("json"),
    units: out.ids("Units", "unit", (it) => it.result.units.map(({ id }) => id)).only("json"),
    results: out.table(
      "Results",
      (it) => it.result.results,
      (row) => ({
        characteristic: row.text("Characteristic", (it) => it.code),
        measured: row.quantity("Measured", (it) => [it.value, it.unit]),
        tolerance: row.text("Tolerance", (it) => formatTolerance(it)),
        verdict: row.text("Result", (it) => (it.isWithin ? "PASS" : "FAIL")),
      }),
      "The design has no tolerances.",
    ),
  }),
});
