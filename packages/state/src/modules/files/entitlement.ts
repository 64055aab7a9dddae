/** F-6: decides whether the acting participant may have a file's key. */

import { equalBytes, type Id } from "@touchmark/core";
import { isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import type { RefusalCode } from "../../records/all.ts";
import { contests, designVersions } from "../../records/designs.ts";
import {
  type AccessReason,
  type FileRecord,
  fileOwner,
  fileRequests,
  hasFileGrant,
} from "../../records/files.ts";
import { licences } from "../../records/licences.ts";
import { currentArbiter, orders } from "../../records/orders.ts";
import { ownMachineCertificate } from "../certification/standing.ts";
import { requireRole } from "../identity/guards.ts";
import { isLicenceFree } from "../licences/module.ts";

export const ENTITLEMENT_CODES: readonly RefusalCode[] = [
  "NOT_ENTITLED",
  "RESTRICTION_UNMET",
  "RECIPIENT_MISMATCH",
];

interface Access {
  readonly file: Id<"file">;
  readonly reason: AccessReason;
  readonly recipient: Uint8Array;
}

export function requireEntitled(ctx: Context, file: FileRecord, access: Access): void {
  const { reason } = access;
  // A machine's key is kept on an exposed host, so it does not open its owner's own or granted files.
  check(ctx.via !== "machine" || reason.kind === "licence", "NOT_PERMITTED");
  check(isEntitled(ctx, file, access), "NOT_ENTITLED", { reason: reason.kind });
  if (reason.kind === "licence") requireRestrictionMet(ctx, file, reason, access.recipient);
  else if (reason.kind !== "owner" && reason.kind !== "grant") requireRole(ctx, ctx.acting, "arbiter");
}

function isEntitled(ctx: Context, file: FileRecord, { file: id, reason }: Access): boolean {
  switch (reason.kind) {
    case "owner":
      return equalBytes(fileOwner(ctx, file), ctx.acting);
    case "grant":
      return hasFileGrant(ctx, id, ctx.acting);
    case "licence":
      return holdsLicence(ctx, file, reason.licence);
    case "dispute":
      return arbitratesDispute(ctx, file, reason.order);
    case "contest": {
      const contest = ctx.get(contests, reason.version);
      const isOpen = contest !== undefined && ctx.now <= contest.until;
      return (
        isOpen && isSameId(file.attachedTo?.id, reason.version) && equalBytes(contest.arbiter, ctx.acting)
      );
    }
    case "challenge": {
      const request = ctx.require(fileRequests, reason.request);
      const isOpen = request.status === "CHALLENGED" && ctx.now <= request.statusAt;
      return isOpen && equalBytes(request.file, id) && isSameId(request.challenge?.arbiter, ctx.acting);
    }
  }
}

function holdsLicence(ctx: Context, { attachedTo }: FileRecord, id: Id<"licn">): boolean {
  const { grantee, subject, machine, status, until } = ctx.require(licences, id);
  const isActive = status === "ACTIVE" && ctx.now <= until;
  const isOtherMachine =
    machine !== undefined && ctx.machine !== undefined && !equalBytes(machine, ctx.machine);
  return (
    isActive && !isOtherMachine && equalBytes(grantee, ctx.acting) && isSameId(attachedTo?.id, subject.id)
  );
}

/**
 * Buyer and maker choose their arbiter and can provoke a dispute. The arbiter therefore gets a design only if
 * the maker was licensed to make it, and a kit's settings only if units were made with the kit.
 */
function arbitratesDispute(ctx: Context, { attachedTo }: FileRecord, id: Id<"ordr">): boolean {
  const order = ctx.require(orders, id);
  const { terms, status, until, licence, units } = order;
  const isOpen = status === "DISPUTED" && until !== undefined && ctx.now <= until;
  if (!isOpen || !equalBytes(currentArbiter(order), ctx.acting)) return false;
  if (attachedTo?.kind === "kit") return isSameId(terms.kit, attachedTo.id) && units.length > 0;
  const isLicensed =
    licence !== undefined || units.length > 0 || isLicenceFree(ctx.require(designVersions, terms.version));
  return isLicensed && isSameId(attachedTo?.id, terms.version);
}

function requireRestrictionMet(
  ctx: Context,
  { restriction }: FileRecord,
  reason: Extract<AccessReason, { kind: "licence" }>,
  recipient: Uint8Array,
): void {
  if (restriction === undefined) return;
  const { standard } = restriction;
  const certificate = reason.certificate && ownMachineCertificate(ctx, reason.certificate);
  const licensedMachine = ctx.require(licences, reason.licence).machine;
  check(
    certificate !== undefined &&
      equalBytes(certificate.standard, standard) &&
      (licensedMachine === undefined || equalBytes(licensedMachine, certificate.subject.id)),
    "RESTRICTION_UNMET",
    { standard },
  );
  // The maker can replace a machine's signing key with its own, but only a certifier can name this key.
  if (restriction.kind === "machine")
    check(isSameId(certificate.encryptionKey, recipient), "RECIPIENT_MISMATCH");
}
