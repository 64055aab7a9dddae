import { idToText } from "@touchmark/core";
import { credentials } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { issueCredential, revokeCredential } from "@touchmark/tasks/identity";
import type { Command } from "commander";
import { defineCommand, onWrite, parsePeriod } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { fileInput } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

interface IssueFlags {
  readonly type: string;
  readonly expires?: string;
}

/** Credentials. */
export function addCredentialCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "participant credential");
  const issue = defineCommand(noun, "issue <participant> <document>", {
    summary: "Record a statement about a participant",
    details: "The document is stored encrypted. You and the participant can read it.",
    examples: ['participant credential create mia vat.pdf --type "VAT number" --expires 365d --as registrar'],
  })
    .addOption(requiredOption("--type <text>", "What the document states, in a few words"))
    .option("--expires <duration>", "How long the credential is valid (default: no expiry)");
  onWrite(issue, sessionOf, async (cli, name: string, path: string, { type, expires }: IssueFlags) => {
    const validFor = expires === undefined ? undefined : parsePeriod("--expires", expires);
    const input = { subject: await cli.participant(name), type, document: await fileInput(path), validFor };
    const { credential, file } = await issueCredential(cli.client, input);
    const fields = { credential: idToText("cred", credential), file: idToText("file", file) };
    cli.done({
      message: `Issued a credential to ${name}.`,
      fields,
      next: [`participant credential show ${fields.credential}`],
    });
  });
  const revoke = defineCommand(noun, "revoke <credential>", {
    summary: "Revoke a credential that you issued",
    examples: ["participant credential revoke cred1… --as registrar"],
  });
  onWrite(revoke, sessionOf, async (cli, text: string, _: object) => {
    const { id } = await resolve(cli.client, credentials, text);
    await revokeCredential(cli.client, { credential: id });
    cli.done({ message: "Revoked the credential.", fields: { credential: idToText("cred", id) } });
  });
}
