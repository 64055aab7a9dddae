/** Flags and output that the commands for core deposits and warranty claims share. */

import { shortId } from "@touchmark/client/text";
import type { Digest, Id } from "@touchmark/core";
import { publicUnits } from "@touchmark/state";
import { caseDocument } from "@touchmark/tasks/service";
import { type Command, Option } from "commander";
import type { Invocation } from "../session/invocation.ts";
import { type NoteFlags, noteOf, withNoteFlags } from "../session/unit-commands.ts";
import { usageError } from "../terminal/errors.ts";

export interface RulingFlags extends NoteFlags {
  readonly uphold?: boolean;
  readonly dismiss?: boolean;
}

export function withRulingFlags(command: Command, upheld: string, dismissed: string): Command {
  command.addOption(new Option("--uphold", upheld).conflicts("dismiss")).option("--dismiss", dismissed);
  return withNoteFlags(command, "Your reasons");
}

export async function rulingOf(flags: RulingFlags) {
  if (flags.uphold === flags.dismiss) throw usageError("missing the decision", "Give --uphold or --dismiss.");
  return { upheld: flags.uphold === true, document: await noteOf(flags) };
}

export async function serialOf({ client }: Invocation, unit: Id<"unit">): Promise<string> {
  return (await client.get(publicUnits, unit))?.serial ?? shortId("unit", unit);
}

/** The command that fetches a party's document. */
export async function documentCommand(
  { client, session }: Invocation,
  by: Id<"acct">,
  digest: Digest,
): Promise<string | undefined> {
  const file = await caseDocument(client, by, digest);
  return file && session.commandLine(`file download ${shortId("file", file)}`);
}
