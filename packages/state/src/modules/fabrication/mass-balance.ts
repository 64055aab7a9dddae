/** Checks the lots of a job against the bill of its version. */
import type { Id } from "@touchmark/core";
import { requireActing } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { designVersions, type Version } from "../../records/designs.ts";
import type { LotQuantities } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";

function ownLots(ctx: Context, quantities: LotQuantities) {
  return quantities.map(({ lot, quantity }) => {
    const record = ctx.require(lots, lot);
    requireActing(ctx, record.owner);
    return { ...record, quantity };
  });
}

/** Every new job calls this, even if it has no lots. */
export function requireLotsInBill(ctx: Context, version: Id<"vers">, reserved: LotQuantities): void {
  const { materials } = ctx.require(designVersions, version);
  for (const lot of ownLots(ctx, reserved)) {
    const isMaterial = materials.some((it) => it.class === lot.class && it.unit === lot.unit);
    // J-1: a recall of a lot must also reach the units of designs that list no materials.
    check(isMaterial || materials.length === 0, "MATERIAL_MISMATCH");
  }
}

/** Requires the consumption to be within the bill's bounds for `output` base units, including scrap. */
export function checkMass(ctx: Context, version: Id<"vers">, consumed: LotQuantities, output: number): void {
  checkBounds(ctx, ctx.require(designVersions, version).materials, consumed, output);
}

/** J-7: the bounds apply only to the materials that the maker records. */
export function checkDeclaredMass(
  ctx: Context,
  version: Id<"vers">,
  consumed: LotQuantities,
  output: number,
): void {
  const recorded = ownLots(ctx, consumed).map((it) => it.class);
  const { materials } = ctx.require(designVersions, version);
  checkBounds(
    ctx,
    materials.filter((it) => recorded.includes(it.class)),
    consumed,
    output,
  );
}

function checkBounds(
  ctx: Context,
  materials: Version["materials"],
  consumed: LotQuantities,
  output: number,
): void {
  const consumedLots = ownLots(ctx, consumed);
  for (const { class: name, unit, min, max } of materials) {
    const matching = consumedLots.filter((it) => it.class === name && it.unit === unit);
    const sum = matching.reduce((total, it) => total + BigInt(it.quantity), 0n);
    const isWithin = sum >= BigInt(min) * BigInt(output) && sum <= BigInt(max) * BigInt(output);
    check(isWithin, "MASS_OUT_OF_BOUNDS", { class: name, sum });
  }
}
