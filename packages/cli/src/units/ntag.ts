/** N-614: the commands that submit the tap of an NFC tag, which can be in a file. */

import { findTappedSeal } from "@touchmark/client";
import { verifyAuthenticity } from "@touchmark/client/light";
import { checkTap, performTask } from "@touchmark/tasks";
import { activateByTap, receiveByTap } from "@touchmark/tasks/units";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { addTaskCommand } from "../session/task-command.ts";
import { readText } from "../terminal/files.ts";
import { group } from "../terminal/groups.ts";
import { printAuthenticity } from "./authenticity-output.ts";

const TAP_DETAILS = "Takes the URL of an unused tap, or a file that holds it, or - for standard input.";

async function tapUrl({ session }: Invocation, text: string): Promise<string> {
  return text.includes("://") ? text : (await readText(session.io, text)).trim();
}

export function addNtagCommands(program: Command, sessionOf: SessionOf): void {
  for (const task of [activateByTap, receiveByTap]) {
    const command = addTaskCommand(program, task, sessionOf, {
      async run(cli, { tap }) {
        await cli.report((await performTask(cli.client, task, { tap: await tapUrl(cli, `${tap}`) })).report);
      },
    });
    command.description(`${command.description()}\n\n${TAP_DETAILS}`);
  }

  const check = defineCommand(group(program, "unit ntag"), "check <tap>", {
    summary: "Use a tap to check that an item is genuine",
    details: `${TAP_DETAILS} It needs no key. The exit code is 0 only if the item is genuine.`,
    examples: ["unit ntag check tap.txt"],
  });
  onRead(check, sessionOf, async (cli, text: string, _: object) => {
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
}
