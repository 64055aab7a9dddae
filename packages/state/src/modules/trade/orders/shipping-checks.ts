/** the inspections, seals, certificates and parts that an order's units need before they can ship. */

import { bytesToKey, type Id } from "@touchmark/core";
import { type Context, distinctIds } from "@touchmark/engine";
import { certificates } from "../../../records/certificates.ts";
import { unitCertificates } from "../../../records/certification.ts";
import { jobs } from "../../../records/fabrication.ts";
import { lots } from "../../../records/materials.ts";
import type { Order, Terms } from "../../../records/orders.ts";
import { units } from "../../../records/units.ts";
import { sealsReady } from "../../../shared/digital-thread/transitions.ts";
import { certificateStatus } from "../../certification/standing.ts";
import { lacksParts } from "./sub-orders.ts";

/** The checks before shipping only read, so a node can also apply them outside a block. */
type Reader = Pick<Context, "get" | "require" | "now">;

/** a reason why units cannot ship. */
export type Obstacle = "inspection" | "quality" | "seal" | "certificates" | "parts";

export function shippingObstacles(ctx: Reader, order: Order): ReadonlySet<Obstacle> {
  const { terms, units: ids } = order;
  const found = new Set<Obstacle>(lacksParts(ctx, order) ? ["parts"] : []);
  for (const id of ids) {
    if (terms.requiresInspection) {
      const { quality } = ctx.require(units, id);
      if (quality === "NONE") found.add("inspection");
      if (quality === "FAIL") found.add("quality");
    }
    if (!sealsReady(ctx, id, terms)) found.add("seal");
  }
  if (!areCertified(ctx, ids, terms)) found.add("certificates");
  return found;
}

/** Whether every unit, and every lot that their jobs used, is certified to the required standards. */
function areCertified(ctx: Reader, ids: readonly Id<"unit">[], terms: Terms): boolean {
  if (terms.lotStandards.length + terms.unitStandards.length === 0) return true;
  const jobIds = distinctIds(ids.map((id) => ctx.require(units, id).job));
  const inputs = jobIds.map((job) => ctx.require(jobs, job).lots);
  // A job that consumed nothing would meet every standard.
  if (terms.lotStandards.length > 0 && inputs.some((all) => all.every((it) => it.consumed === undefined))) {
    return false;
  }
  const lotIds = distinctIds(inputs.flat().map((it) => it.lot));
  // Cache the lookups: an order's units can come from thousands of lots that share certificates.
  const cache = new Map<string, string | undefined>();
  const standardOf = (id: Id<"cert">) => {
    const key = bytesToKey(id);
    if (!cache.has(key)) {
      cache.set(key, isValid(ctx, id) ? bytesToKey(ctx.require(certificates, id).standard) : undefined);
    }
    return cache.get(key);
  };
  const covers = (issued: readonly Id<"cert">[], required: Terms["lotStandards"]) => {
    if (required.length === 0) return true;
    const met = new Set(issued.map(standardOf));
    return required.every((standard) => met.has(bytesToKey(standard)));
  };
  return (
    ids.every((id) => covers(ctx.get(unitCertificates, id) ?? [], terms.unitStandards)) &&
    lotIds.every((lot) => covers(ctx.require(lots, lot).certificates, terms.lotStandards))
  );
}

function isValid(ctx: Reader, id: Id<"cert">): boolean {
  return certificateStatus(ctx, id, ctx.now) === "VALID";
}
