/** PC-9: a label changes only with a warning or a lost certificate, because former holders can still read it. */
import { equalBytes, type Id, must } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import {
  initialPositions,
  type LabelRun,
  lotDepths,
  lots,
  PAGE_PIECES,
  type Positions,
  pieceLabels,
  piecePages,
  pieceSeeds,
} from "../../records/materials.ts";
import type { SpreadTask } from "../../records/recalls.ts";
import { expandRuns, pageRoot, pageStart, piecePageKey } from "./piece-pages.ts";
import { queueWork, STEP_BYTES, TURN_STEPS_MAX } from "./spread-queue.ts";

/** After this many quota units, a transaction leaves the other pages to the timer. */
const LABEL_COST_MAX = 500;

/** The first position of each page that has some of the positions, in ascending order. */
function pagesOf(positions: Positions): readonly number[] {
  const pages: number[] = [];
  for (const { first, last } of positions) {
    for (let page = pageStart(first); page <= last; page += PAGE_PIECES) {
      if (pages.at(-1) !== page) pages.push(page);
    }
  }
  return pages;
}

function isSameState(a: LabelRun, b: LabelRun | undefined): boolean {
  return b !== undefined && a.isVoid === b.isVoid && equalBytes(a.lot, b.lot);
}

function changePage(
  ctx: Context,
  key: { readonly batch: Id<"lot">; readonly first: number },
  positions: Positions,
  change: (label: LabelRun) => LabelRun,
): void {
  const { batch, first } = key;
  ctx.chargeSteps(PAGE_PIECES + positions.length);
  const before = expandRuns(ctx.get(pieceLabels, key) ?? [{ first, lot: batch, depth: 0, isVoid: false }]);
  const after = [...before];
  for (const range of positions) {
    for (let at = Math.max(0, range.first - first); at < PAGE_PIECES && first + at <= range.last; at++) {
      after[at] = change(must(before[at], "a label"));
    }
  }
  if (after.every((it, at) => isSameState(it, before[at]))) return;
  const runs = after.filter((it, at) => !isSameState(it, after[at - 1]));
  const { hasher } = ctx.chain;
  const { seed } = ctx.require(pieceSeeds, batch);
  ctx.put(pieceLabels, key, runs);
  ctx.put(piecePages, piecePageKey(hasher, seed, batch, first), {
    ...key,
    root: pageRoot(hasher, seed, runs),
  });
}

export function voidLabels(ctx: Context, batch: Id<"lot">, positions: Positions): void {
  for (const first of pagesOf(positions)) {
    changePage(ctx, { batch, first }, positions, (it) => ({ ...it, isVoid: true }));
  }
}

/** CO-14: the labels keep their warnings. */
export function restoreLabels(ctx: Context, batch: Id<"lot">, positions: Positions): void {
  for (const first of pagesOf(positions)) {
    changePage(ctx, { batch, first }, positions, (it) => ({ ...it, isVoid: false }));
  }
}

/** A piece's later lots inherit the marks of its earlier ones, so a label needs only the latest. */
function showLotOnPage(ctx: Context, lot: Id<"lot">, index: number, pieces?: Positions): void {
  const positions = pieces ?? ctx.require(initialPositions, lot);
  const depth = ctx.require(lotDepths, lot);
  const batch = must(ctx.require(lots, lot).batch, "the batch of a serialised lot");
  const first = must(pagesOf(positions)[index], "a page of the lot");
  changePage(ctx, { batch, first }, positions, (it) => (it.depth < depth ? { ...it, lot, depth } : it));
}

/**
 * Call this when a warning or a loss of certificates starts at the lot. By default it covers every piece that was ever
 * in the lot, because those that are left would show the owner's stock. A new `notice` decides which budget pays.
 */
export function showLotOnLabels(
  ctx: Context,
  lot: Id<"lot">,
  payer: Id<"acct">,
  notice?: Id<"rcll">,
  positions?: Positions,
): void {
  // Only serialised lots have a depth, and labels show the first lot from the start.
  if (ctx.get(lotDepths, lot) === undefined) return;
  let left = pagesOf(positions ?? ctx.require(initialPositions, lot)).length;
  while (left > 0 && ctx.cost < LABEL_COST_MAX) showLotOnPage(ctx, lot, --left, positions);
  if (left > 0) queueWork(ctx, payer, { kind: "labels", lot, notice, left, positions });
}

/** L-102: the charge for updating all labels of the lot. */
export function labelWorkOf(ctx: Context, lot: Id<"lot">): number {
  if (ctx.get(lotDepths, lot) === undefined) return 0;
  return pagesOf(ctx.require(initialPositions, lot)).length * TURN_STEPS_MAX * STEP_BYTES;
}

/** One page takes a whole turn (RC-12). Returns the number of pages left. */
export function advanceLabels(
  ctx: Context,
  { lot, left, positions }: Extract<SpreadTask, { kind: "labels" }>,
): number {
  showLotOnPage(ctx, lot, left - 1, positions);
  return left - 1;
}
