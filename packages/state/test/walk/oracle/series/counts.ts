/** CO-14 to CO-16: the oracle's model of restored write-offs and stock counts. */
import { must, Nanos, Quantity, toId, ZERO_DIGEST } from "@touchmark/core";
import type { Positions } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import type { ModelLot, OracleContext } from "../model.ts";
import { addLot, hasFailed, lotOf, provenanceOf, readOwnLot, setStatus, writeOff } from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import { importRows, putInQuarantine } from "./batches.ts";
import { dividePieces } from "./pieces.ts";

function surplusKey({ model }: OracleContext, id: string): string {
  const { owner, batch = id } = lotOf(model, id);
  return `${owner} ${batch}`;
}

function countSurplus(ctx: OracleContext, id: string): void {
  const [{ surpluses }, key] = [ctx.model.series, surplusKey(ctx, id)];
  surpluses.set(key, (surpluses.get(key) ?? 0) + 1);
}

function restore(ctx: OracleContext, id: string, quantity: bigint, named?: Positions): void {
  const { model, acting: owner = "" } = ctx;
  const [source, key] = [lotOf(model, id), `${owner} ${id}`];
  const lost = model.series.writeOffs.get(key);
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  ctx.check(quantity <= (lost?.quantity ?? 0n), "QUANTITY_EXCEEDED");
  if (lost === undefined) return;
  const { taken: positions, rest } = dividePieces(ctx, lost.positions, quantity, named);
  if (quantity === lost.quantity) model.series.writeOffs.delete(key);
  else model.series.writeOffs.set(key, { ...lost, quantity: lost.quantity - quantity, positions: rest });
  model.lots.set(id, { ...source, lost: source.lost - quantity, moved: source.moved + quantity });
  const certificates = source.certificates.filter((it) => lost.certificates.includes(it));
  const into = addLot(ctx, quantity, {
    ...provenanceOf(source),
    owner,
    parents: [id],
    positions,
    certificates,
  });
  if (lost.wasQuarantined || source.status === "QUARANTINED") setStatus(model, into, "QUARANTINED");
  countSurplus(ctx, id);
  ctx.emit("lot.restored", { lot: id, owner, into, quantity, positions, wasLost: true });
}

export function restoreLot(ctx: OracleContext, op: OpOf<"lot.restore">): void {
  const view = readOwnLot(ctx, show(op.lot));
  if (view === undefined) return;
  restore(ctx, view.id, BigInt(op.quantity), op.positions);
}

function addFound(ctx: OracleContext, op: OpOf<"lot.count">, counted: ModelLot, quantity: bigint): string {
  const { owner, version, unit, producedAt, bestBefore } = counted;
  if (version === undefined) {
    const fields = {
      owner,
      class: counted.class,
      unit,
      programme: undefined,
      producedAt,
      bestBefore,
      digest: show(ZERO_DIGEST),
    };
    const lot = addLot(ctx, quantity, {
      ...fields,
      producers: [owner],
      suppliers: [],
      parents: [],
      certificates: [],
    });
    ctx.emit("lot.registered", { lot, quantity, ...fields });
    return lot;
  }
  const { partUnits, mappings } = ctx.model.series;
  const part = (partUnits.has(version) && mappings.get(`${owner} ${version}`)) || version;
  const row = {
    ...op,
    ...{ pieces: undefined, reference: undefined, supplier: undefined, isQuarantined: false },
    version: toId("vers", Buffer.from(part, "hex")),
    number: op.number ?? "",
    quantity: Quantity.of(Number(quantity)),
    producedAt: Nanos.of(producedAt),
    bestBefore: bestBefore === undefined ? undefined : Nanos.of(bestBefore),
  };
  importRows(ctx, { kind: "lot.import", rows: [row] });
  // A map keeps the order in which its lots were created.
  return must([...ctx.model.lots.keys()].at(-1), "the found lot");
}

export function countLot(ctx: OracleContext, op: OpOf<"lot.count">): void {
  const [{ model }, view] = [ctx, readOwnLot(ctx, show(op.lot))];
  if (view === undefined) return;
  const { id, lot } = view;
  ctx.check(["OPEN", "BLOCKED", "QUARANTINED", "EXHAUSTED"].includes(lot.status), "WRONG_STATUS");
  ctx.check(!model.series.outside.has(`${lot.owner} ${id}`), "WRONG_STATUS");
  ctx.check(BigInt(op.recorded) === lot.left, "TERMS_CHANGED");
  ctx.check(op.quantity >= lot.reserved, "QUANTITY_EXCEEDED");
  const surplus = BigInt(op.quantity) - lot.left;
  const { quantity: lost = 0n, wasQuarantined = false } =
    model.series.writeOffs.get(`${lot.owner} ${id}`) ?? {};
  const known = model.series.surpluses.get(surplusKey(ctx, id)) ?? 0;
  ctx.check(surplus <= 0n || (op.surpluses ?? 0) === known, "TERMS_CHANGED");
  if (surplus < 0n) writeOff(ctx, id, -surplus);
  if (surplus > 0n && lost > 0n) restore(ctx, id, surplus < lost ? surplus : lost);
  if (surplus <= lost) return;
  const into = addFound(ctx, op, lot, surplus - lost);
  countSurplus(ctx, id);
  ctx.emit("lot.found", { lot: id, owner: lot.owner, into, quantity: surplus - lost });
  const hasMoved = model.series.failedSplits.has(`${lot.owner} ${id}`);
  if (hasMoved || wasQuarantined || lot.status === "QUARANTINED" || hasFailed(model, id))
    putInQuarantine(ctx, into);
}
