/**
 * RC-9: who earns a refund without an offer. Only the record of an item's production decides. Any holder can add
 * links and marks, and an issuer can delay them, so this file reads neither.
 */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { includesId, isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import { initialPositions, lots, unitPositions } from "../../records/materials.ts";
import { jobPeriods, recallSources, recalls, subjectsOfSource } from "../../records/recalls.ts";
import { type Unit, unitEvents, units } from "../../records/units.ts";
import { hasPosition } from "../lot-lifecycle/positions.ts";
import { machineRecallCovers } from "../warnings/notices.ts";

function isInSource(
  ctx: Context,
  recall: Id<"rcll">,
  id: Id<"unit">,
  { batch, job, version }: Unit,
): boolean {
  const source = ctx.require(recallSources, recall);
  if (source.kind === "lot")
    return (
      batch !== undefined &&
      isSameId(ctx.require(lots, source.id).batch, batch) &&
      hasPosition(ctx.get(initialPositions, source.id) ?? [], ctx.require(unitPositions, id))
    );
  if (source.kind === "machine")
    return (
      isSameId(ctx.require(jobs, job).machine, source.id) &&
      machineRecallCovers(ctx, recall, job) &&
      // A running job is recalled as a precaution. Closing it must not change who can claim.
      ctx.require(jobPeriods, job).to >= source.from
    );
  const recalled = subjectsOfSource(source).map((it) => it.id);
  return [id, job, version].some((it) => includesId(recalled, it));
}

/** The job's last output cannot serve, because one more unit would then end the claims of all the others. */
function madeAt(ctx: Context, unit: Id<"unit">, { batch }: Unit): Nanos {
  return batch === undefined
    ? ctx.require(unitEvents, { unit, seq: 0 }).time
    : ctx.require(lots, batch).registeredAt;
}

/** The unit's owner is acting. The issuer has no claim, because it must not take its fund back. */
export function earnsRefund(ctx: Context, recall: Id<"rcll">, id: Id<"unit">): boolean {
  const [{ issuer, openedAt }, unit] = [ctx.require(recalls, recall), ctx.require(units, id)];
  if (unit.royalty !== "PAID" || equalBytes(ctx.acting, issuer)) return false;
  return isInSource(ctx, recall, id, unit) && madeAt(ctx, id, unit) < openedAt;
}
