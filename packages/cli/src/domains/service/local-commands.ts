import { nativeSignerOf } from "@touchmark/client/native";
import { TIME_FORMAT, timeFromText } from "@touchmark/client/text";
import { MILLISECOND, Nanos, toJson } from "@touchmark/core";
import {
  bindMeter,
  parseMeterValue,
  signedReadingSchema,
  signReading,
} from "@touchmark/tasks/internal/service";
import { command, commands } from "../../session/command.ts";
import { runTask, taskCommand } from "../../session/task-command.ts";
import { usageError } from "../../terminal/errors.ts";
import { parseId, requiredOption } from "../../terminal/flags.ts";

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
  const chainId = flags.chain ?? (await session.chainId());
  const signed = await signReading(chainId, device, reading);
  session.io.out(`${JSON.stringify(toJson(signedReadingSchema, signed))}\n`);
});

const bindMeterCommand = taskCommand(bindMeter, {
  async run(cli, entries) {
    const text = `${entries["device"]}`;
    const device = PUBLIC_KEY_HEX.test(text) ? text : await cli.session.keys.publicKey(text);
    await runTask(cli, bindMeter, { ...entries, device });
  },
});

export const addCommands = commands(signCommand, bindMeterCommand);
