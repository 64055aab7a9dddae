/**
 * Read-only checks of who may act under a standard and whether a certificate is valid. Other modules use them
 * too. They compare times directly, so they are correct even if an expiry timer has not run yet.
 */

import type { Id, Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import {
  accreditations,
  certificates,
  type Programme,
  type Standard,
  standards,
} from "../../records/certification.ts";
import { participants } from "../../records/identity.ts";
import type { StateView } from "../../store/keyspace.ts";
import { isSameId, requireActing, requireRole } from "../identity/guards.ts";

/** Returns the standard if the acting participant is its body and still has the `standards` role. */
export function requireStandardsBody(ctx: Context, id: Id<"stnd">): Standard {
  const standard = ctx.require(standards, id);
  requireActing(ctx, standard.body);
  requireRole(ctx, ctx.acting, "standards");
  return standard;
}

/** The acting participant's authority over the programme. Refuses with NOT_YOURS if it has none. */
export function requireOverseer(ctx: Context, { certifier, standard }: Programme): "certifier" | "body" {
  if (isSameId(certifier, ctx.acting)) return "certifier";
  requireStandardsBody(ctx, standard);
  return "body";
}

/** the programme's effective status at `now`. */
export function programmeStatus({ status, lapsesAt, to }: Programme, now: Nanos): Programme["status"] {
  if (status === "APPLIED") return now > lapsesAt ? "LAPSED" : status;
  const isRunning = status === "ACTIVE" || status === "SUSPENDED";
  return isRunning && now > to ? "ENDED" : status;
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
