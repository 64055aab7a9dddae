/**
 * accreditations record who may certify, audit or test under a standard.
 *
 * Findings made under a suspended or revoked accreditation stop counting, although their records do not
 * change. A suspension therefore outlasts expiry, and the standards body can still reinstate or revoke an
 * expired accreditation.
 */
import { digestSchema, type Id, Nanos } from "@touchmark/core";
import { type Context, event, fromNow, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  type Accreditation,
  accreditationHolders,
  accreditationId,
  accreditations,
  officeSchema,
  standardId,
  standards,
} from "../../records/certification.ts";
import { acct } from "../../records/identity.ts";
import {
  accreditationStatus,
  closeObject,
  isEligibleFor,
  openObject,
  requireIndependent,
  requireVerified,
} from "../identity/guards.ts";
import { requireStandardsBody } from "./standing.ts";

const grantFields = {
  standard: standardId,
  holder: acct,
  office: officeSchema,
  until: Nanos.schema,
} as const;
const accreditationGranted = event("accreditation.granted", 210, {
  accreditation: accreditationId,
  ...grantFields,
});
const accreditationSuspended = event("accreditation.suspended", 211, {
  accreditation: accreditationId,
  reason: digestSchema,
});
const accreditationReinstated = event("accreditation.reinstated", 212, { accreditation: accreditationId });
const accreditationRevoked = event("accreditation.revoked", 213, {
  accreditation: accreditationId,
  reason: digestSchema,
});
const accreditationExpired = event("accreditation.expired", 214, { accreditation: accreditationId });

export const accreditationExpires = timer({
  name: "accreditation.expires",
  number: 200,
  fields: { accreditation: accreditationId },
  guard: "Mark an active or suspended accreditation as expired. A suspension stays on record.",
  events: [accreditationExpired],
  run(ctx, { accreditation: id }) {
    expire(ctx, id, ctx.require(accreditations, id));
  },
});

function expire(ctx: Context, id: Id<"accr">, record: Accreditation): void {
  ctx.put(accreditations, id, { ...record, status: "EXPIRED" });
  closeObject(ctx, ctx.require(standards, record.standard).body);
  ctx.emit(accreditationExpired, { accreditation: id });
}

export const grant = operation({
  name: "accreditation.grant",
  number: 210,
  fields: grantFields,
  who: "The standard's body",
  guard:
    "Accredit a certifier, auditor or laboratory for at most accreditationMax. The holder must be verified, independent of you, have the matching role and not already hold this accreditation.",
  codes: ["STANDARD_NOT_CURRENT"],
  events: [accreditationGranted, accreditationExpired],
  objects: (fields) => [fields.standard],
  since: 1,
  run(ctx, { standard: id, holder, office, until }) {
    const standard = requireStandardsBody(ctx, id);
    // Superseded standards are allowed, because their programmes keep running and need auditors.
    check(standard.status !== "WITHDRAWN", "STANDARD_NOT_CURRENT");
    requireVerified(ctx, holder);
    check(isEligibleFor(ctx, holder, office, ctx.now), "ROLE_MISSING");
    requireIndependent(ctx, ctx.acting, holder);
    check(!isAlreadyAccredited(ctx, { standard: id, holder, office }), "DUPLICATE");
    check(until <= fromNow(ctx, "accreditationMax"), "DEADLINE_OUT_OF_BOUNDS");
    openObject(ctx, ctx.acting);
    const accreditation = ctx.newId("accr");
    const record = { standard: id, holder, office, until, suspendedAt: undefined, status: "ACTIVE" } as const;
    ctx.put(accreditations, accreditation, record);
    ctx.put(accreditationHolders, { standard: id, holder, office }, accreditation);
    ctx.setTimer(accreditationExpires, until, { accreditation });
    ctx.emit(accreditationGranted, { accreditation, standard: id, holder, office, until });
  },
});

type HolderKey = Pick<Accreditation, "standard" | "holder" | "office">;

/** A suspended accreditation counts too, since granting a second one would bypass the suspension. */
function isAlreadyAccredited(ctx: Context, key: HolderKey): boolean {
  const id = ctx.get(accreditationHolders, key);
  if (id === undefined) return false;
  const record = ctx.require(accreditations, id);
  if (!isLive(record)) return false;
  if (ctx.now <= record.until) return true;
  // It has expired, but its timer is deferred to a later block (L-11). Expire it now, before it is replaced.
  ctx.cancelTimer(accreditationExpires, record.until, { accreditation: id });
  expire(ctx, id, record);
  return false;
}

function isLive({ status }: Accreditation): boolean {
  return status === "ACTIVE" || status === "SUSPENDED";
}

/** Returns the accreditation if the acting participant is the body of its standard. */
function requireGrantedAccreditation(ctx: Context, id: Id<"accr">): Accreditation {
  const record = ctx.require(accreditations, id);
  requireStandardsBody(ctx, record.standard);
  return record;
}

export const suspend = operation({
  name: "accreditation.suspend",
  number: 211,
  fields: { accreditation: accreditationId, reason: digestSchema },
  who: "The standard's body",
  guard: "Suspend an active accreditation. Certificates issued under it are flagged.",
  events: [accreditationSuspended],
  objects: (fields) => [fields.accreditation],
  since: 1,
  run(ctx, { accreditation: id, reason }) {
    const record = requireGrantedAccreditation(ctx, id);
    check(accreditationStatus(record, ctx.now) === "ACTIVE", "WRONG_STATUS");
    ctx.put(accreditations, id, { ...record, suspendedAt: ctx.now, status: "SUSPENDED" });
    ctx.emit(accreditationSuspended, { accreditation: id, reason });
  },
});

export const reinstate = operation({
  name: "accreditation.reinstate",
  number: 212,
  fields: { accreditation: accreditationId },
  who: "The standard's body",
  guard:
    "Lift the suspension of an accreditation. If it has expired in the meantime, it stays expired but its certificates are no longer flagged.",
  events: [accreditationReinstated],
  objects: (fields) => [fields.accreditation],
  since: 1,
  run(ctx, { accreditation: id }) {
    const record = requireGrantedAccreditation(ctx, id);
    check(record.status !== "REVOKED" && record.suspendedAt !== undefined, "WRONG_STATUS");
    // If it has expired and the timer is still pending, the timer will mark it EXPIRED.
    const status = record.status === "SUSPENDED" ? "ACTIVE" : record.status;
    ctx.put(accreditations, id, { ...record, suspendedAt: undefined, status });
    ctx.emit(accreditationReinstated, { accreditation: id });
  },
});

export const revoke = operation({
  name: "accreditation.revoke",
  number: 213,
  fields: { accreditation: accreditationId, reason: digestSchema },
  who: "The standard's body",
  guard:
    "Revoke an accreditation permanently, even if it has expired. Certificates issued under it are flagged.",
  events: [accreditationRevoked],
  objects: (fields) => [fields.accreditation],
  since: 1,
  run(ctx, { accreditation: id, reason }) {
    const record = requireGrantedAccreditation(ctx, id);
    check(record.status !== "REVOKED", "WRONG_STATUS");
    if (isLive(record)) {
      ctx.cancelTimer(accreditationExpires, record.until, { accreditation: id });
      closeObject(ctx, ctx.acting);
    }
    ctx.put(accreditations, id, { ...record, status: "REVOKED" });
    ctx.emit(accreditationRevoked, { accreditation: id, reason });
  },
});
