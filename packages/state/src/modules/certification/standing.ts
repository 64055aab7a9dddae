/**
 * The status of programmes and certificates. Passports load these functions, so they must not import the refusals.
 * They compare times directly, so they are correct even if an expiry timer has not run yet.
 */

import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, machines, type Participant, participants, type StateView } from "@touchmark/engine";
import { certificates } from "../../records/certificates.ts";
import {
  type Accreditation,
  accreditations,
  type Certificate,
  type Programme,
} from "../../records/certification.ts";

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
