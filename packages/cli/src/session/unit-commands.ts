/** The flags and the output that the commands for one unit share. */

import { type Command, Option } from "commander";
import { type Id, idToText } from "@touchmark/core";
import { textDocument } from "@touchmark/tasks/files";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { type CommandHelp, type CommandResult, defineCommand, Invocation, onWrite } from "./invocation.ts";
import { findUnit, makerOption, type UnitFlags } from "./production.ts";
import { type SessionOf } from "./session.ts";

interface Subject {
  readonly unit: Id<"unit">;
  readonly serial: string;
}

/** Adds a command whose first argument is one unit. The unit's id is added to its output. */
export function unitTask<Flags>(
  command: Command,
  sessionOf: SessionOf,
  handler: (cli: Invocation, subject: Subject, flags: Flags) => Promise<CommandResult>,
): void {
  onWrite(command.addOption(makerOption()), sessionOf, async (cli, name: string) => {
    const flags = command.opts<Flags & UnitFlags>();
    const { id, record } = await findUnit(cli, name, flags);
    const result = await handler(cli, { unit: id, serial: record.serial }, flags);
    cli.done({ ...result, fields: { unit: idToText("unit", id), ...result.fields } });
  });
}

export function defineUnitTask(
  noun: Command,
  verb: string,
  summary: string,
  flags: string,
  details?: string,
): Command {
  const help: CommandHelp = {
    summary,
    ...(details && { details }),
    examples: [`unit ${verb} WHEEL-HUB-1 ${flags}`],
  };
  return defineCommand(noun, `${verb} <unit>`, help);
}

export interface NoteFlags {
  readonly note?: string;
  readonly report?: string;
}

export function withNoteFlags(command: Command, subject: string): Command {
  return command
    .addOption(new Option("--note <text>", `${subject}, in a sentence`).conflicts("report"))
    .option("--report <file>", `${subject}, as a file`);
}

export async function noteOf({ note, report }: NoteFlags) {
  if (note !== undefined) return textDocument(note);
  if (report !== undefined) return await fileInput(report);
  throw usageError(
    "missing --note or --report",
    "Describe it in a sentence with --note, or give a file with --report.",
  );
}
