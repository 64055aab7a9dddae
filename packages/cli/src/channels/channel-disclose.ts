/** `channel disclosure show`. */

import type { Command } from "commander";
import { defineCommand } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";
import { openDisclosure, printDisclosure } from "./disclosure-output.ts";

export function addDisclosureCommands(program: Command, sessionOf: SessionOf): void {
  const show = defineCommand(group(program, "channel disclosure"), "show <disclosure>", {
    summary: "Verify and show a record that a channel has disclosed",
    details:
      "Takes a disclosure's id or a proof file. It needs only the main chain's genesis (see --trust), and no access to the channel.",
    examples: ["channel disclosure show dscl1k3v9", "channel disclosure show hub.json --trust genesis.json"],
  });
  show.action(async (text: string) => {
    const session = sessionOf(show);
    printDisclosure(session, await openDisclosure(session, text));
  });
}
