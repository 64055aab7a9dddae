/** CO-4, CO-8: records the inputs that a correction can return. */
import { bytesToKey, type Id, Quantity } from "@touchmark/core";
import type { Context } from "../../../engine/module.ts";
import { check } from "../../../engine/refusal.ts";
import { bills } from "../../../records/bills.ts";
import { jobCorrections, jobInputs, jobs, type LotQuantities } from "../../../records/fabrication.ts";
import { batchInputs, type Lot, type LotQuantity, lots } from "../../../records/materials.ts";
import { hasMoreMarks, type RemovedGoods } from "../../lot-lifecycle/corrections.ts";
import { requireFewRanges, takePositions } from "../../lot-lifecycle/pieces.ts";
import { subtractPositions, unitePositions } from "../../lot-lifecycle/positions.ts";
import { addQuantities, ZERO } from "../../lot-lifecycle/stock.ts";
import { hasBatch, strictReason } from "./deviations.ts";
import { lotLines } from "./mass-balance.ts";
import { isClaimedInput, isOwnPart } from "./reversal.ts";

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
  const ids = [...new Map(consumed.map(({ lot }) => [bytesToKey(lot), lot])).values()];
  return ids.map((lot) => ({ lot, before: ctx.require(lots, lot) }));
}

/** CO-20: claimed inputs, and those of output that cannot deviate, do not return once the output has left. */
function countUnapprovedBill(ctx: Context, output: JobOutput, inputs: Returnable): void {
  if (ctx.delegate === undefined || inputs.length === 0) return;
  const { version } = ctx.require(jobs, output.job);
  if (!isOwnPart(ctx, version) || ctx.get(bills, version)?.isUnapproved !== true) return;
  const isStrict = strictReason(ctx, { ...output, quantity: 0 }) !== undefined;
  // DV-4: units can no longer deviate once their job has made a batch, or too many units.
  const mayBecomeStrict = output.batch === undefined;
  if (isStrict || inputs.some((it) => isClaimedInput(ctx, it.lot)) || mayBecomeStrict) ctx.countTrade();
}

function recordInputs(ctx: Context, output: JobOutput, inputs: Returnable): void {
  countUnapprovedBill(ctx, output, inputs);
  for (const { lot, before } of inputs) {
    const { left, positions: rest = [] } = ctx.require(lots, lot);
    const positions = before.positions && subtractPositions(before.positions, rest);
    addInput(ctx, output, { lot, quantity: Quantity.of(before.left - left), positions });
  }
}

/** CO-12: staff can write the bill of the company's own part, so that bill limits nothing. */
function hasNoInputLimit(ctx: Context, job: Id<"job">): boolean {
  const { version, made, scrapped } = ctx.require(jobs, job);
  return scrapped > made || isOwnPart(ctx, version) || lotLines(ctx, version).length === 0;
}

export function recordBatchInputs(ctx: Context, job: Id<"job">, batch: Id<"lot">, inputs: Returnable): void {
  recordInputs(ctx, { job, batch }, inputs);
  if (!hasBatch(ctx, job)) ctx.put(jobCorrections, job, { ...correctionOf(ctx, job), hasLaterBatch: true });
  // CO-12: the inputs would return with the batch's marks (CO-2), so a reversal could not undo this.
  if (ctx.delegate === undefined || !inputs.some((it) => hasMoreMarks(ctx, batch, it.lot))) return;
  if (hasNoInputLimit(ctx, job)) ctx.countTrade();
}

/** CO-12: a claimed input cannot return once the batch is despatched, so a bill must limit it. */
export function countUnlimitedInputs(
  ctx: Context,
  version: Id<"vers">,
  inputs: Returnable,
  { quantity, scrap }: { readonly quantity: number; readonly scrap: number },
): void {
  if (ctx.delegate === undefined || !inputs.some((it) => isClaimedInput(ctx, it.lot))) return;
  // The job's totals would include batches that staff can reverse afterwards.
  if (scrap > quantity || lotLines(ctx, version).length === 0) ctx.countTrade();
}

export function recordUnitInputs(ctx: Context, job: Id<"job">, inputs: Returnable, units: number): void {
  if (inputs.length === 0) return;
  recordInputs(ctx, { job }, inputs);
  const correction = correctionOf(ctx, job);
  ctx.put(jobCorrections, job, { ...correction, units: correction.units + units });
  if (ctx.delegate === undefined || !inputs.some((it) => isClaimedInput(ctx, it.lot))) return;
  if (hasNoInputLimit(ctx, job)) ctx.countTrade();
}
