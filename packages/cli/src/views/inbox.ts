/** A terminal shows the inbox as blocks, because its commands are too long for a table. */

import { loadSharedReads } from "@touchmark/tasks/internal/views";
import { command } from "../session/command.ts";
import { printRead } from "../session/read-command.ts";
import { commandFor } from "../session/suggestions.ts";
import { printable } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";

export const addInboxCommands = command("inbox", {
  summary: "Show what waits for you, by urgency, with the command for each item",
  details: "Replace words in capitals, such as PRICE, with your own values.",
  examples: ["inbox --as mia"],
  csv: true,
}).onRead(async (cli, flags: { readonly as?: string }) => {
  const { session, client } = cli;
  const { showInbox } = await loadSharedReads();
  const inbox = await showInbox(client, { hasApplications: true });
  if (session.isJson || session.isCsv) return await printRead(cli, showInbox, inbox);
  for (const { summary, name, deal, deadline, otherwise, steps } of inbox.items) {
    const commands = await Promise.all(steps.map((it) => commandFor(it, flags.as)));
    const lines = [
      paint(session.io, "bold", printable(name === undefined ? summary : `${summary}: ${name}`)) +
        (deal && ` (${printable(deal)})`),
      `  ${printable(deadline === undefined ? otherwise : `By ${cli.out.time(deadline)}. Then: ${otherwise}`)}`,
      ...commands.map((it) => `    ${printable(session.commandLine(it))}`),
    ];
    session.io.out(`${lines.join("\n")}\n\n`);
  }
  if (inbox.items.length === 0) cli.out.note("Nothing waits for you.");
  for (const it of inbox.warnings) cli.warn(it);
});
