/** Checks the lots of a job against the bill of its version. */
import { type Id, Quantity } from "@touchmark/core";
import { type Context, check, refuse, requireActing } from "@touchmark/engine";
import { type BillLines, bills } from "../../../records/bills.ts";
import { mappedPart, ownerOfVersion } from "../../../records/designs.ts";
import type { Job, LotQuantities } from "../../../records/fabrication.ts";
import { lots } from "../../../records/materials.ts";
import { acceptedBy, findImbalance, type Supply, suppliedBy } from "../../../shared/bills/matching.ts";
import { linesFor } from "../../../shared/bills/revisions.ts";

function lotLines(ctx: Context, version: Id<"vers">): BillLines {
  return ctx.get(bills, version)?.lines.filter((it) => !it.isInstalled) ?? [];
}

export function suppliesOf(ctx: Context, version: Id<"vers">, quantities: LotQuantities) {
  const billOwner = ownerOfVersion(ctx, version);
  return quantities.map(({ lot, quantity }) => {
    const record = ctx.require(lots, lot);
    const mapped = billOwner && record.version && mappedPart(ctx, billOwner, record.version);
    return { lot, class: record.class, unit: record.unit, version: record.version, mapped, quantity };
  });
}

function ownSupplies(ctx: Context, version: Id<"vers">, quantities: LotQuantities): readonly Supply[] {
  for (const { lot } of quantities) requireActing(ctx, ctx.require(lots, lot).owner);
  return suppliesOf(ctx, version, quantities);
}

export type BillUse = Pick<Job, "version" | "order">;

/** DV-6: each line that accepts later revisions is compared with each supply. */
function linesOf(ctx: Context, { version, order }: BillUse, supplies: readonly Supply[]): BillLines {
  const lines = lotLines(ctx, version);
  ctx.chargeSteps(lines.filter((it) => it.acceptsRevisions).length * supplies.length);
  return linesFor(ctx, lines, supplies, order);
}

export function requireLotsInBill(ctx: Context, job: BillUse, reserved: LotQuantities): void {
  const supplies = ownSupplies(ctx, job.version, reserved);
  const lines = linesOf(ctx, job, supplies);
  // J-1: a recall of a lot must also reach the units of designs that list no materials.
  check(lines.length === 0 || supplies.every(acceptedBy(lines)), "MATERIAL_MISMATCH");
}

/** BM-6: requires the consumption to be within the bill's bounds for `output` base units, including scrap. */
export function checkMass(ctx: Context, job: Job, consumed: LotQuantities, output: number): void {
  const supplies = ownSupplies(ctx, job.version, consumed);
  const lines = linesOf(ctx, job, supplies);
  // J-7: the bounds of declared units apply only to the materials that the maker records.
  const isPartial = job.type === "order" && job.machine === undefined;
  checkBounds(ctx, isPartial ? lines.filter(suppliedBy(supplies)) : lines, supplies, output);
}

/** CO-4: an excess is material that the reversal writes off. */
export function requireNoShortage(ctx: Context, job: BillUse, consumed: LotQuantities, output: number): void {
  const supplies = suppliesOf(ctx, job.version, consumed);
  const imbalance = findImbalance(linesOf(ctx, job, supplies), supplies, output, (steps) =>
    ctx.chargeSteps(steps),
  );
  if (imbalance === "shortage") refuse("MASS_OUT_OF_BOUNDS", { imbalance });
}

/** CO-10: as in J-7, only the recorded materials have bounds. Scrap may have used any quantity up to its maximum. */
export function checkAmendedMass(
  ctx: Context,
  job: BillUse,
  inputs: { readonly before: LotQuantities; readonly after: LotQuantities },
  output: { readonly min: number; readonly max: number },
): void {
  const supplies = suppliesOf(ctx, job.version, inputs.after);
  const recorded = [...suppliesOf(ctx, job.version, inputs.before), ...supplies];
  const lines = linesOf(ctx, job, recorded).filter(suppliedBy(recorded));
  if (lines.length === 0) return;
  const imbalance = findImbalance(lines, supplies, output.min, (steps) => ctx.chargeSteps(steps));
  if (imbalance === "shortage") refuse("MASS_OUT_OF_BOUNDS", { imbalance });
  const maxima = lines.map((it) => ({ ...it, min: Quantity.of(0) }));
  checkBounds(ctx, maxima, supplies, output.max);
}

function checkBounds(ctx: Context, lines: BillLines, supplies: readonly Supply[], output: number): void {
  if (lines.length === 0) return;
  const imbalance = findImbalance(lines, supplies, output, (steps) => ctx.chargeSteps(steps));
  if (imbalance !== undefined) refuse("MASS_OUT_OF_BOUNDS", { imbalance });
}
