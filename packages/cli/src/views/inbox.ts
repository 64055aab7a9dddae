/** A terminal shows the inbox as blocks, because its commands are too long for a table. */

import { INBOX_GROUPS } from "@touchmark/api";
import { INBOX_GROUP_TITLES } from "@touchmark/tasks/internal/overview";
import { loadSharedReads } from "@touchmark/tasks/internal/views";
import { command } from "../session/command.ts";
import { printRead } from "../session/read-command.ts";
import { commandFor } from "../session/suggestions.ts";
import { usageError } from "../terminal/errors.ts";
import { printable } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";

interface InboxFlags {
  readonly as?: string;
  readonly group?: string;
  readonly after?: string;
}

function parseGroup(name: string | undefined) {
  const group = INBOX_GROUPS.find((it) => it === name);
  if (name === undefined || group !== undefined) return group;

  throw usageError(
    `the inbox has no group ${JSON.stringify(name)}`,
    `Use one of ${INBOX_GROUPS.join(", ")}.`,
  );
}

export const addInboxCommands = command("inbox", {
  summary: "Show what waits for you, by urgency, with the command for each item",
  details: "It shows one page of each group. Replace words in capitals, such as PRICE, with your own values.",
  examples: ["inbox --as mia", "inbox --group own --as mia"],
  flags: [
    ["--group <name>", `Show only this group: ${INBOX_GROUPS.join(", ")}`],
    ["--after <cursor>", "Start at the group's next page"],
  ],
  csv: true,
}).onRead(async (cli, flags: InboxFlags) => {
  const { session, client } = cli;
  const { showInbox } = await loadSharedReads();

  const page = { group: parseGroup(flags.group), cursor: flags.after };
  const inbox = await showInbox(client, { ...page, hasApplications: true });
  if (session.isJson || session.isCsv) return await printRead(cli, showInbox, inbox);

  for (const [at, { group, summary, name, deal, deadline, otherwise, steps }] of inbox.items.entries()) {
    const startsGroup = group !== undefined && group !== inbox.items[at - 1]?.group;
    if (startsGroup) session.io.out(`${INBOX_GROUP_TITLES[group].toUpperCase()}\n\n`);

    const commands = await Promise.all(steps.map((it) => commandFor(it, flags.as)));
    const lines = [
      paint(session.io, "bold", printable(name === undefined ? summary : `${summary}: ${name}`)) +
        (deal && ` (${printable(deal)})`),
      `  ${printable(deadline === undefined ? otherwise : `By ${cli.out.time(deadline)}. Then: ${otherwise}`)}`,
      ...commands.map((it) => `    ${printable(session.commandLine(it))}`),
    ];
    session.io.out(`${lines.join("\n")}\n\n`);
  }

  if (inbox.items.length === 0 && inbox.isComplete) cli.out.note("Nothing waits for you.");
  for (const it of inbox.warnings) cli.warn(it);
  cli.hint(...inbox.next.map(({ group, cursor }) => `inbox --group ${group} --after ${cursor}`));
});
