/**
 * I-11: credentials are statements about a participant, recorded by type and document digest. Expiry needs no
 * timer: readers compare `until` with the current time.
 */

import { digestSchema, equalBytes, type Id, idSchema, Nanos, optional, text } from "@touchmark/core";
import { requireActing } from "../../engine/checks.ts";
import { type Context, event, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { acct, credentials, hasRole, type Role } from "../../records/identity.ts";
import { named } from "../../store/visibility.ts";
import { requireNotClosed, requireVerified } from "./guards.ts";

const credentialIssued = event(
  "credential.issued",
  160,
  {
    credential: idSchema("cred"),
    issuer: acct,
    subject: acct,
    type: text(1, 64),
    digest: digestSchema,
    until: optional(Nanos.schema),
  },
  named("issuer", "subject"),
);
const credentialRevoked = event(
  "credential.revoked",
  161,
  { credential: idSchema("cred"), issuer: acct, subject: acct },
  named("issuer", "subject"),
);

export const CREDENTIAL_ISSUER_ROLES: readonly Role[] = ["registrar", "certifier", "standards", "auditor"];

function requireCredentialIssuer(ctx: Context, id: Id<"acct">): void {
  const participant = requireVerified(ctx, id);
  const mayIssue = CREDENTIAL_ISSUER_ROLES.some((role) => hasRole(participant, role, ctx.now));
  check(mayIssue, "ROLE_MISSING", { reason: "none of your roles may issue credentials" });
}

export const issue = operation({
  name: "credential.issue",
  number: 160,
  fields: { subject: acct, type: text(1, 64), digest: digestSchema, until: optional(Nanos.schema) },
  who: "A registrar, certifier, standards body or auditor",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Issue a credential about another participant, recorded by type and document digest. The subject's account must not be closed. The optional expiry, `until`, must be in the future.",
  codes: ["SAME_PARTY"],
  events: [credentialIssued],
  by: ["key"],
  run(ctx, { subject, type, digest, until }) {
    const issuer = ctx.acting;
    requireCredentialIssuer(ctx, issuer);
    check(!equalBytes(subject, issuer), "SAME_PARTY");
    requireNotClosed(ctx, subject);
    if (until !== undefined) check(until > ctx.now, "DEADLINE_PASSED");
    const credential = ctx.newId("cred");
    ctx.put(credentials, credential, { issuer, subject, type, digest, until, status: "VALID" });
    ctx.emit(credentialIssued, { credential, issuer, subject, type, digest, until });
  },
});

export const revoke = operation({
  name: "credential.revoke",
  number: 161,
  fields: { credential: idSchema("cred") },
  who: "The credential's issuer, even after losing its role",
  rights: { staff: [], session: "never", essential: true },
  isRevocation: true,
  description: "Revoke a credential that is valid and has not expired.",
  events: [credentialRevoked],
  by: ["key"],
  run(ctx, { credential: id }) {
    const credential = ctx.require(credentials, id);
    const { issuer, subject, status, until } = credential;
    requireActing(ctx, issuer);
    check(status === "VALID", "WRONG_STATUS", { expected: "VALID" });
    if (until !== undefined) check(ctx.now <= until, "DEADLINE_PASSED");
    ctx.put(credentials, id, { ...credential, status: "REVOKED" });
    ctx.emit(credentialRevoked, { credential: id, issuer, subject });
  },
});
