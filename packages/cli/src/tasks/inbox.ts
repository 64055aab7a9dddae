/** Shows what waits for a participant, with the commands that deal with each item. */
import { type InboxItem, inboxCommands, inboxSummary, readInbox } from "@touchmark/client";
import type { Command } from "commander";
import { withCsv } from "../common/csv.ts";
import { printable } from "../common/output.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, shellQuote, type Task } from "../common/task.ts";
import { paint } from "../common/terminal.ts";

const COLUMNS = ["action", "summary", "record", "name", "deadline", "otherwise", "commands"];

function print(task: Task, item: InboxItem, key: string | undefined): void {
  const { io, isJson, isCsv } = task.session;
  const { action, record, name, otherwise } = item;
  const summary = inboxSummary(action);
  const deadline = item.deadline === undefined ? undefined : task.out.time(item.deadline);
  const commands = inboxCommands(item).map((it) =>
    task.session.commandLine(`${it}${key === undefined ? "" : ` --as ${shellQuote(key)}`}`),
  );
  if (isJson || isCsv) {
    task.out.list(COLUMNS, [{ action, summary, record, name, deadline, otherwise, commands }], "");
    return;
  }
  const lines = [
    paint(io, "bold", printable(name === undefined ? summary : `${summary}: ${name}`)),
    `  ${printable(deadline === undefined ? otherwise : `By ${deadline}. Then: ${otherwise}`)}`,
    ...commands.map((it) => `    ${it}`),
  ];
  io.out(`${lines.join("\n")}\n\n`);
}

export function addInboxTask(program: Command, sessionOf: SessionOf): void {
  const inbox = defineTask(program, "inbox", {
    summary: "Show what waits for you, by deadline, with the command for each item",
    details: "Replace words in capitals, such as PRICE, with your own values.",
    examples: ["inbox --as mia"],
  });
  onRead(withCsv(inbox), sessionOf, async (task, flags: { readonly as?: string }) => {
    const { client } = task;
    const { items, isComplete } = await readInbox(client.api, await client.me(), { signal: client.signal });
    for (const item of items) print(task, item, flags.as);
    if (items.length === 0) task.out.list(COLUMNS, [], "Nothing waits for you.");
    if (!isComplete) task.warn("The inbox is too large to show completely. Some items may be missing.");
  });
}
