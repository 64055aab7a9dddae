/** CO-2 to CO-6: the oracle's model of reversals. */
import { must } from "@touchmark/core";
import type { LotQuantity } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import {
  addLot,
  dropExpiredOffer,
  lotOf,
  provenanceOf,
  readOwnLot,
  removeFromLot,
  setStatus,
} from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import { releaseName } from "./parts.ts";
import { dividePieces } from "./pieces.ts";

function restore(
  ctx: OracleContext,
  batch: string,
  wanted: LotQuantity,
  reversed: bigint,
  remaining: bigint,
): void {
  const { model, acting: owner = "" } = ctx;
  const [id, quantity] = [show(wanted.lot), BigInt(wanted.quantity)];
  const input = model.series.inputs.get(`${batch} ${id}`);
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  ctx.check(quantity <= (input?.quantity ?? 0n), "QUANTITY_EXCEEDED");
  if (input === undefined) return;
  const source = lotOf(model, id);
  const isLicensed = source.version !== undefined && !model.series.partUnits.has(source.version);
  if (isLicensed || source.programme !== undefined || source.certificates.length > 0)
    ctx.check(quantity * remaining <= input.quantity * reversed, "QUANTITY_EXCEEDED");
  const { taken: positions, rest } = dividePieces(ctx, input.positions, quantity, wanted.positions);
  model.series.inputs.set(`${batch} ${id}`, { quantity: input.quantity - quantity, positions: rest });
  model.lots.set(id, { ...source, consumed: source.consumed - quantity, moved: source.moved + quantity });
  const into = addLot(ctx, quantity, { ...provenanceOf(source), owner, parents: [id], positions });
  if (source.status === "QUARANTINED" && source.owner === owner) setStatus(model, into, "QUARANTINED");
  ctx.emit("lot.restored", { lot: id, owner, into, quantity, positions });
}

export function reverse(ctx: OracleContext, op: OpOf<"batch.reverse">): void {
  const { model } = ctx;
  const [view, quantity] = [readOwnLot(ctx, show(op.lot)), BigInt(op.quantity)];
  if (view === undefined) return;
  const { batch: id, transferred, status, left, reserved } = view.lot;
  ctx.check(id !== undefined && !transferred, "WRONG_STATUS");
  if (id === undefined) return;
  const [batch, first] = [must(model.series.batches.get(id), "a batch"), lotOf(model, id)];
  ctx.check(first.owner === ctx.acting, "NOT_YOURS");
  ctx.check(new Set(op.returned.map((it) => show(it.lot))).size === op.returned.length, "DUPLICATE");
  dropExpiredOffer(ctx, view);
  if (quantity > 0n || op.returned.length === 0) {
    ctx.check(["OPEN", "BLOCKED", "QUARANTINED"].includes(status), "WRONG_STATUS");
    ctx.check(quantity > 0n, "QUANTITY_ZERO");
    ctx.check(quantity <= left - reserved, "QUANTITY_EXCEEDED");
    removeFromLot(ctx, view.id, "lost", quantity, op.positions);
  }
  for (const it of op.returned) restore(ctx, id, it, quantity, batch.remaining);
  model.series.batches.set(id, { ...batch, remaining: batch.remaining - quantity });
  if (quantity !== first.registered) return;
  for (const name of batch.serials) releaseName(ctx, name);
  const latest = [...model.series.batches].findLast(
    ([other, it]) => show(it.name) === show(batch.name) && lotOf(model, other).owner === first.owner,
  );
  if (latest?.[0] === id) releaseName(ctx, batch.name);
}
