import { signerOf } from "@touchmark/client/keys";
import { shortId, TIME_FORMAT, timeFromText } from "@touchmark/client/text";
import { bytesToHex, idToText, MILLISECOND, Nanos, toJson } from "@touchmark/core";
import { participantName, performTask, readUnitUsage } from "@touchmark/tasks";
import {
  bindMeter,
  parseMeterValue,
  signedReadingSchema,
  signReading,
  usageFields,
} from "@touchmark/tasks/service";
import type { Command } from "commander";
import { findUnit, makerOption, type UnitFlags } from "../session/find-unit.ts";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { addTaskCommand } from "../session/task-command.ts";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { parseId, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

const PUBLIC_KEY_HEX = /^[0-9a-f]{64}$/;

function addSignCommand(noun: Command, sessionOf: SessionOf): void {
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
  addSignCommand(noun, sessionOf);
  addShowCommands(noun, sessionOf);
  addTaskCommand(program, bindMeter, sessionOf, {
    async run(cli, entries, flags) {
      const text = `${flags["device"]}`;
      const device = PUBLIC_KEY_HEX.test(text) ? text : await cli.session.keys.publicKey(text);
      await cli.report((await performTask(cli.client, bindMeter, { ...entries, device })).report);
    },
  });
}
