/** `channel disclose` and `channel disclosure show`. */

import { DISCLOSURE_EXTRAS, type DisclosureExtra } from "@touchmark/client/light";
import { idToText } from "@touchmark/core";
import { disclose, exportDisclosure, resolveDisclosureSubject } from "@touchmark/tasks/channels";
import type { Command } from "commander";
import { onMainChain } from "../session/find-channel.ts";
import { defineCommand, type Invocation, onWrite, withInvocation } from "../session/invocation.ts";
import { makerOption, type UnitFlags } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { usageError } from "../terminal/errors.ts";
import { saveOutput } from "../terminal/files.ts";
import { group } from "../terminal/groups.ts";
import { openDisclosure, printDisclosure } from "./disclosure-output.ts";

interface DiscloseFlags extends UnitFlags {
  readonly as?: string;
  readonly out?: string;
  readonly include?: string;
  readonly title?: string;
}

function parseExtras(text: string | undefined): readonly DisclosureExtra[] {
  return (text?.split(",") ?? []).map((name) => {
    const extra = DISCLOSURE_EXTRAS.find((it) => it === name.trim());
    if (extra !== undefined) return extra;
    throw usageError(`invalid --include ${name}`, `Choose from: ${DISCLOSURE_EXTRAS.join(", ")}.`);
  });
}

async function discloseRecord(
  main: Invocation,
  channel: Invocation,
  text: string,
  flags: DiscloseFlags,
): Promise<void> {
  const include = parseExtras(flags.include);
  const clients = { main: main.client, channel: channel.client };
  const maker = flags.maker === undefined ? undefined : await channel.participant(flags.maker);
  const subject = await resolveDisclosureSubject(channel.client, text, { maker });
  const request = { subject, include, title: flags.title };
  if (flags.out !== undefined) {
    main.client.stopDryRunBefore(`write ${flags.out}`);
    saveOutput(flags.out, `${JSON.stringify(await exportDisclosure(clients, request))}\n`);
    return main.done({
      message: `Saved the proof of the ${subject.kind}. Nothing was published.`,
      fields: { file: flags.out },
      next: [`channel disclosure show ${shellQuote(flags.out)}`],
    });
  }
  const { id, url } = await disclose(clients, request);
  const disclosure = idToText("dscl", id);
  main.done({
    message: `Published the ${subject.kind} on the main chain.`,
    fields: { disclosure, passport: url },
    next: [`channel disclosure show ${disclosure}`],
  });
}

export function addDisclosureCommands(program: Command, sessionOf: SessionOf): void {
  const command = defineCommand(group(program, "channel"), "disclose <channel> <subject>", {
    summary: "Prove one unit, lot or certificate of a channel to outsiders",
    details:
      "Publishes the record on the main chain, and prints its passport's link. The subject is a unit's serial number, or the id of a unit, lot or certificate. The command first shows what it reveals, which is never an order, a price or a file. Repeat it to publish the current state under the same link.",
    examples: [
      'channel disclose supply WHEEL-HUB-1 --title "Wheel hub" --as mia',
      "channel disclose supply WHEEL-HUB-1 --include inspections,materials --out hub.json --as mia",
    ],
  })
    .option("-o, --out <path>", "Publish nothing, and write a proof file for a third party")
    .option("--include <records>", `Also reveal some of: ${DISCLOSURE_EXTRAS.join(", ")} (comma-separated)`)
    .option("--title <text>", "A name for the product, which is shown as unverified")
    .addOption(makerOption());
  onWrite(command, onMainChain(sessionOf), (main, name: string, text: string, flags: DiscloseFlags) =>
    withInvocation(main.session.on(name), {}, (channel) => discloseRecord(main, channel, text, flags)),
  );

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
