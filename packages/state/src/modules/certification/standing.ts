/**
 * Read-only checks of who may act under a standard and whether a certificate is valid. Other modules use them
 * too. They compare times directly, so they are correct even if an expiry timer has not run yet.
 */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { StateView } from "../../store/keyspace.ts";
import { hasRole, requireRole } from "../identity/guards.ts";
import { participants } from "../identity/records.ts";
import {
  type Accreditation,
  accreditationHolders,
  accreditations,
  certificates,
  type Office,
  type Programme,
  type Standard,
  standards,
} from "./records.ts";

/** Returns the standard if the acting participant is its body and still has the `standards` role. */
export function requireStandardsBody(ctx: Context, id: Id<"stnd">): Standard {
  const standard = ctx.require(standards, id);
  check(equalBytes(standard.body, ctx.acting), "NOT_YOURS");
  requireRole(ctx, ctx.acting, "standards");
  return standard;
}

/** The acting participant's authority over the programme. Refuses with NOT_YOURS if it has none. */
export function requireOverseer(ctx: Context, { certifier, standard }: Programme): "certifier" | "body" {
  if (certifier !== undefined && equalBytes(certifier, ctx.acting)) return "certifier";
  requireStandardsBody(ctx, standard);
  return "body";
}

/** the accreditation's effective status at `now`. */
export function accreditationStatus({ status, until }: Accreditation, now: Nanos): Accreditation["status"] {
  const isExpired = now > until && status !== "REVOKED";
  return isExpired ? "EXPIRED" : status;
}

/** the programme's effective status at `now`. */
export function programmeStatus({ status, lapsesAt, to }: Programme, now: Nanos): Programme["status"] {
  if (status === "APPLIED") return now > lapsesAt ? "LAPSED" : status;
  const isRunning = status === "ACTIVE" || status === "SUSPENDED";
  return isRunning && now > to ? "ENDED" : status;
}

/** Laboratories need no role, only verification. */
const ROLE_BY_OFFICE = { certifier: "certifier", auditor: "auditor", lab: undefined } as const;

export function isEligibleFor(state: StateView, holder: Id<"acct">, office: Office, now: Nanos): boolean {
  const participant = state.get(participants, holder);
  const role = ROLE_BY_OFFICE[office];
  if (participant?.status !== "VERIFIED") return false;
  return role === undefined || hasRole(participant, role, now);
}

/** The accreditation under which the holder may act at `now`, if any. */
export function accreditationOf(
  state: StateView,
  key: Pick<Accreditation, "standard" | "holder" | "office">,
  now: Nanos,
): Id<"accr"> | undefined {
  const id = state.get(accreditationHolders, key);
  const record = id === undefined ? undefined : state.get(accreditations, id);
  if (record === undefined || accreditationStatus(record, now) !== "ACTIVE") return undefined;
  return isEligibleFor(state, key.holder, key.office, now) ? id : undefined;
}

/** The acting participant's accreditation for the first of `offices` it holds, or NOT_ACCREDITED. */
export function requireAccredited(
  ctx: Context,
  standard: Id<"stnd">,
  ...offices: readonly Office[]
): Id<"accr"> {
  for (const office of offices) {
    const id = accreditationOf(ctx, { standard, holder: ctx.acting, office }, ctx.now);
    if (id !== undefined) return id;
  }
  return refuse("NOT_ACCREDITED", { standard });
}

/** Whether findings made under this accreditation still count. Ordinary expiry does not affect them. */
export function isInGoodStanding(state: StateView, id: Id<"accr">): boolean {
  const record = state.get(accreditations, id);
  if (record === undefined || record.status === "REVOKED" || record.suspendedAt !== undefined) return false;
  return state.get(participants, record.holder)?.status !== "SUSPENDED";
}

export type CertificateStatus = "VALID" | "FLAGGED" | "EXPIRED" | "REVOKED";

/** the certificate's effective status at `now`. FLAGGED if its issuer is not in good standing. */
export function certificateStatus(
  state: StateView,
  id: Id<"cert">,
  now: Nanos,
): CertificateStatus | undefined {
  const record = state.get(certificates, id);
  if (record === undefined) return undefined;
  if (record.revokedBy !== undefined) return "REVOKED";
  if (record.until !== undefined && now > record.until) return "EXPIRED";
  return isInGoodStanding(state, record.accreditation) ? "VALID" : "FLAGGED";
}
