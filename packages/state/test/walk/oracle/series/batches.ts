/** BA-1 to BA-7, PC-4: the oracle's model of batches. */
import type { Pieces, SerialPattern } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import type { LotQuantity, ModelJob, OracleContext } from "../model.ts";
import {
  checkOutput,
  checkReservations,
  currentCharges,
  lotQuantities,
  recordOutput,
  reserve,
  sumOf,
} from "../modules/jobs.ts";
import { addLot, readOpenLot, readOwnLot, removeFromLot, setStatus } from "../modules/lots.ts";
import { checkDebit, createHold, type OpOf } from "../modules/payments.ts";
import { checkCapacity } from "../modules/programmes.ts";
import { checkMaterials } from "./mass-balance.ts";
import { hasConsent, releaseName, unitOf, useName } from "./parts.ts";
import { dividePieces, unitIdOf } from "./pieces.ts";

const PIECES_MAX = 65_536;
const DESIGN_PIECES_MAX = 10_000_000;
const NO_DIGEST = "00".repeat(32);

interface NewBatch {
  readonly number: string;
  readonly quantity: number;
  readonly bestBefore: bigint | undefined;
  readonly pieces?: Pieces | undefined;
  readonly programme?: Uint8Array | undefined;
  readonly producedAt?: bigint | undefined;
}

/** PC-7: remembers each number, where the ledger uses pages of ranges. */
function useSerials(ctx: OracleContext, version: string, pattern: SerialPattern, count: number) {
  const { prefix, start, digits, suffix } = pattern;
  const last = `${prefix}${`${start + count - 1}`.padStart(digits, "0")}${suffix}`;
  const [, before, after] = /^(.*?)\d{1,15}(\D*)$/s.exec(last) ?? [];
  ctx.check(before === prefix && after === suffix, "PIECES_MISMATCH");
  const names = Array.from({ length: count }, (_, at) => [
    "serial",
    version,
    prefix,
    `${start + at}`,
    suffix,
  ]);
  for (const name of names) useName(ctx, name, "DUPLICATE");
  return names;
}

export function addBatch(
  ctx: OracleContext,
  version: string,
  job: string | undefined,
  batch: NewBatch,
): string {
  const { model, now, acting: owner = "" } = ctx;
  const { quantity, pieces, bestBefore, producedAt = now } = batch;
  const programme = batch.programme && show(batch.programme);
  const goods = {
    class: model.programmes.get(programme ?? "")?.class ?? "batch",
    unit: unitOf(model, version),
  };
  ctx.check(quantity > 0, "QUANTITY_ZERO");
  ctx.check(
    producedAt <= now && (bestBefore === undefined || producedAt < bestBefore),
    "DEADLINE_OUT_OF_BOUNDS",
  );
  ctx.check(pieces === undefined || quantity <= PIECES_MAX, "QUANTITY_EXCEEDED");
  ctx.check(pieces === undefined || goods.unit === "pcs", "WRONG_STATUS");
  if (programme !== undefined) checkCapacity(ctx, programme, goods, BigInt(quantity))?.();
  const serials =
    pieces?.serials.kind === "pattern" && quantity <= PIECES_MAX
      ? useSerials(ctx, version, pieces.serials, quantity)
      : [];
  const name = ["batch", version, batch.number];
  // BA-1: production can continue the number of an import.
  if (job === undefined || model.jobs.get(job)?.isImport) releaseName(ctx, name);
  const id = ctx.newId("lot");
  const provenance = {
    ...{ ...goods, owner, programme, producedAt, bestBefore, version },
    producers: [owner],
    suppliers: model.namingConsents.get(owner) ? [owner] : [],
    parents: [],
    certificates: [],
    digest: NO_DIGEST,
    batch: id,
    positions: pieces && [{ first: 0, last: quantity - 1 }],
  };
  model.series.batches.set(id, {
    verdict: "NONE",
    job,
    seed: pieces?.seed,
    remaining: BigInt(quantity),
    name,
    serials,
  });
  return addLot(ctx, BigInt(quantity), provenance, id);
}

type DeclaredBatch = Extract<OpOf<"job.declare">["output"], { kind: "batch" }>;

export function produce(ctx: OracleContext, { batch, ...op }: OpOf<"job.produce">): void {
  if (batch !== undefined) makeBatch(ctx, show(op.job), { ...op, ...batch });
}

function makeBatch(
  ctx: OracleContext,
  id: string,
  op: NewBatch & Pick<OpOf<"job.produce">, "scrap" | "consumed" | "deviation">,
): void {
  const job = ctx.model.jobs.get(id);
  ctx.check(job !== undefined, "NOT_FOUND");
  if (job === undefined) return;
  const output = { made: BigInt(op.quantity), scrap: BigInt(op.scrap), consumed: lotQuantities(op.consumed) };
  ctx.check(job.type === "stock", "WRONG_STATUS");
  useName(ctx, ["batch", job.version, op.number], "DUPLICATE");
  checkOutput(ctx, job, output, op.deviation);
  ctx.check(op.deviation === undefined || op.programme === undefined, "DEVIATION_REFUSED");
  const inputs = output.consumed.map(({ lot }) => [lot, ctx.model.lots.get(lot)] as const);
  recordOutput(ctx, id, job, output);
  const batch = addBatch(ctx, job.version, id, op);
  for (const [lot, before] of inputs) {
    const after = ctx.model.lots.get(lot);
    if (before === undefined || after === undefined) continue;
    const positions = dividePieces(ctx, before.positions, after.left, after.positions).rest;
    ctx.model.series.inputs.set(`${batch} ${lot}`, {
      quantity: before.left - after.left,
      positions,
      certificates: before.certificates,
    });
  }
}

type Terms = Pick<DeclaredBatch, "version" | "licence" | "maxPerUnit" | "quantity" | "deviation">;

/** BA-3: opens a stock job without a machine, and holds its royalties. */
function openJob(ctx: OracleContext, terms: Terms, lots: readonly LotQuantity[]) {
  const { model, acting: maker = "" } = ctx;
  const [version, quantity] = [show(terms.version), BigInt(terms.quantity)];
  const charges = currentCharges(model, version, undefined);
  ctx.check(charges !== undefined, "NOT_FOUND");
  if (charges === undefined) return undefined;
  const [id, price, { currency }] = [ctx.newId("job"), sumOf(charges.table), charges];
  if (model.series.partUnits.has(version))
    ctx.check(hasConsent(ctx, version) || terms.licence !== undefined, "LICENCE_MISMATCH");
  else ctx.check(quantity <= DESIGN_PIECES_MAX, "QUANTITY_EXCEEDED");
  ctx.check(price <= (terms.maxPerUnit ?? price), "TERMS_CHANGED");
  if (terms.deviation === undefined) checkMaterials(ctx, version, lots);
  checkReservations(ctx, lots);
  for (const it of lots) reserve(ctx, it);
  const left = price * quantity;
  if (left > 0n) checkDebit(ctx, maker, currency, left);
  const owner = { kind: "object", id } as const;
  const job: ModelJob = {
    ...{ ...charges, maker, quantity },
    machine: "",
    type: "stock",
    lots: new Map(lots.map((it) => [it.lot, it.quantity])),
    made: 0n,
    startedAt: ctx.now,
    hold: left > 0n ? createHold(ctx, { payer: maker, currency, left, owner, until: undefined }) : undefined,
  };
  model.jobs.set(id, job);
  return { id, job };
}

export function declare(ctx: OracleContext, { output, consumed }: OpOf<"job.declare">): void {
  if (output.kind === "units") return;
  const opened = openJob(ctx, output, lotQuantities(consumed));
  if (opened !== undefined) makeBatch(ctx, opened.id, { ...output, consumed });
}

export function importRows(ctx: OracleContext, { rows }: OpOf<"lot.import">): void {
  const { imports } = ctx.model.series;
  for (const row of rows) {
    const version = show(row.version);
    if (row.reference !== undefined) {
      const [key, goods] = [`${ctx.acting} ${row.reference}`, `${version} ${row.quantity}`];
      ctx.check((imports.get(key) ?? goods) === goods, "DUPLICATE");
      if (imports.has(key)) continue;
      imports.set(key, goods);
    }
    const needsJob = !hasConsent(ctx, version) || row.pieces !== undefined;
    const opened = needsJob ? openJob(ctx, row, []) : undefined;
    const output = { made: BigInt(row.quantity), scrap: 0n, consumed: [] };
    if (opened !== undefined) recordOutput(ctx, opened.id, { ...opened.job, isImport: true }, output);
    const lot = addBatch(ctx, version, opened?.id, row);
    if (row.isQuarantined) putInQuarantine(ctx, lot);
  }
}

export function putInQuarantine(ctx: OracleContext, lot: string, reason?: string): void {
  setStatus(ctx.model, lot, "QUARANTINED");
  ctx.emit("lot.quarantined", { lot, owner: ctx.model.lots.get(lot)?.owner, reason });
}

export function quarantine(ctx: OracleContext, op: OpOf<"lot.quarantine">): void {
  const view = readOpenLot(ctx, show(op.lot));
  if (view === undefined) return;
  putInQuarantine(ctx, view.id, op.reason);
}

export function release(ctx: OracleContext, op: OpOf<"lot.release">): void {
  const view = readOwnLot(ctx, show(op.lot));
  if (view === undefined) return;
  ctx.check(view.lot.status === "QUARANTINED", "WRONG_STATUS");
  setStatus(ctx.model, view.id, "OPEN");
  ctx.emit("lot.quarantineEnded", { lot: view.id, owner: ctx.acting });
}

function verdictOf(ctx: OracleContext, { result }: OpOf<"batch.inspect">): string {
  if (result.kind === "stated") return result.verdict;
  const { size, defective, acceptanceNumber } = result.sample;
  ctx.check(defective <= size && acceptanceNumber < size, "SAMPLE_INVALID");
  return defective > acceptanceNumber ? "FAIL" : "PASS";
}

export function inspect(ctx: OracleContext, op: OpOf<"batch.inspect">): void {
  const { lots, series } = ctx.model;
  const id = show(op.batch);
  const [batch, lot, verdict] = [series.batches.get(id), lots.get(id), verdictOf(ctx, op)];
  ctx.check(batch !== undefined, "NOT_FOUND");
  if (batch === undefined || lot === undefined) return;
  const hasSample = (lot.left > 0n && lot.moved + lot.consumed === 0n) || lot.owner !== ctx.acting;
  const isFinal = batch.verdict === "FAIL" && (verdict === "PASS" || lot.owner === ctx.acting);
  ctx.check((hasSample || verdict === "FAIL") && !isFinal, "WRONG_STATUS");
  series.batches.set(id, { ...batch, verdict });
  if (verdict === "PASS") series.writeOffs.delete(`${lot.owner} ${id}`);
  if (verdict === "FAIL") ctx.newId("rcll");
  if (verdict === "FAIL" && lot.left > 0n && lot.status !== "QUARANTINED") putInQuarantine(ctx, id);
}

export function convert(ctx: OracleContext, { lot, position, serial }: OpOf<"piece.convert">): void {
  const { model } = ctx;
  const view = readOpenLot(ctx, show(lot));
  if (view === undefined) return;
  const { batch = "", reserved } = view.lot;
  ctx.check(reserved === 0n, "LOT_RESERVED");
  removeFromLot(ctx, view.id, "consumed", 1n, [{ first: position, last: position }]);
  const { job, seed } = model.series.batches.get(batch) ?? {};
  if (job === undefined || seed === undefined) return;
  const [unit, name] = [unitIdOf(batch, seed, position), `${model.jobs.get(job)?.maker} ${serial}`];
  model.serials.add(name);
  model.unitJobs.set(unit, job);
}
