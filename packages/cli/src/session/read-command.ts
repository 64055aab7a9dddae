/** Renders a read as a command. */
import type { SummaryLine } from "@touchmark/tasks";
import {
  type AnyRead,
  jsonOf,
  outputsIn,
  partsIn,
  type Section,
  type TextContext,
  tableText,
  valueText,
} from "@touchmark/tasks/internal/reads";
import { withFlags } from "../terminal/flags.ts";
import { type AddCommands, addCommand, FOR_FLAG } from "./command.ts";
import { type Invocation, type SigningFlags, withInvocation } from "./invocation.ts";
import { commandOf, flagOf, suggestedCommand } from "./suggestions.ts";
import { addFields, examplesOf } from "./task-command.ts";

/** The values of --table. */
function tablesOf({ outputs }: AnyRead): readonly string[] {
  return outputsIn(outputs, "csv").flatMap((it) => (it.isTable ? flagOf(it.name, undefined) : []));
}

function contextOf({ client, session }: Invocation): TextContext {
  return { client, commandOf: async (it) => session.commandLine(await suggestedCommand(it)) };
}

async function printSection(cli: Invocation, title: string, section: Section, note: string | undefined) {
  const { out } = cli;
  switch (section.kind) {
    case "warnings":
      return out.note(...section.lines.map((it) => `WARNING: ${it}`), "");
    case "notes":
      return title === ""
        ? out.note(...section.lines, "")
        : cli.print({ title, lines: [], notes: section.lines });
    case "summaries":
      for (const it of section.summaries) cli.print(it);
      return;
    case "group": {
      const lines: SummaryLine[] = [];
      const notes: string[] = [];
      for (const { label, part, note: remark } of partsIn(section.outputs, "text", section.data)) {
        if ("text" in part) lines.push({ label, value: await valueText(part, remark, contextOf(cli)) });
        else if ("lines" in part) notes.push(...part.lines);
      }
      if (lines.length + notes.length > 0) cli.print({ title, lines, notes });
      return;
    }
    case "table": {
      if (cli.session.isCsv || (section.rows.length === 0 && section.empty === undefined)) return;
      const { headers, rows } = await tableText(section, contextOf(cli));
      if (note !== undefined) out.note(note);
      out.list(headers, rows, section.empty ?? "");
      out.note("");
    }
  }
}

async function printText(cli: Invocation, read: AnyRead, data: unknown): Promise<void> {
  const parts = partsIn(read.outputs, "text", data);
  let facts: Record<string, string> = {};
  for (const [at, { label, part, note }] of parts.entries()) {
    if (!("text" in part)) {
      await printSection(cli, label, part, note);
      continue;
    }
    facts[label.toLowerCase()] = await valueText(part, note, contextOf(cli));
    // Consecutive values are aligned as one block.
    if ("text" in (parts[at + 1]?.part ?? {})) continue;
    cli.out.record(facts);
    cli.out.note("");
    facts = {};
  }
  if (read.isProven(data)) cli.out.note(`Verified. ${read.proofNote ?? ""}`.trim());
  else cli.out.unproven(read.proofNote, read.reporter);
  cli.hint(...(await Promise.all((read.hints?.(data) ?? []).map(suggestedCommand))));
}

async function printCsv(cli: Invocation, read: AnyRead, data: unknown): Promise<void> {
  const { table } = cli.session.options;
  for (const { name, part } of partsIn(read.outputs, "csv", data)) {
    if (part.kind !== "table" || (table !== undefined && table !== flagOf(name, undefined))) continue;
    const { headers, rows } = await tableText(part, { ...contextOf(cli), isCsv: true });
    cli.out.list(headers, rows, "", table === undefined ? {} : { table });
  }
}

function printJson(cli: Invocation, read: AnyRead, data: unknown): void {
  const json = jsonOf(read.outputs, data);
  const { items, next, warnings, ...list } = json;
  if (!Array.isArray(items)) return cli.out.record(json);
  cli.out.list([], items, "");
  if (next !== undefined) cli.out.record({ next });
  if (Array.isArray(warnings)) for (const it of warnings) cli.warn(it);
  // On standard output, a script would take this for a row.
  cli.session.io.err(`${JSON.stringify({ list })}\n`);
}

export async function printRead(cli: Invocation, read: AnyRead, data: unknown): Promise<void> {
  if (cli.session.isJson) return printJson(cli, read, data);
  if (cli.session.isCsv) await printCsv(cli, read, data);
  // With --csv, the warnings and the other text go to standard error.
  await printText(cli, read, data);
}

export function readCommand(read: AnyRead): AddCommands {
  return (program, sessionOf) => {
    const tables = tablesOf(read);
    const added = addCommand(program, commandOf(read.name), {
      summary: read.summary,
      details: read.details,
      examples: examplesOf(read),
      csv: tables.length > 1 ? tables : tables.length === 1,
    });
    const withEntries = addFields(added, read);
    withFlags(added, [FOR_FLAG]);
    const perform = (cli: Invocation) =>
      withEntries(cli, async (entries) => {
        const isUnlimited = cli.session.isCsv && entries["limit"]?.length === 0;
        const given = isUnlimited ? { limit: Number.POSITIVE_INFINITY } : {};
        await printRead(cli, read, await read.perform(cli.client, entries, given));
      });
    added.action(() => withInvocation(sessionOf(added), added.opts<SigningFlags>(), perform));
  };
}
