import { signerOf } from "@touchmark/client/keys";
import { FAULT_TEXT, type Usage } from "@touchmark/client/light";
import { formatTotals, shortId, TIME_FORMAT, timeFromText } from "@touchmark/client/text";
import { bytesToHex, hexToBytes, type Id, idToText, MILLISECOND, Nanos, toJson } from "@touchmark/core";
import { participantName, readUnitUsage } from "@touchmark/tasks";
import { bindMeter, certifyTotals, parseMeterValue, parseReadings, refreshLimits, relayReadings, type SignedReading, signedReadingSchema, signReading, submitReading } from "@touchmark/tasks/service";
import { type Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite } from "../session/invocation.ts";
import { fileField, findUnit, makerOption, type UnitFlags } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import { collect, parseId, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { type Row } from "../terminal/output.ts";
import { type NoteFlags, noteOf, withNoteFlags } from "../session/unit-commands.ts";

const PUBLIC_KEY_HEX = /^[0-9a-f]{64}$/;

/** The lines that `unit show` and `service meter show` have in common. */
export function usageFields({ meters, faults, chain: [{ inspection }] }: Usage): Row {
  return {
    usage: formatTotals(meters.map(({ meter, total }) => ({ meter, value: total }))) || undefined,
    "not serviceable": faults.map((it) => FAULT_TEXT[it]).join(", ") || undefined,
    "inspect for": inspection?.reason,
  };
}

/** Signs the values with the unit's device key, which must be in the key store. */
export async function readingNow(
  cli: Invocation,
  unit: Id<"unit">,
  texts: readonly string[],
): Promise<SignedReading> {
  const values = texts.map(parseMeterValue);
  const { chain, unit: record } = await readUnitUsage(cli.client, unit);
  const { device } = chain[0];
  if (device === undefined)
    throw usageError(
      `${record.serial} has no meter device`,
      "A certifier can bind one with `touchmark meter bind`.",
    );
  const signer = await cli.signerFor(device.key);
  if (signer === undefined)
    throw usageError(
      `the device key of ${record.serial} is not in your key store`,
      "Run `touchmark meter sign` on the device, and pass its output to `touchmark meter relay`.",
    );
  return await signReading(cli.client.chainId, signer, { unit, at: cli.client.now(), values });
}

function addReadingCommands(noun: Command, sessionOf: SessionOf): void {
  const submit = defineCommand(noun, "submit <unit> <values...>", {
    summary: "Sign a reading with the unit's device key, and submit it",
    details:
      "The device key must be in your key store. --as names the participant or session that sends the transaction.",
    examples: ["service meter submit PUMP-1 hours=120 --as mia"],
  }).addOption(makerOption());
  onWrite(submit, sessionOf, async (cli, name: string, values: readonly string[], flags: UnitFlags) => {
    const { id, record } = await findUnit(cli, name, flags);
    await submitReading(cli.client, await readingNow(cli, id, values));
    const fields = { unit: idToText("unit", id), ...usageFields(await readUnitUsage(cli.client, id)) };
    cli.done({
      message: `Recorded the reading of ${record.serial}.`,
      fields,
      next: [`service due ${shortId("unit", id)}`],
    });
  });

  const sign = defineCommand(noun, "sign <unit-id> <values...>", {
    summary: "Sign a reading on a device, and print it as one line of JSON",
    details:
      "With --chain it needs no network. Append the lines to a file, and submit it with `service meter relay`.",
    examples: ["service meter sign unit1… hours=120 --device pump-counter"],
  })
    .addOption(requiredOption("--device <key>", "The name of the device's key"))
    .option("--at <time>", "When the meter showed these values (default: now)")
    .option("--chain <id>", "The chain id (default: that of the network)");
  type SignFlags = { readonly device: string; readonly at?: string; readonly chain?: string };
  sign.action(async (unit: string, values: readonly string[], flags: SignFlags) => {
    const session = sessionOf(sign);
    const now = Date.now();
    const at = flags.at === undefined ? Nanos.of(BigInt(now) * MILLISECOND) : timeFromText(flags.at, now);
    if (at === undefined) throw usageError(`invalid --at ${flags.at}`, `Expected a ${TIME_FORMAT}.`);
    const reading = { unit: parseId("unit", unit), at, values: values.map(parseMeterValue) };
    const device = signerOf(await session.keys.read(flags.device));
    const signed = await signReading(flags.chain ?? (await session.chainId()), device, reading);
    session.io.out(`${JSON.stringify(toJson(signedReadingSchema, signed))}\n`);
  });

  const relay = defineCommand(noun, "relay <file>", {
    summary: "Submit readings that devices have signed",
    details:
      "The file has one reading per line. Use - for standard input. Readings that are not newer than a unit's last one are skipped.",
    examples: ["service meter relay readings.jsonl --as carl"],
  });
  onWrite(relay, sessionOf, async (cli, file: string) => {
    const readings = parseReadings(await readText(cli.session.io, file));
    const submitted = await relayReadings(cli.client, readings);
    const fields = { submitted, skipped: readings.length - submitted };
    cli.done({
      message: `Submitted ${submitted} of ${readings.length} readings.`,
      fields,
      next: ["service due"],
    });
  });
}

function addCertifierCommands(noun: Command, sessionOf: SessionOf): void {
  const bind = defineCommand(noun, "bind <unit>", {
    summary: "Bind a meter device to a unit, or replace its device, as a certifier",
    details:
      "The unit's owner must authorise you first, with `service authorise`. The unit's totals carry forward.",
    examples: ["service meter bind PUMP-1 --device pump-counter --as certifier"],
  })
    .addOption(
      requiredOption(
        "--device <key>",
        "The device's public key in hex, or the name of a key in your key store",
      ),
    )
    .option("--shows <meter=value>", "What the device shows now, once for each meter (default: 0)", collect)
    .addOption(makerOption());
  type BindFlags = UnitFlags & { readonly device: string; readonly shows?: readonly string[] };
  onWrite(bind, sessionOf, async (cli, name: string, flags: BindFlags) => {
    const { id, record } = await findUnit(cli, name, flags);
    const key =
      (PUBLIC_KEY_HEX.test(flags.device) && hexToBytes(flags.device)) || (await cli.publicKey(flags.device));
    await bindMeter(cli.client, { unit: id, key, values: flags.shows?.map(parseMeterValue) });
    const next = [`service meter submit ${shortId("unit", id)} METER=VALUE`];
    cli.done({
      message: `Bound the device to ${record.serial}.`,
      fields: { unit: idToText("unit", id) },
      next,
    });
  });

  const certify = defineCommand(noun, "certify <unit> <totals...>", {
    summary: "Correct a unit's totals, or establish usage that is unknown, as a certifier",
    details: "The unit's owner must authorise you first. The evidence is public.",
    examples: ['service meter certify IMPELLER-1 hours=950 --note "From the logbook" --as certifier'],
  }).addOption(makerOption());
  withNoteFlags(certify, "The evidence");
  onWrite(
    certify,
    sessionOf,
    async (cli, name: string, texts: readonly string[], flags: UnitFlags & NoteFlags) => {
      const { id, record } = await findUnit(cli, name, flags);
      const totals = texts.map(parseMeterValue);
      const stored = await certifyTotals(cli.client, { unit: id, totals, document: await noteOf(flags) });
      const fields = { unit: idToText("unit", id), ...fileField(stored) };
      cli.done({
        message: `Certified ${record.serial} at ${formatTotals(totals)}.`,
        fields,
        next: [`service meter show ${shortId("unit", id)}`],
      });
    },
  );
}

function addShowCommands(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <unit>", {
    summary: "Show a unit's verified totals, limits and device",
    examples: ["service meter show PUMP-1"],
  }).addOption(makerOption());
  onRead(withCsv(show), sessionOf, async (cli, name: string, flags: UnitFlags) => {
    const { id, record } = await findUnit(cli, name, flags);
    const usage = await readUnitUsage(cli.client, id);
    const { device } = usage.chain[0];
    const meters = usage.meters.map((it) => ({ ...it, readAt: it.readAt && cli.out.time(it.readAt) }));
    const fields = {
      serial: record.serial,
      id: idToText("unit", id),
      device: device && bytesToHex(device.key),
    };
    if (cli.session.isJson)
      return cli.out.record({ ...fields, faults: usage.faults, meters, isProven: true });
    const certifier = device && (await participantName(cli.client, device.certifier));
    cli.out.record({ ...fields, "bound by": certifier, ...usageFields(usage), usage: undefined });
    const rows = meters.map((it) => ({
      ...it,
      "service at": it.serviceDueAt,
      "life limit": it.lifeLimit,
      "first part expires at": it.partsLimit,
      "last reading": it.readAt,
    }));
    const columns = ["meter", "total", "service at", "life limit", "first part expires at", "last reading"];
    cli.out.list(columns, rows, "No meter counts for this unit.");
    cli.out.verification(true);
    cli.hint(`service history ${shortId("unit", id)}`);
  });
}

export function addMeterCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "service meter");
  addReadingCommands(noun, sessionOf);
  addCertifierCommands(noun, sessionOf);
  addShowCommands(noun, sessionOf);
  const refresh = defineCommand(noun, "refresh <part>", {
    summary: "Apply an installed part's limits to its assemblies",
    details: "Needed only if the part was installed before its design had a service plan.",
    examples: ["service meter refresh IMPELLER-1 --as mia"],
  }).addOption(makerOption());
  onWrite(refresh, sessionOf, async (cli, name: string, flags: UnitFlags) => {
    const { id, record } = await findUnit(cli, name, flags);
    await refreshLimits(cli.client, { unit: id });
    cli.done({ message: `Applied the limits of ${record.serial}.`, fields: { unit: idToText("unit", id) } });
  });
}
