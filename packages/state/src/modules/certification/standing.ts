/**
 * Read-only checks of who may act under a standard and whether a certificate is valid. Other modules use them
 * too. They compare times directly, so they are correct even if an expiry timer has not run yet.
 */

import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { isSameId, requireActing } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { certificates } from "../../records/certificates.ts";
import {
  type Accreditation,
  accreditations,
  type Certificate,
  type Programme,
  type Standard,
  standards,
} from "../../records/certification.ts";
import { machines, type Participant, participants } from "../../records/identity.ts";
import type { StateView } from "../../store/keyspace.ts";
import { requireRole } from "../identity/guards.ts";

/** Returns the standard if the acting participant published it and still has the `standards` role. */
export function requireStandardsBody(ctx: Context, id: Id<"stnd">): Standard {
  const standard = ctx.require(standards, id);
  requireActing(ctx, standard.body);
  requireRole(ctx, ctx.acting, "standards");
  return standard;
}

/** Whether the acting participant is the programme's certifier or standards body. Refuses if neither. */
export function requireOverseer(ctx: Context, { certifier, standard }: Programme): "certifier" | "body" {
  if (isSameId(certifier, ctx.acting)) return "certifier";
  requireStandardsBody(ctx, standard);
  return "body";
}

/** the programme's status at `now`, even if the timer that ends it has not run yet. */
export function programmeStatus({ status, lapsesAt, to }: Programme, now: Nanos): Programme["status"] {
  if (status === "APPLIED") return now > lapsesAt ? "LAPSED" : status;
  const isRunning = status === "ACTIVE" || status === "SUSPENDED";
  return isRunning && now > to ? "ENDED" : status;
}

/** Whether audits and certificates issued under this accreditation still count. They do after it expires. */
export function isInGoodStanding(state: StateView, id: Id<"accr">): boolean {
  const record = state.get(accreditations, id);
  return record !== undefined && hasStanding(record, () => state.get(participants, record.holder));
}

function hasStanding({ status, suspendedAt }: Accreditation, holder: () => Participant | undefined): boolean {
  return status !== "REVOKED" && suspendedAt === undefined && holder()?.status !== "SUSPENDED";
}

export type CertificateStatus = "VALID" | "FLAGGED" | "EXPIRED" | "REVOKED";

/** the status at `now`. FLAGGED means the issuer or its accreditation is suspended or revoked. */
export function certificateStatus(
  state: StateView,
  id: Id<"cert">,
  now: Nanos,
): CertificateStatus | undefined {
  const record = state.get(certificates, id);
  if (record === undefined) return undefined;
  return endOf(record, now) ?? (isInGoodStanding(state, record.accreditation) ? "VALID" : "FLAGGED");
}

/** Like `certificateStatus`, for a light client, which has the records but no view of the state. */
export function certificateStatusOf(
  record: Certificate,
  accreditation: Accreditation,
  issuer: Participant,
  now: Nanos,
): CertificateStatus {
  return endOf(record, now) ?? (hasStanding(accreditation, () => issuer) ? "VALID" : "FLAGGED");
}

function endOf({ revokedBy, until }: Certificate, now: Nanos): "REVOKED" | "EXPIRED" | undefined {
  if (revokedBy !== undefined) return "REVOKED";
  return until !== undefined && now > until ? "EXPIRED" : undefined;
}

/** The certificate, if it is a valid pass for an active machine of the acting participant. */
export function ownMachineCertificate(ctx: Context, id: Id<"cert">): Certificate | undefined {
  const certificate = ctx.require(certificates, id);
  const { subject, verdict } = certificate;
  if (subject.kind !== "machine" || verdict !== "PASS") return undefined;
  const { owner, status } = ctx.require(machines, subject.id);
  const isValid = status === "ACTIVE" && certificateStatus(ctx, id, ctx.now) === "VALID";
  return isValid && equalBytes(owner, ctx.acting) ? certificate : undefined;
}
