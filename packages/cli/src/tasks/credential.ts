import { credentials, idToText, issueCredential, resolve, revokeCredential } from "@touchmark/client";
import type { Command } from "commander";
import { fileInput } from "../common/files.ts";
import { requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, parsePeriod } from "../common/task.ts";

interface IssueFlags {
  readonly type: string;
  readonly expires?: string;
}

/** Credentials. */
export function addCredentialTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "credential");
  const issue = defineTask(noun, "issue <participant> <document>", {
    summary: "Record a statement about a participant",
    details: "The document is stored encrypted. You and the participant can read it.",
    examples: ['credential issue mia vat.pdf --type "VAT number" --expires 365d --as registrar'],
  })
    .addOption(requiredOption("--type <text>", "What the document states, in a few words"))
    .option("--expires <duration>", "How long the credential is valid (default: no expiry)");
  onWrite(issue, sessionOf, async (task, name: string, path: string, { type, expires }: IssueFlags) => {
    const validFor = expires === undefined ? undefined : parsePeriod("--expires", expires);
    const input = { subject: await task.participant(name), type, document: await fileInput(path), validFor };
    const { credential, file } = await issueCredential(task.client, input);
    const fields = { credential: idToText("cred", credential), file: idToText("file", file) };
    task.done({
      message: `Issued a credential to ${name}.`,
      fields,
      next: [`credential show ${fields.credential}`],
    });
  });
  const revoke = defineTask(noun, "revoke <credential>", {
    summary: "Revoke a credential that you issued",
    examples: ["credential revoke cred1… --as registrar"],
  });
  onWrite(revoke, sessionOf, async (task, text: string, _: object) => {
    const { id } = await resolve(task.client, credentials, text);
    await revokeCredential(task.client, { credential: id });
    task.done({ message: "Revoked the credential.", fields: { credential: idToText("cred", id) } });
  });
}
