/** CO-2 to CO-10: the oracle's model of reversals, and of amendments to batches. */
import { must } from "@touchmark/core";
import { unitePositions } from "../../../../src/modules/lot-lifecycle/positions.ts";
import type { LotQuantity } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import { addLot, lotOf, provenanceOf, readOwnLot, removeFromLot, setStatus } from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import { releaseName } from "./parts.ts";
import { dividePieces } from "./pieces.ts";
import { lowerReceipt } from "./purchases.ts";

function restore(
  ctx: OracleContext,
  batch: string,
  wanted: LotQuantity,
  reversed: bigint,
  remaining: bigint,
  job?: string,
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
  model.series.inputs.set(`${batch} ${id}`, {
    ...input,
    quantity: input.quantity - quantity,
    positions: rest,
  });
  model.lots.set(id, { ...source, consumed: source.consumed - quantity, moved: source.moved + quantity });
  const certificates = source.certificates.filter((it) => input.certificates.includes(it));
  const into = addLot(ctx, quantity, {
    ...provenanceOf(source),
    owner,
    parents: [id],
    positions,
    certificates,
  });
  if (source.status === "QUARANTINED" && source.owner === owner) setStatus(model, into, "QUARANTINED");
  ctx.emit("lot.restored", { lot: id, owner, into, job, quantity, positions });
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
  if (quantity > 0n || op.returned.length === 0) {
    ctx.check(["OPEN", "BLOCKED", "QUARANTINED"].includes(status), "WRONG_STATUS");
    ctx.check(quantity > 0n, "QUANTITY_ZERO");
    ctx.check(quantity <= left - reserved, "QUANTITY_EXCEEDED");
    removeFromLot(ctx, view.id, "reversed", quantity, op.positions);
  }
  for (const it of op.returned) restore(ctx, id, it, quantity, batch.remaining);
  model.series.batches.set(id, { ...batch, remaining: batch.remaining - quantity });
  if (batch.receipt !== undefined) lowerReceipt(ctx, batch.receipt.purchase, batch.receipt.line, quantity);
  if (quantity !== first.registered) return;
  for (const name of batch.serials) releaseName(ctx, name);
  const latest = [...model.series.batches].findLast(
    ([other, it]) => show(it.name) === show(batch.name) && lotOf(model, other).owner === first.owner,
  );
  if (latest?.[0] === id) releaseName(ctx, batch.name);
}

function afterFailures({ model, acting }: OracleContext, named: string): string {
  let id = named;
  // The map has the failures in their order.
  for (const [key, failed] of model.series.failedSplits) {
    const { owner } = lotOf(model, failed);
    if (key === `${acting} ${id}` && owner === acting) id = failed;
  }
  return id;
}

export function amend(ctx: OracleContext, op: OpOf<"job.amend">): void {
  const { inputs } = ctx.model.series;
  const [job, output, changes] = [show(op.job), show(op.batch ?? op.job), [...op.added, ...op.returned]];
  ctx.check(changes.length > 0 && changes.every((it) => it.quantity > 0), "QUANTITY_ZERO");
  ctx.check(new Set(changes.map((it) => show(it.lot))).size === changes.length, "DUPLICATE");
  const seen = new Set(op.returned.map((it) => show(it.lot)));
  for (const it of op.added) {
    const view = readOwnLot(ctx, show(it.lot));
    if (view === undefined) return;
    const [{ registered, owner }, id] = [view.lot, afterFailures(ctx, view.id)];
    const { left, reserved } = lotOf(ctx.model, id);
    ctx.check(!seen.has(id), "DUPLICATE");
    seen.add(id);
    ctx.check(!ctx.model.series.outside.has(`${owner} ${view.id}`), "WRONG_STATUS");
    const quantity = it.quantity < left ? BigInt(it.quantity) : left;
    ctx.check(it.quantity <= registered && quantity <= left - reserved, "QUANTITY_EXCEEDED");
    const positions = quantity > 0n ? removeFromLot(ctx, id, "consumed", quantity, it.positions) : undefined;
    ctx.emit("lot.consumed", { lot: id, owner, quantity, job, positions });
    if (quantity === 0n) continue;
    const earlier = inputs.get(`${output} ${id}`);
    inputs.set(`${output} ${id}`, {
      certificates: (earlier?.quantity ? earlier : lotOf(ctx.model, id)).certificates,
      quantity: (earlier?.quantity ?? 0n) + quantity,
      positions: positions && unitePositions(earlier?.positions ?? [], positions),
    });
  }
  // No share limits an amendment.
  for (const it of op.returned) restore(ctx, output, it, 1n, 1n, job);
}
