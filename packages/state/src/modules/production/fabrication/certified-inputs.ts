/** U-21: the only source of the material certificates in a passport. Only consumption adds to it. */
import { bytesToKey, Quantity } from "@touchmark/core";
import { type Context, includesId } from "@touchmark/engine";
import { designVersions, unitOfVersion } from "../../../records/designs.ts";
import {
  CERTIFIED_INPUTS_MAX,
  certifiedInputs,
  type Job,
  type LotQuantities,
  type OutputKey,
} from "../../../records/fabrication.ts";
import { lots } from "../../../records/materials.ts";
import { addQuantities, ZERO } from "../../../shared/stock/stock.ts";
import { certificateStatus } from "../../certification/standing.ts";
import type { Output } from "./output.ts";

/** A certificate counts only if it was valid each time that the output consumed its lot. */
export function recordCertifiedInputs(ctx: Context, job: Job, key: OutputKey, made: Output): void {
  if (job.passport !== "detailed") return;
  const { output = ZERO, inputs = [] } = ctx.get(certifiedInputs, key) ?? {};
  // The order is that of consumption, so it is deterministic.
  const byLot = new Map(inputs.map((it) => [bytesToKey(it.lot), it]));
  for (const { lot, quantity } of made.consumed) {
    const earlier = byLot.get(bytesToKey(lot));
    if (earlier === undefined && byLot.size === CERTIFIED_INPUTS_MAX) continue;
    const { certificates: issued } = earlier ?? ctx.require(lots, lot);
    const certificates = issued.filter((it) => certificateStatus(ctx, it, ctx.now) === "VALID");
    const total = addQuantities(earlier?.quantity ?? ZERO, quantity);
    if (certificates.length > 0) byLot.set(bytesToKey(lot), { lot, certificates, quantity: total });
  }
  ctx.put(certifiedInputs, key, {
    per: unitOfVersion(ctx.require(designVersions, job.version)),
    output: addQuantities(output, Quantity.of(made.quantity + made.scrap)),
    inputs: [...byLot.values()],
  });
}

/** CO-10: a reversal needs no such step, because it returns at most the reversed output's share (CO-4). */
export function dropCertifiedInputs(ctx: Context, key: OutputKey, returned: LotQuantities): void {
  const record = ctx.get(certifiedInputs, key);
  const ids = returned.map((it) => it.lot);
  if (record !== undefined) {
    ctx.put(certifiedInputs, key, {
      ...record,
      inputs: record.inputs.filter((it) => !includesId(ids, it.lot)),
    });
  }
}
