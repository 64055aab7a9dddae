/** Shows what waits for a participant, with the commands that deal with each item. */

import type { InboxItem } from "@touchmark/api";
import { shellQuote } from "@touchmark/client/text";
import { readInbox } from "@touchmark/tasks/overview";
import { inboxSuggestions, inboxSummary } from "@touchmark/tasks/views";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { suggestedCommand } from "../session/suggestions.ts";
import { printable } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";

const COLUMNS = ["action", "summary", "record", "name", "deadline", "otherwise", "commands"];

async function print(cli: Invocation, item: InboxItem, key: string | undefined): Promise<void> {
  const { io, isJson, isCsv } = cli.session;
  const { action, record, name, otherwise } = item;
  const summary = inboxSummary(action);
  const deadline = item.deadline === undefined ? undefined : cli.out.time(item.deadline);
  const commands = (await Promise.all((await inboxSuggestions(item)).map(suggestedCommand))).map((it) =>
    cli.session.commandLine(`${it}${key === undefined ? "" : ` --as ${shellQuote(key)}`}`),
  );
  if (isJson || isCsv) {
    cli.out.list(COLUMNS, [{ action, summary, record, name, deadline, otherwise, commands }], "");
    return;
  }
  const lines = [
    paint(io, "bold", printable(name === undefined ? summary : `${summary}: ${name}`)),
    `  ${printable(deadline === undefined ? otherwise : `By ${deadline}. Then: ${otherwise}`)}`,
    ...commands.map((it) => `    ${it}`),
  ];
  io.out(`${lines.join("\n")}\n\n`);
}

export const addInboxCommands = command("inbox", {
  summary: "Show what waits for you, by deadline, with the command for each item",
  details: "Replace words in capitals, such as PRICE, with your own values.",
  examples: ["inbox --as mia"],
  csv: true,
}).onRead(async (cli, flags: { readonly as?: string }) => {
  const { items, isComplete } = await readInbox(cli.client);
  for (const item of items) await print(cli, item, flags.as);
  if (items.length === 0) cli.out.list(COLUMNS, [], "Nothing waits for you.");
  if (!isComplete)
    cli.warn("The inbox is too large, or your server did not answer. Some items may be missing.");
});
