/** Who may work on a unit: the owner's authorisation (MT-9) and the design's certificate (MT-10). */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, check, isSameId, requireVerified } from "@touchmark/engine";
import { servicePlanOf } from "../../../records/meters.ts";
import { holdersOf, isServicer, type Unit, units } from "../../../records/units.ts";
import { isHandedOver } from "../../../shared/digital-thread/delivery.ts";
import { isEndOfLife } from "../../../shared/digital-thread/transitions.ts";
import { ownMachineCertificate } from "../../certification/standing.ts";

export const SERVICER_CODES = ["SERVICE_NOT_AUTHORISED", "SERVICE_NOT_CERTIFIED"] as const;

export function requireInService(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.require(units, id);
  check(!isEndOfLife(unit), "WRONG_STATUS", { reason: "the unit is scrapped or retired" });
  return unit;
}

/** MT-9: requires the unit's owner, or an organisation that it authorised for the unit or an assembly above it. */
export function requireAuthorised(ctx: Context, id: Id<"unit">): void {
  const { owner } = holdersOf(ctx, ctx.require(units, id));
  const sender = { id: ctx.acting, state: ctx, now: ctx.now };
  check(equalBytes(owner, ctx.acting) || isServicer(sender, id), "SERVICE_NOT_AUTHORISED", {
    unit: id,
  });
  check(!isHandedOver(ctx, id), "SERVICE_NOT_AUTHORISED", { unit: id });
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
