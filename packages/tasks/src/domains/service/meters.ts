/** Meter devices and their readings. See docs/guide/how-to/maintenance.md. */

import { type FieldsOf, InputError, ignoreDenial, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { FAULT_TEXT, type Usage, unlessRestricted } from "@touchmark/client/light";
import { formatTimestamp, formatTotals } from "@touchmark/client/text";
import {
  fromJson,
  hexToBytes,
  type Id,
  idToText,
  isRejection,
  parseJson,
  portableHasher,
  tuple,
} from "@touchmark/core";
import {
  METER_TOTAL_MAX,
  METERS,
  type Meter,
  type MeterValues,
  meterReadingDigest,
  meterStateOf,
  type Op,
  type PublicUnit,
  serviceAuthorisations,
  servicePlans,
  signedReadingFields,
  units,
  unitUsage,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { NAMED_VALUE } from "../../fields/structures.ts";
import { isInService, unitFields } from "../../fields/units.ts";
import { requireOwnRole, viewerHasRole } from "../../records/checks.ts";
import { namedUnits } from "../../records/production-names.ts";
import { readUnitUsage, unitSerial } from "../../records/unit-usage.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput, noteDocument, noteFields } from "../../shared/files/notes.ts";

/** N-303: a reading with its device's signature. Anyone can carry it to a node. */
export type SignedReading = FieldsOf<"meter.submit">;
export const signedReadingSchema = tuple(signedReadingFields);

export function parseMeter(text: string): Meter {
  const meter = METERS.find((it) => it === text.trim().toLowerCase());
  if (meter !== undefined) return meter;
  throw new InputError(`unknown meter ${JSON.stringify(text)}`, `Use one of: ${METERS.join(", ")}.`);
}

/** Parses `hours=1200`. */
export function parseMeterValue(text: string): MeterValues[number] {
  const [, name, digits] = /^([^=]+)=\s*(\d+)\s*$/.exec(text) ?? [];
  const value = Number(digits);
  if (name !== undefined && value <= METER_TOTAL_MAX) return { meter: parseMeter(name), value };
  throw new InputError(
    `invalid meter value ${JSON.stringify(text)}`,
    "Write a whole number, as in hours=1200.",
  );
}

/** Parses one signed reading per line, and ignores empty lines. */
export function parseReadings(text: string): readonly SignedReading[] {
  return text.split("\n").flatMap((line, at) => {
    if (line.trim() === "") return [];
    const reading = fromJson(signedReadingSchema, parseJson(line));
    if (!isRejection(reading)) return [reading];
    throw new InputError(
      `line ${at + 1} is not a signed reading`,
      "Expected one line of JSON for each reading that a device has signed.",
    );
  });
}

/** Values such as "hours=1200". */
export function meterValuesField(label: string, hint: string) {
  return field
    .parsed<MeterValues[number]>(label, hint, { argument: "meter=value", parse: parseMeterValue })
    .structured(NAMED_VALUE)
    .list();
}

/** MT-9: whether the viewer owns the unit, or is authorised for it or for an assembly that contains it. */
async function isOwnerOrAuthorised(viewer: Viewer, id: Id<"unit">): Promise<boolean> {
  const { client, isMe, now } = viewer;
  const [unit, grants] = await Promise.all([
    getIfReadable(client, units, id),
    getIfReadable(client, serviceAuthorisations, id),
  ]);
  if (isMe(unit?.owner) || grants?.some((it) => isMe(it.organisation) && now <= it.until)) return true;
  return unit?.parent !== undefined && (await isOwnerOrAuthorised(viewer, unit.parent));
}

/** A workshop may be unable to read which assembly a part is in. The ledger then decides. */
export async function mayService(it: PublicUnit, viewer: Viewer, id: Id<"unit">): Promise<boolean> {
  if (it.status === "INSTALLED" && !(await getIfReadable(viewer.client, units, id))) return true;
  return isInService(it) && (await isOwnerOrAuthorised(viewer, id));
}

/** The lines that describe a unit's totals and faults. */
export function usageFields({ meters, faults, chain: [{ inspection }] }: Usage) {
  return {
    usage: formatTotals(meters.map(({ meter, total }) => ({ meter, value: total }))) || undefined,
    "not serviceable": faults.map((it) => FAULT_TEXT[it]).join(", ") || undefined,
    "inspect for": inspection?.reason,
  };
}

const PUBLIC_KEY_BYTES = 32;

function parseDeviceKey(text: string): Uint8Array {
  const key = hexToBytes(text);
  if (key?.length === PUBLIC_KEY_BYTES) return key;
  throw new InputError(`invalid device key ${JSON.stringify(text)}`, "Expected 64 hexadecimal digits.");
}

export const bindMeter = task({
  name: "service.meter.bind",
  operations: ["meter.bind"],
  audience: ["certifier"],
  title: "Bind a device",
  summary: "Bind a meter device to a unit, or replace its device, as a certifier",
  details: "The unit's owner must authorise you first. The unit's totals carry forward.",
  examples: ["PUMP-1 --device pump-counter --as certifier"],
  input: {
    ...unitFields({
      async where(it, viewer, id) {
        if (!(await viewerHasRole(viewer, "certifier")) || !(await mayService(it, viewer, id))) return false;
        const plan = await viewer.client.get(servicePlans, it.version);
        return plan?.meters.some((meter) => meter.maxRate !== undefined) ?? false;
      },
    }),
    device: field.parsed<Uint8Array>(
      "Device key",
      "Its Ed25519 public key in hex. A command also takes the name of a local key",
      { argument: "key", parse: parseDeviceKey },
    ),
    shows: meterValuesField("It shows now", "Such as hours=120. A meter that is left out shows 0").optional(),
  },
  execute: (client, { unit, device: key, shows: shown = [] }, run) =>
    run.submitOnly(async () => {
      await requireOwnRole(client, "certifier");
      const record = await client.require(namedUnits, unit);
      const plan = await client.get(servicePlans, record.version);
      const own = (plan?.meters ?? []).filter((it) => it.maxRate !== undefined).map((it) => it.meter);
      const other = shown.find((it) => !own.includes(it.meter));
      const problem = `the design of ${record.serial} declares no maximum rate for ${other?.meter ?? "any meter"}`;
      if (plan === undefined) {
        const fix = suggest("service.plan", idToText("vers", record.version), { maxRate: "hours=1/1h" });
        throw new InputError(problem, "The service plan declares the rates, once.", "METER_MISMATCH", {
          fix: { ...fix, by: "The design's owner" },
        });
      }
      if (own.length === 0 || other !== undefined) {
        const advice = own.length === 0 ? "It takes no device." : `Use only: ${own.join(", ")}.`;
        throw new InputError(problem, `Its service plan cannot change. ${advice}`, "METER_MISMATCH");
      }

      const values = own.map((meter) => shown.find((it) => it.meter === meter) ?? { meter, value: 0 });
      return op("meter.bind", { unit, key, values });
    }),
  report: ({ input, shown }) => ({
    message: `Bound the device to ${shown.unit}.`,
    next: [suggest("service.meter.submit", idToText("unit", input.unit))],
  }),
});

/** Signs a reading with the device's key. It needs no connection to a node. */
export async function signReading(
  chainId: string,
  device: AsyncSigner,
  { unit, at, values }: Omit<SignedReading, "signature">,
): Promise<SignedReading> {
  const reading = { unit, at, values };
  return {
    ...reading,
    signature: await device.sign(meterReadingDigest({ chainId, hasher: portableHasher }, reading)),
  };
}

function bindFix(unit: Id<"unit">) {
  return { fix: { ...suggest("service.meter.bind", idToText("unit", unit)), by: "A certifier" } };
}

async function requireDevice(client: TaskClient, unit: Id<"unit">) {
  const device = (await client.get(unitUsage, unit))?.device;
  if (device !== undefined) return device;
  const message = `${await unitSerial(client, unit)} has no meter device`;
  throw new InputError(
    message,
    "The owner must authorise a certifier to bind one.",
    "METER_NOT_BOUND",
    bindFix(unit),
  );
}

/** Signs the values with the unit's device key, which must be a local key. */
export async function signReadingNow(
  client: TaskClient,
  unit: Id<"unit">,
  values: MeterValues,
): Promise<SignedReading> {
  const { key } = await requireDevice(client, unit);
  const signer = await client.options.localKey?.(key);
  if (signer !== undefined) {
    return await signReading(client.chainId, signer, { unit, at: client.now(), values });
  }
  throw new InputError(
    `the device key of ${await unitSerial(client, unit)} is not in your key store`,
    "Sign the reading on the device, and relay it.",
    "NOT_FOUND",
    { fix: suggest("service.meter.relay") },
  );
}

/** Throws unless the reading is newer and no lower than the last one, with both values in the error. */
export async function checkedReading(client: TaskClient, reading: SignedReading): Promise<Op> {
  const { unit, at, values } = reading;
  // Anyone may relay a reading, even without access to the unit's usage.
  const device = await requireDevice(client, unit).catch(ignoreDenial);
  if (device === undefined) return op("meter.submit", reading);
  const isLower = device.meters.some((last) =>
    values.some((it) => it.meter === last.meter && it.value < last.value),
  );
  if (!isLower && at > device.at) return op("meter.submit", reading);
  throw new InputError(
    isLower
      ? `the meter cannot go back from ${formatTotals(device.meters)} to ${formatTotals(values)}`
      : `the reading of ${formatTimestamp(at)} is not later than the last one, of ${formatTimestamp(device.at)}`,
    "If the device was reset or replaced, a certifier must bind it again.",
    "METER_ROLLBACK",
    bindFix(unit),
  );
}

export const submitReading = task({
  name: "service.meter.submit",
  localReason: "deviceKey",
  operations: ["meter.submit"],
  title: "Sign a reading",
  summary: "Sign a reading with the unit's device key, and submit it",
  details: "The device key must be in your key store. Any participant or session can send the transaction.",
  examples: ["PUMP-1 hours=120 --as mia"],
  input: {
    ...unitFields({ where: isInService }),
    values: meterValuesField("Values", "What the device shows, such as hours=120").positional(),
  },
  execute: (client, { unit, values }, run) =>
    run.submitOnly(async () => checkedReading(client, await signReadingNow(client, unit, values))),
  report: async ({ client, input, shown }) => ({
    message: `Recorded the reading of ${shown.unit}.`,
    usage: usageFields(await readUnitUsage(client, input.unit)),
    next: [suggest("service.due", idToText("unit", input.unit))],
  }),
  output: (out) => ({
    usage: out.optional.text("Usage", (it) => it.report.usage.usage),
    notServiceable: out.optional.text("Not serviceable", (it) => it.report.usage["not serviceable"]),
    inspectFor: out.optional.text("Inspect for", (it) => it.report.usage["inspect for"]),
  }),
});

/** N-303: submits the oldest reading first. */
export const relayReadings = task({
  name: "service.meter.relay",
  operations: ["meter.submit"],
  title: "Submit readings",
  summary: "Submit readings that devices have signed",
  details:
    "Readings that are not newer than a unit's last one are skipped, so you can send the same file again.",
  examples: ["readings.jsonl --as carl"],
  input: {
    readings: field
      .textFile("Readings", "A file with one signed reading per line", parseReadings)
      .positional(),
  },
  async execute(client, { readings }, run) {
    const submitted = new Set<string>();
    for (const [done, reading] of readings.toSorted((a, b) => Number(a.at - b.at)).entries()) {
      client.progress({ message: "Submitting readings", done, total: readings.length });
      const step = `${idToText("unit", reading.unit)} ${reading.at}`;
      const last = (await client.get(unitUsage, reading.unit).catch(ignoreDenial))?.device?.at;
      const isOld = last !== undefined && reading.at <= last;
      if (submitted.has(step) || (isOld && !(await run.isSigned(step)))) continue;
      await run.submit(step, () => checkedReading(client, reading));
      submitted.add(step);
    }
    return { submitted: submitted.size, skipped: readings.length - submitted.size };
  },
  report: ({ input, result }) => ({
    message: `Submitted ${result.submitted} of ${input.readings.length} readings.`,
    next: [suggest("service.due")],
  }),
  output: (out) => ({
    submitted: out.integer("Submitted", (it) => it.result.submitted),
    skippedCount: out.integer("Skipped", (it) => it.result.skipped),
  }),
});

export const certifyTotals = task({
  name: "service.meter.certify",
  operations: ["meter.certify"],
  audience: ["certifier"],
  title: "Certify totals",
  summary: "Correct a unit's totals, or establish usage that is unknown, as a certifier",
  details: "The unit's owner must authorise you first. The evidence is public.",
  examples: ['IMPELLER-1 hours=950 --note "From the logbook" --as certifier'],
  input: {
    ...unitFields({
      where: async (it, viewer, id) =>
        (await viewerHasRole(viewer, "certifier")) && (await mayService(it, viewer, id)),
    }),
    totals: meterValuesField("Totals", "Such as hours=950").positional(),
    ...noteFields("The public evidence"),
  },
  execute: (client, { unit, totals, ...note }, run) =>
    submitWithDocument(client, run, noteDocument(note), async (evidence) => {
      await requireOwnRole(client, "certifier");
      const record = await client.require(namedUnits, unit);
      const usage = await unlessRestricted(record, readUnitUsage(client, unit));
      const lines = totals.map(({ meter, value }) => ({
        label: meter,
        value: `${usage ? meterStateOf(usage.chain, meter).total : "restricted"} → ${value}`,
      }));
      const notes = ["The passport shows both totals, your name and the evidence."];
      await client.confirm({ title: `Certify the totals of ${record.serial}`, lines, notes });
      return { readers: "public", ops: op("meter.certify", { unit, totals, evidence }) };
    }),
  report: ({ input, shown }) => ({
    message: `Certified ${shown.unit} at ${formatTotals(input.totals)}.`,
    next: [suggest("service.meter.show", idToText("unit", input.unit))],
  }),
  output: (out) => fileOutput(out),
});
