/** Statements by a registrar, certifier, standards body or auditor about another participant (I-11). */

import { InputError, op } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { CREDENTIAL_ISSUER_ROLES, credentials, hasRole, participants } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { storeFile } from "../files/store-file.ts";
import { task } from "../reads/task.ts";
import { suggest } from "../runtime/task.ts";

export const createCredential = task({
  name: "participant.credential.create",
  operations: ["credential.issue"],
  audience: ["registrar", "standards", "certifier", "auditor"],
  title: "Issue a credential",
  summary: "Record a statement about a participant",
  examples: ['mia vat.pdf --type "VAT number" --expires 365d --as registrar'],
  input: {
    subject: field.participant("Participant").flag("participant").positional(),
    document: field
      .file("Document", "It is stored encrypted. You and the participant can read it")
      .positional(),
    type: field.text("Type", "What the document states, in a few words"),
    validFor: field
      .deadline("Valid for", "How long the credential is valid. By default it does not expire")
      .optional()
      .flag("expires"),
  },
  async execute(client, { subject, document, type, validFor }, run) {
    const issuer = await client.require(participants, await client.me());
    if (!CREDENTIAL_ISSUER_ROLES.some((role) => hasRole(issuer, role, client.now()))) {
      throw new InputError(
        "you may not issue credentials",
        `Act as a participant with one of these roles: ${CREDENTIAL_ISSUER_ROLES.join(", ")}.`,
        "ROLE_MISSING",
      );
    }
    const { id: file, digest } = await storeFile(client, { ...document, readers: [subject] }, run);
    const receipt = await run.submit(
      "issue",
      () =>
        op("credential.issue", {
          subject,
          type,
          digest,
          until: validFor === undefined ? undefined : client.after(validFor),
        }),
      { isLast: true },
    );
    return { credential: receipt.event("credential.issued").credential, file };
  },
  report({ shown, result }) {
    const credential = idToText("cred", result.credential);
    return {
      message: `Issued a credential to ${shown.subject}.`,
      next: [suggest("participant.credential.show", credential)],
    };
  },
  output: (out) => ({
    credential: out.id("Credential", "cred", (it) => it.result.credential),
    file: out.id("File", "file", (it) => it.result.file),
  }),
});

export const revokeCredential = task({
  name: "participant.credential.revoke",
  operations: ["credential.revoke"],
  audience: ["registrar", "standards", "certifier", "auditor"],
  title: "Revoke the credential",
  summary: "Revoke a credential that you issued",
  examples: ["cred1… --as registrar"],
  input: {
    credential: field
      .record(credentials, { where: (it, { isMe }) => isMe(it.issuer) && it.status !== "REVOKED" })
      .positional(),
  },
  execute: (_, input, run) => run.submitOnly(() => op("credential.revoke", input)),
  report: "Revoked the credential.",
});
