/** N-614: the commands that submit the tap of an NFC tag, which can be in a file. */

import { findTappedSeal } from "@touchmark/client";
import { verifyAuthenticity } from "@touchmark/client/light";
import { checkTap } from "@touchmark/tasks";
import { activateByTap, receiveByTap } from "@touchmark/tasks/units";
import { command, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { runTask, taskCommand } from "../../session/task-command.ts";
import { readText } from "../../terminal/files.ts";
import { printAuthenticity } from "./authenticity-output.ts";

const TAP_DETAILS = "Takes the URL of an unused tap, or a file that holds it, or - for standard input.";

async function tapUrl({ session }: Invocation, text: string): Promise<string> {
  return text.includes("://") ? text : (await readText(session.io, text)).trim();
}

const tapCommands = [activateByTap, receiveByTap].map((task) =>
  taskCommand(task, {
    note: TAP_DETAILS,
    run: async (cli, { tap }) => runTask(cli, task, { tap: await tapUrl(cli, `${tap}`) }),
  }),
);

const checkCommand = command("unit ntag check <tap>", {
  summary: "Use a tap to check that an item is genuine",
  details: `${TAP_DETAILS} It needs no key. The exit code is 0 only if the item is genuine.`,
  examples: ["unit ntag check tap.txt"],
}).onRead(async (cli, text: string) => {
  const { client, session } = cli;
  const url = await tapUrl(cli, text);
  const seal = await findTappedSeal(url);
  // A verifier that denies the seal's status must not turn the check into one of the record alone.
  const challenge = (await checkTap(client, seal, url)) ?? {
    kind: "failed",
    detail: "the tap was not attested",
  };
  const authenticity = await verifyAuthenticity(client.light, { seal, challenge });
  await printAuthenticity({ out: cli.out, isJson: session.isJson }, client, authenticity);
});

export const addNtagCommands = commands(...tapCommands, checkCommand);
