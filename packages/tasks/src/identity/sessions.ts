/** Temporary keys that act within a scope (I-8). */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { durationToText, type Id, type Nanos } from "@touchmark/core";
import { sessions } from "@touchmark/state";
import type { WorkflowClient } from "../runtime/client.ts";
import { requireUnusedKey } from "./participants.ts";
import { buildScope, describeScope, type ScopeInput } from "./scopes.ts";

export interface SessionInput extends ScopeInput {
  /** The session's key, which the caller has stored. */
  readonly signer: AsyncSigner;
  readonly mayRead: boolean;
  /** Replaces a long list of operations in the summary. */
  readonly operationsText?: string;
}

export async function grantSession(
  client: WorkflowClient,
  { signer, ...input }: SessionInput,
): Promise<{ readonly session: Id<"sess">; readonly until: Nanos }> {
  const { publicKey: key } = signer;
  const { mayRead } = input;
  if (input.operations.length === 0 && !mayRead)
    throw new InputError(
      "the session would not be allowed to do anything",
      "Pass --allow OPERATION, --read, or both.",
    );
  const receipt = await client.submit("session.grant", { key, ...input }, async () => {
    await requireUnusedKey(client, key);
    const scope = await buildScope(client, input, "session");
    const notes = mayRead ? ["The key can read everything that you can read."] : [];
    const lines = await describeScope(client, scope, input.operationsText);
    const title = `Grant a session for ${durationToText(input.validFor)}`;
    await client.confirm({ title, lines, notes });
    const proof = await client.proofs.sessionKey(signer, await client.me());
    return op("session.grant", { key, ...scope, read: mayRead, proof });
  });
  const session = receipt.id("sess", "session.granted", "session");
  return { session, until: (await client.require(sessions, session)).until };
}

export async function revokeSession(
  client: WorkflowClient,
  input: { readonly session: Id<"sess"> },
): Promise<void> {
  await client.submit("session.revoke", input, () => op("session.revoke", input));
}
