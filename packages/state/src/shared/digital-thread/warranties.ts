/** Starting warranties (RM-10, RM-11). Sales and order settlement start the original one. */

import { Amount, addNanos, Duration, type Id, type Nanos } from "@touchmark/core";
import { type BusinessTime, businessTime, type Context, isSameId, withoutPauses } from "@touchmark/engine";
import { designVersions } from "../../records/designs.ts";
import { servicePlans } from "../../records/meters.ts";
import type { Order } from "../../records/orders.ts";
import { jobPeriods } from "../../records/recalls.ts";
import type { Unit } from "../../records/units.ts";
import { boundedTerm, UNIT_WARRANTIES_MAX, unitWarranties, type Warranty } from "../../records/warranties.ts";
import { warrantyStarted } from "./later-life-events.ts";
import { emitUnitEvent } from "./unit-writer.ts";

type NewWarranty = Pick<Warranty, "basis" | "warrantor" | "arbiter" | "fee">;

/** L-54: the owner can claim after `until` for as long as the chain was paused during the warranty. */
export function isClaimable({ until, pausedBefore }: Warranty, time: BusinessTime): boolean {
  return withoutPauses(time, pausedBefore) <= until;
}

/** Never refuses, because order settlement calls it. */
export function startWarranty(ctx: Context, unit: Id<"unit">, term: Duration, terms: NewWarranty): void {
  const before = ctx.get(unitWarranties, unit);
  const started = { ...terms, number: (before?.issued ?? 0) + 1, until: addNanos(ctx.now, term) };
  const time = businessTime(ctx, ctx.now);
  const kept = remainingWarranties(time, before?.warranties ?? [], started);
  const isFull = terms.basis === "original" || terms.basis === "remanufactured";
  ctx.put(unitWarranties, unit, {
    issued: started.number,
    hasOriginalStarted: isFull || before?.hasOriginalStarted === true,
    warranties: [...kept, { ...started, from: ctx.now, isUnhonoured: false, pausedBefore: time.paused }],
  });
  emitUnitEvent(ctx, warrantyStarted, { unit, ...started });
}

/** RM-11: a new warranty never shortens the unit's cover, so a cheap repair cannot release the maker. */
function remainingWarranties(
  time: BusinessTime,
  earlier: readonly Warranty[],
  { basis, until }: Pick<Warranty, "basis" | "until">,
): readonly Warranty[] {
  const kept = earlier.filter((it) =>
    basis === "remanufactured"
      ? it.until > withoutPauses({ ...time, now: until }, it.pausedBefore)
      : isClaimable(it, time),
  );
  if (kept.length < UNIT_WARRANTIES_MAX) return kept;
  // Repeated repairs must not push out the maker's or the remanufacturer's warranty.
  const partial = kept.filter((it) => it.basis === "reconditioned" || it.basis === "repaired");
  const first = (partial.length > 0 ? partial : kept).reduce((a, b) => (b.until < a.until ? b : a));
  return kept.filter((it) => it !== first);
}

/**
 * The term and fee of the version's original warranty. Undefined if it had none when the maker committed, because
 * a designer could otherwise impose a warranty that the maker never priced in.
 */
function originalTermsOf(ctx: Context, version: Id<"vers">, committedAt: Nanos | undefined) {
  const plan = ctx.get(servicePlans, version);
  if (plan?.warranty === undefined || committedAt === undefined || committedAt < plan.declaredAt) {
    return undefined;
  }
  const { currency } = ctx.require(designVersions, version);
  return {
    term: boundedTerm(plan.warranty),
    fee: { currency, amount: Amount.of(ctx.parameter("warrantyFee")) },
  };
}

/** RM-10: the maker's first sale from stock. No arbiter was agreed, so each dispute draws its own. */
export function startWarrantyOnSale(ctx: Context, id: Id<"unit">, unit: Unit): void {
  if (isSameId(unit.owner, unit.maker)) startOriginalWarranty(ctx, id, unit, ctx.now);
}

/** PC-4: a piece has no date of sale. Its term counts from production, so converting it late gains nothing. */
export function startWarrantyOnConversion(ctx: Context, id: Id<"unit">, unit: Unit): void {
  if (!isSameId(unit.owner, unit.maker)) startOriginalWarranty(ctx, id, unit, unit.madeOn);
}

function startOriginalWarranty(
  ctx: Context,
  id: Id<"unit">,
  { maker, version, job }: Unit,
  from: Nanos,
): void {
  const original = originalTermsOf(ctx, version, ctx.get(jobPeriods, job)?.from);
  if (original === undefined || ctx.get(unitWarranties, id)?.hasOriginalStarted === true) return;
  const left = from + original.term - ctx.now;
  if (left < 0n) return;
  startWarranty(ctx, id, Duration.of(left), {
    basis: "original",
    warrantor: maker,
    arbiter: undefined,
    fee: original.fee,
  });
}

/** RM-10: the units that a buyer paid for get the order's arbiter. */
export function startWarrantiesOnSettlement(ctx: Context, ids: readonly Id<"unit">[], order: Order): void {
  const { terms, placedAt, committedAt = placedAt } = order;
  // A bid or a firm offer commits the maker before the placement. Otherwise the placement counts, so that a plan
  // cannot arrive just before the maker's acceptance.
  const original = originalTermsOf(ctx, terms.version, committedAt < placedAt ? committedAt : placedAt);
  if (original === undefined) return;
  const { term, fee } = original;
  for (const id of ids) {
    startWarranty(ctx, id, term, { basis: "original", warrantor: terms.maker, arbiter: terms.arbiter, fee });
  }
}
