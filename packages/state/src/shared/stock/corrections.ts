/** What all corrections of goods share. See docs/spec/manufacturing/modules/corrections.md. */
import { boolean, equalBytes, type Id, idSchema, optional, Quantity, text, trailing } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  includesId,
  named,
  SINGLETON_KEY,
  withoutId,
} from "@touchmark/engine";
import {
  batchDetails,
  batches,
  CORRECTION_REASON_BYTES_MAX,
  type Lot,
  type LotQuantity,
  lotAcquisitions,
  lotId,
  lotProducers,
  lots,
  portionFields,
  warnedLots,
} from "../../records/materials.ts";
import { failedSplits, type RecallSubject, recallBacklog } from "../../records/recalls.ts";
import { link } from "../warnings/links.ts";
import { countsOf } from "../warnings/marks.ts";
import { showLotOnLabels } from "../warnings/piece-labels.ts";
import { putLot } from "./lot-writer.ts";
import { movePieces } from "./pieces.ts";
import { addLot, addQuantities } from "./stock.ts";

/** QU-2: how many moves of failed goods a correction follows. */
const FAILED_SPLITS_MAX = 512;

/** CO-1: the event of every correction has these fields. */
export const correctionFields = { by: acct, reason: text(1, CORRECTION_REASON_BYTES_MAX) } as const;

export function authorOf(ctx: Context): Id<"acct"> {
  return ctx.delegate ?? ctx.acting;
}

/** `job`: the amended job, if any. `wasLost`: the goods were written off, not consumed. */
export const lotRestored = event(
  "lot.restored",
  3147,
  {
    lot: lotId,
    owner: acct,
    into: lotId,
    job: optional(idSchema("job")),
    ...portionFields,
    wasLost: trailing(boolean),
  },
  named("owner"),
);

/** Goods that have left a lot, with the certificates that it had then. */
export type RemovedGoods = LotQuantity & { readonly certificates?: Lot["certificates"] | undefined };

/**
 * CO-2: returns goods to the acting participant, which the caller must know to have removed them. They form a new
 * lot, because their source may have been sold, and because their marks must not reach its other products.
 */
export function restoreToStock(
  ctx: Context,
  { lot: id, quantity, positions, certificates = [] }: RemovedGoods,
  from: "consumed" | "lost",
  job?: Id<"job">,
): Id<"lot"> {
  const source = ctx.require(lots, id);
  const owner = ctx.acting;
  const moved = addQuantities(source.moved, quantity);
  putLot(ctx, id, { ...source, [from]: Quantity.of(source[from] - quantity), moved });
  const into = addLot(ctx, quantity, {
    ...source,
    owner,
    producers: ctx.require(lotProducers, id),
    parents: [id],
    certificates: source.certificates.filter((it) => includesId(certificates, it)),
    recycledFrom: undefined,
    positions,
    status: source.status === "QUARANTINED" && equalBytes(source.owner, owner) ? "QUARANTINED" : "OPEN",
  });
  movePieces(ctx, source.batch, positions, into);
  ctx.emit(lotRestored, {
    lot: id,
    owner,
    into,
    job,
    quantity,
    positions,
    wasLost: from === "lost" || undefined,
  });
  link(ctx, "contains", { kind: "lot", id }, { kind: "lot", id: into });
  inheritIncomingFailure(ctx, id, into);
  return into;
}

/** Each of these lots is split off the one before, so the last has the marks of all. */
function lastFailedSplit(ctx: Context, lot: Id<"lot">, splits = 0): Id<"lot"> | undefined {
  check(splits <= FAILED_SPLITS_MAX, "WRONG_STATUS", {
    reason: `the lot's goods have failed more than ${FAILED_SPLITS_MAX} inspections`,
  });
  const failed = ctx.get(failedSplits, { owner: ctx.acting, lot });
  return failed && (lastFailedSplit(ctx, failed, splits + 1) ?? failed);
}

/** QU-2: an inspected lot has no mark of its own if its failed goods have moved to a new lot. */
export function inheritIncomingFailure(ctx: Context, source: Id<"lot">, into: Id<"lot">): void {
  const failed = lastFailedSplit(ctx, source);
  if (failed !== undefined) {
    link(ctx, "mayContainNow", { kind: "lot", id: failed }, { kind: "lot", id: into });
  }
  // PC-9: a failure changes the labels only of the pieces that were in stock.
  if (hasMarks(ctx, { kind: "lot", id: into })) showLotOnLabels(ctx, into, ctx.acting);
}

/** QU-2: the sender's failures leave out goods that are at a customer, so these get them when they come back. */
export function inheritMissedFailures(ctx: Context, delivered: Id<"lot">, into: Id<"lot">): void {
  for (const id of ctx.require(lots, delivered).parents) {
    const source = { kind: "lot", id } as const;
    if (hasMarks(ctx, source)) link(ctx, "mayContainNow", source, { kind: "lot", id: into });
    inheritIncomingFailure(ctx, id, into);
  }
}

/** CO-2: the product, and the other records at which a notice about its batch can have started. */
function warningSourcesOf(ctx: Context, product: Id<"lot">): readonly RecallSubject[] {
  const { batch = product } = ctx.require(lots, product);
  const { job } = ctx.require(batchDetails, batch);
  const others = withoutId([batch, ...(ctx.get(warnedLots, batch) ?? [])], product);
  return [
    ...[product, ...others].map((id) => ({ kind: "lot", id }) as const),
    ...(job === undefined ? [] : [{ kind: "job", id: job } as const]),
    { kind: "version", id: ctx.require(batches, batch).version },
  ];
}

/** CO-2: gives a returned input a final copy of its product's marks. The links let a withdrawal remove them. */
export function inheritPresentMarks(ctx: Context, product: Id<"lot">, restored: Id<"lot">): void {
  const to = { kind: "lot", id: restored } as const;
  // CO-9: an amendment could otherwise exchange this lot for an input without these marks.
  ctx.put(lotAcquisitions, restored, ctx.now);
  const marked = warningSourcesOf(ctx, product).filter((it) => hasMarks(ctx, it));
  for (const it of marked) link(ctx, "mayContainNow", it, to);
  if (marked.length > 0) showLotOnLabels(ctx, restored, ctx.acting);
  const from = { kind: "lot", id: product } as const;
  const isSpreading = ctx.get(recallBacklog, SINGLETON_KEY) !== undefined;
  if (isSpreading && !hasMarks(ctx, from)) link(ctx, "mayContainNow", from, to);
}

export function hasMarks(ctx: Context, subject: RecallSubject): boolean {
  const { open, isPending } = countsOf(ctx, subject);
  return open > 0 || isPending;
}
