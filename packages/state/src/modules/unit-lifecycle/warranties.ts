/** Starting warranties (RM-10, RM-11). Sales and order settlement start the original one. */

import { addNanos, type Duration, type Id } from "@touchmark/core";
import { isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { servicePlans } from "../../records/meters.ts";
import type { Terms } from "../../records/orders.ts";
import type { Unit } from "../../records/units.ts";
import {
  boundedTerm,
  UNIT_WARRANTIES_MAX,
  unitWarranties,
  WARRANTY_ARBITERS_MAX,
  type Warranty,
} from "../../records/warranties.ts";
import { drawArbiters } from "../identity/arbiters.ts";
import { emitUnitEvent } from "./digital-thread.ts";
import { warrantyStarted } from "./later-life-events.ts";

type NewWarranty = Pick<Warranty, "basis" | "warrantor" | "arbiters" | "fee">;

/** Never refuses, because order settlement calls it. */
export function startWarranty(ctx: Context, unit: Id<"unit">, term: Duration, terms: NewWarranty): void {
  const before = ctx.get(unitWarranties, unit);
  const started = { ...terms, number: (before?.issued ?? 0) + 1, until: addNanos(ctx.now, term) };
  const kept = remainingWarranties(ctx, before?.warranties ?? [], started);
  const isFull = terms.basis === "original" || terms.basis === "remanufactured";
  ctx.put(unitWarranties, unit, {
    issued: started.number,
    hasOriginalStarted: isFull || before?.hasOriginalStarted === true,
    warranties: [...kept, { ...started, from: ctx.now, isUnhonoured: false }],
  });
  emitUnitEvent(ctx, warrantyStarted, { unit, ...started });
}

/** RM-11: a new warranty never shortens the unit's cover, so a cheap repair cannot release the maker. */
function remainingWarranties(
  ctx: Context,
  earlier: readonly Warranty[],
  { basis, until }: Pick<Warranty, "basis" | "until">,
): readonly Warranty[] {
  const kept = earlier.filter((it) => (basis === "remanufactured" ? it.until > until : it.until >= ctx.now));
  if (kept.length < UNIT_WARRANTIES_MAX) return kept;
  // Repeated repairs must not push out the maker's or the remanufacturer's warranty.
  const partial = kept.filter((it) => it.basis === "reconditioned" || it.basis === "repaired");
  const first = (partial.length > 0 ? partial : kept).reduce((a, b) => (b.until < a.until ? b : a));
  return kept.filter((it) => it !== first);
}

function warrantyPeriodOf(ctx: Context, version: Id<"vers">): Duration | undefined {
  const term = ctx.get(servicePlans, version)?.warranty;
  return term === undefined ? undefined : boundedTerm(term);
}

/** RM-10: the maker's first sale from stock. No arbiters were agreed, so the ledger draws them. */
export function startWarrantyOnSale(ctx: Context, id: Id<"unit">, { maker, owner, version }: Unit): void {
  if (ctx.version < 2 || !isSameId(owner, maker)) return;
  const term = warrantyPeriodOf(ctx, version);
  if (term === undefined || ctx.get(unitWarranties, id)?.hasOriginalStarted === true) return;
  const arbiters = drawArbiters(ctx, [maker, ctx.acting]).slice(0, WARRANTY_ARBITERS_MAX);
  startWarranty(ctx, id, term, { basis: "original", warrantor: maker, arbiters, fee: undefined });
}

/** RM-10: the units that a buyer paid for get the order's arbiters and their fee. */
export function startWarrantiesOnSettlement(ctx: Context, ids: readonly Id<"unit">[], terms: Terms): void {
  const term = ctx.version < 2 ? undefined : warrantyPeriodOf(ctx, terms.version);
  if (term === undefined) return;
  const { maker: warrantor, arbiter, backupArbiter, currency, arbiterFee: amount } = terms;
  const fee = amount === 0 ? undefined : { currency, amount };
  for (const id of ids)
    startWarranty(ctx, id, term, { basis: "original", warrantor, arbiters: [arbiter, backupArbiter], fee });
}
