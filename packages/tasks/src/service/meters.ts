/** Meter devices and their readings. See docs/guide/how-to/maintenance.md. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import { type FileInput } from "@touchmark/client/files";
import { type AsyncSigner } from "@touchmark/client/keys";
import { formatTotals, shortId, timeToText } from "@touchmark/client/text";
import { fromJson, type Id, isRejection, portableHasher, tuple } from "@touchmark/core";
import { METER_TOTAL_MAX, METERS, type Meter, type MeterValues, meterReadingDigest, meterStateOf, signedReadingFields, unitUsage } from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireOwnRole } from "../records/checks.ts";
import { type WorkflowClient } from "../runtime/client.ts";
import { readUnitUsage } from "../records/unit-usage.ts";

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

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Parses one signed reading per line, and ignores empty lines. */
export function parseReadings(text: string): readonly SignedReading[] {
  return text.split("\n").flatMap((line, at) => {
    if (line.trim() === "") return [];
    const reading = fromJson(signedReadingSchema, parseJson(line));
    if (!isRejection(reading)) return [reading];
    throw new InputError(
      `line ${at + 1} is not a signed reading`,
      "Expected the output of `touchmark meter sign`.",
    );
  });
}

interface BindInput {
  readonly unit: Id<"unit">;
  /** The device's Ed25519 public key. */
  readonly key: Uint8Array;
  /** What the device shows now. A meter that is left out shows 0. */
  readonly values?: MeterValues | undefined;
}

/** Binds a device to a unit, or replaces its device, as a certifier that the owner has authorised. */
export async function bindMeter(client: WorkflowClient, input: BindInput): Promise<void> {
  const { unit, key, values: shown = [] } = input;
  await client.submit("meter.bind", input, async () => {
    await requireOwnRole(client, "certifier");
    const { plan, unit: record } = await readUnitUsage(client, unit);
    const own = (plan?.meters ?? []).filter((it) => it.maxRate !== undefined).map((it) => it.meter);
    const other = shown.find((it) => !own.includes(it.meter));
    if (own.length === 0 || other !== undefined)
      throw new InputError(
        `the design of ${record.serial} declares no maximum rate for ${other?.meter ?? "any meter"}`,
        "The design's owner declares meters once, with `touchmark service plan DESIGN --max-rate hours=1/1h`.",
        "METER_MISMATCH",
      );
    const values = own.map((meter) => shown.find((it) => it.meter === meter) ?? { meter, value: 0 });
    return op("meter.bind", { unit, key, values });
  });
}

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

/** Throws unless the reading is newer and no lower than the last one, with both values in the error. */
export async function checkReading(
  client: WorkflowClient,
  { unit, at, values }: SignedReading,
): Promise<void> {
  const device = (await client.get(unitUsage, unit))?.device;
  if (device === undefined)
    throw new InputError(
      `unit ${shortId("unit", unit)} has no meter device`,
      "A certifier can bind one with `touchmark meter bind`.",
      "METER_NOT_BOUND",
    );
  const isLower = device.meters.some((last) =>
    values.some((it) => it.meter === last.meter && it.value < last.value),
  );
  if (!isLower && at > device.at) return;
  throw new InputError(
    isLower
      ? `the meter cannot go back from ${formatTotals(device.meters)} to ${formatTotals(values)}`
      : `the reading of ${timeToText(at)} is not later than the last one, of ${timeToText(device.at)}`,
    "If the device was reset or replaced, a certifier must bind it again with `touchmark meter bind`.",
    "METER_ROLLBACK",
  );
}

export async function submitReading(client: WorkflowClient, reading: SignedReading): Promise<void> {
  await client.submit("meter.submit", reading, async () => {
    await checkReading(client, reading);
    return op("meter.submit", reading);
  });
}

/**
 * N-303: submits the readings that a device collected, oldest first. It skips those that are not later than the
 * unit's last reading, so the same log can be sent again. Returns how many it submitted.
 */
export async function relayReadings(
  client: WorkflowClient,
  readings: readonly SignedReading[],
): Promise<number> {
  let submitted = 0;
  for (const [done, reading] of readings.toSorted((a, b) => Number(a.at - b.at)).entries()) {
    client.progress({ message: "Submitting readings", done, total: readings.length });
    const last = (await client.get(unitUsage, reading.unit))?.device?.at;
    if (last !== undefined && reading.at <= last) continue;
    await submitReading(client, reading);
    submitted++;
  }
  return submitted;
}

interface CertifyInput {
  readonly unit: Id<"unit">;
  readonly totals: MeterValues;
  /** For example the logbook. It is public, like the correction itself. */
  readonly document: FileInput;
}

/** Corrects a unit's totals, or establishes a life that is unknown. */
export async function certifyTotals(client: WorkflowClient, input: CertifyInput): Promise<DocumentResult> {
  const { unit, totals } = input;
  const { file } = await submitWithDocument(client, "meter.certify", input, async (evidence) => {
    await requireOwnRole(client, "certifier");
    const { chain, unit: record } = await readUnitUsage(client, unit);
    const lines = totals.map(({ meter, value }) => ({
      label: meter,
      value: `${meterStateOf(chain, meter).total} → ${value}`,
    }));
    const notes = ["The passport shows both totals, your name and the evidence."];
    await client.confirm({ title: `Certify the totals of ${record.serial}`, lines, notes });
    return { readers: "public", ops: op("meter.certify", { unit, totals, evidence }) };
  });
  return { file };
}

/** Applies an installed part's limits to its assemblies, if its service plan is newer than the installation. */
export async function refreshLimits(client: WorkflowClient, input: FieldsOf<"meter.refresh">): Promise<void> {
  await client.submit("meter.refresh", input, () => op("meter.refresh", input));
}
