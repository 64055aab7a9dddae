/** BM-2, BM-3: compares the parts that are installed in a unit with its bill of materials. */
import type { Id } from "@touchmark/core";
import { type Context, check } from "@touchmark/engine";
import { bills } from "../../records/bills.ts";
import { installedParts, type Unit, units } from "../../records/units.ts";
import { findImbalance } from "../bills/matching.ts";
import { linesFor } from "../bills/revisions.ts";

/** A unit whose bill has no installed lines is always complete. */
export function isComplete(ctx: Pick<Context, "get" | "require">, id: Id<"unit">): boolean {
  const unit = ctx.require(units, id);
  const lines = ctx.get(bills, unit.version)?.lines.filter((it) => it.isInstalled) ?? [];
  if (lines.length === 0) return true;
  const parts = installedParts(ctx, id).map((it) => ctx.require(units, it.unit));
  const supplies = parts.map(({ version }) => ({ version, quantity: 1 }));
  const accepted = linesFor(ctx, lines, supplies, unit.order);
  return parts.every((it) => it.quality !== "FAIL") && findImbalance(accepted, supplies, 1) === undefined;
}

/**
 * BM-3: an installed part cannot be modified. Checking each level here therefore lets shipping check only the
 * top one, and still know that every level is complete.
 */
export function requireCompletePart(ctx: Context, part: Id<"unit">, assembly: Unit): void {
  if (ctx.get(bills, assembly.version)?.lines.some((it) => it.isInstalled)) {
    check(isComplete(ctx, part), "SUBASSEMBLY_INCOMPLETE");
  }
}
