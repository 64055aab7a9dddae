/** Statements by a registrar, certifier, standards body or auditor about another participant (I-11). */

import { InputError, op } from "@touchmark/client";
import { digestOfSource, type FileInput } from "@touchmark/client/files";
import type { Duration, Id } from "@touchmark/core";
import { CREDENTIAL_ISSUER_ROLES, hasRole, participants } from "@touchmark/state";
import { storeFile } from "../files/store-file.ts";
import type { WorkflowClient } from "../runtime/client.ts";

export interface CredentialInput {
  readonly subject: Id<"acct">;
  readonly type: string;
  /** Stored encrypted, and readable by the subject. */
  readonly document: FileInput;
  readonly validFor?: Duration | undefined;
}

export async function issueCredential(
  client: WorkflowClient,
  { document, ...input }: CredentialInput,
): Promise<{ readonly credential: Id<"cred">; readonly file: Id<"file"> }> {
  const { subject, type, validFor } = input;
  const issuer = await client.require(participants, await client.me());
  if (!CREDENTIAL_ISSUER_ROLES.some((role) => hasRole(issuer, role, client.now())))
    throw new InputError(
      "you may not issue credentials",
      `Act as a participant with one of these roles: ${CREDENTIAL_ISSUER_ROLES.join(", ")}.`,
      "ROLE_MISSING",
    );
  const digest = await digestOfSource(document.source, client.hasher);
  return await client.run("credential.issue", { ...input, digest }, async (run) => {
    const { id: file } = await storeFile(client, { ...document, digest, readers: [subject] }, run);
    const receipt = await run.submit("issue", () =>
      op("credential.issue", {
        subject,
        type,
        digest,
        until: validFor === undefined ? undefined : client.after(validFor),
      }),
    );
    return { credential: receipt.id("cred", "credential.issued", "credential"), file };
  });
}

export async function revokeCredential(
  client: WorkflowClient,
  input: { readonly credential: Id<"cred"> },
): Promise<void> {
  await client.submit("credential.revoke", input, () => op("credential.revoke", input));
}
