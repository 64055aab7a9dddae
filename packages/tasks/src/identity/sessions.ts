/** Temporary keys that act within a scope (I-8). */

import { InputError, op } from "@touchmark/client";
import { durationToText } from "@touchmark/core";
import { sessions } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { requireUnusedKey } from "./checks.ts";
import { newKeyField } from "./participant-keys.ts";
import { buildScope, describeScope, scopeFields } from "./scopes.ts";

const SCOPE_FIELDS = scopeFields("1d");

export const createSession = task({
  name: "participant.session.create",
  localReason: "newKey",
  operations: ["session.grant"],
  audience: ["participant"],
  title: "Create a session",
  summary: "Create a temporary key with limited rights, for a script or a device",
  examples: ["till --allow pay.transfer --limit 50EUR --expires 8h --as cy"],
  input: {
    ...SCOPE_FIELDS,
    operations: SCOPE_FIELDS.operations.optional(),
    mayRead: field.flag("May read", "Also let the key read everything that you can read").flag("read"),
    /** Replaces a long list of operations in the summary. */
    operationsText: field.provided<string>("Description of the operations", (it) => it).optional(),
    signer: newKeyField,
  },
  async execute(client, { signer, mayRead, operations = [], ...input }, run) {
    const { publicKey: key } = signer;
    if (operations.length === 0 && !mayRead) {
      throw new InputError(
        "the session would not be allowed to do anything",
        "Allow an operation, reading, or both.",
      );
    }
    const receipt = await run.submitOnly(async () => {
      await requireUnusedKey(client, key);
      const scope = await buildScope(client, { ...input, operations }, "session");
      const notes = mayRead ? ["The key can read everything that you can read."] : [];
      const lines = await describeScope(client, scope, input.operationsText);
      const title = `Grant a session for ${durationToText(client.timeUntil(input.validFor))}`;
      await client.confirm({ title, lines, notes });
      const proof = await client.proofs.sessionKey(signer, await client.me());
      return op("session.grant", { key, ...scope, read: mayRead, proof });
    });
    const { session } = receipt.event("session.granted");
    return { session, until: (await client.require(sessions, session)).until };
  },
  report: "Granted a session.",
  output: (out) => ({
    session: out.id("Session", "sess", (it) => it.result.session),
    until: out.time("Expires", (it) => it.result.until),
  }),
});

export const revokeSession = task({
  name: "participant.session.revoke",
  operations: ["session.revoke"],
  audience: ["participant"],
  title: "Revoke the session",
  summary: "End a session",
  examples: ["till --as cy"],
  input: {
    session: field
      .record(sessions, {
        hint: "The session's id, or the name of its local key",
        where: (it, { isMe }) => isMe(it.grantor) && !it.revoked,
      })
      .positional(),
  },
  execute: (_, input, run) => run.submitOnly(() => op("session.revoke", input)),
  report: "Revoked the session.",
});
