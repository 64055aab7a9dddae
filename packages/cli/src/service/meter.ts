import { nativeSignerOf } from "@touchmark/client/native";
import { shortId, TIME_FORMAT, timeFromText } from "@touchmark/client/text";
import { bytesToHex, idToText, MILLISECOND, Nanos, toJson } from "@touchmark/core";
import { participantName, readUnitUsage } from "@touchmark/tasks";
import {
  bindMeter,
  parseMeterValue,
  signedReadingSchema,
  signReading,
  usageFields,
} from "@touchmark/tasks/service";
import { command, commands } from "../session/command.ts";
import { findUnit, makerOption, type UnitFlags } from "../session/find-unit.ts";
import { runTask, taskCommand } from "../session/task-command.ts";
import { usageError } from "../terminal/errors.ts";
import { parseId, requiredOption } from "../terminal/flags.ts";

const PUBLIC_KEY_HEX = /^[0-9a-f]{64}$/;

type SignFlags = { readonly device: string; readonly at?: string; readonly chain?: string };

const signCommand = command("service meter sign <unit-id> <values...>", {
  summary: "Sign a reading on a device, and print it as one line of JSON",
  details:
    "With --chain it needs no network. Append the lines to a file, and submit it with `service meter relay`.",
  examples: ["service meter sign unit1… hours=120 --device pump-counter"],
  flags: [
    requiredOption("--device <key>", "The name of the device's key"),
    ["--at <time>", "When the meter showed these values (default: now)"],
    ["--chain <id>", "The chain id (default: that of the network)"],
  ],
}).onSession(async (session, unit: string, values: readonly string[], flags: SignFlags) => {
  const now = Date.now();
  const at = flags.at === undefined ? Nanos.of(BigInt(now) * MILLISECOND) : timeFromText(flags.at, now);
  if (at === undefined) throw usageError(`invalid --at ${flags.at}`, `Expected a ${TIME_FORMAT}.`);
  const reading = { unit: parseId("unit", unit), at, values: values.map(parseMeterValue) };
  const device = nativeSignerOf(await session.keys.read(flags.device));
  const signed = await signReading(flags.chain ?? (await session.chainId()), device, reading);
  session.io.out(`${JSON.stringify(toJson(signedReadingSchema, signed))}\n`);
});

const showCommand = command("service meter show <unit>", {
  summary: "Show a unit's verified totals, limits and device",
  examples: ["service meter show PUMP-1"],
  flags: [makerOption()],
  csv: true,
}).onRead(async (cli, name: string, flags: UnitFlags) => {
  const { id, record } = await findUnit(cli, name, flags);
  const usage = await readUnitUsage(cli.client, id);
  const { device } = usage.chain[0];
  const meters = usage.meters.map((it) => ({ ...it, readAt: it.readAt && cli.out.time(it.readAt) }));
  const fields = {
    serial: record.serial,
    id: idToText("unit", id),
    device: device && bytesToHex(device.key),
  };
  if (cli.session.isJson) return cli.out.record({ ...fields, faults: usage.faults, meters, isProven: true });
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

const bindMeterCommand = taskCommand(bindMeter, {
  async run(cli, entries) {
    const text = `${entries["device"]}`;
    const device = PUBLIC_KEY_HEX.test(text) ? text : await cli.session.keys.publicKey(text);
    await runTask(cli, bindMeter, { ...entries, device });
  },
});

export const addMeterCommands = commands(signCommand, showCommand, bindMeterCommand);
