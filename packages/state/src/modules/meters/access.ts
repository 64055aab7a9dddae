/** Who may work on a unit: the owner's authorisation (MT-9) and the design's certificate (MT-10). */
import { equalBytes, type Id } from "@touchmark/core";
import { isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { serviceAuthorisations } from "../../records/meters.ts";
import { type Unit, units } from "../../records/units.ts";
import { ownMachineCertificate } from "../certification/standing.ts";
import { requireVerified } from "../identity/guards.ts";
import { holdersOf, isEndOfLife } from "../unit-lifecycle/transitions.ts";
import { servicePlanOf } from "../unit-lifecycle/usage.ts";

export const SERVICER_CODES = ["SERVICE_NOT_AUTHORISED", "SERVICE_NOT_CERTIFIED"] as const;

export function requireInService(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.require(units, id);
  check(!isEndOfLife(unit), "WRONG_STATUS", { reason: "the unit is scrapped or retired" });
  return unit;
}

/** MT-9: requires the unit's owner, or an organisation that it authorised for the unit or an assembly above it. */
export function requireAuthorised(ctx: Context, id: Id<"unit">): void {
  const { owner } = holdersOf(ctx, ctx.require(units, id));
  check(equalBytes(owner, ctx.acting) || isAuthorised(ctx, id, owner), "SERVICE_NOT_AUTHORISED", {
    unit: id,
  });
}

function isAuthorised(ctx: Context, id: Id<"unit">, owner: Id<"acct">): boolean {
  const isListed = ctx
    .get(serviceAuthorisations, id)
    ?.some(
      (it) => equalBytes(it.organisation, ctx.acting) && equalBytes(it.owner, owner) && ctx.now <= it.until,
    );
  if (isListed === true) return true;
  const { parent } = ctx.require(units, id);
  return parent !== undefined && isAuthorised(ctx, parent, owner);
}

/** MT-10: one of the certificates must be a valid pass under the standard for a machine of the sender. */
export function requireCertified(
  ctx: Context,
  standard: Id<"stnd"> | undefined,
  certificates: readonly Id<"cert">[],
): void {
  if (standard === undefined) return;
  const isCertified = certificates.some((id) => isSameId(ownMachineCertificate(ctx, id)?.standard, standard));
  check(isCertified, "SERVICE_NOT_CERTIFIED", { standard });
}

/** Returns the unit if it is in service and the acting participant may service it. */
export function requireServicer(ctx: Context, id: Id<"unit">, certificates: readonly Id<"cert">[]): Unit {
  const unit = requireInService(ctx, id);
  requireVerified(ctx, ctx.acting);
  requireAuthorised(ctx, id);
  requireCertified(ctx, servicePlanOf(ctx, id)?.standard, certificates);
  return unit;
}
