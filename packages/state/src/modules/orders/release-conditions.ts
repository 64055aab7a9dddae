/**
 * release conditions are the evidence that lets an order settle without the buyer's confirmation.
 * Inspections, certificates and seals are checked before shipping. The buyer's seal proofs are checked after
 * delivery.
 */
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { certificates, unitCertificates } from "../../records/certification.ts";
import { jobs } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import type { Order, Terms } from "../../records/orders.ts";
import type { Seal } from "../../records/seals.ts";
import { units } from "../../records/units.ts";
import { certificateStatus } from "../certification/standing.ts";
import { isIndependent } from "../identity/guards.ts";
import { hasReceiptProof, isHeldBy, sealsOf, sealsReady } from "../unit-lifecycle/transitions.ts";

/** A reason why units cannot ship. The first three are outside the maker's control. */
export type Obstacle = "inspection" | "activation" | "suspectSeal" | "quality" | "seal" | "certificates";

const THIRD_PARTY_OBSTACLES: ReadonlySet<Obstacle> = new Set(["inspection", "activation", "suspectSeal"]);

export function shippingObstacles(ctx: Context, { terms, units: ids, status }: Order): ReadonlySet<Obstacle> {
  const found = new Set<Obstacle>();
  for (const id of ids) {
    if (status === "READY" && isWithInspector(ctx, id, terms)) found.add("inspection");
    if (terms.releaseInspection) {
      const { quality } = ctx.require(units, id);
      if (quality === "NONE") found.add("inspection");
      if (quality === "FAIL") found.add("quality");
    }
    const obstacle = sealObstacle(ctx, id, terms);
    if (obstacle !== undefined) found.add(obstacle);
  }
  if (terms.releaseCertificates && !areCertified(ctx, ids, terms)) found.add("certificates");
  return found;
}

/** An inspector that keeps a unit blocks shipping, unless it has offered the unit back. */
function isWithInspector(ctx: Context, unit: Id<"unit">, { inspector, maker }: Terms): boolean {
  const record = ctx.require(units, unit);
  const isOfferedBack = record.offer !== undefined && equalBytes(record.offer.to, maker);
  return inspector !== undefined && isHeldBy(record, inspector) && !isOfferedBack;
}

function sealObstacle(ctx: Context, unit: Id<"unit">, terms: Terms): Obstacle | undefined {
  if (sealsReady(ctx, unit, terms)) return undefined;
  const seals = sealsOf(ctx, unit);
  if (seals.some((seal) => isSuspectOrRecalled(ctx, seal, terms.maker))) return "suspectSeal";
  const awaitsInspector =
    terms.activation === "inspector" && seals.length > 0 && seals.every(({ status }) => isUsable(status));
  return awaitsInspector ? "activation" : "seal";
}

/** An independent party's suspension counts, so that an issuer's recall cannot cost the maker its bond. */
function isSuspectOrRecalled(ctx: Context, { status, suspendedBy }: Seal, maker: Id<"acct">): boolean {
  return (
    status === "SUSPECT" || (suspendedBy !== undefined && isIndependent(ctx, suspendedBy, maker, ctx.now))
  );
}

function isUsable(status: string): boolean {
  return status === "ACTIVE" || status === "BOUND";
}

/** whether shipping is blocked only for reasons outside the maker's control. */
export function isBlockedByThirdParty(obstacles: ReadonlySet<Obstacle>): boolean {
  return obstacles.size > 0 && [...obstacles].every((it) => THIRD_PARTY_OBSTACLES.has(it));
}

/** Whether the order has release conditions, all of them are met, and the buyer has received every unit. */
export function isEvidenceComplete(ctx: Context, id: Id<"ordr">, order: Order): boolean {
  const { terms, units: made, received } = order;
  const { releaseSeal, releaseInspection, releaseCertificates } = terms;
  if (!(releaseSeal || releaseInspection || releaseCertificates)) return false;
  if (received.length < made.length) return false;
  if (releaseSeal && !made.every((unit) => hasReceiptProof(ctx, unit, id))) return false;
  const obstacles = shippingObstacles(ctx, order);
  return !(obstacles.has("inspection") || obstacles.has("quality") || obstacles.has("certificates"));
}

/** Whether every unit, and every lot that their jobs used, is certified to the required standards. */
function areCertified(ctx: Context, ids: readonly Id<"unit">[], terms: Terms): boolean {
  const jobIds = distinct(ids.map((id) => ctx.require(units, id).job));
  const lotIds = distinct(jobIds.flatMap((job) => ctx.require(jobs, job).lots.map((it) => it.lot)));
  // Each certificate is read once: 256 units can come from thousands of lots with shared certificates.
  const cache = new Map<string, string | undefined>();
  const standardOf = (id: Id<"cert">) => {
    const key = bytesToKey(id);
    if (!cache.has(key)) cache.set(key, certifiedStandard(ctx, id));
    return cache.get(key);
  };
  const covers = (issued: readonly Id<"cert">[], standards: Terms["lotStandards"]) => {
    if (standards.length === 0) return true;
    const met = new Set(issued.map(standardOf));
    return standards.every((standard) => met.has(bytesToKey(standard)));
  };
  return (
    ids.every((id) => covers(ctx.get(unitCertificates, id) ?? [], terms.unitStandards)) &&
    lotIds.every((lot) => covers(ctx.require(lots, lot).certificates, terms.lotStandards))
  );
}

function distinct<T extends Uint8Array>(ids: readonly T[]): readonly T[] {
  return [...new Map(ids.map((id) => [bytesToKey(id), id])).values()];
}

/** The certificate's standard, or undefined if the certificate is not valid now. */
function certifiedStandard(ctx: Context, id: Id<"cert">): string | undefined {
  const isValid = certificateStatus(ctx, id, ctx.now) === "VALID";
  return isValid ? bytesToKey(ctx.require(certificates, id).standard) : undefined;
}
