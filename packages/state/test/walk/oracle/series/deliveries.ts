/** OP-3, OP-5, OP-6: the oracle's model of the goods that outside customers have. */
import type { LotQuantity } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import {
  addLot,
  lotOf,
  provenanceOf,
  readOpenLot,
  removeFromLot,
  setStatus,
  splitOff,
} from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import { useName } from "./parts.ts";
import { dividePieces } from "./pieces.ts";

export function sendOutside(ctx: OracleContext, op: OpOf<"delivery.send">): void {
  const { model } = ctx;
  useName(ctx, ["delivery", op.reference], "REFERENCE_USED");
  for (const item of op.items) {
    const [view, quantity] = [readOpenLot(ctx, show(item.lot)), BigInt(item.quantity)];
    if (view === undefined) return;
    ctx.check(quantity > 0n, "QUANTITY_ZERO");
    ctx.check(quantity <= view.lot.left - view.lot.reserved, "QUANTITY_EXCEEDED");
    const lot = splitOff(ctx, view.id, quantity, item.positions);
    const positions = removeFromLot(ctx, lot, "moved", quantity);
    model.lots.set(lot, { ...lotOf(model, lot), transferred: true });
    model.series.outside.set(`${ctx.acting} ${lot}`, { quantity, positions });
  }
}

/** Returns the new lot. Undefined unless the acting participant has delivered this lot outside. */
export function bringBack(ctx: OracleContext, item: LotQuantity): string | undefined {
  const [{ model }, id, quantity] = [ctx, show(item.lot), BigInt(item.quantity)];
  const outside = model.series.outside.get(`${ctx.acting} ${id}`);
  if (outside === undefined) return undefined;
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  ctx.check(quantity <= outside.quantity, "QUANTITY_EXCEEDED");
  const { taken: positions, rest } = dividePieces(ctx, outside.positions, quantity, item.positions);
  model.series.outside.set(`${ctx.acting} ${id}`, { quantity: outside.quantity - quantity, positions: rest });
  const lot = lotOf(model, id);
  const part = addLot(ctx, quantity, {
    ...provenanceOf(lot),
    owner: lot.owner,
    parents: [id],
    positions,
  });
  ctx.newId("rcll");
  setStatus(model, part, "QUARANTINED");
  ctx.emit("lot.split", { lot: id, owner: lot.owner, part, quantity, positions });
  return part;
}

export function takeBackOutside(ctx: OracleContext, op: OpOf<"delivery.takeBack">): void {
  for (const item of op.items) ctx.check(bringBack(ctx, item) !== undefined, "NOT_FOUND");
}
