/**
 * I-8: a session is a temporary key limited to a scope, for example for an ERP gateway. A session is valid
 * only while its generation number matches the participant's (L-8). Key rotation, suspension and recovery
 * increment the participant's number, which ends all of its sessions.
 */

import { boolean, equalBytes, type Id, idSchema, Nanos, optional } from "@touchmark/core";
import { requireActing } from "../../engine/checks.ts";
import { type Context, event, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  acct,
  keys,
  participants,
  publicKey,
  type Session,
  sessionScopeFields,
  sessions,
} from "../../records/identity.ts";
import { named } from "../../store/visibility.ts";
import { closeObject, openObject, requireValidScope } from "./guards.ts";
import { claimKey, proofSchema } from "./key-registry.ts";

const sess = idSchema("sess");

const sessionGranted = event(
  "session.granted",
  140,
  { session: sess, grantor: acct, key: publicKey, until: Nanos.schema },
  named("grantor"),
);
const sessionRevoked = event("session.revoked", 141, { session: sess, grantor: acct }, named("grantor"));
const sessionExpired = event("session.expired", 142, { session: sess, grantor: acct }, named("grantor"));

export const sessionExpires = timer({
  name: "session.expires",
  number: 104,
  fields: { session: sess },
  description: "End a session at its expiry time.",
  events: [sessionExpired],
  run(ctx, { session: id }) {
    const { grantor } = endSession(ctx, id);
    ctx.emit(sessionExpired, { session: id, grantor });
  },
});

function endSession(ctx: Context, id: Id<"sess">): Session {
  const session = ctx.require(sessions, id);
  check(!session.revoked, "WRONG_STATUS", { reason: "the session is already revoked" });
  ctx.cancelTimer(sessionExpires, session.until, { session: id });
  ctx.put(sessions, id, { ...session, revoked: true });
  closeObject(ctx, session.grantor);
  return session;
}

export const grant = operation({
  name: "session.grant",
  number: 140,
  fields: { key: publicKey, ...sessionScopeFields, read: optional(boolean), proof: proofSchema },
  who: "The participant",
  rights: { staff: [], session: "never", essential: "basic" },
  description:
    "Grant a temporary key limited to the listed operations, objects and spending limits. With `read`, the key can also sign in to a node and read everything that you can read. The key must be new, with a proof of possession. It expires at `until`. The `sessionMax` parameter limits how far ahead that can be.",
  events: [sessionGranted],
  by: ["key"],
  run(ctx, { key, proof, read = false, ...scope }) {
    const grantor = ctx.acting;
    openObject(ctx, grantor);
    requireValidScope(ctx, scope);
    const id = ctx.newId("sess");
    claimKey(ctx, { algorithm: "ed25519", key, record: { kind: "session", id }, binding: grantor, proof });
    const { sessionGeneration: generation } = ctx.require(participants, grantor);
    const { ops, objects, limits, until } = scope;
    ctx.put(sessions, id, { grantor, key, generation, revoked: false, ops, objects, limits, until, read });
    ctx.setTimer(sessionExpires, until, { session: id });
    ctx.emit(sessionGranted, { session: id, grantor, key, until });
  },
});

export const revoke = operation({
  name: "session.revoke",
  number: 141,
  fields: { session: sess },
  who: "The grantor, or the session itself regardless of its scope",
  rights: { staff: [], session: "scoped", essential: true },
  isRevocation: true,
  description: "Revoke a session that has not ended yet.",
  events: [sessionRevoked],
  by: ["key", "session"],
  run(ctx, { session: id }) {
    const { grantor } = ctx.require(sessions, id);
    requireActing(ctx, grantor);
    if (ctx.via === "session") {
      const senderKey = ctx.require(keys, ctx.sender);
      check(senderKey.kind === "session" && equalBytes(senderKey.id, id), "NOT_YOURS");
    }
    endSession(ctx, id);
    ctx.emit(sessionRevoked, { session: id, grantor });
  },
});
