/** BM-2, BM-3: compares the parts that are installed in a unit with its bill of materials. */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { bills } from "../../records/bills.ts";
import { installedParts, type Unit, units } from "../../records/units.ts";

/** A unit whose version has no bill is always complete. */
export function isComplete(ctx: Pick<Context, "get" | "require">, id: Id<"unit">): boolean {
  const bill = ctx.get(bills, ctx.require(units, id).version);
  if (bill === undefined) return true;
  const parts = installedParts(ctx, id);
  if (parts.length !== bill.lines.reduce((sum, it) => sum + it.qty, 0)) return false;
  const good = parts.map((it) => ctx.require(units, it.unit)).filter((it) => it.quality !== "FAIL");
  return bill.lines.every(
    (line) => good.filter((it) => equalBytes(it.version, line.version)).length === line.qty,
  );
}

/**
 * BM-3: an installed part cannot be modified. Checking each level here therefore lets shipping check only the
 * top one, and still know that every level is complete.
 */
export function requireCompletePart(ctx: Context, part: Id<"unit">, assembly: Unit): void {
  if (ctx.get(bills, assembly.version) !== undefined) check(isComplete(ctx, part), "SUBASSEMBLY_INCOMPLETE");
}
