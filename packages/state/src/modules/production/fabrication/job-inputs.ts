/** CO-4, CO-8: records the inputs that a correction can return. */
import { type Id, Quantity } from "@touchmark/core";
import { type Context, check, distinctIds } from "@touchmark/engine";
import { jobCorrections, jobInputs, jobs, type LotQuantities } from "../../../records/fabrication.ts";
import { batchInputs, type Lot, type LotQuantity, lots } from "../../../records/materials.ts";
import type { RecallSubject } from "../../../records/recalls.ts";
import { permitInputs } from "../../../shared/bills/approved-bills.ts";
import type { RemovedGoods } from "../../../shared/stock/corrections.ts";
import { requireFewRanges, takePositions } from "../../../shared/stock/pieces.ts";
import { subtractPositions, unitePositions } from "../../../shared/stock/positions.ts";
import { addQuantities, ZERO } from "../../../shared/stock/stock.ts";
import { countsOf } from "../../../shared/warnings/marks.ts";
import { hasBatch } from "./deviations.ts";
import { suppliesOf } from "./mass-balance.ts";

/** One batch of a job, or else all its units and their scrap. */
export interface JobOutput {
  readonly job: Id<"job">;
  readonly batch?: Id<"lot"> | undefined;
}

export function inputOf(ctx: Context, { job, batch }: JobOutput, lot: Id<"lot">): Omit<RemovedGoods, "lot"> {
  return (
    (batch ? ctx.get(batchInputs, { batch, lot }) : ctx.get(jobInputs, { job, lot })) ?? { quantity: ZERO }
  );
}

export function correctionOf(ctx: Context, job: Id<"job">) {
  return ctx.get(jobCorrections, job) ?? { units: 0, linked: [] };
}

function putInput(
  ctx: Context,
  { job, batch }: JobOutput,
  { lot, ...portion }: RemovedGoods,
  returned = ZERO,
): void {
  if (batch === undefined) {
    const earlier = ctx.get(jobInputs, { job, lot })?.returned ?? ZERO;
    ctx.put(jobInputs, { job, lot }, { returned: addQuantities(earlier, returned), ...portion });
  } else if (portion.quantity > 0) ctx.put(batchInputs, { batch, lot }, portion);
  else ctx.remove(batchInputs, { batch, lot });
}

export function addInput(ctx: Context, output: JobOutput, { lot, quantity, positions }: LotQuantity): void {
  const earlier = inputOf(ctx, output, lot);
  const { certificates = [] } = earlier.quantity > 0 ? earlier : ctx.require(lots, lot);
  putInput(ctx, output, {
    lot,
    certificates: certificates.length > 0 ? certificates : undefined,
    quantity: addQuantities(earlier.quantity, quantity),
    positions: positions && requireFewRanges(unitePositions(earlier.positions ?? [], positions)),
  });
}

export function takeInput(
  ctx: Context,
  output: JobOutput,
  { lot, quantity, positions }: LotQuantity,
): RemovedGoods {
  const input = inputOf(ctx, output, lot);
  check(quantity <= input.quantity, "QUANTITY_EXCEEDED", { max: input.quantity, quantity });
  const { taken, left } = takePositions(input.positions, quantity, positions);
  const { certificates } = input;
  putInput(
    ctx,
    output,
    { lot, certificates, quantity: Quantity.of(input.quantity - quantity), positions: left },
    quantity,
  );
  return { lot, quantity, positions: taken, certificates };
}

type Returnable = readonly { readonly lot: Id<"lot">; readonly before: Lot }[];

/** Call this before consuming the lots. CO-1: nothing that a machine signed can return. */
export function readReturnable(ctx: Context, consumed: LotQuantities): Returnable {
  if (ctx.machine !== undefined) return [];
  // The order is that of `consumed`, so it is deterministic.
  const ids = distinctIds(consumed.map((it) => it.lot));
  return ids.map((lot) => ({ lot, before: ctx.require(lots, lot) }));
}

function openMarksOf(ctx: Context, subject: RecallSubject): number {
  const { open, resolved = 0, isPending } = countsOf(ctx, subject);
  return isPending ? Number.POSITIVE_INFINITY : open - resolved;
}

/** I-33: no bill permits putting good material into a product that has a warning. */
function unspoiled(ctx: Context, { job, batch }: JobOutput, consumed: LotQuantities): LotQuantities {
  const { version } = ctx.require(jobs, job);
  const counts = consumed.map((it) => openMarksOf(ctx, { kind: "lot", id: it.lot }));
  const product: readonly RecallSubject[] = batch
    ? [{ kind: "lot", id: batch }]
    : [
        { kind: "job", id: job },
        { kind: "version", id: version },
      ];
  const worst = Math.max(...counts, ...product.map((it) => openMarksOf(ctx, it)));
  return consumed.filter((_, at) => counts[at] === worst);
}

/** I-33: a machine can later consume what its job reserves, and no correction undoes that. */
export function reportReservations(ctx: Context, job: Id<"job">, reserved: LotQuantities): void {
  if (reserved.length === 0) return;
  const { version, type } = ctx.require(jobs, job);
  if (ctx.isLimited) {
    for (const { lot: id, quantity } of reserved) {
      const size = { quantity, unit: ctx.require(lots, id).unit };
      ctx.reportGoods({ kind: "effect", effect: "consumption", id, size });
    }
  }
  // The bill itself bounds the machine's consumption (BM-6), so a reservation can have any margin.
  permitWithinBill(ctx, { job }, version, reserved, type === "test" ? 0 : Quantity.max);
}

function permitWithinBill(
  ctx: Context,
  output: JobOutput,
  version: Id<"vers">,
  inputs: LotQuantities,
  useful: number,
): void {
  const eligible = ctx.isLimited ? unspoiled(ctx, output, inputs) : inputs;
  permitInputs(ctx, version, suppliesOf(ctx, version, eligible), useful);
}

/** `useful` is the quantity of output and scrap for which staff may consume the inputs (I-33). */
function recordInputs(ctx: Context, output: JobOutput, inputs: Returnable, useful: number): void {
  if (inputs.length === 0) return;
  const consumed = inputs.map(({ lot, before }) => {
    const { left, positions: rest = [] } = ctx.require(lots, lot);
    const positions = before.positions && subtractPositions(before.positions, rest);
    return { lot, quantity: Quantity.of(before.left - left), positions };
  });
  for (const it of consumed) addInput(ctx, output, it);
  permitWithinBill(ctx, output, ctx.require(jobs, output.job).version, consumed, useful);
}

export function recordBatchInputs(
  ctx: Context,
  job: Id<"job">,
  batch: Id<"lot">,
  inputs: Returnable,
  { quantity, scrap }: { readonly quantity: number; readonly scrap: number },
): void {
  recordInputs(ctx, { job, batch }, inputs, quantity + Math.min(quantity, scrap));
  if (!hasBatch(ctx, job)) ctx.put(jobCorrections, job, { ...correctionOf(ctx, job), hasLaterBatch: true });
}

export function recordUnitInputs(
  ctx: Context,
  job: Id<"job">,
  inputs: Returnable,
  units: number,
  scrap: number,
): void {
  if (inputs.length === 0) return;
  const correction = correctionOf(ctx, job);
  const total = correction.units + units;
  ctx.put(jobCorrections, job, { ...correction, units: total });
  const { type, scrapped } = ctx.require(jobs, job);
  // J-6: a test job ends by scrapping its units.
  recordInputs(ctx, { job }, inputs, type === "test" ? 0 : units + (scrapped <= total ? scrap : 0));
}
